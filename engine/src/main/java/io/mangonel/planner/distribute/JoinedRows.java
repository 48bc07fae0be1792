package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Tells which tasks have the rows of a join, from where its sides are. */
final class JoinedRows {
  private JoinedRows() {}

  /**
   * The sides must be divided alike, or at least one must be whole. A task that has all of a kept
   * side pads its rows whatever the other side is divided by.
   */
  static Distribution distribution(Join join, Distribution left, Distribution right) {
    if (!left.isPartitioned() && !right.isPartitioned()) {
      return left instanceof Distribution.Broadcast ? right : left;
    }
    int leftWidth = join.left().types().size();
    int rightFrom = join.joinType().keepsLeft() ? leftWidth : 0;
    Distribution ofRight = right.mapped(column -> Set.of(rightFrom + column));
    Distribution kept =
        switch (join.joinType()) {
          case INNER ->
              (left.isPartitioned() ? left : ofRight)
                  .mapped(column -> equalColumns(join, leftWidth, column));
          case LEFT, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT -> left;
          case RIGHT, RIGHT_SEMI, RIGHT_ANTI -> ofRight;
          case FULL, POSITIONAL -> new Distribution.Random();
        };
    return kept.isPartitioned() ? kept : new Distribution.Random();
  }

  /** After {@code a = b}, rows that are distributed by a are also distributed by b. */
  private static Set<Integer> equalColumns(Join join, int leftWidth, int column) {
    Set<Integer> equal = new TreeSet<>(Set.of(column));
    for (JoinCondition condition : JoinDistribution.keys(join)) {
      if (condition.left() instanceof Column(int left, var _)
          && condition.right() instanceof Column(int right, var _)
          && (left == column || leftWidth + right == column)) {
        equal.addAll(List.of(left, leftWidth + right));
      }
    }
    return equal;
  }
}
