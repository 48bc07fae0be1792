package io.mangonel.executor.task;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.stage.TaskTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Gives a job whose user has a limit on memory or spill a DuckDB of its own, because DuckDB
 * enforces these only for a whole instance. The job's tasks on this executor share it.
 */
final class LimitedEngines {
  private final DuckDbEngine shared;
  private final Map<JobId, Own> ofJobs = new HashMap<>();

  private static final class Own {
    private final DuckDbEngine engine;
    private int tasks;

    Own(DuckDbEngine engine) {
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
      if (own != null && release(job, own)) {
        own.engine.close();
      }
    }
  }

  LimitedEngines(DuckDbEngine shared) {
    this.shared = shared;
  }

  static boolean areNeededBy(TaskTerms terms) {
    return Math.min(terms.memoryBytes(), terms.spillBytes()) < TaskTerms.UNLIMITED;
  }

  Loan borrow(JobId job, TaskTerms terms) throws SQLException, IOException {
    return new Loan(job, areNeededBy(terms) ? acquire(job, terms) : null);
  }

  private synchronized Own acquire(JobId job, TaskTerms terms) throws SQLException, IOException {
    Own own = ofJobs.get(job);
    if (own == null) {
      DuckDbEngine.Config all = shared.config();
      // DuckDB makes this directory when it spills, and removes it when it closes.
      Path spill = Files.createDirectories(all.spill()).resolve(UUID.randomUUID().toString());
      own =
          new Own(
              DuckDbEngine.open(
                  new DuckDbEngine.Config(
                      all.threads(),
                      Math.min(all.memoryBytes(), terms.memoryBytes()),
                      spill,
                      Math.min(all.spillBytesMax(), terms.spillBytes()),
                      all.allowedDirectories())));
      ofJobs.put(job, own);
    }
    own.tasks++;
    return own;
  }

  /** Returns whether this was the engine's last task. */
  private synchronized boolean release(JobId job, Own own) {
    own.tasks--;
    return own.tasks == 0 && ofJobs.remove(job, own);
  }
}
