package io.mangonel.core.owner;

import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.StageKind;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.JobPlan;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.SubmitHolder;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Takes jobs in. It accepts or refuses the submits of clients, and loads the jobs of former owners.
 */
final class JobIntake {
  private final OwnerLimits limits;
  private final Committer committer;
  private final TaskManager tasks;
  private final Admission admission;
  private final Takeover takeover;
  private final JobLifecycle jobs;
  private final List<Effect> effects;

  JobIntake(
      OwnerLimits limits,
      Committer committer,
      TaskManager tasks,
      Admission admission,
      Takeover takeover,
      JobLifecycle jobs,
      List<Effect> effects) {
    this.limits = limits;
    this.committer = committer;
    this.tasks = tasks;
    this.admission = admission;
    this.takeover = takeover;
    this.jobs = jobs;
    this.effects = effects;
  }

  /** Accepts a client's submit, or refuses it at once. */
  void queue(Event.JobQueued queued, long nowMs) {
    JobId id = queued.job();
    JobRequest request = queued.request();
    JobPlan plan = queued.plan();
    if (tasks.find(id).isPresent()) {
      return;
    }
    var before = tasks.submitted(request);
    Optional<String> noPlace =
        plan == null || plan.small() ? Optional.empty() : admission.refusal(request, plan.stages());
    if (before.isPresent() && !before.get().request.asksTheSame(request)) {
      var message = "the idempotency key was used for another statement";
      effects.add(new Effect.JobRefused(id, message, false));
    } else if (before.isPresent()) {
      // The answer waits, because the earlier job may not be stored yet.
      committer.answerAfterCommit(new Effect.JobExists(id, before.get().id), nowMs);
    } else if (tasks.openCount() >= OwnerLimits.JOBS_MAX) {
      effects.add(
          new Effect.JobRefused(
              id,
              "the scheduler has reached its limit of "
                  + OwnerLimits.JOBS_MAX
                  + " open jobs; try again later",
              true));
    } else if (exceedsShare(request)) {
      var message =
          "you have %d open jobs, and the remaining places are kept for others; try again later"
              .formatted(tasks.openCount(request.principal()));
      effects.add(new Effect.JobRefused(id, message, true));
    } else if (noPlace.isPresent()) {
      effects.add(new Effect.JobRefused(id, noPlace.get(), true));
    } else if (committer.full()) {
      effects.add(new Effect.JobRefused(id, "the state store is full; try again later", true));
    } else if (admission.space().refusal().isPresent()) {
      effects.add(new Effect.JobRefused(id, admission.space().refusal().get(), true));
    } else if (RecordCodec.encodeRequest(request).length() > OwnerLimits.REQUEST_BYTES_MAX) {
      effects.add(
          new Effect.JobRefused(
              id,
              "the statement is larger than " + OwnerLimits.REQUEST_BYTES_MAX + " bytes",
              false));
    } else if (exceedsHeap(request, plan)) {
      var message =
          "the statements and plans of open jobs take their share of the scheduler's heap; try again later";
      effects.add(new Effect.JobRefused(id, message, true));
    } else {
      create(queued, nowMs);
    }
  }

  /** A user's jobs, including small ones, may take half of the places that other users leave. */
  private boolean exceedsShare(JobRequest request) {
    int free = OwnerLimits.JOBS_MAX - tasks.openCount();
    return request.hasLogin() && tasks.openCount(request.principal()) >= free;
  }

  /**
   * The job that crosses the limit is still taken, so no job is too large by itself. As with the
   * places, a user may take half of what others leave. The job for which an open one waits is
   * always taken (rule D19).
   */
  private boolean exceedsHeap(JobRequest request, @Nullable JobPlan plan) {
    long bytes = request.characters() + (plan == null ? 0 : plan.heapBytes());
    long free = limits.openHeapBytesMax() - tasks.openHeapBytes();
    return bytes > OwnerLimits.SMALL_JOB_HEAP_BYTES
        && !request.settings().containsKey(JobRequest.FOR_NEW_PLAN)
        && free < (request.hasLogin() ? tasks.openHeapBytes(request.principal()) : 0);
  }

