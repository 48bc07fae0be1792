package io.mangonel.scheduler.job;

import io.mangonel.core.record.JobRequest;
import io.mangonel.planner.database.LruCache;
import java.time.Duration;

/**
 * The queries that had to be divided lately (rule D17), so that their next runs start in stages.
 * This is only a hint, which another query with the same hash may get, too. Thread-safe.
 */
final class LongQueries {
  private static final int QUERIES_MAX = 1_000;

  /** A task may have been slow by chance, and its data may shrink. */
  static final long AGE_MS_MAX = Duration.ofMinutes(5).toMillis();

  private record Key(String principal, int sqlHash) {
    Key(JobRequest request) {
      this(request.principal(), request.sql().hashCode());
    }
  }

  private final LruCache<Key, Long> submittedAtMs = new LruCache<>(QUERIES_MAX);

  void add(JobRequest request) {
    var _ = submittedAtMs.put(new Key(request), request.submittedAtMs());
  }

  boolean has(JobRequest request) {
    return submittedAtMs
        .get(new Key(request))
        .filter(atMs -> request.submittedAtMs() - atMs < AGE_MS_MAX)
        .isPresent();
  }
}
