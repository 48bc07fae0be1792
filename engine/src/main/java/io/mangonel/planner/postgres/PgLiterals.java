package io.mangonel.planner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.primitives.Longs;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns values in PostgreSQL's text format into DuckDB's literals. */
public final class PgLiterals {
  private static final int DECIMAL_DIGITS_MAX = 38;
  private static final int HUGE_BITS = 128;

  /**
   * From this precision on DuckDB computes with 128 bits, so that products do not overflow early.
   */
  private static final int WIDE_DIGITS = 19;

  private static final Pattern DATE = Pattern.compile("(\\d{4,}-\\d\\d?-\\d\\d?)(.*)");
  private static final Pattern INTEGER = Pattern.compile("[+-]?\\d+");
  private static final Pattern WHOLE =
      Pattern.compile("CAST\\('(-?\\d+)' AS DECIMAL\\(\\d+,0\\)\\)");
  private static final Set<String> TRUE = PgTokens.words("t true y yes on 1");
  private static final Set<String> FALSE = PgTokens.words("f false n no off 0");

  /** Drivers leave an array's element unquoted if it has only other spaces than these. */
  private static final CharMatcher SPACE = CharMatcher.anyOf(" \t\n\r\f\u000B");

  private PgLiterals() {}

  /** Returns a string literal, which takes the type that its place needs. */
  public static String quoted(@Nullable String text) {
    return text == null ? "NULL" : "'" + text.replace("'", "''") + "'";
  }

  public static String of(@Nullable String text, PgType type) {
    if (text == null) {
      return "CAST(NULL AS " + type.sql() + ")";
    }
    if (type.array()) {
      var list = new PgArrayLiteral(type);
      elements(text, list::add);
      return list.sql();
    }
    String value = text.strip();
    return switch (type.scalar()) {
      case BOOL -> String.valueOf(bool(value));
      case INTERVAL -> PgIntervals.literal(value);
      case NUMERIC -> numeric(value, WIDE_DIGITS);
      case BYTEA -> "from_hex('" + hex(text) + "')";
      case DATE, TIMESTAMP, TIMESTAMPTZ -> cast(temporal(value, type), type.sql());
      case INT2, INT4, INT8, OID -> cast(integer(text), type.sql());
      default -> cast(text, type.sql());
    };
  }

  /** Returns an integer's digits with its sign. DuckDB would round a fraction. */
  static String integer(String text) {
    String value = text.strip();
    if (!INTEGER.matcher(value).matches()) {
      throw invalid("integer", text);
    }
    return value;
  }

  /** Returns the literal of a numeric as that of an integer, if it has no places and fits. */
  public static String wholeAsInteger(String literal) {
    Matcher whole = WHOLE.matcher(literal);
    return whole.matches() && Longs.tryParse(whole.group(1)) != null
        ? cast(whole.group(1), "BIGINT")
        : literal;
  }

  public static boolean bool(String text) {
    String word = text.toLowerCase(Locale.ROOT);
    if (!TRUE.contains(word) && !FALSE.contains(word)) {
      throw invalid("boolean", text);
    }
    return TRUE.contains(word);
  }

  static String cast(String text, String type) {
    return "CAST(" + quoted(text) + " AS " + type + ")";
  }

  static String numeric(String text, int digitsMin) {
    BigDecimal number;
    try {
      number = new BigDecimal(text.length() > 1_000 ? "1e1000" : text);
    } catch (NumberFormatException e) {
      throw invalid("numeric", text);
    }
    // asyncpg sends a float with all the digits of its binary value: 1.19 has 53.
    if (number.precision() > DECIMAL_DIGITS_MAX
        && number.scale() > 0
        && Double.isFinite(number.doubleValue())
        && new BigDecimal(number.doubleValue()).compareTo(number) == 0) {
      number = BigDecimal.valueOf(number.doubleValue());
    }
    long scale = Math.max(0, number.scale());
    long digits = Math.max(0, (long) number.precision() - number.scale()) + scale;
    if (digits == DECIMAL_DIGITS_MAX + 1 && scale == 0) {
      BigInteger whole = number.toBigInteger();
      if (whole.bitLength() < HUGE_BITS || (whole.signum() > 0 && whole.bitLength() == HUGE_BITS)) {
        return cast(whole.toString(), whole.bitLength() < HUGE_BITS ? "HUGEINT" : "UHUGEINT");
      }
    }
    if (digits > DECIMAL_DIGITS_MAX) {
      throw new PgException(
          SqlState.OUT_OF_RANGE, "a numeric has at most 38 digits: round it, or send a double");
    }
    return cast(
        number.toPlainString(), "DECIMAL(" + Math.max(digits, digitsMin) + "," + scale + ")");
  }

