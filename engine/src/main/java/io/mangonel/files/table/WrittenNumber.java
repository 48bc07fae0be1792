package io.mangonel.files.table;

import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A number as people write it, such as {@code ($1,234.50)}. Its value depends on the decimal mark.
 *
 * @param unit a currency sign, {@code %}, or empty
 * @param digits the digits with their marks and exponent
 */
public record WrittenNumber(Sign sign, String unit, String digits) {
  public enum Sign {
    NONE,
    PLUS,
    MINUS,
    TRAILING_MINUS,
    BRACKETS
  }

  private static final int CHARACTERS_MAX = 64;

  /** A BIGINT holds every number of this many digits. */
  static final int WHOLE_DIGITS_MAX = 18;

  private static final Pattern EXPONENT = Pattern.compile("[eE][-+]?\\d{1,3}");
  private static final Pattern DECORATED =
      Pattern.compile(
          "([-+(]?)(\\p{Sc}?) ?([-(]?)([.,]?\\d(?:[\\d.,' eE+-]*\\d)?)([-)]?) ?([%\\p{Sc}]?)([-)]?)");

  /** Returns the parts of a text without spaces around it, or null if it cannot be a number. */
  public static @Nullable WrittenNumber of(String text) {
    if (text.isEmpty() || text.length() > CHARACTERS_MAX || Character.isLetter(text.charAt(0))) {
      return null;
    }
    WrittenNumber usual = usual(text);
    return usual == null ? decorated(text) : usual;
  }

  /** Reads the forms of most cells without the pattern: -1.5, -$1.5, 1,5 € and 1.5%. */
  static @Nullable WrittenNumber usual(String text) {
    Sign sign = text.charAt(0) == '-' ? Sign.MINUS : Sign.NONE;
    int unit = sign == Sign.MINUS ? 1 : 0;
    int start = unit < text.length() && isCurrency(text.charAt(unit)) ? unit + 1 : unit;
    int end = start;
    while (end < text.length()
        && (isDigit(text.charAt(end)) || text.charAt(end) == '.' || text.charAt(end) == ',')) {
      end++;
    }
    if (start == unit && end == text.length()) {
      return new WrittenNumber(sign, "", text.substring(start));
    }
    if (end == start || !isDigit(text.charAt(start)) || !isDigit(text.charAt(end - 1))) {
      return null;
    }
    if (end == text.length()) {
      return new WrittenNumber(sign, text.substring(unit, start), text.substring(start));
    }
    int last = text.length() - 1;
    boolean suffix =
        start == unit
            && (end == last || (end == last - 1 && text.charAt(end) == ' '))
            && (text.charAt(last) == '%' || isCurrency(text.charAt(last)));
    return suffix
        ? new WrittenNumber(sign, text.substring(last), text.substring(start, end))
        : null;
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isCurrency(char c) {
    return c == '$' || c == '€' || c == '£' || c == '¥';
  }

  static @Nullable WrittenNumber decorated(String text) {
    Matcher parts = DECORATED.matcher(narrow(text));
    if (!parts.matches()) {
      return null;
    }
    String unit = parts.group(2) + parts.group(6);
    Sign sign =
        switch (parts.group(1) + parts.group(3) + "1" + parts.group(5) + parts.group(7)) {
          case "1" -> Sign.NONE;
          case "+1" -> Sign.PLUS;
          case "-1" -> Sign.MINUS;
          case "1-" -> Sign.TRAILING_MINUS;
          case "(1)" -> Sign.BRACKETS;
          default -> null;
        };
    return sign == null || unit.length() > 1 ? null : new WrittenNumber(sign, unit, parts.group(4));
  }

  /**
   * Replaces full-width and typographic characters. Normalizing the whole text would make 102 of
   * 10².
   */
  private static String narrow(String text) {
    char[] all = text.toCharArray();
    for (int i = 0; i < all.length; i++) {
      char c = all[i];
      if (c == '−') {
        all[i] = '-';
      } else if (c == '’') {
        all[i] = '\'';
      } else if (c >= '！' && c <= '￦') {
        all[i] = Normalizer.normalize(String.valueOf(c), Normalizer.Form.NFKC).charAt(0);
      } else if (Character.isSpaceChar(c)) {
        all[i] = ' ';
      }
    }
    return new String(all);
  }

  /** Returns the value as SQL writes it, or null if the digits do not fit this decimal mark. */
  public @Nullable String value(char mark) {
    String amount = amount(mark);
    if (amount == null) {
      return null;
    }
    if (unit.equals("%")) {
      amount = new BigDecimal(amount).movePointLeft(2).toPlainString();
    }
    return sign == Sign.NONE || sign == Sign.PLUS ? amount : "-" + amount;
  }

  /**
   * Returns the digits with a decimal point and without groups, or null. A code such as 007 is no
   * number.
   */
  public @Nullable String amount(char mark) {
    int at = endOfDigits(0);
    String whole = digits.substring(0, at);
    if (isGrouped(mark)) {
      char group = digits.charAt(at);
      if (at == 0 || at > 3) {
        return null;
      }
      while (at < digits.length() && digits.charAt(at) == group && endOfDigits(at + 1) == at + 4) {
        at += 4;
      }
      whole = digits.substring(0, at).replace(String.valueOf(group), "");
    }
    if ((whole.length() > 1 && whole.charAt(0) == '0') || whole.length() > WHOLE_DIGITS_MAX) {
      return null;
    }
    int end = at;
    if (at < digits.length() && digits.charAt(at) == mark && endOfDigits(at + 1) > at + 1) {
      end = endOfDigits(at + 1);
    }
    if (end == 0 || (end < digits.length() && !EXPONENT.matcher(digits.substring(end)).matches())) {
      return null;
    }
    return at == digits.length() ? whole : whole + digits.substring(at).replace(mark, '.');
  }

  /** Returns whether a separator of thousands follows the first digits. */
  public boolean isGrouped(char mark) {
    int at = leadingDigits();
    return at < digits.length()
        && digits.charAt(at) != mark
        && ".,' ".indexOf(digits.charAt(at)) >= 0;
  }

  public int leadingDigits() {
    return endOfDigits(0);
  }

  /** Returns whether a result of {@link #value} has neither a fraction nor an exponent. */
  public static boolean isWhole(String value) {
    return value.indexOf('.') < 0 && value.indexOf('e') < 0 && value.indexOf('E') < 0;
  }

  private int endOfDigits(int start) {
    int end = start;
    while (end < digits.length() && isDigit(digits.charAt(end))) {
      end++;
    }
    return end;
  }
}
