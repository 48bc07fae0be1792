package io.mangonel.planner.ir;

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
    var zero = new Expression.Constant("0", new DataType.Simple("INTEGER"));
    var computed =
        new Expression.Call("+", List.of(first.expression(), zero), List.of(), true, type);
    List<SortKey> keys = new ArrayList<>(order);
    keys.set(0, new SortKey(computed, true, first.nullsFirst()));
    return keys;
  }
}
