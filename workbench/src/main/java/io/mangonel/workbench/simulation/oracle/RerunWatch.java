package io.mangonel.workbench.simulation.oracle;

import static io.mangonel.workbench.simulation.oracle.Oracle.check;

import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.workbench.simulation.world.Scenario;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks that a task runs again only where the faults of the scenario make that necessary. */
public final class RerunWatch {
  private final Scenario scenario;
  private final RowOrigins lineage;
  private final Set<TaskAttemptId> started = new HashSet<>();
  private final Set<TaskAttemptId> finished = new HashSet<>();
  private final Set<TaskAttemptId> succeeded = new HashSet<>();
  private final Set<JobId> cutOff = new TreeSet<>();
  private final Set<TaskAttemptId> interrupted = new HashSet<>();
  private final Map<String, TaskAttemptId> startedPlaces = new HashMap<>();

  RerunWatch(Scenario scenario, RowOrigins lineage) {
    this.scenario = scenario;
    this.lineage = lineage;
  }

  /** Notes that the attempt's output will outlast a restart of its executor. */
  void finished(TaskAttemptId id) {
    finished.add(id);
  }

  void storedAsSucceeded(TaskAttemptId id) {
    succeeded.add(id);
  }

  /** An executor starts an attempt: once in all history. */
  public void started(TaskAttemptId id) {
    check(started.add(id), "ran twice: " + id);
    String place =
        id.job() + "/" + id.plan() + "/" + lineage.planEpoch(id) + "/" + RowOrigins.place(id);
    TaskAttemptId before = startedPlaces.put(place, id);
    boolean allowed =
        before == null
            || switch (scenario) {
              case CALM, SCHEDULER_RESTARTS, SEVERAL_CALM, SEVERAL_DIE -> false;
              case EXECUTOR_RESTARTS,
                  SEVERAL_DIE_WITH_EXECUTORS,
                  SEVERAL_CUT_WITH_EXECUTORS,
                  SEVERAL_REJECT,
                  SEVERAL_BLIND ->
                  !finished.contains(before) || !isKnownToBeFinished(before);
              case PAUSES, WILD, SEVERAL_WILD -> true;
            };
    check(allowed, "runs again for no reason: " + id + " after " + before);
  }

  /**
   * Whether a scheduler that takes its job over learns of its success: from the store, or from its
   * executor, which was there all the time (rule T5 waits for no other) and is heard.
   */
  private boolean isKnownToBeFinished(TaskAttemptId id) {
    if (cutOff.contains(id.job())) {
      return false;
    }
    return succeeded.contains(id) || (!scenario.linksAreCut() && !interrupted.contains(id));
  }

  /** Notes that a reader cannot reach the living holder of this output, so it may be given up. */
  public void cutOff(TaskAttemptId output) {
    cutOff.add(output.job());
  }

  /** The executor that has these outputs is gone for a while. */
  public void down(Collection<TaskAttemptId> outputs) {
    interrupted.addAll(outputs);
  }
}
