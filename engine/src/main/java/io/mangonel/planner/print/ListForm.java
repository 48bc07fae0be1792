package io.mangonel.planner.print;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import java.util.List;

/**
 * How the lists of {@code IN} are printed. DuckDB joins all but the shortest, and then keeps no
 * order of the rows.
 */
public enum ListForm {
  PLAIN,

  /** Long lists are subqueries. */
  JOINED,

  /** A short list for a column is a series of comparisons, which keeps the order. */
  COMPARED;

  /** DuckDB 2.0.0.1 joins a list of this many constants. */
  private static final int JOINED_BY_DUCKDB_MIN = 5;

  /** A join takes about as long as comparing each row with this many values. */
  private static final int LONG_MIN = 16;

  boolean joins(List<Expression> members) {
    return this == JOINED
        && members.size() >= LONG_MIN
        && members.stream().allMatch(Expression.Constant.class::isInstance);
  }

  boolean compares(Expression expression) {
    int members = members(expression);
    return this == COMPARED
        && members >= JOINED_BY_DUCKDB_MIN
        && members < LONG_MIN
        && Columns.children(expression).getFirst() instanceof Expression.Column;
  }

  /** Returns whether DuckDB makes no join of an expression that is printed in this form. */
  public boolean keepsOrder(Expression expression) {
    return (members(expression) < JOINED_BY_DUCKDB_MIN || compares(expression))
        && Columns.children(expression).stream().allMatch(this::keepsOrder);
  }

  /** Returns the length of an expression's own list, or 0 if it has none. */
  private static int members(Expression expression) {
    return expression instanceof Expression.Operation(var operator, var operands, var _)
            && (operator == Expression.Operator.IN || operator == Expression.Operator.NOT_IN)
        ? operands.size() - 1
        : 0;
  }
}
