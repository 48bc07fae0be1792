package io.mangonel.executor.task;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.stage.TaskTerms;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a job whose user has a limit on memory or spill a DuckDB of its own, because DuckDB
 * enforces these only for a whole instance. The job's tasks on this executor share it.
 *
 * <p>The limits of all instances add up to the executor's memory. They get equal shares, and what a
 * job's limit leaves of its share goes to the others.
 */
final class LimitedEngines {
  private static final Logger LOG = LoggerFactory.getLogger(LimitedEngines.class);
  private static final long RETRY_MS = 250;

  private final DuckDbEngine shared;
  private final Map<JobId, Own> ofJobs = new HashMap<>();

  private static final class Own {
    private final DuckDbEngine engine;
    private final long limitBytes;
    private int tasks;

    Own(DuckDbEngine engine, long limitBytes) {
      this.limitBytes = limitBytes;
      this.engine = engine;
    }
  }

  /** One task's use of an engine. */
  final class Loan implements AutoCloseable {
    private final JobId job;
    private final @Nullable Own own;

    private Loan(JobId job, @Nullable Own own) {
      this.job = job;
      this.own = own;
    }

    DuckDbEngine engine() {
      return own == null ? shared : own.engine;
    }

    @Override
    public void close() throws SQLException {
      if (own != null) {
        release(job, own);
      }
    }
  }

  LimitedEngines(DuckDbEngine shared) {
    this.shared = shared;
  }

  static boolean areNeededBy(TaskTerms terms) {
    return Math.min(terms.memoryBytes(), terms.spillBytes()) < TaskTerms.UNLIMITED;
  }

  /**
   * A job with limits waits until the other instances have freed its share, or its task is stopped.
   */
  Loan borrow(JobId job, TaskTerms terms, TaskStop stop) throws SQLException, IOException {
    return new Loan(job, areNeededBy(terms) ? acquire(job, terms, stop) : null);
  }

  private synchronized Own acquire(JobId job, TaskTerms terms, TaskStop stop)
      throws SQLException, IOException {
    try {
      while (stop.reason().isEmpty()) {
        Own own = ofJobs.containsKey(job) ? ofJobs.get(job) : open(job, terms);
        if (own != null) {
          own.tasks++;
          return own;
        }
        wait(RETRY_MS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    throw new SQLException("the task was stopped while it waited for memory");
  }

  /** Returns null if another instance cannot free enough memory yet. */
  private @Nullable Own open(JobId job, TaskTerms terms) throws SQLException, IOException {
    Division division = divide(LongStream.of(terms.memoryBytes()));
    try {
      for (var share : division.ofEngines.entrySet()) {
        if (share.getKey().memoryBytes() > share.getValue()
            && !share.getKey().limitMemory(share.getValue())) {
          return null;
        }
      }
      DuckDbEngine.Config all = shared.config();
      var config =
          new DuckDbEngine.Config(
              all.threads(),
              Math.min(division.shareBytes, terms.memoryBytes()),
              all.newSpill(),
              Math.min(all.spillBytesMax(), terms.spillBytes()),
              all.allowedDirectories());
      var own = new Own(DuckDbEngine.open(config), terms.memoryBytes());
      ofJobs.put(job, own);
      return own;
    } finally {
      handOutFreeMemory();
    }
  }

  private synchronized void release(JobId job, Own own) throws SQLException {
    own.tasks--;
    if (own.tasks == 0) {
      ofJobs.remove(job);
      try {
        own.engine.close();
      } finally {
        handOutFreeMemory();
        notifyAll();
      }
    }
  }

  private void handOutFreeMemory() {
    for (var share : divide(LongStream.empty()).ofEngines.entrySet()) {
      try {
        if (share.getKey().memoryBytes() < share.getValue()) {
          share.getKey().limitMemory(share.getValue());
        }
      } catch (SQLException failed) {
        LOG.warn("a DuckDB keeps less memory than its share: {}", failed.getMessage());
      }
    }
  }

  /**
   * @param shareBytes the memory of each instance that has no lower limit
   */
  private record Division(long shareBytes, Map<DuckDbEngine, Long> ofEngines) {}

  /** Divides the memory among the open instances and new ones with these limits. */
  private Division divide(LongStream added) {
    long[] limits =
        LongStream.concat(added, ofJobs.values().stream().mapToLong(own -> own.limitBytes))
            .sorted()
            .toArray();
    long leftBytes = shared.config().memoryBytes();
    int sharing = limits.length + 1;
    for (long limitBytes : limits) {
      if (limitBytes < leftBytes / sharing) {
        leftBytes -= limitBytes;
        sharing--;
      }
    }
    long shareBytes = leftBytes / sharing;
    var ofEngines = new HashMap<>(Map.of(shared, shareBytes));
    ofJobs.values().forEach(own -> ofEngines.put(own.engine, Math.min(shareBytes, own.limitBytes)));
    return new Division(shareBytes, ofEngines);
  }
}
