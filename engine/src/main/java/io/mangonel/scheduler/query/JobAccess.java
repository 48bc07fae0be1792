package io.mangonel.scheduler.query;

import io.mangonel.core.owner.Event;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.cluster.ClientCall;
import io.mangonel.scheduler.cluster.ClientJobs;
import io.mangonel.scheduler.cluster.ClientWatch;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.JobIds;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** Lets a client find, wait for and cancel a job, whichever scheduler owns it. */
public final class JobAccess {
  private final EventQueue events;
  private final JobDirectory jobs;
  private final ClientJobs clientJobs;
  private final Clock clock;
  private final boolean shared;
  private final Predicate<JobId> markCancelled;

  public JobAccess(
      EventQueue events,
      JobDirectory jobs,
      ClientJobs clientJobs,
      Clock clock,
      boolean shared,
      Predicate<JobId> markCancelled) {
    this.events = events;
    this.jobs = jobs;
    this.clientJobs = clientJobs;
    this.clock = clock;
    this.shared = shared;
    this.markCancelled = markCancelled;
  }

  /** Finds a job. If another scheduler may be about to store it, this looks for a while. */
  Optional<TrackedJob> find(JobId job) {
    long startNs = System.nanoTime();
    Optional<TrackedJob> found = jobs.find(job);
    while (found.isEmpty()
        && shared
        && JobIds.mayComeYet(job, clock.nowMs())
        && System.nanoTime() - startNs < ShellLimits.UNSEEN_JOB_MS * 1_000_000
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(ShellLimits.UNSEEN_JOB_EVERY_MS * 1_000_000);
      found = jobs.find(job);
    }
    return found;
  }

  Optional<JobRequest> request(JobId job) {
    return jobs.request(job);
  }

  /** Counts a polling client as waiting, so that its job is not abandoned during the poll. */
  void waits(ClientCall poll, TrackedJob job) {
    if (!jobs.isForeign(job)) {
      poll.waitsFor(job);
    }
  }

  /** Notes that the job has a client again, and follows the job if another scheduler owns it. */
  void follow(TrackedJob job) {
    clientJobs.lost().found(job.id());
    clientJobs.foreign().follow(job);
  }

  void moveOn(String principal, String session) {
    clientJobs.reattachment().moveOn(principal, session);
  }

  ClientWatch watch() {
    return clientJobs.watch();
  }

  void staysAway(JobId job, boolean withTicket) {
    jobs.tracked(job).ifPresent(tracked -> watch().staysAway(tracked, withTicket));
  }

  /**
   * Tells the loop, and writes the mark that the job's owner and any claim read (rule D7). Returns
   * whether the mark is certainly stored.
   */
  boolean cancel(JobId job, String reason) {
    events.put(new Event.CancelRequested(job, reason));
    return markCancelled.test(job);
  }
}
