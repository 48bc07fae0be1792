package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A connection's transaction. It undoes settings and cursors; every other change takes effect at
 * once, and a rollback says so.
 */
final class PgTransaction {
  private static final int LISTED_MAX = 10;

  /** The beginning, which has no name, or a savepoint, with the first changes since. */
  private record Mark(
      String name, PgSettings.Values settings, long portals, List<String> changes) {}

  private final PgSettings settings;
  private final PgNamed named;
  private final List<Mark> marks = new ArrayList<>();
  private boolean failed;

  /**
   * Where the statements began that the protocol makes one transaction: those of one Query, or up
   * to a Sync.
   */
  private Mark implicit;

  PgTransaction(PgSettings settings, PgNamed named) {
    this.settings = settings;
    this.named = named;
    this.implicit = mark("");
  }

  private Mark mark(String name) {
    return new Mark(name, settings.values(), named.opened(), new ArrayList<>());
  }

  private void restore(Mark mark) {
    settings.restore(mark.settings);
    named.closePortalsAfter(mark.portals);
  }

  boolean isOpen() {
    return !marks.isEmpty();
  }

  boolean hasFailed() {
    return failed;
  }

  void beginImplicit() {
    implicit = mark("");
  }

  /** Returns the error, with the changes that PostgreSQL would undo for it. */
  PgException fail(PgException error) {
    failed = isOpen();
    if (failed) {
      return error;
    }
    restore(implicit);
    return implicit.changes.isEmpty()
        ? error
        : new PgException(
            error.state(),
            error.text() + "\nThese stay: " + String.join("; ", implicit.changes),
            error.index());
  }

  void begin() {
    if (!isOpen()) {
      marks.add(implicit);
    }
  }

  void changed(String description) {
    (isOpen() ? marks.stream() : Stream.of(implicit))
        .filter(mark -> mark.changes.size() <= LISTED_MAX)
        .forEach(mark ->
            mark.changes.add(mark.changes.size() < LISTED_MAX ? description : "all later changes"));
  }

  void savepoint(String name) {
    requireOpen("SAVEPOINT");
    PgLimits.check(marks.size(), PgLimits.STATEMENTS_MAX, "savepoints");
    marks.add(mark(name));
  }

  void release(String name) {
    marks.subList(find(name), marks.size()).clear();
  }

  void rollBackTo(String name) {
    marks.subList(find(name) + 1, marks.size()).clear();
    undo(marks.getLast());
    failed = false;
  }

  /** Ends the transaction, even if it throws. */
  void end(boolean commit) {
    try {
      if (isOpen() && !commit) {
        undo(marks.getFirst());
      }
    } finally {
      marks.clear();
      failed = false;
      settings.endTransaction();
      beginImplicit();
    }
  }

  void requireOpen(String what) {
    if (!isOpen()) {
      throw new PgException(
          SqlState.NO_TRANSACTION, what + " can only be used in transaction blocks");
    }
  }

  private void undo(Mark mark) {
    restore(mark);
    if (!mark.changes.isEmpty()) {
      throw new PgException(
          SqlState.NOT_SUPPORTED,
          "ROLLBACK cannot undo changes, because every statement takes effect at once. These stay: "
              + String.join("; ", mark.changes));
    }
  }

  private int find(String name) {
    requireOpen("a savepoint");
    int index = marks.stream().map(Mark::name).toList().lastIndexOf(name);
    if (index < 0) {
      throw new PgException(
          SqlState.UNDEFINED_SAVEPOINT, "savepoint \"" + name + "\" does not exist");
    }
    return index;
  }
}
