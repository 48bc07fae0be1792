package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.List;
import java.util.function.Function;

/**
 * Tells an executor's optimizer that the output of an earlier stage was filtered. It sees only a
 * file, and may build its hash table from the other side, whose scan then gets no filter from the
 * join. It favours a side with any filter, so the key is tested for NULL, which has no partner.
 */
final class SelectiveBroadcast {
  /** DuckDB expects a filter to leave this share, so the join must leave no more. */
  static final double GUESSED_SHARE = 0.2;

  private SelectiveBroadcast() {}

  /** Returns the relation of the join's left side, which may have been broadcast. */
  static Relation left(Join join, Located left, Located right, Estimate joined) {
    return join.joinType() == JoinType.INNER || join.joinType() == JoinType.RIGHT_SEMI
        ? marked(join, JoinCondition::left, left, right, joined)
        : left.relation();
  }

  /** Returns the relation of the join's right side, which may have been broadcast. */
  static Relation right(Join join, Located left, Located right, Estimate joined) {
    return join.joinType() == JoinType.INNER || join.joinType() == JoinType.SEMI
        ? marked(join, JoinCondition::right, right, left, joined)
        : right.relation();
  }

  private static Relation marked(
      Join join,
      Function<JoinCondition, Expression> keyOfSide,
      Located side,
      Located other,
      Estimate joined) {
    if (!(side.relation() instanceof Relation.Input)
        || !(side.distribution() instanceof Distribution.Broadcast)
        || !other.isPartitioned()
        || joined.rows() > other.estimate().rows() * GUESSED_SHARE) {
      return side.relation();
    }
    return join.conditions().stream()
        .filter(condition -> condition.operator() == ComparisonOperator.EQUAL)
        .map(keyOfSide)
        .filter(Column.class::isInstance)
        .findFirst()
        .<Relation>map(
            key -> new Relation.Filter(side.relation(), List.of(Operation.isNotNull(key))))
        .orElse(side.relation());
  }
}
