package io.mangonel.planner.prune;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Relation;
import java.util.List;

/**
 * Drops the {@code IS NOT NULL} that DuckDB puts on the key of an {@code EXISTS}. NULL equals
 * nothing anyway. An executor would estimate that the check leaves a fifth of the rows, and build
 * its hash table from the larger side.
 */
final class NullChecks {
  private NullChecks() {}

  static Relation.Join dropped(Relation.Join join) {
    boolean keepsLeft = join.joinType().keepsLeft();
    if (join.joinType() == Relation.JoinType.MARK
        || (keepsLeft && join.joinType().keepsRight())
        || join.residual() != null
        || join.conditions().stream()
            .anyMatch(each -> mayFail(each.left()) || mayFail(each.right()))) {
      return join;
    }
    Relation searched = keepsLeft ? join.right() : join.left();
    for (Relation.JoinCondition condition : join.conditions()) {
      if (condition.operator() == Expression.ComparisonOperator.EQUAL
          && (keepsLeft ? condition.right() : condition.left()) instanceof Column key) {
        searched = without(searched, key);
      }
    }
    return new Relation.Join(
        keepsLeft ? join.left() : searched,
        keepsLeft ? searched : join.right(),
        join.joinType(),
        join.conditions(),
        join.correlated(),
        null,
        join.types());
  }

  /** A check stays if it may keep rows from an expression that fails on them. */
  private static Relation without(Relation relation, Column key) {
    return switch (relation) {
      case Relation.Scan scan when areSafe(scan.filters()) ->
          new Relation.Scan(
              scan.table(), scan.columns(), scan.types(), others(scan.filters(), key));
      case Relation.Filter(var input, var conditions) when areSafe(conditions) -> {
        List<Expression> kept = others(conditions, key);
        yield kept.isEmpty() ? without(input, key) : new Relation.Filter(without(input, key), kept);
      }
      case Relation.Project(var input, var expressions)
          when areSafe(expressions) && expressions.get(key.index()) instanceof Column below ->
          new Relation.Project(without(input, below), expressions);
      default -> relation;
    };
  }

  private static List<Expression> others(List<Expression> conditions, Column key) {
    return conditions.stream()
        .filter(condition ->
            !(condition instanceof Operation check
                && check.operator() == Expression.Operator.IS_NOT_NULL
                && check.operands().getFirst().equals(key)))
        .toList();
  }

  private static boolean areSafe(List<Expression> expressions) {
    return expressions.stream().noneMatch(NullChecks::mayFail);
  }

  private static boolean mayFail(Expression expression) {
    return expression instanceof Expression.Cast
        || expression instanceof Expression.Call
        || !areSafe(Columns.children(expression));
  }
}
