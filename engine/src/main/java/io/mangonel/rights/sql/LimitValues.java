package io.mangonel.rights.sql;

import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Quota;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and prints the values of limits. Sizes have DuckDB's units, and times have PostgreSQL's.
 */
public final class LimitValues {
  private static final Pattern VALUE = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,9})?) *([A-Za-z]*)");
  private static final Map<String, Long> SIZES =
      Map.of(
          "B",
          1L,
          "kB",
          1_000L,
          "MB",
          1_000_000L,
          "GB",
          1_000_000_000L,
          "TB",
          1_000_000_000_000L,
          "KiB",
          1L << 10,
          "MiB",
          1L << 20,
          "GiB",
          1L << 30,
          "TiB",
          1L << 40);
  private static final Map<String, Long> TIMES =
      Map.of("ms", 1L, "s", 1_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

  /** DuckDB cannot read a CSV file with much less. */
  private static final long MEMORY_BYTES_MIN = 64_000_000;

  private LimitValues() {}

  private static Map<String, Long> units(Quota.Resource resource) {
    return switch (resource) {
      case MEMORY, SPILL, RESULT_BYTES -> SIZES;
      case STATEMENT_TIMEOUT -> TIMES;
      case RUNNING_JOBS, QUEUED_JOBS, RESULT_ROWS -> Map.of("", 1L);
    };
  }

  static long parse(Quota.Resource resource, String text) {
    if (text.equalsIgnoreCase("unlimited")
        || (resource == Quota.Resource.STATEMENT_TIMEOUT && text.equals("0"))) {
      return Quota.UNLIMITED;
    }
    long least =
        switch (resource) {
          case MEMORY -> MEMORY_BYTES_MIN;
          case SPILL, QUEUED_JOBS -> 0;
          case RUNNING_JOBS, RESULT_ROWS, RESULT_BYTES, STATEMENT_TIMEOUT -> 1;
        };
    var units = new TreeMap<String, Long>(String.CASE_INSENSITIVE_ORDER);
    units.putAll(units(resource));
    Matcher parts = VALUE.matcher(text.strip());
    if (parts.matches() && (parts.group(2).isEmpty() || units.containsKey(parts.group(2)))) {
      long value =
          Math.round(Double.parseDouble(parts.group(1)) * units.getOrDefault(parts.group(2), 1L));
      if (value >= least) {
        return value;
      }
    }
    throw new DeniedException(
        resource.title()
            + " is 'unlimited' or at least '"
            + text(resource, least)
            + "'"
            + (units.size() == 1 ? "" : "; its units are " + String.join(", ", units.keySet())));
  }

  public static String text(Quota.Resource resource, long value) {
    if (value == Quota.UNLIMITED) {
      return "unlimited";
    }
    return units(resource).entrySet().stream()
        .filter(unit -> value > 0 && value % unit.getValue() == 0)
        .max(Map.Entry.comparingByValue())
        .map(unit -> value / unit.getValue() + unit.getKey())
        .orElse("0");
  }
}
