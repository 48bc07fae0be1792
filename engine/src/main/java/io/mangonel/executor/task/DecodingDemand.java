package io.mangonel.executor.task;

import io.mangonel.core.task.JobId;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.LruCache;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/** Decides which Parquet files are read often enough to be decoded. Thread-safe. */
final class DecodingDemand {
  private static final int KEYS_MAX = 4_096;
  private static final int FILES_MAX = 50_000;

  /** After a try that gave no table, the next one needs this many times as much reading. */
  static final int BACKOFF = 4;

  /** Tries that keep failing then take a few percent of the tasks' time. */
  static final int PATIENCE_MAX = 256;

  /**
   * A file may be in this many tables on trust: one of a task's share, and one of a whole scan.
   * More mean that its data changes, that statements select other files each time, or that its
   * tables expire. Tasks must then have taken as long as the decoding will, so that it about
   * doubles their cost at worst.
   */
  static final int TRUSTED_TABLES = 2;

  /** Making a decoded table, beside its bytes. */
  private static final double DECODE_NS = 100e6;

  /** One byte of a file into a decoded table. */
  private static final double DECODE_BYTE_NS = 25;

  /** Decoding has the lowest priority, so its time counts this much beside that of a task. */
  private static final double DECODE_WEIGHT = 0.1;

  /**
   * A request for a table.
   *
   * @param needed the columns of the last task; a table without them is not made
   * @param read the columns of all tasks
   * @param widens whether it replaces a table that lacks a column
   */
  record Order(DecodedKey key, Set<String> needed, Set<String> read, boolean widens)
      implements DecodingOrder {
    @Override
    public long expectedBytes() {
      return key.bytes();
    }
  }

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

  /** How many tables have been made of each path, whatever its version. */
  private final LruCache<String, Integer> tablesOfPath = new LruCache<>(FILES_MAX);

  /**
   * Counts a task that read the files themselves. What only one job reads is never decoded.
   *
   * @param widens whether the files have a table, which lacks one of the columns
   * @param queue takes an order that is due, and returns false if it has no room
   */
  synchronized void count(
      DecodedKey key,
      Set<String> columns,
      JobId job,
      long taskNs,
      boolean widens,
      Predicate<Order> queue) {
    Reading reading = readings.get(key).orElseGet(() -> new Reading(job, key.files().size()));
    var _ = readings.put(key, reading);
    reading.columns.addAll(columns);
    reading.tasksNs += (double) taskNs;
    if (!reading.ordered
        && !job.equals(reading.firstJob)
        && isWorthDecoding(
            key.bytes(), widens ? 0 : doubted(key), reading.tasksNs / reading.patience)) {
      reading.ordered = queue.test(new Order(key, columns, Set.copyOf(reading.columns), widens));
    }
  }

  /**
   * Returns whether files of this size should be decoded, after tasks of so much time.
   *
   * @param doubted the share of the bytes whose decoding counts in full, from 0 to 1
   */
  static boolean isWorthDecoding(long bytes, double doubted, double tasksNs) {
    double weight = doubted + (1 - doubted) * DECODE_WEIGHT;
    return tasksNs >= (DECODE_NS + bytes * DECODE_BYTE_NS) * weight;
  }

  private double doubted(DecodedKey key) {
    long bytes =
        key.files().stream()
            .filter(file -> tablesOf(file) >= TRUSTED_TABLES)
            .mapToLong(FilePin::bytes)
            .sum();
    return (double) bytes / (double) Math.max(1, key.bytes());
  }

  private int tablesOf(FilePin file) {
    return tablesOfPath.get(file.path()).orElse(0);
  }

  /** Starts the count anew, after an order has given a table. */
  synchronized void made(Order order) {
    restart(order.key(), 1);
    if (!order.widens()) {
      for (FilePin file : order.key().files()) {
        var _ = tablesOfPath.put(file.path(), Math.min(TRUSTED_TABLES, tablesOf(file) + 1));
      }
    }
  }

  /** Starts a longer count, after an order has given no table or a table has failed. */
  synchronized void failed(DecodedKey key) {
    restart(key, BACKOFF);
  }

  private void restart(DecodedKey key, int backoff) {
    readings
        .get(key)
        .ifPresent(reading -> {
          reading.ordered = false;
          reading.tasksNs = 0;
          reading.patience = Math.min(PATIENCE_MAX, reading.patience * backoff);
        });
  }
}
