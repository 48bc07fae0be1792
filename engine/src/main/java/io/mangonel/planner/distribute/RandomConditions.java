package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the random conditions of a stage in their places. A task's DuckDB would move one that reads
 * only a window's total to the totals, for example, and then keep all rows or none.
 */
final class RandomConditions {
  private RandomConditions() {}

  static Relation pinned(Relation original) {
    return switch (Inputs.replaced(original, RandomConditions::pinned)) {
      case Relation.Filter(var input, var conditions)
          when !conditions.stream().allMatch(Expression::isStable) ->
          new Relation.Filter(input, conditions.stream().map(RandomConditions::barred).toList());
      case Join join when hasRandomJoin(join) -> withClosedSides(join);
      case Relation.Recursive(var all, var step, var inputs) ->
          new Relation.Recursive(all, pinned(step), inputs);
      case Relation other -> other;
    };
  }

  /** A later join that went first would have a pair drawn again for each of its partners. */
  private static boolean hasRandomJoin(Relation rows) {
    return (rows instanceof Join join && !Determinism.hasStableConditions(join))
        || (rows instanceof Relation.Filter(var input, var conditions)
            && input.joins() > 0
            && !Determinism.areStable(conditions))
        || rows.inputs().stream().anyMatch(RandomConditions::hasRandomJoin);
  }

  private static Expression barred(Expression condition) {
    return condition.isStable() ? condition : Barrier.over(condition);
  }

  /**
   * DuckDB orders joins without regard to a barrier in their conditions, but it heeds one in a
   * subquery.
   */
  private static Join withClosedSides(Join join) {
    int width = join.left().types().size();
    Set<Integer> left = new TreeSet<>();
    Set<Integer> right = new TreeSet<>();
    for (JoinCondition key : join.conditions()) {
      left.addAll(Columns.read(key.left()));
      right.addAll(Columns.read(key.right()));
    }
    for (int column : Columns.read(join.residual())) {
      var _ = column < width ? left.add(column) : right.add(column - width);
    }
    return new Join(
        closed(join.left(), left),
        closed(join.right(), right),
        join.joinType(),
        join.conditions(),
        join.correlated(),
        join.residual() == null ? null : barred(join.residual()),
        join.types());
  }

  private static Relation closed(Relation side, Set<Integer> read) {
    if (side.joins() == 0) {
      return side;
    }
    List<Expression> columns = new ArrayList<>(Columns.all(side.types()));
    read.forEach(column -> columns.set(column, Barrier.over(columns.get(column))));
    return new Relation.Project(side, columns);
  }
}
