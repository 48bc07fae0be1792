package io.mangonel.executor;

import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.wire.Waits;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The launch calls that wait for their task's status, which then needs no call of its own. A status
 * that is lost with its response is repeated like any other (rule T10). It is thread-safe.
 */
final class AwaitedStatuses {
  private record Key(Incarnation scheduler, TaskAttemptId attempt) {}

  private final Map<Key, CompletableFuture<Optional<TaskUpdate>>> waits = new ConcurrentHashMap<>();

  /** One call's wait. Whoever completes its future first decides who carries the status. */
  static final class Wait {
    private final CompletableFuture<Optional<TaskUpdate>> update = new CompletableFuture<>();

    private Wait() {}

    /** Gives the report, or empty if it does not come in time and must be sent separately. */
    CompletableFuture<Optional<TaskUpdate>> take(long waitMs) {
      return Waits.orElse(update, waitMs, Optional.empty());
    }

    /** Takes no report from here on. */
    void end() {
      update.complete(Optional.empty());
    }
  }

  /** Opens a wait. It must precede the launch, because the task may end ahead of the answer. */
  Wait open(Incarnation scheduler, TaskAttemptId attempt) {
    var key = new Key(scheduler, attempt);
    var wait = new Wait();
    waits.put(key, wait.update);
    var _ = wait.update.thenRun(() -> waits.remove(key, wait.update));
    return wait;
  }

  /** Gives a report to a call of its recipient, and returns whether one has taken it. */
  boolean deliver(Incarnation scheduler, TaskUpdate update) {
    var wait = waits.get(new Key(scheduler, update.status().id()));
    return wait != null && wait.complete(Optional.of(update));
  }
}
