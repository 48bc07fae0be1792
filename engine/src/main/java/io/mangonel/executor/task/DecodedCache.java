package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps files that tasks read again and again in DuckDB's own format, which scans two to three
 * times as fast as Parquet, and many times as fast as text. Thread-safe.
 *
 * <p>No task waits for a table. One thread of the lowest priority writes them, in a DuckDB of its
 * own. The tasks' DuckDB only reads them, so it can drop their blocks whenever it needs the memory.
 */
public final class DecodedCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DecodedCache.class);

  private static final int ORDERS_MAX = 64;
  private static final long SIZE_CHECK_MS = 100;
  private static final long SWEEP_MS = 60_000;
  private static final Duration STOP = Duration.ofSeconds(10);

  /** The decoder's memory is this share of the tasks', within the bounds below. */
  private static final double MEMORY_SHARE = 0.125;

  private static final long MEMORY_BYTES_MIN = 32L << 20;
  private static final long MEMORY_BYTES_MAX = 512L << 20;

  /** A new table that is larger than this share of the tasks' memory is not loaded for them. */
  private static final double LOADED_SHARE_MAX = 0.25;

  /**
   * @param reads the scans that a table has served
   * @param pending the tables that are being written, or wait for it
   */
  public record Usage(long bytes, long reads, int pending) {}

  private final DuckDbEngine engine;
  private final Path directory;
  private final long bytesMax;
  private final LongSupplier clockMs;
  private final DecodedTables tables;
  private final DecodingDemand demand = new DecodingDemand();
  private final TextDemand textDemand = new TextDemand();
  private final Set<TaskStop> pending = ConcurrentHashMap.newKeySet();
  private final TaskPauses pauses = new TaskPauses();
  private final AtomicLong reads = new AtomicLong();
  private final ExecutorService decoder =
      Executors.newSingleThreadExecutor(BackgroundThreads.lowest("decoder"));
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("decoded-limits").daemon().factory());

  /**
   * @param directory one that the engine may use
   * @param bytesMax of all tables on the disk; with 0 nothing is decoded
   */
  public DecodedCache(DuckDbEngine engine, Path directory, long bytesMax, LongSupplier clockMs) {
    this.engine = engine;
    this.directory = directory;
    this.bytesMax = bytesMax;
    this.clockMs = clockMs;
    this.tables = new DecodedTables(bytesMax, clockMs);
    if (isOn()) {
      var _ = every(SWEEP_MS, this::sweep);
    }
  }

  public Usage usage() {
    int waiting = pending.size();
    return new Usage(tables.bytes(), reads.get(), waiting);
  }

  TaskPauses pauses() {
    return pauses;
  }

  boolean isOn() {
    return bytesMax > 0;
  }

  /** Returns a table with these columns, which the caller must release. */
  Optional<DecodedTable> hold(DecodedKey key, Set<String> columns) {
    return tables.hold(key, columns);
  }

  /** Returns the spans of a share. The caller must release the table of each. */
  List<TextShare.Span> hold(TextShare share) {
    return tables.hold(share);
  }

  /** Counts a task that had no table for some parts of its share. */
  void parsed(TextShare share, List<TextPart> parts, TextDemand.Reader reader, long taskNs) {
    textDemand.count(share, parts, reader, taskNs, this::enqueue);
  }

  void served(int scans) {
    reads.addAndGet(scans);
  }

  /** Counts a task that had no table for some files. */
  void missed(DecodedKey key, Set<String> columns, JobId job, long taskNs) {
    // A table may have been finished while the task ran.
    if (!tables.has(key, columns)) {
      demand.count(key, columns, job, taskNs, tables.has(key, Set.of()), this::enqueue);
    }
  }

  /** Removes a table that may be damaged. */
  void distrust(DecodedTable table) {
    tables.remove(table);
    TextIndex text = table.content().text();
    if (text == null) {
      demand.failed(table.key());
    } else {
      textDemand.failed(text.reading(), text.numbers().keySet());
    }
  }

  void sweep() {
    var _ = tables.removeUnused(DecodedTables.UNUSED_MS_MAX);
  }

  /** Gives up the tables that are being written or wait for it, and returns at once. */
  void stopDecoding() {
    pending.forEach(stop -> stop.stop(new Failure.Killed("the tasks need the memory")));
  }

  /** Frees the disk of all tables that no task is reading, and returns whether there were any. */
  boolean clear() {
    List<TaskStop> orders = List.copyOf(pending);
    orders.forEach(stop -> stop.stop(new Failure.Killed("the cache is cleared")));
    if (!orders.stream().allMatch(stop -> stop.awaitEnd(STOP))) {
      LOG.warn("the decoder did not stop within {} ms", STOP.toMillis());
    }
    return tables.removeUnused(0) || !orders.isEmpty();
  }

  private boolean enqueue(DecodingOrder order) {
    if (pending.size() >= ORDERS_MAX) {
      return false;
    }
    var stop = new TaskStop();
    long orderedNs = System.nanoTime();
    pending.add(stop);
    try {
      decoder.execute(() -> {
        pauses.await(orderedNs, stop);
        carryOut(order, stop);
      });
      return true;
    } catch (RejectedExecutionException | OutOfMemoryError withoutThread) {
      stop.end();
      pending.remove(stop);
      return false;
    }
  }

  private void carryOut(DecodingOrder order, TaskStop stop) {
    boolean made = false;
    try {
      made =
          stop.reason().isEmpty()
              && order.key().isCurrent()
              && tables.makeRoom(order.expectedBytes())
              && make(order, stop)
              && load(order, stop);
    } catch (IOException | SQLException | OutOfMemoryError failed) {
      // The message may quote the data.
      LOG.debug("{} is not decoded", order.key().files().getFirst().path(), failed);
    } catch (RuntimeException bug) {
      LOG.error("decoding failed by a bug", bug);
    } finally {
      stop.end();
      restartCount(order, made);
      pending.remove(stop);
    }
  }

  private void restartCount(DecodingOrder order, boolean made) {
    switch (order) {
      case DecodingDemand.Order parquet when made -> demand.made(parquet);
      case DecodingDemand.Order parquet -> demand.failed(parquet.key());
      case TextDemand.Order text when made -> textDemand.made(text);
      case TextDemand.Order text -> textDemand.failed(text.share().reading(), text.parts());
    }
  }

  private boolean make(DecodingOrder order, TaskStop stop) throws IOException, SQLException {
    long startMs = clockMs.getAsLong();
    Path file = directory.resolve(UUID.randomUUID().toString());
    Path scratch = Files.createDirectories(Path.of(file + ".new"));
    Path written = scratch.resolve("table");
    Future<?> checks = every(SIZE_CHECK_MS, () -> requireRoom(written, stop));
    try {
      Optional<DecodedTable.Content> content = write(order, written, stop);
      requireRoom(written, stop);
      if (content.isEmpty() || stop.reason().isPresent() || !order.key().isCurrent()) {
        return false;
      }
      Files.move(written, file);
      var table = new DecodedTable(order.key(), engine, file, content.get(), clockMs.getAsLong());
      tables.add(table);
      LOG.info(
          "decoded {} columns of {} files into {} KiB in {} ms",
          content.get().columns().size(),
          order.key().files().size(),
          table.bytes() >> 10,
          clockMs.getAsLong() - startMs);
      return true;
    } finally {
      checks.cancel(false);
      ShuffleDirectory.delete(scratch);
    }
  }

  private Optional<DecodedTable.Content> write(DecodingOrder order, Path file, TaskStop stop)
      throws IOException, SQLException {
    int threads = order instanceof TextDemand.Order text ? TextDecoder.pretendedThreads(text) : 1;
    try (DuckDbEngine own = DuckDbEngine.open(decoderConfig(file.resolveSibling("")), threads);
        Connection connection = own.connectUnmeasured()) {
      var writer = new DecodedWriter(connection, stop);
      writer.open(file, order.key().settings());
      return switch (order) {
        case DecodingDemand.Order parquet -> new ParquetDecoder(writer, parquet).write();
        case TextDemand.Order text -> new TextDecoder(own, writer, text).write();
      };
    }
  }

  /**
   * Spares a new table's first reader the loading, which takes longer than its scan. Any task ends
   * this, because it would share their threads and locks. Returns false if the table has failed.
   */
  private boolean load(DecodingOrder order, TaskStop stop) throws SQLException {
    DecodedTable table = tables.hold(order.key(), Set.of()).orElse(null);
    if (table == null) {
      return true;
    }
    Object instance = engine.instance();
    try {
      if (table.bytes() <= engine.memoryBytes() * LOADED_SHARE_MAX && pauses.lend(stop)) {
        table.load(order.read(), stop);
      }
      return true;
    } catch (SQLException failed) {
      boolean fatal = DuckDbError.of(failed).isFatal();
      if (!fatal && stop.reason().isPresent()) {
        return true;
      }
      LOG.debug("a new decoded table cannot be read", failed);
      tables.remove(table);
      if (fatal) {
        engine.replace(instance);
      }
      return false;
    } finally {
      table.release();
    }
  }

  private void requireRoom(Path written, TaskStop stop) {
    if (!tables.makeRoom(written.toFile().length())) {
      stop.stop(new Failure.ResourceExhausted("the table does not fit the cache"));
    }
  }

  private DuckDbEngine.Config decoderConfig(Path scratch) {
    DuckDbEngine.Config ofTasks = engine.config();
    long memoryBytes =
        Math.clamp(
            (long) (ofTasks.memoryBytes() * MEMORY_SHARE), MEMORY_BYTES_MIN, MEMORY_BYTES_MAX);
    return new DuckDbEngine.Config(
        1, memoryBytes, scratch.resolve("spill"), memoryBytes, ofTasks.allowedDirectories());
  }

  private Future<?> every(long periodMs, Runnable work) {
    return timer.scheduleWithFixedDelay(work, periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  /** Deletes the tables. The engine must still be open. */
  @Override
  public void close() {
    decoder.shutdown();
    var _ = clear();
    timer.shutdown();
  }
}
