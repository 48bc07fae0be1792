package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.SortCost;
import io.mangonel.planner.cost.SortWay;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;

/** Decides whether tasks share a {@link RangedWindow}, and cuts its stages. */
final class RangedWindows {
  /** A row takes about twice as long in a range, so nothing is gained if one has more of them. */
  private static final double TIED_SHARE_MAX = 0.4;

  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final RangeExchange ranges;

  /** Tasks beyond the slots run in turn, and make a window no quicker. */
  private final RangeExchange inOneRound;

  private final int tasks;

  /** A window that is worth dividing, and how many rows each task gets to correct its own. */
  record Division(RangedWindow window, SortWay way, double edges) {}

  RangedWindows(DistributeRequest request, Exchanges exchanges, CostModel cost) {
    this.request = request;
    this.exchanges = exchanges;
    this.ranges = new RangeExchange(request, exchanges, cost);
    this.tasks = cost.tasks();
    this.inOneRound =
        new RangeExchange(request, exchanges, request.cost(Math.min(tasks, request.slots())));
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
    // A wrong number of partitions gives each task too many edges, which may be why memory ran out.
    if (partitions >= tasks
        || (request.hasRunOutOfMemory() && !window.partitionBy().isEmpty())
        || !CostModel.isSmall(input.estimate().withRows(edges))) {
      return Optional.empty();
    }
    ToDoubleBiFunction<SortCost, SortWay> time =
        (times, way) -> times.window(way, window.localCalls(), partitions, ordered);
    boolean mayBeAlone = request.joinMode() == JoinMode.AUTO && !request.hasRunOutOfMemory();
    // The keys come last, because they take a query of the sample.
    return inOneRound.quickest(input, mayBeAlone, time) == SortWay.ALONE
            || !fillAllRanges(window.keys().stream().map(SortKey::expression).toList(), input)
        ? Optional.empty()
        : Optional.of(new Division(window, ranges.quickest(input, false, time), edges));
  }

  /** Rows of equal keys share a range. */
  private boolean fillAllRanges(List<Expression> keys, Located input) {
    return request.cost(tasks).dividesEvenly(input.estimate().rows())
        && values(keys, input) >= tasks
        && (keys.size() > 1
            || SkewedJoin.frequentShare(keys.getFirst(), input.relation(), 1, request.tables())
                < TIED_SHARE_MAX);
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

  /** Tiles and running counts repeat, so the number of rows only bounds the further values. */
  private static Located extended(Located rows, Relation wider) {
    var values = ColumnStatistics.upTo(rows.estimate().rows());
    return new Located(
        wider,
        new Distribution.Random(),
        rows.estimate().append(Collections.nCopies(wider.types().size() - rows.width(), values)));
  }
}
