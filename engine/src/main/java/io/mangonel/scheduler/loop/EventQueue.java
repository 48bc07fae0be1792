package io.mangonel.scheduler.loop;

import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.scheduler.limits.ShellLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The bounded queue that is the only way to the event loop. The loop's thread must not wait for it.
 * After the loop has ended, added events are dropped and questions get no answer.
 */
public final class EventQueue implements AutoCloseable {
  private volatile boolean closed;
  private final BlockingQueue<Item> items = new ArrayBlockingQueue<>(ShellLimits.QUEUE_ITEMS_MAX);

  sealed interface Item {
    /**
     * @param sinceNs when it was added
     */
    record Step(Event event, long sinceNs) implements Item {}

    record Ask<T>(Function<SchedulerCore, T> question, CompletableFuture<T> answer)
        implements Item {
      void answer(SchedulerCore core) {
        answer.complete(question.apply(core));
      }
    }
  }

  /** Adds a request from outside, or returns false if the loop is overloaded. */
  public boolean offer(Event event) {
    return !closed
        && items.size() < ShellLimits.QUEUE_ADMITTED_MAX
        && items.offer(new Item.Step(event, System.nanoTime()));
  }

  /**
   * Adds an event that the core waits for, such as an outcome. It blocks while the queue is full.
   */
  public void put(Event event) {
    putItem(new Item.Step(event, System.nanoTime()));
  }

  /**
   * Adds events in their order, and never blocks: a thread of their own waits while the queue is
   * full. The loop's thread may call this, too.
   */
  public void putSoon(List<Event> events) {
    for (int i = 0; i < events.size(); i++) {
      if (!offer(events.get(i))) {
        List<Event> rest = events.subList(i, events.size());
        Thread.ofVirtual().name("enqueue").start(() -> rest.forEach(this::put));
        return;
      }
    }
  }

  /**
   * Queries the core after all earlier events. The result is empty if the loop is overloaded or has
   * ended.
   */
  public <T> Optional<T> ask(Function<SchedulerCore, T> question) {
    var answer = new CompletableFuture<T>();
    putItem(new Item.Ask<>(question, answer));
    if (closed) { // Perhaps after the queue was emptied for the last time.
      answer.cancel(false);
    }
    try {
      return Optional.of(answer.get(ShellLimits.ASK_DEADLINE_MS, TimeUnit.MILLISECONDS));
    } catch (TimeoutException | CancellationException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a question failed", e);
    }
  }

  /** Items that wait. */
  public int size() {
    return items.size();
  }

  /** Whether the loop has ended: its jobs are another scheduler's. */
  public boolean isClosed() {
    return closed;
  }

  private void putItem(Item item) {
    // The thread's interrupt may have been meant for a write to its client.
    boolean interrupted = Thread.interrupted();
    try {
      while (!closed && !items.offer(item, ShellLimits.CLOSED_CHECK_MS, TimeUnit.MILLISECONDS)) {
        // The queue is full, because the loop is behind or has just ended.
      }
    } catch (InterruptedException e) {
      interrupted = true; // The scheduler is stopping, so nobody would take the event.
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Waits up to {@code waitMs} for an item, and returns it with those that are queued behind it.
   */
  List<Item> take(long waitMs) throws InterruptedException {
    Item first = items.poll(Math.max(0, waitMs), TimeUnit.MILLISECONDS);
    if (first == null) {
      return List.of();
    }
    var batch = new ArrayList<Item>();
    batch.add(first);
    items.drainTo(batch, ShellLimits.BATCH_ITEMS_MAX - 1);
    return Collections.unmodifiableList(batch);
  }

  /** Records that the loop has ended. */
  @Override
  public void close() {
    closed = true;
    for (Item item = items.poll(); item != null; item = items.poll()) {
      if (item instanceof Item.Ask<?> ask) {
        ask.answer.cancel(false);
      }
    }
  }
}
