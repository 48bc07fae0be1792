package io.mangonel.executor.task;

import io.mangonel.executor.write.RefusedException;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Threads for work on files that may hang, as on a network share whose server is gone. Nothing
 * interrupts such a call: it keeps its thread, and only who waits for it gives up.
 */
final class FileThreads {
  private final Semaphore free = new Semaphore(TaskLimits.FILE_THREADS_MAX);

  /** Work on many files, which says when it has got further. */
  interface Work<T> {
    T run(Runnable progress) throws IOException, RefusedException;
  }

  /**
   * Does the work and waits for its end; for {@code waitMs} after its last progress at most, and
   * not after the task has to stop.
   *
   * @throws IOException that of the work, or says that it goes on
   */
  <T> T call(Work<T> work, long waitMs, TaskStop stop) throws IOException, RefusedException {
    if (!free.tryAcquire()) {
      throw new IOException(
          "the file system hangs in " + TaskLimits.FILE_THREADS_MAX + " other tasks");
    }
    var progressNs = new AtomicLong(System.nanoTime());
    var done =
        new FutureTask<>(() -> {
          try {
            return work.run(() -> progressNs.set(System.nanoTime()));
          } finally {
            free.release();
          }
        });
    try {
      Thread.ofPlatform().daemon().name("files").start(done);
    } catch (OutOfMemoryError refused) {
      free.release();
      throw refused;
    }
    stop.waits();
    try {
      while (true) {
        long sinceNs = progressNs.get();
        try {
          long leftNs = TimeUnit.MILLISECONDS.toNanos(waitMs) - (System.nanoTime() - sinceNs);
          return done.get(leftNs, TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
          if (progressNs.get() == sinceNs) {
            throw new IOException(
                "the file system has not answered for " + waitMs / 1_000 + " seconds");
          }
        }
      }
    } catch (InterruptedException stopped) {
      throw new IOException("the task was stopped during a file operation");
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException io -> throw io;
        case RefusedException refused -> throw refused;
        case null, default -> throw new IllegalStateException(failed.getCause());
      }
    } finally {
      stop.waited();
    }
  }
}
