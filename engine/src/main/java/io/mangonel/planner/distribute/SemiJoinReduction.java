package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Common;
import io.mangonel.planner.ir.Relation.CommonReference;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.List;

/**
 * Shrinks the hash table of an {@code EXISTS} with a condition such as {@code a.k = b.k AND a.x <>
 * b.x}. DuckDB builds it from the large side and walks the chain of each key. Only rows whose key
 * is on the small side can match, so the small side is materialised and filters the large side
 * first.
 */
final class SemiJoinReduction {
  /** The few are at most this share of the many. Measured: four times faster at a fortieth. */
  private static final double SHARE_MAX = 0.25;

  private SemiJoinReduction() {}

  /** Whether the join gives the rows of one side that have, or lack, a partner. */
  private static boolean isExistence(JoinType type) {
    return switch (type) {
      case SEMI, ANTI, RIGHT_SEMI, RIGHT_ANTI -> true;
      case INNER, LEFT, RIGHT, FULL, SINGLE, MARK, ASOF, ASOF_LEFT, POSITIONAL -> false;
    };
  }

  /**
   * The same rows.
   *
   * @param id an id that no other common relation of the stage has
   */
  static Relation reduced(Join join, Estimate left, Estimate right, int id) {
    if (!isExistence(join.joinType())) {
      return join;
    }
    List<JoinCondition> keys = join.conditions().stream().filter(SemiJoinReduction::isKey).toList();
    boolean further = keys.size() < join.conditions().size() || join.residual() != null;
    boolean leftIsKept = join.joinType().keepsLeft();
    double few = leftIsKept ? left.rows() : right.rows();
    double many = leftIsKept ? right.rows() : left.rows();
    if (keys.isEmpty() || !further || few > many * SHARE_MAX) {
      return join;
    }
    Relation kept = leftIsKept ? join.left() : join.right();
    Relation searched = leftIsKept ? join.right() : join.left();
    var reference = new CommonReference(id, kept.types());
    Join partners =
        new Join(
            searched,
            reference,
            JoinType.SEMI,
            leftIsKept ? keys.stream().map(SemiJoinReduction::exchanged).toList() : keys,
            0,
            null,
            searched.types());
    Join among = join.over(leftIsKept ? reference : partners, leftIsKept ? partners : reference);
    return new Common(id, kept, among);
  }

  /** An equality, which NULL never meets: such a row is no partner. */
  private static boolean isKey(JoinCondition condition) {
    return condition.operator() == ComparisonOperator.EQUAL
        && condition.left() instanceof Column
        && condition.right() instanceof Column;
  }

  /** Returns an equality for the join whose sides are the other way round. */
  static JoinCondition exchanged(JoinCondition key) {
    Expression searched = key.right();
    Expression kept = key.left();
    return new JoinCondition(key.operator(), searched, kept);
  }
}
