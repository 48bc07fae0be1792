package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskTerms;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt's use of the {@link DecodedCache}. A round that fails over decoded tables is repeated
 * over the files, so every error is one that the files give.
 */
final class DecodedReads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DecodedReads.class);

  /** Each task looks at the version of each file, and the cache holds their names. */
  private static final int FILES_MAX = 1_000;

  private record Read(DecodedKey key, DecodedTable table, int columns) {}

  private final DecodedCache cache;
  private final JobId job;
  private final List<String> settings;
  private final long startNs = System.nanoTime();
  private final List<Read> held = new ArrayList<>();
  private final Map<DecodedKey, Set<String>> missed = new HashMap<>();
  private List<Read> suspects = List.of();
  private boolean allowed;

  DecodedReads(DecodedCache cache, StagePlan plan, JobId job) {
    this.cache = cache;
    this.job = job;
    this.settings = plan.prelude().stream().filter(EngineSettings::isSetStatement).toList();
    this.allowed = cache.isOn() && suits(plan);
    cache.pauses().taskBegan();
  }

  /**
   * A whole statement could see a table's name in its views, and a job with limits has another
   * DuckDB. The rows of a sample with a seed depend on the size of the row groups.
   */
  private static boolean suits(StagePlan plan) {
    return plan.inputs().stream().noneMatch(StageInput.Files.class::isInstance)
        && !LimitedEngines.areNeededBy(TaskTerms.of(plan))
        && !plan.sql().contains("USING SAMPLE");
  }

  /** Returns a decoded table, or else the call itself. */
  ParquetCall.Source source(ParquetCall call) {
    Optional<DecodedKey> key =
        allowed && call.files().size() <= FILES_MAX
            ? DecodedKey.of(call, settings)
            : Optional.empty();
    return key.flatMap(known -> decoded(known, call.columns())).orElseGet(call::itself);
  }

  private Optional<ParquetCall.Source> decoded(DecodedKey key, Set<String> columns) {
    DecodedTable table = cache.hold(key, columns).orElse(null);
    if (table == null) {
      missed.computeIfAbsent(key, _ -> new HashSet<>()).addAll(columns);
      return Optional.empty();
    }
    try {
      ParquetCall.Source source = table.attach();
      held.add(new Read(key, table, columns.size()));
      return Optional.of(source);
    } catch (SQLException failed) {
      LOG.warn("cannot open a decoded table: {}", failed.getMessage());
      cache.distrust(key, table);
      table.release();
      return Optional.empty();
    }
  }

  /**
   * Estimates the bytes of Parquet that this round's tables stand for. DuckDB counts no reads from
   * its memory, so a user's share of the reading would otherwise depend on who came first.
   */
  long parquetBytes(long scannedRows) {
    double bytes = 0;
    double rows = 0;
    for (Read read : held) {
      bytes += (double) read.table.content().columnBytes() * read.columns;
      rows += (double) read.table.content().rows();
    }
    return (long) Math.ceil(bytes * Math.min(1, (double) scannedRows / Math.max(1, rows)));
  }

  /** Returns whether a round that failed is to be repeated over the files. */
  boolean turnToFiles(Failure failure) {
    if (held.isEmpty() || failure instanceof Failure.FetchFailed) {
      return false;
    }
    // The statement may be what was fatal to DuckDB, so only a new attempt runs it again.
    if (!held.stream().allMatch(read -> read.table.isAttached())) {
      held.forEach(read -> cache.distrust(read.key, read.table));
      return false;
    }
    allowed = false;
    // Other failures may be chance, or come from another plan of DuckDB's.
    if (failure instanceof Failure.Io || failure.message().startsWith("Data Corruption")) {
      suspects = List.copyOf(held);
    }
    release();
    return true;
  }

  /** Frees the disk of all decoded tables, and returns whether there were any. */
  boolean makeRoom() {
    allowed = false;
    missed.clear();
    release();
    return cache.clear();
  }

  /** Tells the cache what the attempt has read. */
  void succeeded() {
    long taskNs = System.nanoTime() - startNs;
    cache.served(held.size());
    missed.forEach((key, columns) -> cache.missed(key, columns, job, taskNs));
    if (!suspects.isEmpty()) {
      LOG.warn("the task failed over decoded tables but not over their files, so they are deleted");
      suspects.forEach(read -> cache.distrust(read.key, read.table));
    }
  }

  @Override
  public void close() {
    release();
    cache.pauses().taskEnded();
  }

  /** Lets go of the tables of a round, so that the next one counts only its own. */
  void release() {
    held.forEach(read -> read.table.release());
    held.clear();
  }
}
