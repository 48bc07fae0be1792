package io.mangonel.wire;

import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits with a bound, for virtual threads. Java's own set a timer for each and take it back, and
 * the one thread that has all timers wakes for both: measured, six times in a scheduler for each
 * small query. Here a thread looks from time to time who has waited too long.
 */
public final class Waits {
  private static final Set<Wait<?>> OPEN = ConcurrentHashMap.newKeySet();

  /** Of the process, as Java's own is, and as idle: it ends with it. */
  private static final ScheduledExecutorService TIMER =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("wait-limits").factory());

  static {
    var _ =
        TIMER.scheduleWithFixedDelay(
            Waits::endLate,
            WireLimits.WAIT_LOOK_MS,
            WireLimits.WAIT_LOOK_MS,
            TimeUnit.MILLISECONDS);
  }

  private Waits() {}

  /** Compared by identity: each is one thread's. */
  private static final class Wait<T> {
    final CompletableFuture<T> answer;
    final long endNs;

    Wait(CompletableFuture<T> answer, long endNs) {
      this.answer = answer;
      this.endNs = endNs;
    }
  }

  /** So that a {@link TimeoutException} of who answers is not taken for ours. */
  private static final class Late extends RuntimeException {
    private static final long serialVersionUID = 1;

    Late() {
      super("late", null, false, false);
    }
  }

  /**
   * As {@link CompletableFuture#get(long, TimeUnit)}, and up to {@link WireLimits#WAIT_LOOK_MS}
   * later when nothing comes.
   */
  public static <T> T get(CompletableFuture<T> answer, long timeoutMs)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (answer.isDone()) {
      return answer.get();
    }
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    var wait = new Wait<>(answer.copy(), endNs);
    OPEN.add(wait);
    try {
      return wait.answer.get();
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Late) {
        throw new TimeoutException("no answer within " + timeoutMs + " ms");
      }
      if (failed.getCause() instanceof CancellationException cancelled) {
        throw cancelled;
      }
      throw failed;
    } finally {
      OPEN.remove(wait);
    }
  }

  private static void endLate() {
    long nowNs = System.nanoTime();
    for (Wait<?> wait : OPEN) {
      if (nowNs - wait.endNs >= 0) {
        wait.answer.completeExceptionally(new Late());
      }
    }
  }
}
