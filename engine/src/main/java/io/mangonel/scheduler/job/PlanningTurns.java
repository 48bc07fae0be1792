package io.mangonel.scheduler.job;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Bounds how many statements of one user are planned at once, so that nobody takes all planners. It
 * is thread-safe.
 */
final class PlanningTurns {
  static final int AT_ONCE_MAX = 4;

  private final Map<String, Integer> ofUsers = new HashMap<>();

  /** Waits for the user's turn, and returns false if it does not come in time. */
  synchronized boolean begin(String user, long waitMs) throws InterruptedException {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
    while (ofUsers.getOrDefault(user, 0) >= AT_ONCE_MAX) {
      long leftNs = endNs - System.nanoTime();
      if (leftNs <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNs);
    }
    ofUsers.merge(user, 1, Integer::sum);
    return true;
  }

  synchronized void end(String user) {
    ofUsers.computeIfPresent(user, (_, count) -> count == 1 ? null : count - 1);
    notifyAll();
  }
}
