package io.mangonel.core.agent;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An executor's view of a job: the highest epoch, the owner, and every attempt. */
final class AgentJob {
  /** A known attempt. It is remembered as long as its job, so that it never runs twice. */
  sealed interface Attempt {
    record Running(TaskLaunch launch) implements Attempt {}

    /**
     * @param sendAtMs when the status is sent again; an acknowledged one never is
     */
    record Ended(TaskStatus status, boolean acknowledged, long sendAtMs) implements Attempt {}

    record Refused(TaskLaunch.Reason reason, String message) implements Attempt {}
  }

  static final long KNOWN = -1;

  private final Map<TaskAttemptId, Attempt> attempts = new TreeMap<>();

  /** The few running or unacknowledged attempts, among thousands that are remembered. */
  private final Map<TaskAttemptId, Attempt> open = new TreeMap<>();

  private int running;
  private int refused;
  Incarnation owner;
  long epoch;

  /** Whether the job's data was removed. Attempts that still run must leave no files. */
  boolean removed;

  long heardAtMs;

  /** The time from which schedulers have not known the job, or {@link #KNOWN}. */
  long unknownSinceMs = KNOWN;

  AgentJob(Incarnation owner) {
    this.owner = owner;
  }

  /**
   * The lowest epoch in which the job may get launches or a new owner. A removed job goes on only
   * if the store was restored from a backup, and its owner then claims a higher epoch (rule D11).
   */
  long lowestOpenEpoch() {
    return removed ? epoch + 1 : epoch;
  }

  /** Takes an owner whose epoch is at least {@link #lowestOpenEpoch}. */
  void ownedBy(Incarnation scheduler, long itsEpoch) {
    owner = scheduler;
    epoch = itsEpoch;
    removed = false;
  }

  /** Moves the deadlines after a pause of this process. */
  void shift(long byMs) {
    heardAtMs += byMs;
    unknownSinceMs += unknownSinceMs == KNOWN ? 0 : byMs;
  }

  /**
   * Returns a read-only view. Only {@link JobTable} changes attempts, because it keeps counts of
   * them.
   */
  Map<TaskAttemptId, Attempt> attempts() {
    return Collections.unmodifiableMap(attempts);
  }

  /** Called by {@link JobTable} alone. */
  void put(TaskAttemptId id, Attempt attempt) {
    count(attempts.put(id, attempt), -1);
    count(attempt, 1);
    if (isOpen(attempt)) {
      open.put(id, attempt);
    } else {
      open.remove(id);
    }
  }

  private static boolean isOpen(Attempt attempt) {
    return switch (attempt) {
      case Attempt.Running _ -> true;
      case Attempt.Ended(_, boolean acknowledged, _) -> !acknowledged;
      case Attempt.Refused _ -> false;
    };
  }

  /** Called by {@link JobTable} alone. */
  void remove(TaskAttemptId id) {
    count(attempts.remove(id), -1);
    open.remove(id);
  }

  private void count(@Nullable Attempt attempt, int by) {
    switch (attempt) {
      case null -> {}
      case Attempt.Running _ -> running += by;
      case Attempt.Ended _ -> {}
      case Attempt.Refused _ -> refused += by;
    }
  }

  boolean running() {
    return running > 0;
  }

  /** Whether an attempt runs, or ended and is not acknowledged. */
  boolean open() {
    return !open.isEmpty();
  }

  /** Returns a copy, so that the caller may change attempts while it iterates. */
  List<Attempt> openAttempts() {
    return List.copyOf(open.values());
  }

  /** Whether the attempt was started here, or its rejection was reported. */
  boolean ran(TaskAttemptId id) {
    return switch (attempts.get(id)) {
      case null -> false;
      case Attempt.Running _, Attempt.Ended _ -> true;
      case Attempt.Refused _ -> false;
    };
  }

  int runningTasks() {
    return running;
  }

  /** Whether the job is only remembered, with no tasks or outputs here. */
  boolean idle() {
    return removed ? !running() : refused == attempts.size();
  }

  /** Drops an inline result that the owner has stored. */
  static TaskStatus withoutInline(TaskStatus status) {
    return status.outcome() instanceof TaskOutcome.Succeeded(var output)
            && !output.inline().isEmpty()
        ? new TaskStatus(
            status.id(),
            status.executor(),
            status.incarnation(),
            status.inputs(),
            new TaskOutcome.Succeeded(output.withoutInline()))
        : status;
  }

  /**
   * Whether an inline result was acknowledged and dropped. An owner that lacks its rows must run
   * the task again.
   */
  static boolean handedOver(TaskStatus status) {
    return status.outcome() instanceof TaskOutcome.Succeeded(var output)
        && output.bytes() > 0
        && output.files().isEmpty()
        && output.inline().isEmpty();
  }

  static long inlineBytes(TaskStatus status) {
    return status.outcome() instanceof TaskOutcome.Succeeded(var output)
        ? output.inline().length()
        : 0;
  }

  void encode(RecordWriter out) {
    out.text(owner.value()).number(epoch).flag(removed).number(heardAtMs).number(unknownSinceMs);
    out.list(
        attempts.entrySet(),
        (o, entry) -> {
          entry.getKey().write(o);
          switch (entry.getValue()) {
            case Attempt.Running(var launch) -> o.number(1).text(launch.reservation());
            case Attempt.Ended(var status, boolean acknowledged, long sendAtMs) -> {
              o.number(2).flag(acknowledged).number(sendAtMs);
              switch (status.outcome()) {
                case TaskOutcome.Succeeded(var output) -> output.write(o.number(1));
                case TaskOutcome.Failed(var failure) -> failure.write(o.number(2));
              }
            }
            case Attempt.Refused(var reason, var message) ->
                o.number(3).text(reason.name()).text(message);
          }
        });
  }
}
