package io.mangonel.planner.distribute;

import io.mangonel.planner.distribute.QueryDistributor.Distributed;
import java.util.Optional;

/**
 * Cuts a statement that would spill into several tasks for each slot. The slots then run tasks that
 * fit into memory, one after the other.
 */
final class TaskRounds {
  /** A shuffle between so many tasks has 16,384 files, all of which the job's log lists. */
  private static final int TASKS_MAX = 128;

  private TaskRounds() {}

  /** Returns a cut with more tasks than the usual one, if that is clearly less work. */
  static Optional<Distributed> insteadOf(DistributeRequest request, Distributed usual) {
    int tasksMax = Math.min(TASKS_MAX, request.largestParts());
    Distributed best = usual;
    TotalWork last = usual.work();
    for (int tasks = Math.max(2 * usual.tasks(), request.slots());
        tasks <= tasksMax && last.spillNs() > 0;
        tasks *= 2) {
      Distributed more = QueryDistributor.cut(request, tasks);
      last = more.work();
      best = last.ns() < best.work().ns() ? more : best;
    }
    return best.work().paysBeside(usual.work()) ? Optional.of(best) : Optional.empty();
  }

  /** Returns whether the one task of a single executor may read more than it can hold. */
  static boolean mayOverflowAlone(DistributeRequest request, ScanTimes scans) {
    return request.hasOneExecutor()
        && request.withAllMemory().cost(1).maySpill(scans.withTextsMs())
        && request.relation().joinsOrGroups()
        && request.largestParts() > 1;
  }

  /** Returns stages for a single executor, if its one task would spill far more. */
  static Optional<Distributed> insteadOfOneTask(DistributeRequest request, ScanTimes scans) {
    try {
      return mayOverflowAlone(request, scans)
          ? insteadOf(request, QueryDistributor.cut(request.withAllMemory(), 1))
          : Optional.empty();
    } catch (Undistributable onlyInOneStage) {
      return Optional.empty();
    }
  }
}
