package io.mangonel.postgres.value;

import io.mangonel.postgres.frame.PgBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** Writes dates and times in PostgreSQL's ISO style. Days and microseconds count from 1970. */
final class PgTimes {
  static final long SECOND_US = 1_000_000;
  static final long DAY_US = 86_400 * SECOND_US;

  /** PostgreSQL's binary formats count from 2000. */
  static final int EPOCH_DAYS = 10_957;

  static final long EPOCH_US = EPOCH_DAYS * DAY_US;

  private PgTimes() {}

  static void date(int days, PgBuffer out) {
    if (Math.abs(days) == Integer.MAX_VALUE) {
      out.text(days > 0 ? "infinity" : "-infinity");
    } else if (day(days, out)) {
      out.text(" BC");
    }
  }

  /** Returns whether the day is before the year 1. */
  private static boolean day(long days, PgBuffer out) {
    LocalDate date = LocalDate.ofEpochDay(days);
    int year = date.getYear();
    out.digits(year > 0 ? year : 1 - year, 4)
        .put('-')
        .digits(date.getMonthValue(), 2)
        .put('-')
        .digits(date.getDayOfMonth(), 2);
    return year <= 0;
  }

  static void time(long micros, PgBuffer out) {
    long seconds = micros / SECOND_US;
    out.digits(seconds / 3_600, 2)
        .put(':')
        .digits(seconds / 60 % 60, 2)
        .put(':')
        .digits(seconds % 60, 2);
    out.fraction(micros % SECOND_US, 6);
  }

  static void timestamp(long micros, @Nullable ZoneId zone, PgBuffer out) {
    if (Math.abs(micros) == Long.MAX_VALUE) {
      out.text(micros > 0 ? "infinity" : "-infinity");
      return;
    }
    int offset =
        zone == null
            ? 0
            : zone.getRules()
                .getOffset(Instant.ofEpochSecond(Math.floorDiv(micros, SECOND_US)))
                .getTotalSeconds();
    long ofDay = Math.floorMod(micros, DAY_US) + offset * SECOND_US;
    boolean ancient = day(Math.floorDiv(micros, DAY_US) + Math.floorDiv(ofDay, DAY_US), out);
    time(Math.floorMod(ofDay, DAY_US), out.put(' '));
    if (zone != null) {
      offset(offset, out);
    }
    if (ancient) {
      out.text(" BC");
    }
  }

  static void offset(int eastSeconds, PgBuffer out) {
    int seconds = Math.abs(eastSeconds);
    out.put(eastSeconds < 0 ? '-' : '+').digits(seconds / 3_600, 2);
    if (seconds % 3_600 != 0) {
      out.put(':').digits(seconds / 60 % 60, 2);
    }
    if (seconds % 60 != 0) {
      out.put(':').digits(seconds % 60, 2);
    }
  }

  /** A positive part has a sign if the part before it is negative. */
  static void interval(int months, int days, long micros, PgBuffer out) {
    int[] counts = {months / 12, months % 12, days};
    String[] units = {" year", " mon", " day"};
    int before = 0;
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] != 0) {
        out.text(before == 0 ? "" : before < 0 && counts[i] > 0 ? " +" : " ");
        out.digits(counts[i], 1).text(units[i]).text(counts[i] == 1 ? "" : "s");
        before = counts[i];
      }
    }
    if (micros != 0 || before == 0) {
      time(
          Math.abs(micros),
          out.text(before == 0 ? "" : " ").text(micros < 0 ? "-" : before < 0 ? "+" : ""));
    }
  }
}
