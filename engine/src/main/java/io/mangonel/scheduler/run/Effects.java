package io.mangonel.scheduler.run;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.owner.Effect;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.scheduler.cluster.Claims;
import io.mangonel.scheduler.cluster.Peers;
import io.mangonel.scheduler.cluster.StoreUpkeep;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.JobPlanning;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.CommitSender;
import io.mangonel.scheduler.loop.FencedException;
import io.mangonel.scheduler.peer.ExecutorCalls;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.scheduler.peer.StatusWaits;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Performs what the core decided. {@link #perform} never waits: whatever takes time runs on a
 * virtual thread of its own and reports to the queue.
 */
public final class Effects implements AutoCloseable {
  private final JobDirectory jobs;
  private final ExecutorDirectory executors;
  private final ExecutorCalls calls;
  private final StatusWaits statuses;
  private final JobPlanning planning;
  private final CommitSender committer;
  private final Claims claims;
  private final Peers peers;
  private final StoreUpkeep upkeep;
  private final Consumer<Throwable> onFatal;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("effect-", 0).factory());
  private final ExecutorService acknowledging =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("acknowledge-", 0).factory());

  Effects(
      JobDirectory jobs,
      ExecutorDirectory executors,
      ExecutorCalls calls,
      StatusWaits statuses,
      JobPlanning planning,
      CommitSender committer,
      Claims claims,
      Peers peers,
      StoreUpkeep upkeep,
      Consumer<Throwable> onFatal) {
    this.jobs = jobs;
    this.executors = executors;
    this.calls = calls;
    this.statuses = statuses;
    this.planning = planning;
    this.committer = committer;
    this.claims = claims;
    this.peers = peers;
    this.upkeep = upkeep;
    this.onFatal = onFatal;
  }

  /** Performs one effect. Only the event loop calls this. */
  void perform(Effect effect) {
    switch (effect) {
      case Effect.PlanJob plan -> run(() -> planning.planJob(plan));
      case Effect.DivideJob divide -> run(() -> planning.divideJob(divide));
      case Effect.Send(var to, AcknowledgeStatuses message) -> {
        // A call that still waits for the acknowledgement takes it along as its answer.
        if (!statuses.acknowledge(message.attempts())) {
          run(acknowledging, () -> calls.send(to, message));
        }
      }
      case Effect.Send(var to, LaunchTasks message) -> {
        if (!calls.sendAtOnce(to, message)) {
          run(() -> calls.send(to, message));
        }
      }
      case Effect.Send(var to, var message) -> run(() -> calls.send(to, message));
      case Effect.ExecutorAccepted(var executor, var incarnation) -> {
        executors.accepted(executor, incarnation);
        run(() -> calls.connect(executor));
      }
      case Effect.AskToRegister(var executor, var incarnation) ->
          executors.unknown(executor, incarnation);
      case Effect.Announce announce -> run(() -> calls.announce(announce.executor()));
      case Effect.JobAccepted(var job) ->
          jobs.inMemory(job)
              .ifPresent(
                  tracked -> tracked.acceptance().complete(new TrackedJob.Acceptance.Accepted()));
      case Effect.JobRefused(var job, var message, boolean retryable) -> {
        var refused = new TrackedJob.Acceptance.Refused(message, retryable);
        jobs.inMemory(job).ifPresent(tracked -> tracked.acceptance().complete(refused));
        jobs.forget(job);
      }
      case Effect.JobExists(var job, var existing) -> {
        var exists = new TrackedJob.Acceptance.Exists(existing);
        jobs.inMemory(job).ifPresent(tracked -> tracked.acceptance().complete(exists));
        jobs.forget(job);
      }
      case Effect.RowsReady(var job, var part) ->
          jobs.inMemory(job).ifPresent(tracked -> tracked.rows().ready(part));
      case Effect.JobFinished(var job, TerminalRecord.Finished record) -> jobs.end(job, record);
      case Effect.JobFailed(var job, TerminalRecord.Failed record) -> jobs.end(job, record);
      case Effect.JobCancelled(var job, TerminalRecord.Cancelled record) -> jobs.end(job, record);
      case Effect.ListOrphans _ -> claims.listOrphans();
      case Effect.ClaimJobs claim -> claims.claim(claim);
      case Effect.OfPeer(var wanted) -> peers.perform(wanted);
      case Effect.ReadFence _ -> committer.readFence();
      case Effect.TrimStore trim -> upkeep.trim(trim);
      case Effect.Fenced(String message) -> onFatal.accept(new FencedException(message));
    }
  }

  private void run(Runnable work) {
    run(threads, work);
  }

  private void run(ExecutorService on, Runnable work) {
    on.execute(() -> {
      try {
        work.run();
      } catch (RuntimeException | Error bug) {
        onFatal.accept(bug);
      }
    });
  }

  /**
   * Interrupts calls under way. Acknowledgements get a moment to arrive, because an executor with
   * an unacknowledged status is slow to stop.
   */
  @Override
  public void close() {
    threads.shutdownNow();
    acknowledging.shutdown();
    var _ =
        Uninterruptibles.awaitTerminationUninterruptibly(
            acknowledging, Duration.ofMillis(ShellLimits.LAST_ACKNOWLEDGEMENTS_MS));
    acknowledging.shutdownNow();
  }
}
