package io.mangonel.planner.source;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.planner.database.PlannerLimits;
import java.time.Duration;

/**
 * The tables whose sample has lately failed for a passing reason, such as a slow store. Each
 * further try would cost its statement the same wait. It is thread-safe.
 */
final class SamplePauses {
  private static final Duration PAUSE = Duration.ofMinutes(5);

  private final Cache<FileCall, Boolean> paused =
      CacheBuilder.newBuilder()
          .maximumSize(PlannerLimits.CACHE_ENTRIES_MAX)
          .expireAfterWrite(PAUSE)
          .build();

  void begin(FileCall table) {
    paused.put(table, true);
  }

  boolean has(FileCall table) {
    return paused.getIfPresent(table) != null;
  }
}
