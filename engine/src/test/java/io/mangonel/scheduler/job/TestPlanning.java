package io.mangonel.scheduler.job;

import io.mangonel.planner.Planner;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.loop.EventQueue;
import java.util.List;

/** Opens a {@link Planning} without a cluster, for statements that need no job. */
public final class TestPlanning {
  private TestPlanning() {}

  /**
   * @param shell what the process does that plans a suspect statement first
   */
  public static Planning open(String shell, EventQueue events) {
    return new Planning(
        Planner.open(List.of()),
        new PlanRehearsal(List.of("sh", "-c", shell)),
        events,
        new SchedulerMetrics(),
        () -> true,
        () -> false,
        _ -> Long.MAX_VALUE,
        (query, _) -> {
          throw new AssertionError("no job is needed for " + query);
        });
  }
}
