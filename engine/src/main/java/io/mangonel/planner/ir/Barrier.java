package io.mangonel.planner.ir;

import java.util.List;

/**
 * DuckDB's identity function, over which its optimizer moves nothing to rows that a filter or a
 * join drops. A stage's SQL has no secure views, so their columns pass through this instead.
 */
public final class Barrier {
  public static final String FUNCTION = "__internal_barrier";

  private Barrier() {}

  public static Expression around(Expression value) {
    return new Expression.Call(FUNCTION, List.of(value), List.of(), true, value.type());
  }

  public static boolean isIn(Expression expression) {
    return (expression instanceof Expression.Call call && call.name().equals(FUNCTION))
        || Columns.children(expression).stream().anyMatch(Barrier::isIn);
  }
}
