package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets background work begin between statements. Even at the lowest priority, it would slow the
 * remaining stages of the statement that asked for it. Thread-safe.
 */
final class TaskPauses {
  /** The gap between two stages is shorter. */
  private static final long PAUSE_NS = Duration.ofMillis(100).toNanos();

  /** An executor that is always busy gains most from the work. */
  private static final long WAIT_NS_MAX = Duration.ofSeconds(5).toNanos();

  private final AtomicInteger running = new AtomicInteger();
  private volatile long endedNs = System.nanoTime();
  private volatile @Nullable TaskStop borrower;

  void taskBegan() {
    running.incrementAndGet();
    TaskStop work = borrower;
    if (work != null) {
      work.stop(new Failure.Killed("a task has begun"));
    }
  }

  void taskEnded() {
    endedNs = System.nanoTime();
    running.decrementAndGet();
  }

  /** Returns whether there is a pause. The next task then stops this work, unless it has ended. */
  boolean lend(TaskStop work) {
    borrower = work; // A task that begins meanwhile either sees this, or is seen.
    return isPause();
  }

  private boolean isPause() {
    return running.get() == 0 && System.nanoTime() - endedNs >= PAUSE_NS;
  }

  /**
   * Returns in a pause, or when the work is stopped or has waited long enough.
   *
   * @param sinceNs the {@link System#nanoTime} from which the work waits
   */
  void await(long sinceNs, TaskStop stop) {
    while (!isPause() && System.nanoTime() - sinceNs < WAIT_NS_MAX && stop.reason().isEmpty()) {
      LockSupport.parkNanos(PAUSE_NS / 2);
    }
  }
}
