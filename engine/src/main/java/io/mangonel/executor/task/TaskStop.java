package io.mangonel.executor.task;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.core.task.Failure;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops one task. DuckDB only hears a cancel while a statement executes and ignores it a moment
 * before, so it is repeated until the task has ended.
 */
public final class TaskStop {
  private static final Logger LOG = LoggerFactory.getLogger(TaskStop.class);
  private static final long REPEAT_MS = 20;

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable Statement statement;

  /** The {@link System#nanoTime} at which the current statement began. */
  private volatile long beganNs;

  private final AtomicReference<@Nullable Failure> reason = new AtomicReference<>();
  private final List<Runnable> streams = new CopyOnWriteArrayList<>();

  private final ResultMode result = new ResultMode();

  /** The thread that waits for the task's inputs. It is guarded by this. */
  private @Nullable Thread waiting;

  /**
   * The next statement of the task: it is cancelled when the task has to stop, until {@link #runs}
   * says that it has ended.
   *
   * @throws SQLException when the task has to stop already
   */
  Statement statement(Connection connection) throws SQLException {
    if (reason.get() != null) {
      throw new SQLException("INTERRUPT Error: the task was stopped");
    }
    Statement next = connection.createStatement();
    runs(next);
    return next;
  }

  /** Runs a statement without rows, as {@link #statement} says. */
  void execute(Connection connection, String sql) throws SQLException {
    try (Statement next = statement(connection)) {
      next.execute(sql);
    } finally {
      runs(null);
    }
  }

  /** The statement that the task runs now, or null between two. */
  void runs(@Nullable Statement now) {
    beganNs = System.nanoTime();
    statement = now;
  }

  /** Returns how long the current statement has run, or 0 if none runs. */
  long runsMs() {
    return statement == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
  }

  /** Whether a statement runs that a stop would cancel. */
  boolean isRunning() {
    return statement != null;
  }

  /** This thread waits for inputs from now on, and is interrupted when the task has to stop. */
  synchronized void waits() {
    waiting = Thread.currentThread();
    if (reason.get() != null) {
      waiting.interrupt();
    }
  }

  /** It waits no more; an interrupt that came too late is taken back. */
  synchronized void waited() {
    waiting = null;
    boolean _ = Thread.interrupted();
  }

  /** Adds what ends a stream that the task's statement may be waiting for. */
  void alsoStops(Runnable stream) {
    streams.add(stream);
  }

  ResultMode result() {
    return result;
  }

  /** Cancels the query of a result that has outgrown the memory. The task goes on. */
  void restartAsStream() {
    Statement running = statement;
    result.outgrow();
    Thread.ofVirtual().name("task-stop").start(() -> cancel(running));
  }

  /** Returns the reason for the stop, if one was requested. */
  Optional<Failure> reason() {
    return Optional.ofNullable(reason.get());
  }

  /** Asks the task to stop; the first reason counts. Returns at once. */
  public void stop(Failure because) {
    if (ended.getCount() > 0 && reason.compareAndSet(null, because)) {
      Thread.ofVirtual().name("task-stop").start(this::cancelUntilEnded);
    }
  }

  /** This closes a file that the thread is reading, and so takes as long as a hung disk does. */
  private synchronized void interruptWaiting() {
    if (waiting != null) {
      waiting.interrupt();
    }
  }

  private void cancelUntilEnded() {
    interruptWaiting();
    try {
      do {
        streams.forEach(Runnable::run);
        cancel(statement);
      } while (!ended.await(REPEAT_MS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void cancel(@Nullable Statement running) {
    if (running == null) {
      return;
    }
    try {
      running.cancel();
    } catch (SQLException closed) {
      LOG.debug("the statement ended while it was cancelled: {}", closed.getMessage());
    }
  }

  /** Returns whether the task has ended within this time. */
  boolean awaitEnd(Duration max) {
    return Uninterruptibles.awaitUninterruptibly(ended, max);
  }

  /** Records that the task has ended, which ends the repeated cancels. */
  void end() {
    statement = null;
    ended.countDown();
  }
}
