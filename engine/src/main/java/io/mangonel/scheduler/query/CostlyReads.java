package io.mangonel.scheduler.query;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.database.LruCache;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shows what was read of a job again for a while, so that those who poll it keep a thread busy for
 * only a tenth of the time. It is thread-safe.
 */
final class CostlyReads<T> {
  private static final int JOBS_MAX = 8;
  private static final int REST_PER_READ = 9;

  private record Read<T>(T value, long untilNs) {}

  private final LruCache<JobId, Read<T>> recent = new LruCache<>(JOBS_MAX);
  private final LongSupplier nowNs;

  CostlyReads(LongSupplier nowNs) {
    this.nowNs = nowNs;
  }

  Optional<T> get(JobId job, Supplier<Optional<T>> read) {
    long startNs = nowNs.getAsLong();
    Optional<T> known = recent.get(job).filter(last -> startNs - last.untilNs < 0).map(Read::value);
    if (known.isPresent()) {
      return known;
    }
    Optional<T> found = read.get();
    long endNs = nowNs.getAsLong();
    found.ifPresent(
        value -> recent.put(job, new Read<>(value, endNs + REST_PER_READ * (endNs - startNs))));
    return found;
  }
}
