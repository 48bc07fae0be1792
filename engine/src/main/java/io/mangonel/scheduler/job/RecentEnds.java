package io.mangonel.scheduler.job;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.limits.ShellLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Decides which ended jobs stay in memory. The newest always does, because its client is about to
 * read it. This class is thread-safe.
 */
final class RecentEnds {
  private record Kept(JobId job, long bytes) {}

  private final Deque<Kept> kept = new ArrayDeque<>();
  private long bytes;

  /** Adds a job with a plan of this size, and returns the jobs that must go. */
  synchronized List<JobId> add(JobId job, long planBytes) {
    kept.addLast(new Kept(job, planBytes));
    bytes += planBytes;
    List<JobId> evicted = new ArrayList<>();
    while (kept.size() > ShellLimits.ENDED_IN_MEMORY_MAX
        || (kept.size() > 1 && bytes > ShellLimits.ENDED_PLAN_BYTES_MAX)) {
      Kept oldest = kept.removeFirst();
      bytes -= oldest.bytes;
      evicted.add(oldest.job);
    }
    return evicted;
  }
}
