package io.mangonel.executor.task;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.database.LruCache;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Decides which Parquet files are read often enough to be decoded. Thread-safe. */
final class DecodingDemand {
  private static final int KEYS_MAX = 4_096;
  private static final long FILES_MAX = 50_000;

  /** After a try that gave no table, the next one needs this many times as much reading. */
  private static final int BACKOFF = 4;

  /** Tries that keep failing then take a few percent of the tasks' time. */
  private static final int PATIENCE_MAX = 256;

  /**
   * A request for a table.
   *
   * @param needed the columns of the last task; a table without them is not made
   * @param read the columns of all tasks
   */
  record Order(DecodedKey key, Set<String> needed, Set<String> read) {}

  private static final class Reading {
    private final JobId firstJob;
    private final int files;
    private final Set<String> columns = new HashSet<>();
    private double tasksNs;
    private double patience = 1;
    private boolean ordered;

    Reading(JobId firstJob, int files) {
      this.firstJob = firstJob;
      this.files = files;
    }
  }

  private final LruCache<DecodedKey, Reading> readings =
      new LruCache<>(KEYS_MAX, FILES_MAX, reading -> reading.files);

  /**
   * Counts a task that read the files themselves. What only one job reads is never decoded.
   *
   * @param queue takes an order that is due, and returns false if it has no room
   */
  synchronized void count(
      DecodedKey key, Set<String> columns, JobId job, long taskNs, Predicate<Order> queue) {
    Reading reading = readings.get(key).orElseGet(() -> new Reading(job, key.files().size()));
    var _ = readings.put(key, reading);
    reading.columns.addAll(columns);
    reading.tasksNs += (double) taskNs;
    if (!reading.ordered
        && !job.equals(reading.firstJob)
        && CostModel.isWorthDecoding(key.bytes(), reading.tasksNs / reading.patience)) {
      reading.ordered = queue.test(new Order(key, columns, Set.copyOf(reading.columns)));
    }
  }

  /** Starts the count anew, after an order has been carried out or a table has failed. */
  synchronized void restart(DecodedKey key, boolean useful) {
    readings
        .get(key)
        .ifPresent(
            reading -> {
              reading.ordered = false;
              reading.tasksNs = 0;
              reading.patience =
                  useful ? reading.patience : Math.min(PATIENCE_MAX, reading.patience * BACKOFF);
            });
  }
}
