package io.mangonel.planner.prune;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.table.RowFilters;
import io.mangonel.planner.table.TableValues;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a scan the bounds that its conditions on converted times imply. In {@code at > now() -
 * INTERVAL 7 DAY} and {@code at::DATE = '2026-01-31'} a time zone stands between the column and the
 * constant, so no file or row group would be skipped, and every row would be converted. The
 * conditions themselves stay, and decide about the rows near the bounds.
 */
public final class ImpliedTimes {
  /** Other years are rare, and have other spellings or calendars. */
  private static final Instant FIRST = Instant.parse("1800-01-01T00:00:00Z");

  private static final Instant LAST = Instant.parse("9000-01-01T00:00:00Z");

  /**
   * One side of what a condition asks of a value.
   *
   * @param lower whether the value is at least the least of the constants, or else at most the
   *     greatest
   * @param keepsAll whether all values on that side meet this part of the condition
   */
  private record Limit(
      Expression value, List<Expression> constants, boolean lower, boolean keepsAll) {
    static List<Limit> among(Expression value, List<Expression> constants) {
      return List.of(
          new Limit(value, constants, true, false), new Limit(value, constants, false, false));
    }
  }

  private final Duration sessionOffsetMax;

  private ImpliedTimes(Duration sessionOffsetMax) {
    this.sessionOffsetMax = sessionOffsetMax;
  }

  /**
   * @param settings those of the session, by DuckDB's names
   */
  public static Relation addedTo(Relation statement, Map<String, String> settings) {
    return NearTime.offsetMax(settings)
        .map(offset -> new ImpliedTimes(offset).rewritten(statement))
        .orElse(statement);
  }

  private Relation rewritten(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> bounded(scan, scan.filters());
      case Relation.Filter(Relation.Scan scan, var conditions) ->
          new Relation.Filter(
              bounded(scan, Lists.concat(scan.filters(), conditions)), shortened(conditions));
      case Relation other -> Inputs.replaced(other, this::rewritten);
    };
  }

  private Relation bounded(Relation.Scan scan, List<Expression> conditions) {
    List<Expression> bounds = conditions.stream().flatMap(this::implied).distinct().toList();
    return bounds.isEmpty()
        ? scan
        : new Relation.Scan(
            scan.table(),
            scan.columns(),
            scan.types(),
            Lists.concat(bounds, shortened(scan.filters())));
  }

  private Stream<Expression> implied(Expression condition) {
    return condition instanceof Expression.Conjunction(boolean and, var operands, var _) && and
        ? operands.stream().flatMap(this::implied)
        : limits(condition).stream().flatMap(limit -> bound(limit).stream());
  }

  /** Lets the rows that are sure to meet a condition pass without being converted. */
  private List<Expression> shortened(List<Expression> conditions) {
    List<Expression> shortened = new ArrayList<>();
    for (Expression condition : conditions) {
      List<Limit> limits = limits(condition);
      List<Expression> sure = limits.stream().flatMap(limit -> sure(limit).stream()).toList();
      if (sure.isEmpty() || sure.size() < limits.size()) {
        shortened.add(condition);
      } else {
        Expression all =
            sure.size() == 1 ? sure.getFirst() : new Expression.Conjunction(true, sure, BOOLEAN);
        shortened.add(new Expression.Conjunction(false, List.of(all, condition), BOOLEAN));
      }
    }
    return shortened;
  }

  private static List<Limit> limits(Expression condition) {
    return switch (condition) {
      case Expression.Between range ->
          List.of(
              new Limit(range.operand(), List.of(range.lower()), true, true),
              new Limit(range.operand(), List.of(range.upper()), false, true));
      case Expression.Operation(var operator, var operands, var _)
          when operator == Expression.Operator.IN ->
          Limit.among(operands.getFirst(), operands.subList(1, operands.size()));
      case Expression.Comparison comparison -> limitsOf(comparison.constantLast());
      default -> List.of();
    };
  }

  private static List<Limit> limitsOf(Expression.Comparison comparison) {
    Expression value = comparison.left();
    List<Expression> other = List.of(comparison.right());
    return switch (comparison.operator()) {
      case EQUAL -> Limit.among(value, other);
      case GREATER, GREATER_OR_EQUAL -> List.of(new Limit(value, other, true, true));
      case LESS, LESS_OR_EQUAL -> List.of(new Limit(value, other, false, true));
      case NOT_EQUAL, NOT_DISTINCT, DISTINCT -> List.of();
    };
  }

  /** Returns a condition on the column that all rows within a limit meet. */
  private Optional<Expression> bound(Limit limit) {
    Expression ofYear = argumentOfYear(limit.value);
    NearTime near =
        ofYear == null
            ? NearTime.of(limit.value, sessionOffsetMax)
            : NearTime.onClock(ofYear, sessionOffsetMax);
    // The year of an instant has no era, so 2026 may also be one before Christ.
    if (near == null
        || limit.value instanceof Column
        || (limit.lower && ofYear != null && NearTime.isZoned(ofYear.type()))) {
      return Optional.empty();
    }
    return end(limit, ofYear != null)
        .map(end ->
            limit.lower
                ? near.compared(ComparisonOperator.GREATER_OR_EQUAL, end.minus(near.later()))
                : near.compared(ComparisonOperator.LESS_OR_EQUAL, end.plus(near.earlier())));
  }

  /** Returns a condition on the column whose rows are all within a limit. */
  private Optional<Expression> sure(Limit limit) {
    NearTime near = NearTime.of(limit.value, sessionOffsetMax);
    if (near == null || limit.value instanceof Column || !limit.keepsAll) {
      return Optional.empty();
    }
    return end(limit, false)
        .map(end ->
            limit.lower
                ? near.compared(ComparisonOperator.GREATER, end.plus(near.earlier()))
                : near.compared(ComparisonOperator.LESS, end.minus(near.later())));
  }

  /** Returns the first time of a lower limit, or the last of an upper one. */
  private static Optional<Instant> end(Limit limit, boolean isYear) {
    List<Instant> ends = new ArrayList<>();
    for (Expression constant : limit.constants) {
      Optional<Instant> time = time(constant, isYear);
      if (time.isEmpty()) {
        return Optional.empty();
      }
      ends.add(time.get());
    }
    return Optional.of(
        limit.lower
            ? Collections.min(ends)
            : Collections.max(ends).atOffset(ZoneOffset.UTC).plusYears(isYear ? 1 : 0).toInstant());
  }

  private static @Nullable Expression argumentOfYear(Expression value) {
    return value instanceof Expression.Call call
            && call.name().equals("year")
            && call.arguments().size() == 1
        ? call.arguments().getFirst()
        : null;
  }

  /** Returns a constant's time, which for a year is its beginning. */
  private static Optional<Instant> time(Expression constant, boolean isYear) {
    String text = constant instanceof Constant(String sql, var _) ? RowFilters.literal(sql) : null;
    try {
      return Optional.ofNullable(text)
          .map(some -> TableValues.instant(isYear ? some + "-01-01" : some))
          .filter(time -> time.isAfter(FIRST) && time.isBefore(LAST));
    } catch (DateTimeException otherForm) {
      return Optional.empty();
    }
  }
}
