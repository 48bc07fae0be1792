package io.mangonel.planner.postgres;

import io.mangonel.planner.stage.EngineSettings;
import java.io.IOException;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A thread with a {@link PgDatabase}. DuckDB cannot be stopped while it computes a question's
 * constants, so a worker that is stuck there is left behind. It is thread-safe.
 */
final class PgWorker {
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          EngineSettings.threads(Thread.ofPlatform().name("pg-catalog")));
  private @Nullable PgDatabase database;

  /** When the present work began its limited part. It is null outside such a part. */
  private volatile @Nullable Long limitedSinceNs;

  /** Something to do on the worker's thread. */
  interface Work<T> {
    /**
     * @param limit starts the clock of {@link #isStuckFor}
     */
    T run(PgDatabase database, Runnable limit) throws SQLException, IOException;
  }

  /** Work that was handed over. */
  record Order<T>(CompletableFuture<T> result, AtomicBoolean taken) {
    /** Returns whether the work is certain never to run. */
    boolean withdraw() {
      return taken.compareAndSet(false, true) ? result.cancel(false) : result.isCancelled();
    }
  }

  /**
   * @throws RejectedExecutionException if the worker has been retired
   */
  <T> Order<T> submit(Work<T> work) {
    var order = new Order<T>(new CompletableFuture<>(), new AtomicBoolean());
    thread.execute(() -> {
      if (order.taken.compareAndSet(false, true)) {
        run(work, order.result);
      }
    });
    return order;
  }

  private <T> void run(Work<T> work, CompletableFuture<T> result) {
    try {
      if (database == null) {
        database = new PgDatabase();
      }
      result.complete(work.run(database, () -> limitedSinceNs = System.nanoTime()));
    } catch (SQLException | IOException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    } finally {
      limitedSinceNs = null;
    }
  }

  boolean isStuckFor(long ms) {
    Long sinceNs = limitedSinceNs;
    return sinceNs != null && System.nanoTime() - sinceNs > TimeUnit.MILLISECONDS.toNanos(ms);
  }

  /** Takes no more work, and closes the database after what it has. */
  synchronized void retire() {
    if (!thread.isShutdown()) {
      thread.execute(this::discard);
      thread.shutdown();
    }
  }

  /** Waits for the end of a retired worker. */
  void awaitEnd(long ms) {
    try {
      var _ = thread.awaitTermination(ms, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void discard() {
    try {
      if (database != null) {
        database.close();
      }
    } catch (SQLException e) {
      throw new IllegalStateException("the catalogue's database does not close", e);
    }
  }
}
