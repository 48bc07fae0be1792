package io.mangonel.planner.distribute;

import io.mangonel.core.graph.ShuffleFiles;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.StagePlan;
import java.util.OptionalInt;

/**
 * Bounds the files of a plan's shuffles. There is one for each pair of tasks, and the job's owner
 * keeps a record of each in its heap and in the store.
 */
final class WideShuffles {
  /** A task's status lists its files, and must fit into one commit. */
  static final int PARTITIONS_MAX = 1_024;

  /** A million take about 125 MB of the store. A small heap has room for fewer. */
  static final long FILES_MAX =
      PlannerLimits.heapShare((1L << 20) * ShuffleFiles.HEAP_BYTES) / ShuffleFiles.HEAP_BYTES;

  /** A plan with more tasks than slots may keep them on fewer, so its tries take large steps. */
  private static final double SHARE_MAX = 0.9;

  private WideShuffles() {}

  /** Returns the slots for which the statement should be planned instead, if it has too many. */
  static OptionalInt fewerSlots(QueryPlan plan, int slots) {
    int partitions = plan.stages().stream().mapToInt(WideShuffles::filesOfTask).max().orElse(0);
    long files = files(plan);
    if ((partitions <= PARTITIONS_MAX && files <= FILES_MAX)
        || slots <= QueryPlan.SMALL_TASKS_MAX) {
      return OptionalInt.empty();
    }
    double share =
        Math.min((double) PARTITIONS_MAX / partitions, Math.sqrt((double) FILES_MAX / files));
    double fewer = plan.width() > slots ? Math.min(share, SHARE_MAX) * slots : share * plan.width();
    return OptionalInt.of(Math.clamp(Math.round(fewer), QueryPlan.SMALL_TASKS_MAX, slots - 1));
  }

  /** Returns how many files the plan's tasks write for single partitions. */
  static long files(QueryPlan plan) {
    return plan.stages().stream()
        .mapToLong(stage -> (long) stage.tasks() * filesOfTask(stage))
        .sum();
  }

  private static int filesOfTask(StagePlan stage) {
    return stage.output()
                instanceof StageOutput.Shuffle(_, Partitioning.ByExpression(_, int partitions))
            && partitions > EngineSettings.PARTITIONS_IN_ONE_FILE_MAX
        ? partitions
        : 0;
  }
}