  private void create(Event.JobQueued queued, long nowMs) {
    JobId id = queued.job();
    JobRequest request = queued.request();
    JobPlan plan = queued.plan();
    Job job = jobs.begin(id, 1, request);
    job.light = plan != null && plan.light();
    job.answersAhead = queued.answersAhead();
    jobs.madeEpoch(job, committer.add(job, new Change.JobCreated(id, 1, request), nowMs));
    var accepted = new Effect.JobAccepted(id);
    if (job.answersAhead) {
      effects.add(accepted); // Rule D12.
    } else {
      committer.answerAfterCommit(accepted, nowMs);
    }
    if (plan == null) {
      effects.add(new Effect.PlanJob(id, request, false));
    } else {
      jobs.submit(job, plan, nowMs);
    }
  }

  /** Discards a job because another submit was first under its idempotency key (rule D6). */
  void taken(SubmitHolder holder, long nowMs) {
    tasks
        .find(holder.job())
        .ifPresent(job -> {
          jobs.discard(job);
          if (job.answersAhead) {
            takenAccepted(job, holder, nowMs);
          } else {
            effects.add(Committer.taken(job.id, holder));
          }
        });
  }

  /**
   * Discards an accepted job whose idempotency key another job holds. Its waiting clients ask
   * again.
   */
  private void takenAccepted(Job job, SubmitHolder holder, long nowMs) {
    if (!job.answered) {
      String message =
          holder.sameRequest()
              ? "the statement runs as job " + holder.holder() + ": send it again"
              : "the idempotency key was used for another statement, which is job "
                  + holder.holder();
      var record = new TerminalRecord.Failed(message, holder.sameRequest(), nowMs);
      effects.add(new Effect.JobFailed(job.id, record));
    }
  }

  /**
   * Takes a job of the store, in an epoch of its own (rule D3).
   *
   * @param claimed whether the epoch is in the store
   * @param before the former owner, if it is known
   */
  void load(StoredJob stored, boolean claimed, @Nullable Incarnation before, long nowMs) {
    if (tasks.find(stored.job()).isPresent()) {
      return; // The job is loaded already.
    }
    long epochBefore = claimed ? stored.epoch() - 1 : stored.epoch();
    Job job = jobs.begin(stored.job(), epochBefore + 1, stored.request());
    job.ownerBefore = before;
    Optional<TerminalRecord> damage = restore(job, stored, nowMs);
    if (!claimed) {
      jobs.madeEpoch(job, committer.add(new Change.JobClaimed(job.id, job.epoch), nowMs));
    }
    if (damage.isPresent()) {
      jobs.end(job, damage.get(), nowMs);
      return;
    }
    boolean cancelled = stored.cancelRequested() && !job.isOver() && !job.publishing();
    if (!cancelled) {
      jobs.settle(job, nowMs);
    }
    if (job.epochChange == 0) {
      takeover.claimed(job, nowMs);
    }
    if (cancelled) {
      jobs.end(job, new TerminalRecord.Cancelled("cancelled on request", nowMs), nowMs);
    } else if (stored.plan() == null && epochBefore >= limits.unplannedClaimsMax()) {
      // Claims are counted, because a scheduler that dies while planning stores nothing (rule T14).
      var message =
          epochBefore
              + " schedulers stopped while planning this statement; it may be the cause, so it is given up";
      jobs.end(job, new TerminalRecord.Failed(message, false, nowMs), nowMs);
    } else if (stored.plan() == null) {
      boolean suspect = epochBefore >= OwnerLimits.UNSUSPECTED_CLAIMS_MAX;
      effects.add(new Effect.PlanJob(job.id, job.request, suspect));
    }
  }

  /** Restores a planned job. Returns its end if it is damaged, as each owner would fail on it. */
  private Optional<TerminalRecord> restore(Job job, StoredJob stored, long nowMs) {
    StoredJob.Plan plan = stored.plan();
    if (plan == null) {
      return Optional.empty();
    }
    try {
      takeover.restore(job, stored);
    } catch (UnreadableRecordException damaged) {
      takeover.mayBeAnywhere(job);
      String message = "the stored state of the job is damaged (" + damaged.getMessage() + ")";
      // Nothing tells whether a write had begun to publish (rule T14).
      return Optional.of(
          plan.stages().stream().allMatch(stage -> stage.kind() == StageKind.ROWS)
              ? new TerminalRecord.Failed(message + ": run the statement again", true, nowMs)
              : new TerminalRecord.Failed(message + Failure.PARTLY_PUBLISHED, false, nowMs));
    }
    tasks.admitted(admission.enter(job, plan.stages(), job.hasBegun()));
    return Optional.empty();
  }
}
