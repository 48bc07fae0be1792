package io.mangonel.scheduler.job;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.graph.ExecutionGraph.Exhaustion;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.util.List;
import java.util.Optional;

/**
 * Decides how many tasks a statement gets after one of its tasks has run out of memory, and whether
 * the new plan can help (rule D18).
 *
 * @param failed the stage of that task
 * @param tasks for each stage of the new plan whose rows are divided
 */
record SmallerTasks(QueryPlan old, StagePlan failed, int tasks) {
  /** Each plan that fails costs four attempts, so the steps are large. */
  private static final int FACTOR = 8;

  /** DuckDB's name for a lack of memory, or of room to spill. */
  private static final String OUT_OF_MEMORY = "Out of Memory";

  /** Returns nothing if the task lacked something else, or if it cannot get smaller. */
  static Optional<SmallerTasks> after(Exhaustion exhaustion, QueryPlan old, int slots) {
    StagePlan failed = old.stages().get(exhaustion.stage());
    int wanted = FACTOR * Math.max(Math.max(slots, failed.tasks()), widthBesideScans(old));
    int tasks = Math.max(slots, Math.min(QueryPlan.SMALL_TASKS_MAX, wanted));
    boolean possible =
        exhaustion.message().contains(OUT_OF_MEMORY)
            && old.mayBeDivided()
            && (tasks > failed.tasks() || mayBeInPieces(failed))
            && !scansTooFewParts(failed)
            && old.stages().stream().noneMatch(stage -> stage.output().writesPartitions());
    return possible ? Optional.of(new SmallerTasks(old, failed, tasks)) : Optional.empty();
  }

  /** A long scan has many tasks whatever it holds, so their number says nothing of the memory. */
  private static boolean mayBeInPieces(StagePlan stage) {
    return stage.tasks() > 1
        && stage.output() instanceof StageOutput.Shuffle
        && stage.inputs().stream()
            .allMatch(input ->
                switch (input) {
                  case StageInput.Scan scan -> scan.cut() == null;
                  case StageInput.Exchange read -> read.kind() == EdgeKind.ALL;
                  case StageInput.Files _ -> false;
                });
  }

  private static int widthBesideScans(QueryPlan plan) {
    return plan.stages().stream()
        .mapToInt(stage -> mayBeInPieces(stage) ? 1 : stage.tasks())
        .max()
        .orElseThrow();
  }

  /** Returns whether the stage only reads files, and has more tasks than these have parts. */
  private static boolean scansTooFewParts(StagePlan stage) {
    return stage.inputs().stream()
        .allMatch(
            input -> input instanceof StageInput.Scan scan && scan.splits().contains(List.of()));
  }

  /**
   * A scan that gets no more tasks must do something else, such as shuffle its rows instead of
   * joining them. A task that gathers the rows of other stages gets the same ones, unless the
   * stages change.
   */
  boolean help(QueryPlan plan) {
    if (plan.width() <= failed.tasks()) {
      return mayBeInPieces(failed)
          && plan.width() > 1
          && plan.stages().stream().noneMatch(stage -> stage.sql().equals(failed.sql()));
    }
    boolean gathers =
        failed.tasks() == 1
            && failed.inputs().stream().anyMatch(StageInput.Exchange.class::isInstance);
    return !gathers
        || (plan.width() >= widthBesideScans(old) && plan.stages().size() != old.stages().size());
  }
}
