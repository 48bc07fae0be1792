package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.StageState;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks executors that a reading task could not reach. Most are restarting on another port with
 * all their outputs (rule T12), so their readers wait until the executor is heard from or given up.
 * If the same incarnation keeps sending heartbeats for longer than one can be in transit, it is cut
 * off only from the readers. The next failed read then counts its output as lost.
 *
 * <p>One failure proves no outage: a connection may break, and the next reader come when the holder
 * is being restarted. Time counts from the second, after a sign of life in between.
 */
final class UnreachableHolders {
  private final TaskManager tasks;
  private final ExecutorManager executors;
  private final long lastWordMs;
  private final Map<ExecutorId, TreeSet<JobId>> waiting = new TreeMap<>();

  /**
   * @param lastWordMs a sign of life of a process that has ended comes this late at most
   */
  UnreachableHolders(TaskManager tasks, ExecutorManager executors, long lastWordMs) {
    this.tasks = tasks;
    this.executors = executors;
    this.lastWordMs = lastWordMs;
  }

  /**
   * An incarnation, and since when readers could not reach it.
   *
   * @param reader the executor that reported it; others may reach the holder all the time
   * @param again whether this is a repeated failure, and the executor was heard from in between
   */
  record Unreached(Incarnation incarnation, ExecutorId reader, long sinceMs, boolean again) {}

  /**
   * Decides what a {@link Failure.HolderUnreachable} means. Any other status is returned as it is.
   */
  TaskStatus judged(TaskStatus status, long nowMs) {
    if (status.outcome() instanceof TaskOutcome.Succeeded) {
      reached(status);
    }
    if (!(status.outcome() instanceof TaskOutcome.Failed(var failure))
        || !(failure instanceof Failure.HolderUnreachable silent)) {
      return status;
    }
    return new TaskStatus(
        status.id(),
        status.executor(),
        status.incarnation(),
        status.inputs(),
        new TaskOutcome.Failed(judged(status, silent, nowMs)));
  }

  private Failure judged(TaskStatus status, Failure.HolderUnreachable silent, long nowMs) {
    var job = tasks.find(status.id().job()).orElse(null);
    ExecutionGraph graph = job == null ? null : job.graph;
    var notRun = new Failure.LaunchRejected(silent.message());
    if (job == null || graph == null || job.ended() || !graph.isRunning(status.id())) {
      return notRun;
    }
    var holder = graph.holder(silent.producer());
    if (holder.isEmpty()) {
      return notRun; // It was given up meanwhile.
    }
    Incarnation now = executors.info(holder.get()).map(ExecutorInfo::incarnation).orElse(null);
    if (now == null || isCutOff(job, holder.get(), status.executor(), now, nowMs)) {
      return new Failure.FetchFailed(silent.producer(), silent.message());
    }
    waiting.computeIfAbsent(holder.get(), _ -> new TreeSet<>()).add(job.id);
    await(job);
    return notRun;
  }

  /** Whether readers could not reach the executor for a long time although it was alive. */
  private boolean isCutOff(
      Job job, ExecutorId holder, ExecutorId reader, Incarnation now, long nowMs) {
    Unreached before = job.unreached.get(holder);
    if (before == null || !before.incarnation().equals(now)) {
      job.unreached.put(holder, new Unreached(now, reader, nowMs, false));
      return false;
    }
    if (!before.again()) {
      if (executors.heardAtMs(holder) > before.sinceMs()) {
        job.unreached.put(holder, new Unreached(now, reader, nowMs, true));
      }
      return false;
    }
    return executors.heardAtMs(holder) - before.sinceMs() > lastWordMs;
  }

  /** Ends the outages that an executor has reported of the holders from which it has now read. */
  private void reached(TaskStatus status) {
    TaskAttemptId id = status.id();
    Job job = tasks.find(id.job()).orElse(null);
    ExecutionGraph graph = job == null || job.unreached.isEmpty() ? null : job.graph;
    if (job == null
        || graph == null
        || !graph.isRunning(id)
        || graph.state(id.stage()) != StageState.RUNNING) {
      return;
    }
    // The status names only the inputs that cannot be reproduced.
    List<InputLocation> inputs = graph.inputs(id.stage(), id.partition());
    job.unreached
        .entrySet()
        .removeIf(outage ->
            outage.getValue().reader().equals(status.executor())
                && inputs.stream().anyMatch(input -> input.executor().equals(outage.getKey())));
  }

  /** A sign of life, or the executor was given up. */
  void settled(ExecutorId id) {
    var jobs = waiting.remove(id);
    if (jobs != null) {
      jobs.forEach(job -> tasks.find(job).ifPresent(this::await));
    }
  }

  private void await(Job job) {
    if (job.graph == null) {
      return;
    }
    var holders = new TreeSet<ExecutorId>();
    waiting.forEach((id, jobs) -> {
      if (jobs.contains(job.id)) {
        holders.add(id);
      }
    });
    job.graph.awaitHolders(holders);
    tasks.refresh(job);
  }

  void encode(RecordWriter out) {
    out.list(
        waiting.entrySet(),
        (o, entry) ->
            o.text(entry.getKey().value()).list(entry.getValue(), (p, id) -> p.text(id.value())));
  }
}
