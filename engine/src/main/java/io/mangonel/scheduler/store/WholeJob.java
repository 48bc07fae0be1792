package io.mangonel.scheduler.store;

import io.mangonel.core.record.LogEntry;
import io.mangonel.core.record.StoredJob;
import java.util.List;

/**
 * A job, and its log as far as the store has it.
 *
 * @param log the log, including entries that a snapshot covers and that are not deleted yet
 */
public record WholeJob(StoredJob job, List<LogEntry> log) {
  public WholeJob {
    log = List.copyOf(log);
  }
}
