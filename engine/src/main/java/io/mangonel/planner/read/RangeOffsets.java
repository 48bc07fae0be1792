package io.mangonel.planner.read;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the offsets of one RANGE frame. DuckDB's binder replaces an offset with its sum with the
 * sort key, and casts the key to the type of that sum. The two operands of the sum, printed as key
 * and offset, bind to the same again.
 */
final class RangeOffsets {
  private final List<SortKey> bound;

  /** The key without the binder's cast, once an offset has shown it. */
  private @Nullable Expression key;

  RangeOffsets(List<SortKey> bound) {
    this.bound = bound;
  }

  /** Returns the offset in the expression for one end of the frame. */
  Expression offset(Expression end, boolean preceding) {
    if (bound.size() == 1
        && end instanceof Expression.Call sum
        && sum.name().equals(preceding == bound.getFirst().descending() ? "+" : "-")
        && sum.arguments().size() == 2
        && sum.arguments().getLast() instanceof Expression.Constant offset
        && isKey(sum)) {
      key = sum.arguments().getFirst();
      return offset;
    }
    throw new UnsupportedPlan("window frame whose RANGE is not its key and a constant");
  }

  private boolean isKey(Expression.Call sum) {
    Expression operand = sum.arguments().getFirst();
    Expression cast =
        operand.type().equals(sum.type())
            ? operand
            : new Expression.Cast(operand, false, sum.type());
    return cast.equals(bound.getFirst().expression())
        && operand.isStable()
        && (key == null || key.equals(operand));
  }

  /** Returns the window's sort keys. It is called after all offsets were read. */
  List<SortKey> orderBy() {
    return key == null
        ? bound
        : List.of(new SortKey(key, bound.getFirst().descending(), bound.getFirst().nullsFirst()));
  }
}