  /** Returns the literal that DuckDB reads as this time before Christ; empty for any other text. */
  static Optional<String> beforeChrist(String text) {
    return Optional.of(text.strip())
        .filter(time -> time.contains(" BC") && DATE.matcher(time).matches())
        .map(time -> quoted(temporal(time, PgType.Scalar.TIMESTAMP.type())));
  }

  /** JDBC sends a date with an offset and no time, and DuckDB expects the era behind the day. */
  private static String temporal(String text, PgType type) {
    Matcher date = DATE.matcher(text.replace(" BC", ""));
    if (!date.matches()) {
      return text;
    }
    String rest = date.group(2);
    if (rest.matches(" ?[+-][\\d:]+")) {
      rest = type.scalar() == PgType.Scalar.DATE ? "" : " 00:00:00" + rest.strip();
    }
    return date.group(1) + (text.contains(" BC") ? " (BC)" : "") + rest;
  }

  private static String hex(String text) {
    try {
      if (text.startsWith("\\x")) {
        return HexFormat.of().formatHex(HexFormat.of().parseHex(text.substring(2)));
      }
      var hex = new StringBuilder();
      ByteBuffer bytes = UTF_8.encode(text);
      while (bytes.hasRemaining()) {
        byte next = bytes.get();
        if (next == '\\') {
          byte first = bytes.get();
          next =
              first == '\\'
                  ? first
                  : (byte)
                      Integer.parseInt(
                          new String(new byte[] {first, bytes.get(), bytes.get()}, UTF_8), 8);
        }
        HexFormat.of().toHexDigits(hex, next);
      }
      return hex.toString();
    } catch (IllegalArgumentException | BufferUnderflowException e) {
      throw invalid("bytea", text);
    }
  }

  /** Reads an array of one dimension, such as <code>{a,"b c",NULL}</code>. */
  static void elements(String array, Consumer<@Nullable String> elements) {
    String text = array.strip();
    if (!text.startsWith("{") || !text.endsWith("}")) {
      throw invalid("array", array);
    }
    var element = new StringBuilder();
    boolean inQuotes = false;
    int protectedLength = -1;
    int i = SPACE.matchesAllOf(text.substring(1, text.length() - 1)) ? text.length() : 1;
    while (i < text.length()) {
      char c = text.charAt(i++);
      if (c == '\\' && i < text.length() - 1) {
        protectedLength = element.append(text.charAt(i++)).length();
      } else if (c == '"') {
        inQuotes = !inQuotes;
        protectedLength = element.length();
      } else if (inQuotes) {
        element.append(c);
      } else if (c == '{') {
        throw severalDimensions();
      } else if (c == ',' || i == text.length()) {
        String value =
            element.substring(
                0, Math.max(protectedLength, SPACE.trimTrailingFrom(element).length()));
        elements.accept(protectedLength < 0 && value.equalsIgnoreCase("NULL") ? null : value);
        element.setLength(0);
        protectedLength = -1;
      } else if (!element.isEmpty() || !SPACE.matches(c)) {
        element.append(c);
      }
    }
    if (inQuotes) {
      throw invalid("array", array);
    }
  }

  public static PgException severalDimensions() {
    return new PgException(
        SqlState.NOT_SUPPORTED, "an array has one dimension here: send JSON, or write [[1], [2]]");
  }

  private static PgException invalid(String type, String text) {
    return new PgException(
        SqlState.INVALID_TEXT, "invalid input syntax for type " + type + ": \"" + text + "\"");
  }
}
