package io.mangonel.postgres.session;

import io.mangonel.planner.text.TextEdits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a statement asks of its connection. */
sealed interface PgCommand {
  record Empty() implements PgCommand {}

  /** A statement that the scheduler or the catalogue answers. */
  record Forwarded() implements PgCommand {}

  /** A statement that has nothing to act on here, such as UNLISTEN. */
  record Ignored() implements PgCommand {}

  record Begin(String tag, List<Assign> modes) implements PgCommand {}

  record SetModes(List<Assign> modes) implements PgCommand {}

  record End(boolean commit, boolean chain) implements PgCommand {}

  record Savepoint(String name) implements PgCommand {}

  record Release(String name) implements PgCommand {}

  record RollbackTo(String name) implements PgCommand {}

  /**
   * @param value null for the connection's first value
   */
  record Assign(String name, @Nullable String value, boolean local) implements PgCommand {}

  record ResetAll() implements PgCommand {}

  record Show(String name) implements PgCommand {}

  /**
   * @param all whether more than the temporary definitions goes
   */
  record Discard(boolean all) implements PgCommand {}

  /**
   * @param name null for all
   */
  record Deallocate(@Nullable String name) implements PgCommand {}

  /**
   * @param query the edits that leave the cursor's query
   */
  record Declare(String name, boolean binary, boolean hold, TextEdits query) implements PgCommand {}

  record Fetch(String name, long count, boolean move) implements PgCommand {}

  /**
   * @param name null for all
   */
  record CloseCursor(@Nullable String name) implements PgCommand {}

  record CopyOut(TextEdits query, PgCopy format) implements PgCommand {}
}
