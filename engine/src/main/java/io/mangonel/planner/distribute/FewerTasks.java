package io.mangonel.planner.distribute;

import io.mangonel.planner.distribute.QueryDistributor.Distributed;
import java.util.List;

/**
 * Leaves slots of a wide cluster unused where further tasks would cost more than they save. A cut
 * into fewer tasks may also need fewer shuffles, because small tables can then be divided by keys.
 */
final class FewerTasks {
  private FewerTasks() {}

  /** A cut, and the tasks of its stages. */
  record Sized(Distributed cut, StageWidths widths) {}

  static Sized of(DistributeRequest request, Distributed usual) {
    if (usual.tasks() <= 2 || !request.savesStages() || mayNeedAllTasks(request, usual)) {
      return new Sized(usual, usual.writers(request).widths());
    }
    Distributed best = usual;
    List<StageShape> shapes = usual.shapes();
    NarrowStages.Priced cheapest = NarrowStages.of(request, shapes, usual.tasks());
    if (shapes.stream().allMatch(StageShape::isEstimated)) {
      for (int tasks : NarrowStages.halves(request.slots(), usual.tasks())) {
        double scansNs = usual.time().scansNs();
        if (scansNs / tasks + scansNs / request.slots() >= cheapest.priceNs()) {
          break;
        }
        Distributed fewer = QueryDistributor.cut(request, tasks);
        // These prices make too little of a window in one task, which SortCost has weighed already.
        if (fewer.exchanges().rangedWindows() < usual.exchanges().rangedWindows()) {
          break;
        }
        NarrowStages.Priced priced = NarrowStages.of(request, fewer.shapes(), tasks);
        if (fewer.work().spillNs() == 0 && priced.priceNs() < cheapest.priceNs()) {
          best = fewer;
          cheapest = priced;
        }
      }
    }
    return new Sized(best, cheapest.widths());
  }

  /**
   * Returns whether memory is short, or no estimate tells. A write by partitions cannot spill, and
   * gets no second plan if the estimates are wrong.
   */
  private static boolean mayNeedAllTasks(DistributeRequest request, Distributed usual) {
    return request.hasRunOutOfMemory()
        || usual.work().spillNs() > 0
        || usual.tasks() > request.slots()
        || usual.exchanges().hasUnboundedRows()
        || request.root().writesPartitions();
  }
}
