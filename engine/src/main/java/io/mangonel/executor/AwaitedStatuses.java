package io.mangonel.executor;

import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.wire.Waits;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The launch calls that wait for their task's status, which then needs no call of its own. A status
 * that is lost with its response is repeated like any other (rule T10). It is thread-safe.
 */
final class AwaitedStatuses {
  private record Key(Incarnation scheduler, TaskAttemptId attempt) {}

  private final Map<Key, CompletableFuture<TaskUpdate>> waits = new ConcurrentHashMap<>();

  /** One call's wait. Whoever completes its future first decides who carries the status. */
  final class Wait implements AutoCloseable {
    private final Key key;
    private final CompletableFuture<TaskUpdate> update = new CompletableFuture<>();

    private Wait(Key key) {
      this.key = key;
    }

    /** Returns the report, or null if it does not come in time and must be sent separately. */
    @Nullable TaskUpdate take(long waitMs) {
      try {
        return waitMs > 0 ? Waits.get(update, waitMs) : end();
      } catch (TimeoutException stillRunning) {
        return end();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return end();
      } catch (ExecutionException bug) {
        throw new IllegalStateException("nobody fails a wait", bug);
      }
    }

    private @Nullable TaskUpdate end() {
      return update.cancel(false) ? null : update.resultNow();
    }

    @Override
    public void close() {
      waits.remove(key, update);
    }
  }

  /** Opens a wait. It must precede the launch, because the task may end ahead of the answer. */
  Wait open(Incarnation scheduler, TaskAttemptId attempt) {
    var wait = new Wait(new Key(scheduler, attempt));
    waits.put(wait.key, wait.update);
    return wait;
  }

  /** Gives a report to a call of its recipient, and returns whether one has taken it. */
  boolean deliver(Incarnation scheduler, TaskUpdate update) {
    var wait = waits.get(new Key(scheduler, update.status().id()));
    return wait != null && wait.complete(update);
  }
}
