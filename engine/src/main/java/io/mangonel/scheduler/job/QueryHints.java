package io.mangonel.scheduler.job;

import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.planner.database.LruCache;
import java.time.Duration;
import java.util.Optional;

/**
 * The queries that needed a second plan lately, so that their next runs start with it. These are
 * only hints, which another query with the same hash may get, too. Thread-safe.
 */
final class QueryHints {
  private static final int QUERIES_MAX = 1_000;

  /** A task may have been slow by chance, and its data may shrink. */
  static final long LONG_MS_MAX = Duration.ofMinutes(5).toMillis();

  /** This counts from the submit, and the four failed attempts may have taken much of it. */
  static final long LARGE_MS_MAX = Duration.ofHours(2).toMillis();

  private record Key(String principal, String directory, int sqlHash) {
    Key(JobRequest request) {
      this(request.principal(), request.workingDirectory(), request.sql().hashCode());
    }
  }

  private record Large(long submittedAtMs, int tasks) {}

  private final LruCache<Key, Long> longSubmittedAtMs = new LruCache<>(QUERIES_MAX);
  private final LruCache<Key, Large> large = new LruCache<>(QUERIES_MAX);

  /** Notes a query whose one task had to be divided (rule D17). */
  void ranLong(JobRequest request) {
    var _ = longSubmittedAtMs.put(new Key(request), request.submittedAtMs());
  }

  boolean runsLong(JobRequest request) {
    return longSubmittedAtMs
        .get(new Key(request))
        .filter(atMs -> request.submittedAtMs() - atMs < LONG_MS_MAX)
        .isPresent();
  }

  /** A plan that fails, too, is not worth starting with. */
  void neededIfItFinishes(TrackedJob job, int tasks) {
    var _ =
        job.end()
            .thenAccept(end -> {
              if (end instanceof TerminalRecord.Finished) {
                needed(job.request(), tasks);
              }
            });
  }

  /** Notes a statement that ran out of memory, and was planned for so many tasks (rule D18). */
  void needed(JobRequest request, int tasks) {
    int most = Math.max(tasks, neededTasks(request).orElse(0));
    var _ = large.put(new Key(request), new Large(request.submittedAtMs(), most));
  }

  Optional<Integer> neededTasks(JobRequest request) {
    return large
        .get(new Key(request))
        .filter(known -> request.submittedAtMs() - known.submittedAtMs() < LARGE_MS_MAX)
        .map(Large::tasks);
  }
}
