package io.mangonel.executor.task;

import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.util.List;
import java.util.Locale;

/**
 * Tells whether a task leaves something on its connection, which another user's task could meet.
 */
final class Traces {
  /**
   * Parts of the names of all that uses a connection's random numbers. Whoever seeds or reads those
   * can compute the next user's.
   */
  private static final List<String> OF_CHANCE = List.of("setseed", "random", "uuid", "sample");

  private Traces() {}

  /** Returns whether a task is sure to leave nothing but its settings. */
  static boolean areNone(StagePlan plan, FilePlaces places) {
    return (plan.deterministic() || (isPrinted(plan) && !namesChance(plan.sql())))
        && plan.inputs().stream().noneMatch(Traces::hasCallInOptions)
        && plan.catalog().isEmpty()
        && places.masks().isEmpty()
        && places.views(plan).isEmpty();
  }

  /** Only SQL that the planner has printed is sure to name each function that it calls. */
  private static boolean isPrinted(StagePlan plan) {
    return !plan.inputs().isEmpty()
        && plan.inputs().stream().allMatch(StageInput.Named.class::isInstance);
  }

  private static boolean namesChance(String sql) {
    return OF_CHANCE.stream().anyMatch(sql.toLowerCase(Locale.ROOT)::contains);
  }

  private static boolean hasCallInOptions(StageInput input) {
    return input instanceof StageInput.Scan scan && scan.callsInOptions();
  }
}
