package io.mangonel.scheduler.cluster;

import io.mangonel.core.cancel.AbsentClients;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.StoredState;
import java.util.Optional;
import java.util.Set;

/** Jobs of statements that are sent again under their idempotency key. */
public final class EarlierJobs {
  private final Incarnation self;
  private final StoredState stored;
  private final JobDirectory jobs;
  private final EventQueue events;

  EarlierJobs(Incarnation self, StoredState stored, JobDirectory jobs, EventQueue events) {
    this.self = self;
    this.stored = stored;
    this.jobs = jobs;
    this.events = events;
  }

  /**
   * Whether its rows can no longer be read: the retention is over, or it ended because its client
   * was away for too long.
   */
  public boolean isAnswerGone(JobId job) {
    Optional<TrackedJob> found = jobs.find(job);
    if (found.isEmpty()) {
      return !stored.open(job);
    }
    return found.get().end().isDone()
        && switch (found.get().end().join()) {
          case TerminalRecord.Finished _ -> !isKept(job);
          case TerminalRecord.Failed _ -> false;
          case TerminalRecord.Cancelled(String reason, long _) ->
              reason.equals(AbsentClients.REASON);
        };
  }

  /** Another scheduler's is kept for as long as its details are there. */
  private boolean isKept(JobId job) {
    return events.ask(core -> core.kept(Set.of(job)).contains(job)).orElse(true)
        || stored
            .ended(job)
            .filter(end -> !end.owner().equals(self))
            .filter(stored::hasDetails)
            .isPresent();
  }
}
