package io.mangonel.core.owner;

import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.suspicion.PeerEffect;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.List;
import java.util.Optional;

/**
 * An action that the scheduler's core asks of its shell. The core emits an effect only when it may
 * be performed, so an effect that depends on a commit (rules D4, D5) has already waited for it. The
 * shell performs each effect once, in any order, and reports the outcome as an event. It retries
 * nothing.
 */
public sealed interface Effect {

  /** An answer to the clients of one job, which may have to wait for a commit. */
  sealed interface OfJob extends Effect {
    JobId job();
  }

  /**
   * Plans the job off the loop. The outcome is {@code JobSubmitted} or {@code PlanningFailed}.
   *
   * @param suspect whether schedulers have died before they had planned it; if so, it is planned in
   *     a separate process first (rule T14)
   * @param plan the number of the plan. Above 0 it replaces one that has failed
   * @param exhaustion the failure of that plan, if a task has run out of a resource (rule D18)
   * @param inputChanged whether its files have changed (rule D13). If neither is the cause, its
   *     engine is gone (rule D20)
   */
  record PlanJob(
      JobId job,
      JobRequest request,
      boolean suspect,
      int plan,
      Optional<ExecutionGraph.Exhaustion> exhaustion,
      boolean inputChanged)
      implements Effect {
    /** Asks for a job's first plan. */
    PlanJob(JobId job, JobRequest request, boolean suspect) {
      this(job, request, suspect, 0, Optional.empty(), false);
    }
  }

  /**
   * Plans a running job of one task in stages (rule D17). The outcome is {@code JobDivided}, or
   * nothing if there is no such plan.
   */
  record DivideJob(JobId job, JobRequest request) implements Effect {}

  // To executors.

  /** Sends a message. Its response, if it has one, comes back as {@link Event.Received}. */
  record Send(ExecutorId executor, ToExecutor message) implements Effect {}

  /** Tells an executor that its registration is durable. */
  record ExecutorAccepted(ExecutorId executor, Incarnation incarnation) implements Effect {}

  /** Asks an unknown executor, which has sent a heartbeat, to register. */
  record AskToRegister(ExecutorId executor, Incarnation incarnation) implements Effect {}

  /**
   * Tells an executor that is known only from the store where the schedulers are. It normally
   * learns that from other schedulers, but those may be dead.
   */
  record Announce(ExecutorId executor, Incarnation incarnation) implements Effect {}

  // To clients.

  /** The request is durable: whatever happens now, the job will reach an end. */
  record JobAccepted(JobId job) implements OfJob {}

  /** The job was not taken, and nothing is kept of it. */
  record JobRefused(JobId job, String message, boolean retryable) implements Effect {}

  /**
   * The job was not taken, because the same request was submitted first under its idempotency key.
   * The client waits for that job (rule D6).
   *
   * @param existing the earlier job, which is durable and may belong to another scheduler
   */
  record JobExists(JobId job, JobId existing) implements Effect {}

  /**
   * The rows of one partition of the answer may be sent. The store records which attempt made them,
   * so they can no longer change (rule D5).
   */
  record RowsReady(JobId job, TerminalRecord.ResultPart part) implements OfJob {}

  /** The job ended, durably: answer everyone who waits for it. */
  record JobFinished(JobId job, TerminalRecord.Finished record) implements OfJob {}

  record JobFailed(JobId job, TerminalRecord.Failed record) implements OfJob {}

  record JobCancelled(JobId job, TerminalRecord.Cancelled record) implements OfJob {}

  // To the store.

  /**
   * Reads this scheduler's key linearizably, then the holders of the idempotency keys of the jobs
   * that the last commit creates. The outcome is {@code FenceRead} or {@code FenceUnreadable}.
   */
  record ReadFence() implements Effect {}

  /**
   * Reads the headers of all jobs, then the keys of all schedulers. The outcome is {@code
   * OrphansListed} or {@code OrphansUnreadable}.
   */
  record ListOrphans() implements Effect {}

  /**
   * Claims jobs, in a transaction that requires that {@code owner} has no key and that their
   * headers are unchanged (rule D3). The outcome is a {@code JobLoaded} for each job that was won,
   * followed by {@code ClaimAnswered}.
   */
  record ClaimJobs(Incarnation owner, List<JobId> jobs) implements Effect {
    public ClaimJobs {
      jobs = List.copyOf(jobs);
    }
  }

  /** Probes another scheduler, asks witnesses about it, or deletes its key. */
  record OfPeer(PeerEffect effect) implements Effect {}

  /**
   * Deletes old history and the details of expired jobs, then measures the store.
   *
   * @param first whether this scheduler compacts the store for the whole cluster (rule D10)
   */
  record TrimStore(boolean first) implements Effect {}

  /**
   * This scheduler has lost its key or gives it up, and owns no job any more. This is the last
   * effect of a core: the shell drops the core, releases the key and starts a new incarnation.
   */
  record Fenced(String message) implements Effect {}
}
