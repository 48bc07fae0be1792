package io.mangonel.planner.distribute;

import static io.mangonel.planner.distribute.Formulas.apply;
import static io.mangonel.planner.distribute.Formulas.number;
import static io.mangonel.planner.ir.Types.BIGINT;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import java.time.Duration;
import java.util.List;

/**
 * Arrow counts the time of an interval in nanoseconds, which end at 292 years, and DuckDB's export
 * wraps around there. Sums of durations get that far, so such a result has its whole days taken out
 * of its hours.
 */
final class LongIntervals {
  static final DataType INTERVAL = new DataType.Simple("INTERVAL");

  private static final long HOURS_MAX = Duration.ofNanos(Long.MAX_VALUE).toHours() - 1;

  private LongIntervals() {}

  static Expression exportable(Expression.Column value) {
    Expression hours = call("hour", value, BIGINT);
    Expression days = apply(hours, "//", number(24));
    Expression rest = apply(value, "-", call("to_hours", apply(days, "*", number(24)), INTERVAL));
    return Formulas.choose(
        Formulas.compare(call("abs", hours, BIGINT), ComparisonOperator.GREATER, number(HOURS_MAX)),
        apply(rest, "+", call("to_days", days, INTERVAL)),
        value);
  }

  /** Returns the same as SQL, for a statement that runs whole and so beside its user's macros. */
  static String exportable(String column) {
    return """
    CASE WHEN system.main.abs(%2$s) > %3$s \
    THEN %1$s - system.main.to_hours(%2$s // 24 * 24) + system.main.to_days(%2$s // 24) \
    ELSE %1$s END\
    """
        .formatted(column, "system.main.hour(" + column + ")", HOURS_MAX);
  }

  private static Expression call(String function, Expression argument, DataType type) {
    return new Expression.Call(function, List.of(argument), List.of(), true, type);
  }
}
