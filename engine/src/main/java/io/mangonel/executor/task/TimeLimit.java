package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops tasks whose statement runs too long. One thread checks all running tasks every second.
 * DuckDB's own timeout would wake a thread for each statement, which slows small ones. It is
 * thread-safe.
 */
final class TimeLimit {
  private static final Logger LOG = LoggerFactory.getLogger(TimeLimit.class);
  private static final long LOOK_MS = 1_000;

  private final long timeoutMs;

  /** Guarded by this, as is the next. */
  private final Set<TaskStop> tasks = new HashSet<>();

  private boolean looking;

  TimeLimit(long timeoutMs) {
    this.timeoutMs = timeoutMs;
  }

  synchronized void add(TaskStop task) {
    tasks.add(task);
    if (!looking) {
      looking = true;
      Thread.ofVirtual().name("time-limit").start(this::look);
    }
  }

  synchronized void remove(TaskStop task) {
    tasks.remove(task);
  }

  private void look() {
    try {
      do {
        TimeUnit.MILLISECONDS.sleep(LOOK_MS);
      } while (stopLate());
    } catch (InterruptedException interrupted) {
      LOG.error("nobody looks after the time limit of tasks any more");
    }
  }

  /** False when there is no task to look at: the next one starts another thread. */
  private synchronized boolean stopLate() {
    for (TaskStop task : tasks) {
      if (task.runsMs() > timeoutMs) {
        task.stop(
            new Failure.UserError("a task ran longer than " + timeoutMs / 1_000 + " seconds"));
      }
    }
    looking = !tasks.isEmpty();
    return looking;
  }
}
