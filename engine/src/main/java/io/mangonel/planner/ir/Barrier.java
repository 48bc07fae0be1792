package io.mangonel.planner.ir;

import java.util.List;

/**
 * DuckDB's identity function that keeps an expression away from the rows that filters and joins
 * below it drop. DuckDB's SECURE VIEW is built on it, but a stage's SQL has no views, and joins of
 * secure views are not reordered.
 */
public final class Barrier {
  public static final String FUNCTION = "__internal_barrier";

  private Barrier() {}

  /** Returns a query whose columns all pass through a barrier. */
  public static String over(String query) {
    return "SELECT " + FUNCTION + "(COLUMNS(*)) FROM (" + query + "\n)";
  }

  public static Expression over(Expression value) {
    return new Expression.Call(FUNCTION, List.of(value), List.of(), true, value.type());
  }

  public static boolean isIn(Expression expression) {
    return (expression instanceof Expression.Call call && call.name().equals(FUNCTION))
        || Columns.children(expression).stream().anyMatch(Barrier::isIn);
  }

  /**
   * Takes the barriers out of the conditions that cannot fail, so that they prune files and row
   * groups.
   */
  public static List<Expression> lifted(List<Expression> conditions) {
    return conditions.stream()
        .map(condition -> isIn(condition) && cannotFail(condition) ? without(condition) : condition)
        .toList();
  }

  /** Returns false for all casts and calls, which is on the safe side. */
  public static boolean cannotFail(Expression expression) {
    boolean harmless =
        switch (expression) {
          case Expression.Column _,
              Expression.Constant _,
              Expression.Comparison _,
              Expression.Between _,
              Expression.Conjunction _,
              Expression.Operation _ ->
              true;
          case Expression.Call call -> call.name().equals(FUNCTION);
          case Expression _ -> false;
        };
    return harmless && Columns.children(expression).stream().allMatch(Barrier::cannotFail);
  }

  private static Expression without(Expression expression) {
    List<Expression> parts = Columns.children(expression).stream().map(Barrier::without).toList();
    return switch (expression) {
      case Expression.Call _ -> parts.getFirst();
      case Expression.Comparison old ->
          new Expression.Comparison(old.operator(), parts.get(0), parts.get(1), old.type());
      case Expression.Between old ->
          new Expression.Between(
              parts.get(0),
              parts.get(1),
              old.lowerInclusive(),
              parts.get(2),
              old.upperInclusive(),
              old.type());
      case Expression.Conjunction old -> new Expression.Conjunction(old.and(), parts, old.type());
      case Expression.Operation old -> new Expression.Operation(old.operator(), parts, old.type());
      case Expression leaf -> leaf;
    };
  }
}
