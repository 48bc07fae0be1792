package io.mangonel.core.owner;

import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.record.Commit;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobPlan;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.SubmitHolder;
import io.mangonel.core.suspicion.PeerEvent;
import io.mangonel.core.suspicion.Succession;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can happen to a scheduler, and the only input of {@link SchedulerCore}. Events
 * may come late, repeated, in any order, or never, except that every {@link Commit} and {@link
 * Effect.ReadFence} is answered by exactly one event per sending.
 *
 * <p>Events about an executor name its incarnation; what an earlier one says is ignored.
 */
public sealed interface Event {

  // Clients and planning.

  /**
   * A client submitted a statement.
   *
   * @param job a fresh id
   * @param plan the plan if there is one already; otherwise {@link Effect.PlanJob} asks for it
   * @param firstSend whether its client made its idempotency key, and sends it for the first time
   */
  record JobQueued(JobId job, JobRequest request, @Nullable JobPlan plan, boolean firstSend)
      implements Event {
    /** Makes the event for a job that has no plan yet. */
    public JobQueued(JobId job, JobRequest request) {
      this(job, request, null, false);
    }

    /**
     * Returns whether the client is answered before the job is stored (rule D12). That requires a
     * light job whose idempotency key no other submit can hold.
     */
    public boolean answersAhead() {
      boolean uncontested = firstSend || request.idempotencyKey().isEmpty();
      return plan != null && plan.light() && uncontested;
    }
  }

  /** The job was planned and can run. The event is ignored if the job has ended. */
  record JobSubmitted(JobId job, JobPlan plan) implements Event {}

  /** The answer to {@link Effect.DivideJob}. It is ignored if the job has moved on. */
  record JobDivided(JobId job, JobPlan plan) implements Event {}

  /** The job could not be planned, because the statement is wrong or the planner failed. */
  record PlanningFailed(JobId job, String message, boolean retryable) implements Event {}

  /** A client cancels the job. The event is ignored if the job has ended or is publishing. */
  record CancelRequested(JobId job, String reason) implements Event {}

  // Clients that wait for a job or read its rows.

  /** An action of a job's clients. */
  sealed interface OfClients extends Event {}

  /**
   * The job's last client, here or at another scheduler, has ended its call or connection. A job
   * that only reads is then cancelled.
   *
   * @param ticketUnused whether its client has a ticket that nobody has come with yet
   */
  record ClientsLeft(JobId job, boolean ticketUnused) implements OfClients {}

  /** A client waits for the job again after {@link ClientsLeft}. */
  record ClientReturned(JobId job) implements OfClients {}

  /**
   * A client waits for one partition of the answer and has all earlier ones. The shell repeats this
   * now and then until {@link Effect.RowsReady} answers it.
   */
  record RowsWanted(JobId job, int partition) implements OfClients {}

  /** A reader found a part of the answer missing or damaged in the exchange (rule T18). */
  record RowsLost(TaskAttemptId attempt, String reason) implements OfClients {}

  /** A client is about to read the result of an ended job. */
  record ReadingBegins(JobId job) implements OfClients {}

  /** A read that {@link ReadingBegins} announced has ended, successfully or not. */
  record ReadingEnds(JobId job) implements OfClients {}

  // Executors.

  /**
   * A message arrived from the executor that it names. The times of its reservations are on this
   * process's clock.
   */
  record Received(ToScheduler message) implements Event {}

  /** A {@link ToExecutor.ReserveSlots} got no response. The executor may have received it. */
  record SlotsUnanswered(ExecutorId executor, Incarnation incarnation, long request)
      implements Event {}

  // The store.

  /** An attempt to send the commit with this count has ended. */
  record CommitAnswered(long count, Commit.Outcome outcome) implements Event {}

  /**
   * The answer to {@link Effect.ReadFence}: this scheduler's own key by a linearizable read.
   *
   * @param createRevision its creation revision, or -1 when the key is absent
   * @param count the count in it; any value when the key is absent
   * @param holders the jobs of the refused commit whose idempotency keys belong to other jobs; they
   *     are read after the fence
   */
  record FenceRead(long createRevision, long count, List<SubmitHolder> holders) implements Event {
    public FenceRead {
      holders = List.copyOf(holders);
    }

    /** Makes the event for a commit without a contested idempotency key. */
    public FenceRead(long createRevision, long count) {
      this(createRevision, count, List.of());
    }
  }

  /** {@link Effect.ReadFence} could not be answered; the core asks again. */
  record FenceUnreadable() implements Event {}

  /**
   * The store's size was measured (rule D10).
   *
   * @param usedBytes the store's size, including old revisions
   * @param quotaBytes the store's quota, or 0 if it is unknown
   * @param takesNothing whether it refuses every write for want of space
   */
  record StoreMeasured(long usedBytes, long quotaBytes, boolean takesNothing) implements Event {}

  /**
   * A job of a dead scheduler was loaded, and no other scheduler can take it any more.
   *
   * @param claimed whether a claim has already raised its epoch; if not, the core raises it
   */
  record JobLoaded(StoredJob job, boolean claimed) implements Event {}

  /** The store still has the details of a job that was ended by a scheduler that has since died. */
  record EndedJobLoaded(JobId job, long epoch) implements Event {}

  // Other schedulers, on a store that they share.

  /** News about other schedulers and their jobs. */
  sealed interface OfCluster extends Event {}

  /**
   * These schedulers had a key when the store was read.
   *
   * @param successions the earlier incarnations of their processes
   */
  record SchedulersListed(List<Incarnation> present, List<Succession> successions)
      implements OfCluster {
    public SchedulersListed {
      present = List.copyOf(present);
      successions = List.copyOf(successions);
    }

    /** Makes the event for schedulers without earlier incarnations. */
    public SchedulersListed(List<Incarnation> present) {
      this(present, List.of());
    }
  }

  /** News about another scheduler arrived over the network and not from the store. */
  record OfPeer(PeerEvent event) implements OfCluster {}

  /**
   * A job that has not ended and whose owner has no key, or that is said to be this scheduler's.
   *
   * @param planned whether it has a plan, so that tasks may run
   */
  record Orphan(JobId job, Incarnation owner, boolean planned) {}

  /**
   * A scheduler has died, and a recent list shows these jobs as its own. They are claimed at once,
   * without waiting for a new list; the claim fails for those that have changed.
   */
  record OrphansKnown(List<Orphan> orphans) implements OfCluster {
    public OrphansKnown {
      orphans = List.copyOf(orphans);
    }
  }

  /** The answer to {@link Effect.ListOrphans}. */
  record OrphansListed(List<Orphan> orphans) implements OfCluster {
    public OrphansListed {
      orphans = List.copyOf(orphans);
    }
  }

  /** {@link Effect.ListOrphans} could not be answered; the core asks again. */
  record OrphansUnreadable() implements OfCluster {}

  /** The answer to {@link Effect.ClaimJobs}, after a {@code JobLoaded} for each that is ours. */
  record ClaimAnswered(List<JobId> jobs) implements OfCluster {
    public ClaimAnswered {
      jobs = List.copyOf(jobs);
    }
  }

  /** An executor's registration was read from the store at start-up. */
  record ExecutorLoaded(ExecutorInfo info) implements Event {}

  /**
   * Time has passed. A tick comes at least every {@link OwnerLimits#TICK_MS}, and makes up for lost
   * events.
   */
  record Tick() implements Event {}
}
