package io.mangonel.planner.postgres;

import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import java.util.function.Function;

/** An error for a PostgreSQL client. It ends the statement, or the connection if it is fatal. */
public final class PgException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final SqlState state;
  private final int index;

  public PgException(SqlState state, String message) {
    this(state, message, -1);
  }

  /**
   * @param index where the error is in the statement's text, or -1
   */
  public PgException(SqlState state, String message, int index) {
    super(message, null, false, false);
    this.state = state;
    this.index = index;
  }

  /** Converts the engine's message about a statement. */
  public static PgException of(String message, String sql) {
    String text = ErrorText.withoutPlace(message);
    return new PgException(
        SqlState.of(text), text, ErrorText.place(message, sql).map(Range::start).orElse(-1));
  }

  public static PgException cancelled() {
    return new PgException(SqlState.QUERY_CANCELED, "canceling statement due to user request");
  }

  public static PgException shutdown() {
    return new PgException(
        SqlState.ADMIN_SHUTDOWN, "the scheduler is shutting down: connect again");
  }

  public SqlState state() {
    return state;
  }

  public int index() {
    return index;
  }

  public String text() {
    return String.valueOf(getMessage());
  }

  /** Returns this error with its place in the text from which the edits started. */
  public PgException before(TextEdits edits) {
    return index < 0
        ? this
        : new PgException(state, text(), edits.originalOf(new Range(index, index)).start());
  }

  /** Does something with an edited text, and gives its errors their place in the original. */
  public static <T> T within(TextEdits edits, Function<String, T> work) {
    try {
      return work.apply(edits.edited());
    } catch (PgException e) {
      throw e.before(edits);
    }
  }
}
