package io.mangonel.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Looks at files for a virtual thread. A share that hangs keeps the thread that looks, and a few
 * carriers that are kept stop a whole server. So other threads look, and only a few at once. It is
 * thread-safe.
 */
public final class ShareLooks {
  private final int threadsMax;
  private final long waitMs;
  private final Semaphore free;
  private final AtomicInteger hung = new AtomicInteger();

  /**
   * @param waitMs the wait for a thread, and then for each of its answers
   */
  public ShareLooks(int threadsMax, long waitMs) {
    this.threadsMax = threadsMax;
    this.waitMs = waitMs;
    this.free = new Semaphore(threadsMax);
  }

  /** Returns what a look finds, or nothing if it does not answer in time. */
  public <R> Optional<R> of(Supplier<R> look) {
    return each(List.of(look), Supplier::get).stream().findFirst();
  }

  /** Looks at the items in turn, and returns what was found ahead of the first that hangs. */
  public <T, R> List<R> each(List<T> items, Function<T, R> look) {
    Queue<R> found = new ConcurrentLinkedQueue<>();
    // The first to set it is the looking thread at its end, or the caller who gives up.
    var over = new AtomicBoolean();
    var all =
        new FutureTask<>(() -> {
          for (T item : items) {
            if (!over.get()) {
              found.add(look.apply(item));
            }
          }
          return true;
        });
    try {
      if (!items.isEmpty() && start(all, over)) {
        await(all, found, over);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    return new ArrayList<>(found);
  }

  private boolean start(Runnable looks, AtomicBoolean over) throws InterruptedException {
    if (hung.get() >= threadsMax || !free.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
      return false;
    }
    try {
      Thread.ofPlatform()
          .daemon()
          .name("paths")
          .start(() -> {
            looks.run();
            if (over.getAndSet(true)) {
              hung.decrementAndGet();
            }
            free.release();
          });
      return true;
    } catch (OutOfMemoryError refused) {
      free.release();
      return false;
    }
  }

  private void await(FutureTask<?> looks, Queue<?> found, AtomicBoolean over)
      throws InterruptedException {
    try {
      for (int seen = -1; found.size() > seen; ) {
        seen = found.size();
        try {
          var _ = looks.get(waitMs, TimeUnit.MILLISECONDS);
          return;
        } catch (TimeoutException notYet) {
          // A slow share is waited for as long as it gets further.
        }
      }
    } catch (ExecutionException failed) {
      throw new IllegalStateException("a look at files failed", failed.getCause());
    } finally {
      if (!looks.isDone() && !over.getAndSet(true)) {
        hung.incrementAndGet();
      }
    }
  }
}
