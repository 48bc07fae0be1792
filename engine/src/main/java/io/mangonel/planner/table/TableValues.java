package io.mangonel.planner.table;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between DuckDB's texts and the values by which files are pruned. */
public final class TableValues {
  public static final String ZONED = "TIMESTAMP WITH TIME ZONE";
  public static final String ZONED_NS = "TIMESTAMPTZ_NS";

  private static final Pattern INSTANT =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[ T]([\\d:.]+) ?(?:UTC|(Z|[+-][\\d:]+))?)?");

  private static final Pattern ESCAPED_BYTE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  private TableValues() {}

  /**
   * Returns a Long for integers, dates and times, else a BigDecimal, Float, Double, Boolean, UUID,
   * ByteBuffer or String.
   *
   * @return null if the formats may order the value differently from DuckDB
   */
  public static @Nullable Object parse(String type, String text) {
    try {
      return switch (type) {
        case "TINYINT", "SMALLINT", "INTEGER", "BIGINT" -> Long.valueOf(text);
        case "BOOLEAN" ->
            (text.equals("true") || text.equals("false")) ? Boolean.valueOf(text) : null;
        case "VARCHAR" -> text;
        case "FLOAT" -> ordinary(Float.valueOf(text));
        case "DOUBLE" -> ordinary(Double.valueOf(text));
        case "UUID" -> UUID.fromString(text);
        case "BLOB" -> blob(text);
        case "DATE" -> LocalDate.parse(text).toEpochDay();
        case "TIME" -> LocalTime.parse(text).toNanoOfDay() / 1_000;
        case "TIMESTAMP", ZONED -> ChronoUnit.MICROS.between(Instant.EPOCH, instant(text));
        case "TIMESTAMP_NS", ZONED_NS -> ChronoUnit.NANOS.between(Instant.EPOCH, instant(text));
        default -> type.startsWith("DECIMAL") ? new BigDecimal(text) : null;
      };
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException unusual) {
      return null;
    }
  }

  /** Java tells 0.0 from -0.0, and SQL does not. */
  private static @Nullable Number ordinary(Number value) {
    return Double.isFinite(value.doubleValue()) && value.doubleValue() != 0 ? value : null;
  }

  private static ByteBuffer blob(String text) {
    String bytes =
        ESCAPED_BYTE
            .matcher(text)
            .replaceAll(hex ->
                Matcher.quoteReplacement(
                    Character.toString(HexFormat.fromHexDigits(hex.group(1)))));
    return ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Reads a date or timestamp, which is in UTC unless it has an offset. */
  public static Instant instant(String text) {
    Matcher parts = INSTANT.matcher(text);
    if (!parts.matches()) {
      throw new DateTimeException(
          "'" + text + "' is not a timestamp such as '2026-01-31 12:00:00+01'");
    }
    return LocalDate.parse(parts.group(1))
        .atTime(parts.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(2)))
        .toInstant(parts.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group(3)));
  }

  /** Returns the text of a date. DuckDB takes no plus sign in front of a year. */
  public static String text(LocalDate date) {
    return date.toString().replace("+", "");
  }

  public static String text(Instant instant, boolean zoned) {
    var utc = instant.atOffset(ZoneOffset.UTC);
    return text(utc.toLocalDate())
        + " "
        + DateTimeFormatter.ISO_LOCAL_TIME.format(utc)
        + (zoned ? "+00" : "");
  }

  public static String text(byte[] blob) {
    return HexFormat.of().withPrefix("\\x").formatHex(blob);
  }
}
