package io.mangonel.planner.text;

import java.util.BitSet;

/**
 * The characters that DuckDB replaces with a plain space before it parses, such as a no-break space
 * or a byte order mark. Its positions count one byte for each.
 */
final class UnicodeSpaces {
  private UnicodeSpaces() {}

  static boolean is(char c) {
    return (c >= 0x2000 && c <= 0x200B)
        || c == 0xA0
        || c == 0x202F
        || c == 0x205F
        || c == 0x2060
        || c == 0x3000
        || c == 0xFEFF;
  }

  /**
   * Returns the indices of those that are replaced. Unlike DuckDB's lexer, its {@code
   * StripUnicodeSpaces} knows neither block comments nor backslashes.
   */
  static BitSet replacedIn(String sql) {
    var replaced = new BitSet();
    int at = 0;
    while (at < sql.length()) {
      char c = sql.charAt(at);
      replaced.set(at, is(c));
      if (c == '\'' || c == '"') {
        at = lastOf(String.valueOf(c), sql, at + 1) + 1;
      } else if (c == '$') {
        at = afterDollar(sql, at);
      } else if (sql.startsWith("--", at)) {
        while (at < sql.length() && sql.charAt(at) != '\n' && sql.charAt(at) != '\r') {
          at++;
        }
      } else {
        at++;
      }
    }
    return replaced;
  }

  /** The last dollar sign of each fence may also be the first of the next one. */
  private static int afterDollar(String sql, int dollar) {
    int end = dollar + 1;
    while (end < sql.length() && isOfTag(sql.charAt(end), end == dollar + 1)) {
      end++;
    }
    return sql.startsWith("$", end) ? lastOf(sql.substring(dollar, end + 1), sql, end) : end;
  }

  private static boolean isOfTag(char c, boolean first) {
    return c >= 0x80 || c == '_' || Character.isLetter(c) || (!first && Character.isDigit(c));
  }

  /** Returns the index of the last character of the next such fence, or the end of the text. */
  private static int lastOf(String fence, String sql, int from) {
    int found = sql.indexOf(fence, from);
    return found < 0 ? sql.length() : found + fence.length() - 1;
  }
}
