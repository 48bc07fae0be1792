package io.mangonel.planner.cost;

import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Expression.WindowFrame;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Set;

/**
 * What an operator takes for sorts and searches of its own, in nanoseconds for a row. The first
 * sort of a window is left to {@link CostModel}, because a shuffle takes about as long. The figures
 * are at the low end of what DuckDB 2.0 takes for the orders of TPC-H on a Xeon at 2.0 GHz.
 */
final class OrderCost {
  /** Sorting a row among those of its partition or group. */
  private static final double SORT_NS = 300;

  /** Growing and searching the list in which a quantile keeps the values of one group. */
  private static final double HELD_GROUP_NS = 2_000;

  /** The same for one row, if the groups are small. */
  private static final double HELD_ROW_NS_MAX = 200;

  /** Finding the ends of a row's frame by their values. */
  private static final double FRAME_SEARCH_NS = 250;

  /** Finding a quantile or the distinct values of a row's frame, in a tree of its partition. */
  private static final double FRAME_TREE_NS = 600;

  /** With ALL, the equal rows of each side of INTERSECT and EXCEPT are numbered by a window. */
  private static final double NUMBERING_NS = 150;

  static final Set<String> HOLDING_ALL_VALUES =
      Set.of("median", "quantile_cont", "quantile_disc", "quantile", "mad", "mode");

  private OrderCost() {}

  static double perRow(Relation operator) {
    return switch (operator) {
      case Relation.Window(var _, var calls) ->
          SORT_NS * Math.max(0, differentOrders(calls) - 1)
              + calls.stream().mapToDouble(OrderCost::ofFrame).sum();
      case Relation.Aggregate aggregate ->
          SORT_NS * (double) aggregate.aggregates().stream().filter(OrderCost::isOrdered).count();
      case Relation.SetOperation set when set.all() && set.kind() != Relation.SetKind.UNION ->
          NUMBERING_NS;
      case Relation _ -> 0;
    };
  }

  /** Returns the whole time for the quantiles of so many groups, which is little for few. */
  static double ofQuantiles(Relation.Aggregate aggregate, double rows, double groups) {
    long calls =
        aggregate.aggregates().stream()
            .filter(call -> HOLDING_ALL_VALUES.contains(call.name()))
            .count();
    return (double) calls * Math.min(groups * HELD_GROUP_NS, rows * HELD_ROW_NS_MAX);
  }

  private static int differentOrders(List<WindowCall> calls) {
    return (int)
        calls.stream()
            .filter(call -> !call.orderBy().isEmpty())
            .map(call -> List.of(call.partitionBy(), call.orderBy()))
            .distinct()
            .count();
  }

  private static boolean isOrdered(AggregateCall call) {
    return !call.order().isEmpty();
  }

  /** A frame that is the whole partition is computed once. */
  private static double ofFrame(WindowCall call) {
    if (call.orderBy().isEmpty()) {
      return 0;
    }
    WindowFrame frame = call.frame();
    boolean searches =
        !frame.unit().equals("ROWS")
            && (frame.start().offset() != null || frame.end().offset() != null);
    return (searches ? FRAME_SEARCH_NS : 0)
        + (call.distinct() || HOLDING_ALL_VALUES.contains(call.name()) ? FRAME_TREE_NS : 0);
  }
}
