package io.mangonel.objectstore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Makes several calls to a store at once, to hide its latency. */
public final class ParallelCalls {
  private static final int THREADS = 8;

  /** The calls for one item. */
  public interface Call<T, R> {
    R make(T item) throws IOException;
  }

  /** The calls for one item, without a result. */
  public interface Action<T> {
    void make(T item) throws IOException;
  }

  private ParallelCalls() {}

  /** Waits for one of the turns that bound the uploads of several tasks. The caller releases it. */
  public static void awaitTurn(Semaphore turns) throws InterruptedIOException {
    try {
      turns.acquire();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the upload was stopped");
    }
  }

  /** As {@link #map}, without results. */
  public static <T> void each(List<T> items, Action<T> action) throws IOException {
    each(items, THREADS, action);
  }

  /** As {@link #each(List, Action)}, with this many calls at once. */
  public static <T> void each(List<T> items, int atOnce, Action<T> action) throws IOException {
    var _ =
        map(
            items,
            atOnce,
            item -> {
              action.make(item);
              return true;
            });
  }

  /**
   * Returns the results in the order of the items. A failure or an interrupt stops the other calls,
   * and none runs after the return.
   */
  public static <T, R> List<R> map(List<T> items, Call<T, R> call) throws IOException {
    return map(items, THREADS, call);
  }

  /** As {@link #map(List, Call)}, with this many calls at once. */
  public static <T, R> List<R> map(List<T> items, int atOnce, Call<T, R> call) throws IOException {
    return map(items, atOnce, Thread.ofPlatform().daemon().name("store-call").factory(), call);
  }

  /** As {@link #map(List, int, Call)}, on threads of this kind. */
  public static <T, R> List<R> map(List<T> items, int atOnce, ThreadFactory kind, Call<T, R> call)
      throws IOException {
    if (items.size() <= 1) {
      return inTurn(items, call);
    }
    try (var threads =
        new ThreadPoolExecutor(
            atOnce, atOnce, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), kind)) {
      if (!start(threads, Math.min(atOnce, items.size()))) {
        return inTurn(items, call);
      }
      try {
        var ended = new ExecutorCompletionService<R>(threads);
        var results = items.stream().map(item -> ended.submit(() -> call.make(item))).toList();
        for (int i = 0; i < items.size(); i++) {
          ended.take().get();
        }
        return results.stream().map(result -> result.resultNow()).toList();
      } finally {
        threads.shutdownNow();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the requests were stopped");
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof IOException cause) {
        throw cause;
      }
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(failed);
    }
  }

  /** Starts as many of the wanted threads as the system gives, and returns whether it gave one. */
  private static boolean start(ThreadPoolExecutor threads, int wanted) {
    int started = 0;
    try {
      while (started < wanted && threads.prestartCoreThread()) {
        started++;
      }
    } catch (OutOfMemoryError refused) {
      // Fewer threads only take longer.
    }
    threads.setCorePoolSize(started); // Below this size, each call would ask for another thread.
    return started > 0;
  }

  private static <T, R> List<R> inTurn(List<T> items, Call<T, R> call) throws IOException {
    var results = new ArrayList<R>();
    for (T item : items) {
      if (!results.isEmpty() && Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("the requests were stopped");
      }
      results.add(call.make(item));
    }
    return List.copyOf(results);
  }
}
