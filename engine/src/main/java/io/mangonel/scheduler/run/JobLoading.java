package io.mangonel.scheduler.run;

import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.cluster.ClientJobs;
import io.mangonel.scheduler.insight.JobHistories;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.StateException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Jobs of the store that are this scheduler's from now on. */
final class JobLoading {
  private static final Logger LOG = LoggerFactory.getLogger(JobLoading.class);

  private final StoredState stored;
  private final JobDirectory jobs;
  private final ClientJobs clientJobs;
  private final JobHistories histories;
  private final Semaphore plansAhead = new Semaphore(ShellLimits.PLANS_READ_AHEAD);

  JobLoading(StoredState stored, JobDirectory jobs, ClientJobs clientJobs, JobHistories histories) {
    this.stored = stored;
    this.jobs = jobs;
    this.clientJobs = clientJobs;
    this.histories = histories;
  }

  /** Takes a job that was claimed from a dead scheduler. */
  void adopt(StoredState.Claimable claimable, long nowMs) {
    JobId job = claimable.job().job();
    jobs.adopt(job, claimable.job().request());
    if (claimable.planned()) {
      readPlanAhead(job);
    }
    remember(claimable);
    histories.claimed(job, claimable.job().epoch(), nowMs);
  }

  /**
   * Reads a plan during the wait for inventories, because the first launch needs it. If there are
   * many jobs, the other plans are read when they are launched.
   */
  private void readPlanAhead(JobId job) {
    if (plansAhead.tryAcquire()) {
      Thread.ofVirtual()
          .name("plan " + job)
          .start(() -> {
            try {
              jobs.inMemory(job).ifPresent(jobs::plan);
            } catch (StateException | IllegalStateException e) {
              LOG.debug("the plan of {} is read at its launch: {}", job, e.getMessage());
            } finally {
              plansAhead.release();
            }
          });
    }
  }

  private void remember(StoredState.Claimable claimable) {
    JobId job = claimable.job().job();
    clientJobs.lost().add(job, claimable.job().request());
    histories.load(job, claimable.log(), claimable.job().snapshot() == null);
  }

  /** Loads all stored jobs, for a scheduler that does not share its store. */
  void load(SchedulerCore core, FencedStore store, long nowMs) {
    StoredState.Jobs found = stored.jobs();
    for (StoredState.Claimable claimable : found.claimable()) {
      JobId job = claimable.job().job();
      if (claimable.planned()) {
        store.loadPlanned(job);
      }
      jobs.track(job, claimable.job().request(), null);
      remember(claimable);
      core.step(new Event.JobLoaded(claimable.job(), false), nowMs);
    }
    for (StoredState.Ended ended : stored.endedWithDetails()) {
      core.step(new Event.EndedJobLoaded(ended.job(), ended.epoch()), nowMs);
    }
    for (String unreadable : found.unreadable()) {
      LOG.error("left alone, because it cannot be read: {}", unreadable);
    }
    if (!found.claimable().isEmpty()) {
      LOG.info("claimed {} jobs of the scheduler before", found.claimable().size());
    }
  }
}
