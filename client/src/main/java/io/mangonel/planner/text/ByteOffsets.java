package io.mangonel.planner.text;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Turns the positions that DuckDB reports into indices of a statement's text. DuckDB counts bytes
 * of UTF-8, and one for each of the {@link UnicodeSpaces}.
 */
public final class ByteOffsets {
  private final String sql;

  /** The first byte of each character, in rising order. It is empty for a text in ASCII. */
  private final int[] starts;

  public ByteOffsets(String sql) {
    this.sql = sql;
    this.starts = sql.chars().allMatch(c -> c < 0x80) ? new int[0] : starts(sql);
  }

  /** The second half of a surrogate pair counts as starting at the pair's third byte. */
  private static int[] starts(String sql) {
    BitSet spaces = UnicodeSpaces.replacedIn(sql);
    var starts = new int[sql.length()];
    int bytes = 0;
    for (int i = 0; i < starts.length; i++) {
      starts[i] = bytes;
      bytes += spaces.get(i) ? 1 : width(sql, i);
    }
    return starts;
  }

  private static int width(String sql, int at) {
    char c = sql.charAt(at);
    if (Character.isSurrogate(c)) {
      // Half a pair is encoded as a question mark.
      return endsPair(sql, at) || endsPair(sql, at + 1) ? 2 : 1;
    }
    return c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
  }

  private static boolean endsPair(String sql, int at) {
    return at > 0
        && at < sql.length()
        && Character.isSurrogatePair(sql.charAt(at - 1), sql.charAt(at));
  }

  /**
   * Returns the index of the first character that starts at or behind a byte, or the text's end.
   */
  public int characterOf(int byteOffset) {
    if (starts.length == 0) {
      return Math.clamp(byteOffset, 0, sql.length());
    }
    int found = Arrays.binarySearch(starts, byteOffset);
    int index = found >= 0 ? found : -found - 1;
    return endsPair(sql, index) ? index + 1 : index;
  }
}
