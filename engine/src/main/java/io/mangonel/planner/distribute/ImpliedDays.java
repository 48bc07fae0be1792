package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Conjunction;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.ScanFilters;
import io.mangonel.planner.print.ExpressionPrinter;
import io.mangonel.planner.prune.DayCondition;
import io.mangonel.planner.prune.NearTime;
import io.mangonel.planner.source.ManyFiles;
import io.mangonel.planner.split.FilterChances;
import io.mangonel.planner.split.KeptKeys;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Keeps a scan from the gaps between the days that its {@link DayCondition}s keep. No bounds rule
 * out {@code month(at) = 3}, so DuckDB is asked for its value on each day. The conditions
 * themselves stay.
 *
 * @param offsetMax see {@link NearTime#offsetMax(List)}
 * @param ask runs a query in the session's settings, which gives one text. It is empty on an error
 */
public record ImpliedDays(
    Map<String, TableSource> tables, Duration offsetMax, Function<String, Optional<String>> ask) {
  /** At most the days from 1970 to this one are tried, and all others are kept. */
  private static final long LAST_DAY = LocalDate.of(2099, 12, 31).toEpochDay();

  /** A converted time is less than so many days from its column. */
  private static final int NEAR_DAYS = 3;

  /** Each row is compared with each gap. Of more than these, short ones do not count. */
  private static final int GAPS_MAX = 8;

  private static final int LONG_GAP_DAYS = 7;

  public Relation addedTo(Relation relation) {
    return ScanFilters.added(relation, this::bounds);
  }

  private List<Expression> bounds(Relation.Scan scan, List<Expression> conditions) {
    Map<Expression, List<DayCondition>> byTime = new LinkedHashMap<>();
    conditions.stream()
        .flatMap(condition -> DayCondition.of(condition, offsetMax).stream())
        .forEach(each -> byTime.computeIfAbsent(each.time(), _ -> new ArrayList<>()).add(each));
    List<Expression> bounds = new ArrayList<>();
    byTime.forEach((time, ofTime) -> {
      NearTime near = Objects.requireNonNull(NearTime.onClock(time, offsetMax));
      if (ofTime.stream().anyMatch(DayCondition::isComputed) && maySkip(scan, near.column())) {
        for (KeySpan gap : gaps(tried(scan, near.column(), conditions), time.type(), ofTime)) {
          outside(gap, time, near).ifPresent(bounds::add);
        }
      }
    });
    return bounds;
  }

  private boolean maySkip(Relation.Scan scan, Expression.Column column) {
    TableSource table = tables.get(scan.table());
    String name = scan.columns().get(column.index());
    return table != null
        && name != null
        && new FilterChances(table, ManyFiles.are(table.function(), table.pins()))
            .ofConstants(name, column.type());
  }

  /** DuckDB has made {@code year(at) = 2026} a range of the column, beyond which no day matters. */
  private static KeySpan tried(Relation.Scan scan, Expression.Column column, List<Expression> all) {
    String name = Objects.requireNonNull(scan.columns().get(column.index()));
    long unit = NearTime.isDate(column.type()) ? 1 : Duration.ofDays(1).toSeconds();
    KeySpan kept = KeptKeys.spanOf(name, all, scan);
    return new KeySpan(
        Math.clamp(kept.smallest() / unit, NEAR_DAYS, LAST_DAY) - NEAR_DAYS,
        Math.clamp(kept.largest() / unit, 0, LAST_DAY - NEAR_DAYS) + NEAR_DAYS);
  }

  /** Returns none if the conditions fail for some day. */
  private List<KeySpan> gaps(KeySpan tried, DataType type, List<DayCondition> conditions) {
    var printer = new ExpressionPrinter(_ -> "c0");
    String all =
        conditions.stream()
            .map(each -> "(" + printer.print(each.condition()) + ")")
            .collect(Collectors.joining(" AND "));
    String[] ends = ask.apply(query(tried, type, all)).orElse("").split(" ", -1);
    List<KeySpan> gaps = new ArrayList<>();
    for (int i = 0; i + 1 < ends.length; i += 2) {
      gaps.add(new KeySpan(Long.parseLong(ends[i]), Long.parseLong(ends[i + 1])));
    }
    return gaps.size() <= GAPS_MAX ? gaps : likeliest(gaps);
  }

  /** The query gives the first and last day of each gap, and none if the condition keeps NULL. */
  private static String query(KeySpan tried, DataType type, String condition) {
    // A zone's day may have no midnight.
    String noon = NearTime.isDate(type) ? "" : " + INTERVAL 12 HOUR";
    return """
    WITH tried AS (SELECT n, coalesce(%s, false) AS kept
      FROM (SELECT n, CAST(DATE '1970-01-01' + CAST(n AS INTEGER)%s AS %s) AS c0
        FROM (FROM generate_series(%s, %s) UNION ALL SELECT NULL) AS days(n)))
    SELECT coalesce(string_agg(first || ' ' || last, ' ' ORDER BY first ASC), '')
    FROM (SELECT min(n) AS first, max(n) AS last
      FROM (SELECT n, n - row_number() OVER (ORDER BY n ASC) AS gap
        FROM tried WHERE NOT kept AND n IS NOT NULL)
      GROUP BY gap)
    WHERE NOT EXISTS (FROM tried WHERE kept AND n IS NULL)\
    """
        .formatted(condition, noon, type.sql(), tried.smallest(), tried.largest());
  }

  /** Most rows are of the recent past. */
  private static List<KeySpan> likeliest(List<KeySpan> gaps) {
    long today = LocalDate.now(ZoneOffset.UTC).toEpochDay();
    return gaps.reversed().stream()
        .filter(gap -> gap.width() >= LONG_GAP_DAYS && gap.smallest() <= today)
        .limit(GAPS_MAX)
        .toList();
  }

  /**
   * Returns a condition on the column that all rows of other days meet. DuckDB skips no row group
   * with a NULL for a condition that lists the ranges between the gaps.
   */
  private static Optional<Expression> outside(KeySpan gap, Expression time, NearTime near) {
    // The length of a day is already a part of the distance from a timestamp to its date.
    int counted = time instanceof Expression.Column || !NearTime.isDate(time.type()) ? 0 : 1;
    Instant from = start(gap.smallest() - counted).plus(near.earlier());
    Instant until = start(gap.largest() + 1).minus(near.later());
    List<Expression> sides =
        List.of(
            near.compared(ComparisonOperator.LESS, from),
            near.compared(ComparisonOperator.GREATER_OR_EQUAL, until));
    return from.isBefore(until)
        ? Optional.of(new Conjunction(false, sides, BOOLEAN))
        : Optional.empty();
  }

  private static Instant start(long day) {
    return Instant.EPOCH.plus(Duration.ofDays(day));
  }
}
