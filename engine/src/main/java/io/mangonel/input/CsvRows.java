package io.mangonel.input;

/**
 * Counts the rows of a CSV text whose quoting is not known yet, by the quoting that gives the
 * fewest.
 */
final class CsvRows {
  /** A rarer quoting is given up if a value is longer, because a stray quote looks the same. */
  private static final int VALUE_BYTES_MAX = 64 << 10;

  private final Quoting[] rarer = {
    new Quoting('"', true), new Quoting('\'', false), new Quoting('\'', true)
  };
  private boolean quoted;
  private boolean blank = true;
  private byte last = '\n';
  private long rows;

  /** Takes the next byte, and returns whether it ends a row behind which there are enough. */
  boolean reaches(byte next, int wanted) {
    boolean endsLine = next == '\n' && !blank;
    blank = next == '\n' || (blank && next == '\r');
    quoted ^= next == '"';
    boolean ends = endsLine && !quoted;
    rows += ends ? 1 : 0;
    long fewest = rows;
    for (Quoting other : rarer) {
      if (other.fits) {
        other.take(last, next, endsLine);
        if (other.fits && other.rows < fewest) {
          fewest = other.rows;
          ends = endsLine && !other.quoted;
        }
      }
    }
    last = next;
    return ends && fewest >= wanted;
  }

  /** A quoting that DuckDB's sniffer tries. It fits while its quotes enclose whole values. */
  private static final class Quoting {
    private final char quote;
    private final boolean backslash;
    private boolean fits = true;
    private boolean quoted;
    private boolean escaped;
    private boolean closed;
    private int valueBytes;
    private long rows;

    Quoting(char quote, boolean backslash) {
      this.quote = quote;
      this.backslash = backslash;
    }

    void take(byte last, byte next, boolean endsLine) {
      if (quoted) {
        closed = next == quote && !escaped;
        quoted = !closed;
        escaped = backslash && !escaped && next == '\\';
        fits = ++valueBytes <= VALUE_BYTES_MAX;
      } else {
        quoted = next == quote && (closed || separates(last));
        fits = !closed || quoted || separates(next);
        closed = false;
        valueBytes = 0;
        rows += endsLine ? 1 : 0;
      }
    }

    private static boolean separates(byte next) {
      return ",;|\t\r\n".indexOf(next) >= 0;
    }
  }
}
