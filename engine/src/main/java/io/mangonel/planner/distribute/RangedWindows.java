package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.SortWay;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Optional;

/** Decides whether tasks share a {@link RangedWindow}, and cuts its stages. */
final class RangedWindows {
  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final RangeExchange ranges;
  private final int tasks;

  /** A window that is worth dividing, and how many rows each task gets to correct its own. */
  record Division(RangedWindow window, SortWay way, double edges) {}

  RangedWindows(DistributeRequest request, Exchanges exchanges, CostModel cost) {
    this.request = request;
    this.exchanges = exchanges;
    this.ranges = new RangeExchange(request, exchanges, cost);
    this.tasks = cost.tasks();
  }

  /**
   * Returns nothing if the calls cannot be divided by ranges, or are quicker with each partition in
   * one task.
   *
   * @param ordered whether all rows must afterwards get the window's order again
   */
  Optional<Division> division(List<WindowCall> calls, Located input, boolean ordered) {
    return tasks > 1 && exchanges.movesMany(input, calls.getFirst().partitionBy())
        ? RangedWindow.of(calls, input.types()).flatMap(window -> division(window, input, ordered))
        : Optional.empty();
  }

  private Optional<Division> division(RangedWindow window, Located input, boolean ordered) {
    double partitions = values(window.partitionBy(), input);
    double edges = (partitions + tasks) * window.edgesOfRun();
    if (partitions >= tasks
        || !request.cost(tasks).dividesEvenly(input.estimate().rows())
        || values(window.keys().stream().map(SortKey::expression).toList(), input) < tasks
        || !CostModel.isSmall(input.estimate().withRows(edges))) {
      return Optional.empty();
    }
    SortWay way =
        ranges.quickest(
            input,
            request.joinMode() == JoinMode.AUTO && !request.hasRunOutOfMemory(),
            (times, each) -> times.window(each, window.localCalls(), partitions, ordered));
    return way == SortWay.ALONE ? Optional.empty() : Optional.of(new Division(window, way, edges));
  }

  /**
   * No number of rows follows from this, so it must not lower the trust in the statement's
   * estimates.
   */
  private double values(List<Expression> keys, Located rows) {
    return new Cardinality(request.tables()).aggregate(keys, 0, rows.estimate()).rows();
  }

  /** Returns the window's rows in no order. Each task has one range, and the ranges ascend. */
  Located divided(Division division, Located input) {
    exchanges.noteRangedWindow();
    RangedWindow window = division.window();
    Located own = ranges.divided(SortRanges.ofWindow(window.keys(), tasks), division.way(), input);
    var _ = exchanges.effort(own);
    Located written = exchanges.written(extended(own, window.written(own.relation())));
    Located edges =
        exchanges.broadcast(
            written.below(RangedWindow.edges(written.relation())).withRows(division.edges()));
    return extended(input, window.corrected(written.relation(), edges.relation()));
  }

  private static Located extended(Located rows, Relation wider) {
    return WindowDistribution.extended(rows, wider, new Distribution.Random());
  }
}
