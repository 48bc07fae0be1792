package io.mangonel.planner.ir;

import java.util.Set;

/**
 * Recognises a part of a nested column: a struct's field, or an element of a map or list by a
 * constant.
 */
public final class NestedFields {
  private static final Set<String> EXTRACTIONS =
      Set.of("struct_extract", "map_extract_value", "list_extract", "array_extract");

  private NestedFields() {}

  /** Such an expression never fails, and gives NULL for NULL, so it may pass any filter or join. */
  public static boolean isField(Expression expression) {
    return expression instanceof Expression.Call call
        && EXTRACTIONS.contains(call.name())
        && call.arguments().size() == 2
        && call.arguments().getLast() instanceof Expression.Constant
        && !call.arguments().getFirst().type().isScalar()
        && isColumnOrField(call.arguments().getFirst());
  }

  public static boolean isColumnOrField(Expression expression) {
    return expression instanceof Expression.Column || isField(expression);
  }
}
