package io.mangonel.workbench.simulation.oracle;

import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The launches of one scheduler of which it has heard nothing: each is to be sent again before long
 * (rule T9). Time is counted in its ticks, so that it may stand still; a tick that finds that it
 * did, or that its clock jumped, moves every deadline and counts as none (rule T11).
 */
public final class LaunchWatch {
  /** Beyond the time for a launch to be sent again. */
  private static final int TICKS_SLACK = 2;

  private record Sent(ExecutorId executor, int ticks) {}

  private final int ticksMax;
  private final long tickGapMs;
  private long tickedAtMs;
  private final Map<TaskAttemptId, Sent> unheard = new TreeMap<>();

  /**
   * @param tickMs the time between two ticks
   */
  public LaunchWatch(long tickMs) {
    this.ticksMax = (int) (OwnerLimits.LAUNCH_RETRY_MS / tickMs) + TICKS_SLACK;
    this.tickGapMs = OwnerLimits.TICK_GAP_MS;
  }

  public void sent(ExecutorId executor, List<TaskLaunch> launches) {
    launches.forEach(launch -> unheard.put(launch.id(), new Sent(executor, 0)));
  }

  /** Whatever an executor says of an attempt is an answer; a new run of it has none to give. */
  public void heard(Event event) {
    if (event instanceof Event.Received(var message)) {
      switch (message) {
        case LaunchAnswered(_, _, var answers) -> answers.forEach(one -> unheard.remove(one.id()));
        case TaskUpdates(_, _, var all) -> all.forEach(one -> unheard.remove(one.status().id()));
        case Heartbeat(_, _, var attempts) -> attempts.forEach(unheard::remove);
        case Register register -> forget(register.executor());
        case Leaving leaving -> forget(leaving.executor());
        case Offer _, SlotsReserved _, JobsAdopted _ -> {}
      }
    }
  }

  private void forget(ExecutorId executor) {
    unheard.values().removeIf(sent -> sent.executor.equals(executor));
  }

  /**
   * A tick, and what it caused, is over.
   *
   * @param runs whether the scheduler counts the attempt as running
   * @param nowMs by the scheduler's clock
   */
  public void ticked(Predicate<TaskAttemptId> runs, long nowMs) {
    long gapMs = nowMs - tickedAtMs;
    tickedAtMs = nowMs;
    if (gapMs > tickGapMs) {
      return;
    }
    unheard.replaceAll((_, sent) -> new Sent(sent.executor, sent.ticks + 1));
    unheard.entrySet().removeIf(e -> e.getValue().ticks > ticksMax && !runs.test(e.getKey()));
    unheard.forEach((id, sent) ->
        Oracle.check(sent.ticks <= ticksMax, "T9: heard nothing of, not sent again: " + id));
  }
}
