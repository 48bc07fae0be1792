package io.mangonel.rows;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;

/** Time zones by the names that DuckDB has for them. */
public final class Zones {
  private static final int SECONDS_PER_HOUR = 3_600;
  private static final int SECONDS_PER_MINUTE = 60;
  private static final int MINUTES_PER_HOUR = 60;

  /** What DuckDB calls by names that Java does not have. */
  private static final Map<String, String> OTHER_NAMES = otherNames();

  private Zones() {}

  private static Map<String, String> otherNames() {
    Map<String, String> names = new HashMap<>(ZoneId.SHORT_IDS);
    names.put("Canada/East-Saskatchewan", "America/Regina");
    names.put("Factory", "UTC");
    names.put("ROC", "Asia/Taipei");
    names.put("US/Pacific-New", "America/Los_Angeles");
    return Map.copyOf(names);
  }

  /** The zone's offset from UTC at a moment; none for a zone that nobody here knows. */
  static ZoneOffset offset(String zone, long epochSecond) {
    return of(zone).getRules().getOffset(Instant.ofEpochSecond(epochSecond));
  }

  /** Returns the zone of this name, or UTC if Java does not know it. */
  public static ZoneId of(String zone) {
    try {
      return ZoneId.of(zone, OTHER_NAMES);
    } catch (DateTimeException e) {
      return ZoneOffset.UTC;
    }
  }

  /**
   * Writes minutes and seconds only if there are some. DuckDB cuts off the seconds of a historic
   * offset, and its text then names another instant.
   */
  static String text(ZoneOffset offset) {
    int seconds = Math.abs(offset.getTotalSeconds());
    int minutes = seconds / SECONDS_PER_MINUTE % MINUTES_PER_HOUR;
    String sign = offset.getTotalSeconds() < 0 ? "-" : "+";
    String hours = sign + Notations.padded(seconds / SECONDS_PER_HOUR, 2);
    if (seconds % SECONDS_PER_HOUR == 0) {
      return hours;
    }
    String text = hours + ":" + Notations.padded(minutes, 2);
    int rest = seconds % SECONDS_PER_MINUTE;
    return rest == 0 ? text : text + ":" + Notations.padded(rest, 2);
  }
}
