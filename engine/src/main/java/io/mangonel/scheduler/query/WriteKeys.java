package io.mangonel.scheduler.query;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.catalog.UnconfirmedWrites;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.scheduler.store.SubmitRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Chooses idempotency keys for the writes of clients whose protocol has none (rule D16). */
public final class WriteKeys {
  /** This long after a write's end, an equal one is the next run and no repetition. */
  private static final Duration REPEATED_WITHIN = Duration.ofMinutes(10);

  /**
   * Clients do not wait after their goodbye, so their next connection may overtake its
   * confirmation.
   */
  private static final Duration CONFIRMATION_WAIT = Duration.ofSeconds(5);

  private static final Duration LOOK_EVERY = Duration.ofMillis(50);

  /**
   * @param earlier the job that was started under this key
   */
  public record Choice(String key, Optional<JobId> earlier) {}

  private final JobDirectory jobs;
  private final StoredState stored;

  WriteKeys(JobDirectory jobs, StoredState stored) {
    this.jobs = jobs;
    this.stored = stored;
  }

  Answer<Choice> choose(JobRequest request, CatalogStatements catalog, Set<String> held) {
    UnconfirmedWrites writes = catalog.writes(request.session(), request.principal());
    String hash = SubmitRecord.hash(request);
    long looksLeft = held.isEmpty() ? CONFIRMATION_WAIT.dividedBy(LOOK_EVERY) : 0;
    for (var key = writes.find(hash, held); key.isPresent(); key = writes.find(hash, held)) {
      Optional<JobId> job = stored.submit(request.principal(), key.get()).map(SubmitRecord::job);
      Optional<TerminalRecord> end =
          job.flatMap(jobs::find)
              .map(TrackedJob::end)
              .filter(CompletableFuture::isDone)
              .map(CompletableFuture::join);
      if (end.isPresent() && !answers(end.get(), request)) {
        break;
      }
      if (job.filter(stored::open).isPresent() || looksLeft-- == 0) {
        return new Answer.Ok<>(new Choice(key.get(), job));
      }
      Uninterruptibles.sleepUninterruptibly(LOOK_EVERY);
    }
    // The number keeps the equal writes of a batch in their order.
    String key = (10_000 + held.size()) + "-" + UUID.randomUUID();
    return CatalogStatements.answer(writes.add(key, hash, held))
        .then(_ -> new Answer.Ok<>(new Choice(key, Optional.empty())));
  }

  private static boolean answers(TerminalRecord end, JobRequest request) {
    return end instanceof TerminalRecord.Finished
        && request.submittedAtMs() - end.endedAtMs() < REPEATED_WITHIN.toMillis();
  }
}
