package io.mangonel.planner.distribute;

import io.mangonel.planner.split.ScanKey;
import io.mangonel.planner.stage.ValueSpan.Kind;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The SQL that turns the values of a dynamic filter into intervals of a scan's column. */
final class DynamicFilterSql {
  /** More intervals are merged with their neighbours. */
  private static final int INTERVALS_MAX = 4_096;

  /** No path has a longer value, and the task holds the ends of all intervals. */
  private static final int TEXT_LENGTH_MAX = 1_024;

  private DynamicFilterSql() {}

  /** Returns the least that a column may be where its key has a value. Infinity gives NULL. */
  static String lower(String value, ScanKey key, Optional<Duration> offsetMax) {
    return kind(key) == Kind.TEXT
        ? "left(%s, %s)".formatted(value, TEXT_LENGTH_MAX)
        : number(value, key) + " - " + key.slack(offsetMax).orElseThrow().below();
  }

  /** Returns the greatest that it may be. */
  static String upper(String value, ScanKey key, Optional<Duration> offsetMax) {
    return kind(key) == Kind.TEXT
        ? "CASE WHEN length(%s) <= %s THEN %s END".formatted(value, TEXT_LENGTH_MAX, value)
        : number(value, key) + " + " + key.slack(offsetMax).orElseThrow().above();
  }

  private static String number(String value, ScanKey key) {
    return "CAST(" + (kind(key) == Kind.TIME ? "epoch_us(" + value + ")" : value) + " AS HUGEINT)";
  }

  private static Kind kind(ScanKey key) {
    return Kind.of(key.type().sql()).orElseThrow();
  }

  /**
   * Returns the intervals of all partners.
   *
   * @param values how many columns the rows have, one or two
   * @param lower over those; null for an open end, as is {@code upper}
   */
  static String ofPartners(
      String rows, int values, @Nullable String lower, @Nullable String upper) {
    return """
    SELECT CASE WHEN count(lo) = count(*) THEN min(lo) END,
      CASE WHEN count(hi) = count(*) THEN max(hi) END
    FROM (SELECT *, ntile(%s) OVER (ORDER BY lo, hi) AS tile FROM (SELECT DISTINCT %s))
    GROUP BY tile\
    """
        .formatted(INTERVALS_MAX, intervals(rows, values, lower, upper));
  }

  /** Returns the interval from the value of one row to an open end. */
  static String ofEnd(String row, @Nullable String lower, @Nullable String upper) {
    return "SELECT " + intervals(row, 1, lower, upper);
  }

  /** Returns an interval of all values if there is a row. */
  static String ofHead(String row) {
    return ofEnd(row, null, null);
  }

  /** Returns runs of rows, each of which is much shorter than a usual row group. */
  static String ofMatches(String places) {
    return "SELECT c0, min(c1), max(c1) FROM (\n%s\n) GROUP BY c0, c1 >> 14".formatted(places);
  }

  private static String intervals(
      String rows, int values, @Nullable String lower, @Nullable String upper) {
    return "%s AS lo, %s AS hi FROM (\n%s\n) WHERE c0 IS NOT NULL AND c%s IS NOT NULL"
        .formatted(
            Objects.requireNonNullElse(lower, "NULL"),
            Objects.requireNonNullElse(upper, "NULL"),
            rows,
            values - 1);
  }
}
