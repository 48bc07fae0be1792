package io.mangonel.core.agent;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.agent.AgentJob.Attempt;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The jobs an executor has heard of, their attempts, and which statuses are unacknowledged. */
final class JobTable {
  private final AgentLimits limits;
  private final NavigableMap<JobId, AgentJob> jobs = new TreeMap<>();

  /** The few jobs with running or unacknowledged attempts, among thousands that are remembered. */
  private final NavigableMap<JobId, AgentJob> open = new TreeMap<>();

  /** The attempts of earlier incarnations whose statuses are unacknowledged. */
  private final Set<TaskAttemptId> recovered = new TreeSet<>();

  private int outbox;
  private long outboxBytes;
  private long forgetAtMs;

  JobTable(AgentLimits limits) {
    this.limits = limits;
  }

  NavigableMap<JobId, AgentJob> all() {
    return jobs;
  }

  @Nullable AgentJob find(JobId id) {
    return jobs.get(id);
  }

  /** Returns the job that a scheduler has just named, and notes the time. */
  AgentJob heard(JobId id, Incarnation scheduler, long nowMs) {
    AgentJob job = jobs.computeIfAbsent(id, _ -> new AgentJob(scheduler));
    job.heardAtMs = nowMs;
    job.unknownSinceMs = AgentJob.KNOWN;
    return job;
  }

  /**
   * Takes an attempt that an earlier incarnation finished. Its status is due at once to the job's
   * owner.
   */
  void recover(Recovered attempt, TaskStatus status) {
    TaskAttemptId id = attempt.id();
    AgentJob job = jobs.computeIfAbsent(id.job(), _ -> new AgentJob(id.launcher()));
    job.epoch = Math.max(job.epoch, attempt.epoch());
    if (!job.attempts().containsKey(id)) {
      ended(job, status, 0);
      recovered.add(id);
    }
  }

  /** An attempt is now this. */
  void put(AgentJob job, TaskAttemptId id, Attempt attempt) {
    job.put(id, attempt);
    index(id.job(), job);
  }

  /** Forgets an attempt. */
  void remove(AgentJob job, TaskAttemptId id) {
    job.remove(id);
    index(id.job(), job);
  }

  private void index(JobId id, AgentJob job) {
    if (job.open()) {
      open.put(id, job);
    } else {
      open.remove(id);
    }
  }

  /** An attempt ended; its status waits for its acknowledgement. */
  void ended(AgentJob job, TaskStatus status, long sendAtMs) {
    put(job, status.id(), new Attempt.Ended(status, false, sendAtMs));
    outbox++;
    outboxBytes += AgentJob.inlineBytes(status);
  }

  /** Makes all unacknowledged statuses of an owner due, because it has come into reach. */
  void reportAtOnce(Incarnation owner) {
    forEachOpen((job, attempt) -> {
      if (job.owner.equals(owner) && attempt instanceof Attempt.Ended(var status, _, _)) {
        put(job, status.id(), new Attempt.Ended(status, false, 0));
      }
    });
  }

  void acknowledge(TaskAttemptId id) {
    AgentJob job = jobs.get(id.job());
    if (job != null
        && job.attempts().get(id) instanceof Attempt.Ended(var status, boolean acknowledged, _)
        && !acknowledged) {
      recovered.remove(id);
      outbox--;
      outboxBytes -= AgentJob.inlineBytes(status);
      put(job, id, new Attempt.Ended(AgentJob.withoutInline(status), true, 0));
    }
  }

  int outbox() {
    return outbox;
  }

  /** Whether a task of this incarnation runs, or has ended and is not acknowledged. */
  boolean busy() {
    return outbox > recovered.size() || running();
  }

  boolean outboxFull() {
    // Statuses of earlier runs may be of jobs that nobody knows any more.
    return outbox - recovered.size() >= limits.outboxMax()
        || outboxBytes >= AgentLimits.OUTBOX_BYTES_MAX;
  }

  /** Attempts whose output is here. */
  List<TaskAttemptId> outputs() {
    var outputs = new ArrayList<TaskAttemptId>();
    for (AgentJob job : jobs.values()) {
      job.attempts()
          .forEach((id, attempt) -> {
            if (attempt instanceof Attempt.Ended(var status, _, _)
                && status.outcome() instanceof TaskOutcome.Succeeded) {
              outputs.add(id);
            }
          });
    }
    return outputs;
  }

  /** Attempts that run, or ended and are not acknowledged. */
  void forEachOpen(BiConsumer<AgentJob, Attempt> visit) {
    for (AgentJob job : List.copyOf(open.values())) {
      job.openAttempts().forEach(attempt -> visit.accept(job, attempt));
    }
  }

  /** Counts the jobs that run a task here, including this job. */
  int activeWith(AgentJob one) {
    return 1 + (int) open.values().stream().filter(job -> job != one && job.running()).count();
  }

  private boolean running() {
    return open.values().stream().anyMatch(AgentJob::running);
  }

  /** Moves the deadlines after a pause of this process. */
  void shift(long byMs) {
    jobs.values().forEach(job -> job.shift(byMs));
  }

  /** Forgets idle jobs. This visits all jobs, so it does not run at every tick. */
  void forgetIdle(long nowMs) {
    if (nowMs < forgetAtMs) {
      return;
    }
    forgetAtMs = nowMs + AgentLimits.FORGET_MS;
    jobs.values().removeIf(job -> job.idle() && nowMs - job.heardAtMs > AgentLimits.JOB_MEMORY_MS);
  }

  void encode(RecordWriter out) {
    out.number(outbox).number(outboxBytes).number(forgetAtMs);
    out.list(recovered, (o, id) -> id.write(o));
    out.list(
        jobs.entrySet(), (o, entry) -> entry.getValue().encode(o.text(entry.getKey().value())));
  }
}
