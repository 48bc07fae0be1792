package io.mangonel.planner.ir;

import static io.mangonel.planner.ir.Types.INTEGER;

import io.mangonel.planner.ir.Expression.SortKey;
import java.util.ArrayList;
import java.util.List;

/**
 * NaN is the largest float, but pyarrow leaves it out of a footer's bounds, by which DuckDB's top-N
 * skips row groups. A stage must not lose a NaN that DuckDB's own plan would find.
 */
public final class NanKeys {

  private NanKeys() {}

  /** Returns the same order, by which no row group with a NaN is skipped. */
  public static List<SortKey> safe(List<SortKey> order) {
    if (order.isEmpty()) {
      return order;
    }
    SortKey first = order.getFirst();
    DataType type = first.expression().type();
    if (!first.descending()
        || !type.isFloat()
        || !NestedFields.isColumnOrField(first.expression())) {
      return order;
    }
    List<SortKey> keys = new ArrayList<>(order);
    keys.set(0, new SortKey(computed(first.expression()), true, first.nullsFirst()));
    return keys;
  }

  /** Returns the same float, also with the same sign of zero, but not as a column. */
  public static Expression computed(Expression value) {
    var zero = new Expression.Constant("0", INTEGER);
    return new Expression.Call("-", List.of(value, zero), List.of(), true, value.type());
  }
}
