package io.mangonel.scheduler.job;

import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.text.Confidential;
import io.mangonel.rights.Asker;
import io.mangonel.scheduler.job.Planning.Outcome;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.Waits;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The threads that plan. DuckDB cannot be stopped while it binds, so a statement that has missed
 * its deadline keeps its user's turn, and its thread stays replaced, until it really ends.
 */
final class PlannerThreads implements AutoCloseable {
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          ShellLimits.PLANNERS,
          ShellLimits.PLANNERS,
          0,
          TimeUnit.MILLISECONDS,
          new ArrayBlockingQueue<>(ShellLimits.PLANNING_QUEUE_MAX),
          EngineSettings.threads(Thread.ofPlatform().name("planner-", 0)));
  private final PlanningTurns turns = new PlanningTurns();
  private final long deadlineMs;
  private int slowStatements;

  /** A step for which a statement waits. */
  private record Awaited(
      Supplier<Outcome> step,
      AtomicBoolean started,
      CompletableFuture<Outcome> result,
      CompletableFuture<Boolean> ended)
      implements Runnable {
    @Override
    public void run() {
      started.set(true);
      // A result that was cancelled meanwhile skips the step.
      var _ = result.completeAsync(step, Runnable::run);
      ended.complete(true);
    }

    void drop() {
      result.complete(shuttingDown());
      ended.complete(false);
    }
  }

  PlannerThreads(long deadlineMs) {
    this.deadlineMs = deadlineMs;
  }

  <T> CompletableFuture<T> start(Supplier<T> step) {
    return CompletableFuture.supplyAsync(step, threads);
  }

  int waiting() {
    return threads.getQueue().size();
  }

  /** Runs a step in its user's turn, and waits for it until the deadline. */
  Outcome run(Asker user, String sql, Supplier<Outcome> step) {
    var ended = new CompletableFuture<Boolean>();
    if (user.standing() != Asker.Standing.RESTRICTED) {
      return onPlannerThread(sql, step, ended);
    }
    try {
      if (!turns.begin(user.name(), deadlineMs)) {
        return new Outcome.Overloaded(
            "too many of your statements wait to be planned; try again later");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return shuttingDown();
    }
    var _ = ended.thenRun(() -> turns.end(user.name()));
    return onPlannerThread(sql, step, ended);
  }

  /**
   * @param ended is completed once the step has run, or is certain not to
   */
  private Outcome onPlannerThread(
      String sql, Supplier<Outcome> step, CompletableFuture<Boolean> ended) {
    var started = new AtomicBoolean();
    var result = new CompletableFuture<Outcome>();
    try {
      threads.execute(new Awaited(step, started, result, ended));
    } catch (RejectedExecutionException e) {
      ended.complete(false);
      return new Outcome.Overloaded("too many statements wait to be planned; try again later");
    }
    try {
      return await(result, started, ended);
    } catch (TimeoutException e) {
      result.cancel(false);
      return new Outcome.Overloaded("planning took too long; try again later");
    } catch (InterruptedException e) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      return shuttingDown();
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "planning failed: " + Confidential.redacted(sql), e.getCause());
    }
  }

  /**
   * While a statement is slow, as one is that waits for a store, another thread takes its place.
   */
  private Outcome await(
      CompletableFuture<Outcome> result, AtomicBoolean started, CompletableFuture<Boolean> ended)
      throws InterruptedException, ExecutionException, TimeoutException {
    long leftMs = deadlineMs;
    boolean slow = false;
    while (!slow && leftMs > ShellLimits.PLANNING_SLOW_MS) {
      slow = started.get();
      try {
        return Waits.get(result, ShellLimits.PLANNING_SLOW_MS);
      } catch (TimeoutException notYet) {
        leftMs -= ShellLimits.PLANNING_SLOW_MS;
      }
    }
    countSlow(1);
    var _ = ended.thenRun(() -> countSlow(-1));
    return Waits.get(result, leftMs);
  }

  private static Outcome shuttingDown() {
    return new Outcome.Overloaded("the scheduler is shutting down");
  }

  private synchronized void countSlow(int change) {
    slowStatements += change;
    int size = ShellLimits.PLANNERS + Math.min(slowStatements, PlannerLimits.SLOW_STATEMENTS_MAX);
    threads.setMaximumPoolSize(Math.max(size, threads.getCorePoolSize()));
    threads.setCorePoolSize(size);
    threads.setMaximumPoolSize(size);
  }

  @Override
  public void close() {
    // A fenced scheduler comes back in this process, whose clients are still connected.
    for (Runnable queued : threads.shutdownNow()) {
      if (queued instanceof Awaited awaited) {
        awaited.drop();
      }
    }
    try {
      // Native code does not hear the interrupt: the planner must not be closed under it.
      var _ = threads.awaitTermination(ShellLimits.CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
