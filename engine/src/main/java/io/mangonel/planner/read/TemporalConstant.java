package io.mangonel.planner.read;

import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Formats dates and times, which DuckDB keeps as days, microseconds or nanoseconds since 1970. */
final class TemporalConstant {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** The low bits of a TIME WITH TIME ZONE hold this number minus the offset in seconds. */
  private static final int ZONE_SECONDS_MAX = 16 * 60 * 60 - 1;

  private static final int ZONE_BITS = 24;

  /**
   * The first and last days of the years 1 to 9999 stand for open ends, and a time zone may move
   * them by a day.
   */
  private static final int YEAR_MIN = 0;

  private static final int YEAR_MAX = 10_000;

  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .toFormatter(Locale.ROOT);

  private TemporalConstant() {}

  static String date(long days) {
    if (days == Integer.MAX_VALUE) {
      return "infinity";
    }
    if (days == -Integer.MAX_VALUE) {
      return "-infinity";
    }
    return day(LocalDate.ofEpochDay(days));
  }

  static String time(long micros) {
    return timeText(Math.multiplyExact(micros, 1_000));
  }

  static String timeNs(long nanos) {
    return timeText(nanos);
  }

  static String timeWithZone(long bits) {
    long seconds = ZONE_SECONDS_MAX - (bits & ((1L << ZONE_BITS) - 1));
    String time = timeText((bits >> ZONE_BITS) * 1_000);
    Duration offset = Duration.ofSeconds(Math.abs(seconds));
    String zone =
        String.format(
            Locale.ROOT,
            "%s%02d:%02d:%02d",
            seconds < 0 ? "-" : "+",
            offset.toHours(),
            offset.toMinutesPart(),
            offset.toSecondsPart());
    return time + zone;
  }

  static String timestamp(long micros) {
    return instant(micros, MICROS_PER_SECOND);
  }

  static String timestampSeconds(long seconds) {
    return instant(seconds, 1);
  }

  static String timestampMillis(long millis) {
    return instant(millis, 1_000);
  }

  static String timestampNanos(long nanos) {
    return instant(nanos, NANOS_PER_SECOND);
  }

  static String timestampWithZone(long micros) {
    return inUtc(micros, MICROS_PER_SECOND);
  }

  static String timestampNanosWithZone(long nanos) {
    return inUtc(nanos, NANOS_PER_SECOND);
  }

  private static String inUtc(long value, long perSecond) {
    return instant(value, perSecond) + (Math.abs(value) == Long.MAX_VALUE ? "" : "+00");
  }

  private static String instant(long value, long perSecond) {
    if (Math.abs(value) == Long.MAX_VALUE) {
      return value > 0 ? "infinity" : "-infinity";
    }
    long seconds = Math.floorDiv(value, perSecond);
    long nanos = Math.floorMod(value, perSecond) * (NANOS_PER_SECOND / perSecond);
    if (Math.abs(seconds) > LocalDate.of(YEAR_MAX + 1, 1, 1).toEpochDay() * 86_400) {
      throw new UnsupportedPlan("constant of a year beyond " + YEAR_MAX);
    }
    LocalDateTime instant = LocalDateTime.ofEpochSecond(seconds, (int) nanos, ZoneOffset.UTC);
    return day(instant.toLocalDate()) + " " + TIME.format(instant);
  }

  private static String timeText(long nanos) {
    if (nanos == 86_400 * NANOS_PER_SECOND) {
      return "24:00:00";
    }
    return TIME.format(LocalTime.ofNanoOfDay(nanos));
  }

  /** DuckDB takes no plus sign in front of a year. */
  private static String day(LocalDate date) {
    int year = date.getYear();
    if (year < YEAR_MIN || year > YEAR_MAX) {
      throw new UnsupportedPlan("constant of the year " + year);
    }
    return date.toString().replace("+", "");
  }
}
