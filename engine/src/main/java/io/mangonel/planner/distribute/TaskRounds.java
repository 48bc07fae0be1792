package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.distribute.QueryDistributor.Distributed;
import io.mangonel.planner.stage.QueryPlan;
import java.util.Optional;

/**
 * Cuts a statement that would spill into several tasks for each slot. The slots then run tasks that
 * fit into memory, one after the other.
 */
final class TaskRounds {
  /** The job's log and its snapshots list all files of its shuffles. */
  private static final long FILES_MAX = 20_000;

  /** DuckDB spills a small excess at little cost, which two tasks for each slot do not win back. */
  private static final int ROUNDS_MIN = 4;

  private TaskRounds() {}

  /** Returns a cut with more tasks than the usual one, if that is clearly less work. */
  static Optional<Distributed> insteadOf(DistributeRequest request, Distributed usual) {
    if (usual.work().spillNs() == 0 || request.root().writesPartitions()) {
      return Optional.empty();
    }
    int tasksMax = Math.min(QueryPlan.SMALL_TASKS_MAX, request.largestParts());
    int oneRound = Math.max(usual.tasks(), request.slots());
    Distributed best = usual;
    TotalWork last = usual.work();
    for (int tasks = 2 * oneRound; tasks <= tasksMax && last.spillNs() > 0; tasks *= 2) {
      Distributed more = QueryDistributor.cut(request, tasks);
      last = more.work();
      best = last.ns() < best.work().ns() && files(request, more) <= FILES_MAX ? more : best;
    }
    return best.tasks() >= ROUNDS_MIN * oneRound && best.work().paysBeside(usual.work())
        ? Optional.of(best)
        : Optional.empty();
  }

  /** Returns the cut into so many tasks, or into fewer if those would write too many files. */
  static Distributed smallest(DistributeRequest request, int tasks) {
    Distributed cut = QueryDistributor.cut(request, tasks);
    return files(request, cut) > FILES_MAX && tasks > 2 ? smallest(request, tasks / 2) : cut;
  }

  private static long files(DistributeRequest request, Distributed cut) {
    return cut.tasks()
        * cut.stages().stream()
            .filter(stage -> stage.kind() == EdgeKind.HASH)
            .mapToLong(cut.writers(request)::of)
            .sum();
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
