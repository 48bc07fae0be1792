package io.mangonel.workbench.simulation.oracle;

import static io.mangonel.workbench.simulation.oracle.Oracle.check;

import io.mangonel.core.cancel.AbsentClients;
import io.mangonel.core.graph.StageKind;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.workbench.simulation.store.SimulatedStore.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Jobs whose clients have left, as one scheduler knows it. They may come back for a while; after
 * that such a job ends, unless it writes.
 */
final class Leavers {
  private static final long SLACK_MS = 500;

  private final Map<JobId, Left> left = new TreeMap<>();

  /** Absences that are over. An end that was decided during one may be stored after it. */
  private final Map<JobId, List<Absence>> over = new TreeMap<>();

  /**
   * @param nowMs the world's time
   * @param clockMs the scheduler's
   */
  private record Left(long nowMs, long clockMs) {}

  private record Absence(Left since, long untilClockMs) {}

  void heard(Event event, long nowMs, long clockAheadMs) {
    if (event instanceof Event.ClientsLeft(var job, boolean _)) {
      left.put(job, new Left(nowMs, nowMs + clockAheadMs));
    } else if (event instanceof Event.ClientReturned(var job) && left.containsKey(job)) {
      over.computeIfAbsent(job, _ -> new ArrayList<>())
          .add(new Absence(left.remove(job), nowMs + clockAheadMs));
    }
  }

  /** An end that the scheduler decided. */
  void ended(JobId job, Stored stored, TerminalRecord record, long clockAheadMs, Pauses pauses) {
    Left since = left.remove(job);
    for (Absence absence : over.getOrDefault(job, List.of())) {
      if (absence.since.clockMs <= record.endedAtMs()
          && record.endedAtMs() <= absence.untilClockMs) {
        since = absence.since;
      }
    }
    boolean abandoned =
        record instanceof TerminalRecord.Cancelled(String reason, long _)
            && reason.contains("its client");
    check(!abandoned || since != null, "ended, though its client waits: " + job);
    if (since == null) {
      return;
    }
    check(
        !abandoned || record.endedAtMs() - since.clockMs >= AbsentClients.RETURN_MS,
        "its client had no time to come back: " + job);
    var plan = stored.plan;
    boolean writes =
        plan != null && plan.stages().stream().anyMatch(stage -> stage.kind() != StageKind.ROWS);
    check(!abandoned || !writes, "it writes, and was ended for want of a client: " + job);
    if (plan != null && !writes) {
      long decidedMs = record.endedAtMs() - clockAheadMs;
      long dueMs =
          Math.max(since.nowMs + AbsentClients.RETURN_MS, plan.plannedAtMs() - clockAheadMs);
      long lateMs = decidedMs - dueMs - pauses.within(since.nowMs, decidedMs);
      check(lateMs <= SLACK_MS, "ran on for " + lateMs + " ms without a client: " + job);
    }
  }
}
