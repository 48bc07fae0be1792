package io.mangonel.workbench.simulation;

import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.JobView;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.World;
import java.util.TreeMap;

/**
 * The job that finds the values of a PIVOT for another job's new plan (rule D19). It has no client:
 * its scheduler waits for it, and a later owner runs it to its end and starts another.
 */
record SimulatedSearch(SimulatedScheduler scheduler, JobId waiting, JobId own, Runnable found) {
  private static final int LOOK_EVERY_MS = 200;

  /** Nobody else would end a task that hangs. */
  private static final int TIMEOUT_MS = 4_000;

  static void begin(SimulatedScheduler scheduler, JobId waiting, Runnable found) {
    World world = scheduler.simulation().world;
    var request =
        new JobRequest(
            "SELECT 1", new TreeMap<>(), "/", "s", "p", "duckdb", world.nowMs(), "", TIMEOUT_MS);
    // The store needs ids of which none begins with another.
    var own = new JobId("v%08x".formatted(world.random.nextInt()));
    scheduler.planning().submitPlanned(own, request.forNewPlan(), false);
    new SimulatedSearch(scheduler, waiting, own, found).lookLater();
  }

  private void lookLater() {
    scheduler.process().later(LOOK_EVERY_MS, this::look);
  }

  private void look() {
    Oracle.check(
        scheduler.job(own).filter(job -> job.line().phase() == JobView.Phase.QUEUED).isEmpty(),
        own + " waits in line, where " + waiting + " may hold its place");
    if (!scheduler.schedules(waiting)) {
      scheduler.step(new Event.CancelRequested(own, "nobody waits for its values"));
      return;
    }
    switch (scheduler.status(own)) {
      case SimulatedStatus.Ended(TerminalRecord.Finished _) -> found.run();
      case SimulatedStatus.Ended _, SimulatedStatus.Unknown _ ->
          scheduler.step(new Event.PlanningFailed(waiting, "no values", true));
      case SimulatedStatus.Open _, SimulatedStatus.NoAnswer _ -> lookLater();
    }
  }
}
