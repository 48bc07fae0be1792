package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.SortCost;
import io.mangonel.planner.cost.SortWay;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Relation;
import java.util.OptionalLong;

/** Divides the last sort of a statement, so that each task sorts one of its {@link SortRanges}. */
final class SortDistribution {
  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final int tasks;
  private final LimitDistribution limits;
  private final RangeExchange ranges;

  SortDistribution(DistributeRequest request, Exchanges exchanges, CostModel cost) {
    this.request = request;
    this.exchanges = exchanges;
    this.tasks = cost.tasks();
    this.limits = new LimitDistribution(exchanges, cost);
    this.ranges = new RangeExchange(request, exchanges, cost);
  }

  /** Returns whether the tasks can give these rows to the client or to files in their order. */
  boolean mayStayApart(Located rows) {
    return rows.isPartitioned()
        && request.mayStayApart(rows.estimate(), tasks)
        && !request.root().writesPartitions();
  }

  Located sort(Relation.Sort sort, Located input) {
    SortWay way =
        mayStayApart(input) && SortRanges.canDivide(sort)
            ? ranges.quickest(input, request.savesStages(), SortCost::sort)
            : SortWay.ALONE;
    if (way == SortWay.ALONE) {
      return limits.sort(sort, OptionalLong.empty(), input);
    }
    Located own = ranges.divided(SortRanges.of(sort, input.estimate(), tasks), way, input);
    var rows = new Relation.Project(own.relation(), Columns.all(input.types()));
    return sorted(sort, new Located(rows, new Distribution.Random(), input.estimate()));
  }

  /** Sorts rows whose tasks already follow each other in the sort's order. */
  Located withinTasks(Relation.Sort sort, Located input) {
    return mayStayApart(input) ? sorted(sort, input) : sort(sort, input);
  }

  private Located sorted(Relation.Sort sort, Located rows) {
    var _ = exchanges.effort(rows);
    return new Located(
        new Relation.Sort(rows.relation(), sort.keys()),
        new Distribution.Ordered(),
        rows.estimate());
  }
}
