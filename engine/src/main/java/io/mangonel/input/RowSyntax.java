package io.mangonel.input;

/**
 * What decides where the rows of a text end. All of its characters are ASCII.
 *
 * @param crlf whether a line ends in CR LF, and not in LF alone
 * @param quote {@link #NONE} if every line end ends a row
 * @param leadingLines the lines that DuckDB skips in each file, the header among them
 */
public record RowSyntax(boolean crlf, char delimiter, char quote, char escape, int leadingLines) {
  public static final char NONE = 0;

  public static final RowSyntax JSON_LINES = new RowSyntax(false, NONE, NONE, NONE, 0);

  public boolean ofJson() {
    return equals(JSON_LINES);
  }

  /** What a reader has just seen. */
  enum State {
    ROW_END,
    DELIMITER,
    /** One space may precede an opening quote. */
    SPACE,
    PLAIN,
    RETURN,
    QUOTED,
    ESCAPE,
    CLOSING_QUOTE
  }

  /**
   * Follows DuckDB's strict reading of CSV. After a misplaced byte, that goes on as in a plain
   * value.
   */
  State next(State state, byte next) {
    boolean isQuote = quote != NONE && next == quote;
    boolean isSpace = next == ' ' && delimiter != ' ';
    return switch (state) {
      case ROW_END, DELIMITER ->
          isQuote ? State.QUOTED : isSpace ? State.SPACE : unquoted(next, state == State.DELIMITER);
      case SPACE -> isQuote ? State.QUOTED : unquoted(next, true);
      case PLAIN -> unquoted(next, false);
      case RETURN ->
          next == '\n'
              ? State.ROW_END
              : isQuote ? State.QUOTED : isSpace ? State.SPACE : State.PLAIN;
      case QUOTED ->
          isQuote ? State.CLOSING_QUOTE : escape != NONE && next == escape ? State.ESCAPE : state;
      case ESCAPE -> State.QUOTED;
      case CLOSING_QUOTE ->
          isQuote && escape == quote ? State.QUOTED : isSpace ? state : unquoted(next, false);
    };
  }

  /**
   * @param empty whether the value has not begun, in which case any kind of line end counts
   */
  private State unquoted(byte next, boolean empty) {
    return switch (next) {
      case '\n' -> empty || !crlf ? State.ROW_END : State.PLAIN;
      case '\r' -> crlf ? State.RETURN : empty ? State.ROW_END : State.PLAIN;
      default -> delimiter != NONE && next == delimiter ? State.DELIMITER : State.PLAIN;
    };
  }

  /** Returns whether rows follow the leading lines within the first bytes of a file. */
  public boolean hasRowsIn(byte[] head) {
    var counter = new RowCounter(this);
    counter.write(head, 0, head.length);
    return counter.filledRows() > leadingLines;
  }
}
