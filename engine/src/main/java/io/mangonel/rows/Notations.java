package io.mangonel.rows;

import com.google.common.base.Strings;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Values as DuckDB writes them when it casts them to VARCHAR. */
final class Notations {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long SECONDS_PER_DAY = 86_400;
  private static final int MONTHS_PER_YEAR = 12;

  /** Numbers with more digits in front of the point are written with an exponent. */
  private static final int FIXED_EXPONENT_MAX = 15;

  private static final int FIXED_EXPONENT_MIN = -4;

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private Notations() {}

  /**
   * Puts zeros ahead of a number that is not negative. A format string would take most of a value's
   * time.
   */
  static String padded(long number, int digits) {
    return Strings.padStart(Long.toString(number), digits, '0');
  }

  static String floating(double value, String shortest) {
    if (Double.isNaN(value)) {
      return "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return shortest;
    }
    BigDecimal digits = new BigDecimal(shortest).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= FIXED_EXPONENT_MIN && exponent <= FIXED_EXPONENT_MAX) {
      String plain = digits.toPlainString();
      return plain.contains(".") ? plain : plain + ".0";
    }
    String mantissa = digits.movePointLeft(exponent).toPlainString();
    return mantissa + (exponent < 0 ? "e-" : "e+") + padded(Math.abs(exponent), 2);
  }

  static String date(int days) {
    if (days == Integer.MAX_VALUE) {
      return "infinity";
    }
    return days == -Integer.MAX_VALUE ? "-infinity" : date(LocalDate.ofEpochDay(days));
  }

  private static String date(LocalDate date) {
    boolean beforeChrist = date.getYear() <= 0;
    int year = beforeChrist ? 1 - date.getYear() : date.getYear();
    return padded(year, 4)
        + "-"
        + padded(date.getMonthValue(), 2)
        + "-"
        + padded(date.getDayOfMonth(), 2)
        + (beforeChrist ? " (BC)" : "");
  }

  /**
   * @param nanos since midnight; 24:00:00 is a time, too
   */
  static String time(long nanos) {
    long seconds = nanos / NANOS_PER_SECOND;
    return padded(seconds / 3600, 2)
        + ":"
        + padded(seconds / 60 % 60, 2)
        + ":"
        + padded(seconds % 60, 2)
        + fraction(nanos % NANOS_PER_SECOND);
  }

  /**
   * @param ticks since 1970
   */
  static String timestamp(long ticks, long ticksPerSecond) {
    if (ticks == Long.MAX_VALUE) {
      return "infinity";
    }
    if (ticks == -Long.MAX_VALUE) {
      return "-infinity";
    }
    long nanos = Math.floorMod(ticks, ticksPerSecond) * (NANOS_PER_SECOND / ticksPerSecond);
    return dateTime(Math.floorDiv(ticks, ticksPerSecond), nanos);
  }

  /**
   * @param seconds since 1970
   */
  private static String dateTime(long seconds, long nanos) {
    LocalDate date = LocalDate.ofEpochDay(Math.floorDiv(seconds, SECONDS_PER_DAY));
    long secondOfDay = Math.floorMod(seconds, SECONDS_PER_DAY);
    return date(date) + " " + time(secondOfDay * NANOS_PER_SECOND + nanos);
  }

  /**
   * As the clocks of a zone show it, with their offset.
   *
   * @param ticks since 1970
   */
  static String timestamp(long ticks, long ticksPerSecond, String zone) {
    if (Math.abs(ticks) == Long.MAX_VALUE) {
      return timestamp(ticks, ticksPerSecond);
    }
    ZoneOffset offset = Zones.offset(zone, Math.floorDiv(ticks, ticksPerSecond));
    long seconds = Math.floorDiv(ticks, ticksPerSecond) + offset.getTotalSeconds();
    long nanos = Math.floorMod(ticks, ticksPerSecond) * (NANOS_PER_SECOND / ticksPerSecond);
    return dateTime(seconds, nanos) + Zones.text(offset);
  }

  static String interval(long months, long days, long nanos) {
    List<String> parts = new ArrayList<>();
    part(parts, months / MONTHS_PER_YEAR, "year");
    part(parts, months % MONTHS_PER_YEAR, "month");
    part(parts, days, "day");
    if (nanos != 0 || parts.isEmpty()) {
      parts.add((nanos < 0 ? "-" : "") + time(Math.abs(nanos)));
    }
    return String.join(" ", parts);
  }

  private static void part(List<String> parts, long count, String unit) {
    if (count != 0) {
      parts.add(count + " " + unit + (count == 1 || count == -1 ? "" : "s"));
    }
  }

  /** Printable ASCII as it is, anything else as {@code \xFF}. */
  static String blob(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte one : bytes) {
      boolean plain = one >= ' ' && one <= '~' && one != '\\' && one != '\'' && one != '"';
      if (plain) {
        text.append((char) one);
      } else {
        HEX.toHexDigits(text.append("\\x"), one);
      }
    }
    return text.toString();
  }

  private static String fraction(long nanos) {
    if (nanos == 0) {
      return "";
    }
    String digits = "." + padded(nanos, 9);
    int end = digits.length();
    while (digits.charAt(end - 1) == '0') {
      end--;
    }
    return digits.substring(0, end);
  }
}
