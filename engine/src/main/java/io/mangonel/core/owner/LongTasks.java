package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.JobId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the light jobs whose one task runs long while other executors look on (rule D17). */
final class LongTasks {
  private final TaskManager tasks;
  private final ExecutorManager executors;
  private final Admission admission;
  private final Committer committer;

  /** The jobs that may be divided, and the last tick at which their task did not run. */
  private final Map<JobId, Long> idleAtMs = new TreeMap<>();

  /** The time from which the next job may be divided. */
  private long nextMs;

  LongTasks(
      TaskManager tasks, ExecutorManager executors, Admission admission, Committer committer) {
    this.committer = committer;
    this.admission = admission;
    this.tasks = tasks;
    this.executors = executors;
  }

  void add(Job job, long nowMs) {
    idleAtMs.put(job.id, nowMs);
  }

  void remove(Job job) {
    idleAtMs.remove(job.id);
  }

  /**
   * Returns whether stages may still take the place of the job's task, and could start at once.
   * They could not while the store has yet to take the job itself. The new plan is stored as a
   * snapshot, which needs a log entry behind the last one.
   *
   * @param stages the new stages, or none while they are not planned
   */
  boolean mayDivide(Job job, List<StageSpec> stages) {
    return committer.durable() >= job.epochChange
        && job.light
        && job.log().hasEntries()
        && job.graph != null
        && job.graph.failure().isEmpty()
        && admission.letsRun(job, stages);
  }

  /** Returns the oldest job that is due. No job is returned twice. */
  Optional<Job> tick(long nowMs) {
    if (tasks.demand() > 0) {
      nextMs = nowMs + OwnerLimits.DIVIDE_AFTER_MS;
      return Optional.empty();
    }
    Optional<Job> due = Optional.empty();
    for (var entry : idleAtMs.entrySet()) {
      Job job = tasks.find(entry.getKey()).orElseThrow();
      ExecutionGraph graph = job.graph;
      if (graph == null || graph.runningTasks() == 0) {
        entry.setValue(nowMs);
      } else if (due.isEmpty()
          && nowMs >= Math.max(nextMs, entry.getValue() + OwnerLimits.DIVIDE_AFTER_MS)
          && mayDivide(job, List.of())
          && othersLookOn(graph.running().getFirst().executor(), nowMs)) {
        due = Optional.of(job);
      }
    }
    if (due.isPresent()) {
      remove(due.get());
      // The free slots count for one job, which needs a moment to take them.
      nextMs = nowMs + OwnerLimits.DIVIDE_AFTER_MS;
    }
    return due;
  }

  /** Returns whether the other executors have as many free slots as this one has in all. */
  private boolean othersLookOn(ExecutorId busy, long nowMs) {
    return executors
        .info(busy)
        .filter(info -> executors.roomBeside(busy, nowMs) >= info.slots())
        .isPresent();
  }

  void encode(RecordWriter out) {
    out.list(idleAtMs.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    out.number(nextMs);
  }
}
