package io.mangonel.wire;

import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Bounded waits for futures. Java's own waits set and cancel a timer each, which woke the timer
 * thread six times for each small query. Here one thread checks periodically for overdue waits.
 */
public final class Waits {
  private static final Set<Wait> OPEN = ConcurrentHashMap.newKeySet();

  /** Whether the process has its one timer, which ends with it. */
  private static volatile boolean timed;

  private Waits() {}

  /** One wait, which is compared by identity. */
  private static final class Wait {
    final long endNs;
    final Runnable late;

    Wait(long timeoutMs, Runnable late) {
      this.endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
      this.late = late;
    }
  }

  /** Distinguishes our timeout from a {@link TimeoutException} that completes the future. */
  private static final class Late extends RuntimeException {
    private static final long serialVersionUID = 1;

    Late() {
      super("late", null, false, false);
    }
  }

  /**
   * Works like {@link CompletableFuture#get(long, TimeUnit)}, but may time out up to {@link
   * WireLimits#WAIT_LOOK_MS} later.
   */
  public static <T> T get(CompletableFuture<T> answer, long timeoutMs)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (answer.isDone()) {
      return answer.get();
    }
    CompletableFuture<T> own = answer.copy();
    var wait = new Wait(timeoutMs, () -> own.completeExceptionally(new Late()));
    begin(wait);
    try {
      return own.get();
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

  /**
   * Works like {@link CompletableFuture#completeOnTimeout}, but up to {@link
   * WireLimits#WAIT_LOOK_MS} later. Whatever depends on the answer must not block.
   */
  public static <T> CompletableFuture<T> orElse(
      CompletableFuture<T> answer, long timeoutMs, T otherwise) {
    if (!answer.isDone()) {
      var wait = new Wait(timeoutMs, () -> answer.complete(otherwise));
      begin(wait);
      var _ = answer.whenComplete((_, _) -> OPEN.remove(wait));
    }
    return answer;
  }

  private static void begin(Wait wait) {
    if (!timed) {
      startTimer();
    }
    OPEN.add(wait);
  }

  /** The system may refuse the thread, which in an initializer would break this class for good. */
  private static synchronized void startTimer() {
    if (!timed) {
      var _ =
          Executors.newSingleThreadScheduledExecutor(
                  Thread.ofPlatform().daemon().name("wait-limits").factory())
              .scheduleWithFixedDelay(
                  Waits::endLate,
                  WireLimits.WAIT_LOOK_MS,
                  WireLimits.WAIT_LOOK_MS,
                  TimeUnit.MILLISECONDS);
      timed = true;
    }
  }

  private static void endLate() {
    long nowNs = System.nanoTime();
    for (Wait wait : OPEN) {
      if (nowNs - wait.endNs >= 0) {
        wait.late.run();
      }
    }
  }
}
