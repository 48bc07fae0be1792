package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.space.SpaceLimits;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Ended jobs whose plan, log and result are still kept. The retention of a result counts from when
 * it was last read, and not while it is read (rule T15).
 *
 * <p>The core decides this, because a sweep of the store knows nothing of readers, and storing each
 * read would cost a commit. Jobs are indexed by age, so that a tick does not visit thousands.
 *
 * <p>A job that is unloaded is kept like any other, but only the store has its statement and rows.
 */
final class Retention {
  private record Kept(
      JobId job,
      long endChange,
      long sinceMs,
      long order,
      int readers,
      long bytes,
      boolean files,
      boolean loaded) {
    Kept with(long newSinceMs, int newReaders, boolean newLoaded) {
      return new Kept(job, endChange, newSinceMs, order, newReaders, bytes, files, newLoaded);
    }
  }

  private final OwnerLimits limits;
  private final Map<JobId, Kept> jobs = new TreeMap<>();

  // This index lets a tick visit only the jobs that may be due.
  private final NavigableSet<Kept> byAge =
      new TreeSet<>(Comparator.comparingLong(Kept::sinceMs).thenComparingLong(Kept::order));
  private final NavigableSet<Kept> loadedByAge = new TreeSet<>(byAge.comparator());
  private long orders;
  private long bytes;
  private long loadedBytes;

  Retention(OwnerLimits limits) {
    this.limits = limits;
  }

  /**
   * @param endChange the change that ends it: it is not forgotten before that is durable
   * @param jobBytes the size of its statement, log and error, or 0 if only the store has those
   * @param files whether its result is so large that its client must fetch it
   */
  void keep(JobId job, long endChange, long jobBytes, boolean files, long nowMs) {
    put(new Kept(job, endChange, nowMs, orders++, 0, jobBytes, files, jobBytes > 0));
  }

  /** Removes a job without waiting for its retention. */
  void drop(JobId job) {
    Kept kept = jobs.remove(job);
    if (kept != null) {
      byAge.remove(kept);
      bytes -= kept.bytes;
      if (loadedByAge.remove(kept)) {
        loadedBytes -= kept.bytes;
      }
    }
  }

  private void put(Kept kept) {
    drop(kept.job);
    jobs.put(kept.job, kept);
    byAge.add(kept);
    bytes += kept.bytes;
    if (kept.loaded) {
      loadedByAge.add(kept);
      loadedBytes += kept.bytes;
    }
  }

  boolean keeps(JobId job) {
    return jobs.containsKey(job);
  }

  void readingBegins(JobId job, long nowMs) {
    read(job, 1, nowMs);
  }

  void readingEnds(JobId job, long nowMs) {
    read(job, -1, nowMs);
  }

  /** Records that the job's tasks are still stopping. The job is kept until they have stopped. */
  void stops(JobId job, long nowMs) {
    read(job, 0, nowMs);
  }

  private void read(JobId job, int readers, long nowMs) {
    Kept kept = jobs.get(job);
    if (kept != null) {
      put(kept.with(nowMs, Math.max(0, kept.readers + readers), kept.loaded));
    }
  }

  /**
   * Takes out the jobs whose time is over, and beyond a number of jobs or bytes the oldest.
   *
   * @param pressed whether the store's space is short: time and number are then a fraction
   */
  List<JobId> due(long durable, boolean pressed, long nowMs) {
    int divisor = pressed ? SpaceLimits.RETENTION_DIVISOR : 1;
    long keptMs = limits.retentionMs() / divisor;
    int over = jobs.size() - OwnerLimits.ENDED_JOBS_MAX / divisor;
    var due = new TreeSet<JobId>();
    for (Kept kept : byAge) {
      long ageMs = nowMs - kept.sinceMs;
      if (over-- <= 0 && ageMs < keptMs) {
        break;
      }
      // Many small queries must not push out a large result before its client comes for it.
      if (!kept.files || ageMs >= shortestMs()) {
        addIfFree(kept, durable, due);
      }
    }
    due.forEach(this::drop);
    while (bytes > limits.endedBytesMax()) {
      Optional<JobId> next = spare(durable, nowMs);
      if (next.isEmpty()) {
        break;
      }
      drop(next.get());
      due.add(next.get());
    }
    return List.copyOf(due);
  }

  /** Chooses the oldest jobs that must leave the heap for the others to fit into their share. */
  List<JobId> toUnload(long durable, long nowMs) {
    var chosen = new ArrayList<Kept>();
    long over = loadedBytes - limits.endedHeapBytesMax();
    for (Kept kept : loadedByAge) {
      if (over <= 0 || nowMs - kept.sinceMs < OwnerLimits.UNLOAD_AFTER_MS) {
        break;
      }
      if (durable >= kept.endChange) {
        chosen.add(kept);
        over -= kept.bytes;
      }
    }
    chosen.forEach(kept -> put(kept.with(kept.sinceMs, kept.readers, false)));
    return chosen.stream().map(Kept::job).toList();
  }

  /** Returns the oldest job that may go early. A younger one's client may be about to read it. */
  private Optional<JobId> spare(long durable, long nowMs) {
    return byAge.stream()
        .takeWhile(kept -> nowMs - kept.sinceMs >= shortestMs())
        .filter(kept -> isFree(kept, durable))
        .findFirst()
        .map(Kept::job);
  }

  private long shortestMs() {
    return limits.retentionMs() / SpaceLimits.RETENTION_DIVISOR;
  }

  private static boolean isFree(Kept kept, long durable) {
    return kept.readers == 0 && kept.endChange <= durable;
  }

  private static void addIfFree(Kept kept, long durable, Set<JobId> due) {
    if (isFree(kept, durable)) {
      due.add(kept.job);
    }
  }

  void encode(RecordWriter out) {
    out.number(orders);
    out.list(
        jobs.entrySet(),
        (o, entry) -> {
          Kept kept = entry.getValue();
          o.text(entry.getKey().value()).number(kept.endChange).number(kept.sinceMs);
          o.number(kept.order).number(kept.readers).flag(kept.loaded);
        });
  }
}
