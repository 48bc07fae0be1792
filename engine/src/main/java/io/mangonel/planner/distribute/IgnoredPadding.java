package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Recognises a grouping of an outer join to which a row without a partner adds only its group, as
 * when facts are counted for each day of a calendar. Further such rows then change nothing. So the
 * kept side may go to every task, although a task pads the rows whose partners are in other tasks.
 */
final class IgnoredPadding {
  private static final Set<String> SKIPPING_NULL =
      Set.of(
          "count",
          "sum",
          "avg",
          "min",
          "max",
          "median",
          "quantile_cont",
          "stddev",
          "approx_count_distinct");

  /** These give NULL if an argument is NULL. */
  private static final Set<String> STRICT = Set.of("+", "-", "*", "/");

  private IgnoredPadding() {}

  /**
   * @param join the grouping's input
   */
  static boolean holdsFor(Aggregate aggregate, Join join) {
    boolean keepsLeft = join.joinType() == JoinType.LEFT;
    int leftWidth = join.left().types().size();
    IntPredicate padded = column -> (column >= leftWidth) == keepsLeft;
    return (keepsLeft || join.joinType() == JoinType.RIGHT)
        && Determinism.hasStableConditions(join)
        && Determinism.areStable(aggregate.groups())
        && Columns.read(aggregate.groups()).stream().noneMatch(padded::test)
        && aggregate.aggregates().stream().allMatch(call -> skips(call, padded));
  }

  private static boolean skips(AggregateCall call, IntPredicate padded) {
    return SKIPPING_NULL.contains(call.name())
        && call.isStable()
        && !call.arguments().isEmpty()
        && isNull(call.arguments().getFirst(), padded)
        && Columns.children(call).stream().allMatch(child -> isHarmless(child, padded, true));
  }

  /**
   * Returns whether an expression cannot fail for a padded row, which the true join may lack.
   *
   * @param always whether the true join computes it for each row, and not lazily
   */
  private static boolean isHarmless(Expression value, IntPredicate padded, boolean always) {
    return switch (value) {
      case Expression.Comparison _, Expression.Between _ ->
          Columns.children(value).stream().allMatch(child -> isHarmless(child, padded, always));
      case Expression.Conjunction _, Expression.Operation _ ->
          Columns.children(value).stream().allMatch(child -> isHarmless(child, padded, false));
      case Expression.Call call when isNull(call, padded) ->
          // Each kept row is in the true join, too.
          call.arguments().stream()
              .allMatch(each ->
                  (always && Columns.read(each).stream().noneMatch(padded::test))
                      || isHarmless(each, padded, always));
      case Expression.Cast cast when isNull(cast, padded) ->
          isHarmless(cast.operand(), padded, always);
      default -> Arithmetic.neverFails(value);
    };
  }

  private static boolean isNull(Expression value, IntPredicate padded) {
    return switch (value) {
      case Expression.Column column -> padded.test(column.index());
      // A UNION may hold NULL as its member.
      case Expression.Cast cast -> cast.type().isScalar() && isNull(cast.operand(), padded);
      case Expression.Call call ->
          STRICT.contains(call.name())
              && call.type().isScalar()
              && call.arguments().stream().anyMatch(argument -> isNull(argument, padded));
      default -> false;
    };
  }
}
