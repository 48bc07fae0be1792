package io.mangonel.scheduler.insight;

import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.record.LogEntry;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskUsage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * When which attempt of a job ran where, and how it ended: the job's log, read for people. Decides
 * nothing. Thread-safe.
 */
public final class JobHistory {
  /** Attempts kept of a job; the oldest go first. */
  static final int ATTEMPTS_MAX = 5_000;

  /** Changes of owner kept of a job; the oldest go first. */
  static final int OWNERS_MAX = 100;

  /** The heap of an attempt's line, without its message. */
  private static final int ATTEMPT_BYTES = 300;

  private final Map<TaskAttemptId, AttemptLine> attempts = new LinkedHashMap<>();
  private final Map<Long, OwnerLine> owners = new LinkedHashMap<>();

  /** Epochs of which something is in the log: their lines are what the log says. */
  private final Set<Long> logged = new HashSet<>();

  private boolean complete = true;
  private boolean ended;
  private TaskUsage used = Load.NONE.used();

  /** The tasks of a job that run, and what those that succeeded have used. */
  public record Load(int runningTasks, TaskUsage used) {
    static final Load NONE = new Load(0, new TaskUsage(0, 0, 0));
  }

  /**
   * A copy to show.
   *
   * @param complete whether nothing is missing at the beginning
   */
  public record View(List<AttemptLine> attempts, List<OwnerLine> owners, boolean complete) {
    public static final View NONE = new View(List.of(), List.of(), false);

    public View {
      attempts = List.copyOf(attempts);
      owners = List.copyOf(owners);
    }
  }

  /** Of a stored log. What a snapshot has replaced is missing. */
  public static JobHistory of(List<LogEntry> log, boolean whole) {
    var history = new JobHistory();
    log.forEach(history::add);
    history.complete &= whole;
    return history;
  }

  /** It has the job; since when, the log says from its first entry on, and so for ever. */
  synchronized void owner(long epoch, String scheduler, long atMs) {
    if (epoch > 0 && !scheduler.isEmpty()) {
      owners.putIfAbsent(epoch, new OwnerLine(epoch, scheduler, atMs));
      trim(owners, OWNERS_MAX);
    }
  }

  private void logged(long epoch, String scheduler, long atMs) {
    if (epoch > 0 && !scheduler.isEmpty() && logged.add(epoch)) {
      owners.put(epoch, new OwnerLine(epoch, scheduler, atMs));
      trim(owners, OWNERS_MAX);
    }
  }

  synchronized void add(LogEntry entry) {
    for (int i = 0; i < entry.transitions().size(); i++) {
      long atMs = entry.atMs().get(i);
      logged(entry.epoch(), entry.owner(), atMs);
      add(entry.transitions().get(i), atMs);
    }
  }

  private void add(GraphTransition transition, long atMs) {
    switch (transition) {
      case GraphTransition.TaskLaunched(var id, var executor, _) -> {
        attempts.put(id, AttemptLine.launched(id, executor, atMs));
        complete &= !trim(attempts, ATTEMPTS_MAX);
      }
      case GraphTransition.TaskSucceeded(var id, var output) -> {
        attempts.computeIfPresent(id, (_, line) -> line.succeeded(atMs, output));
        TaskUsage usage = output.usage();
        used = usage == null ? used : used.plus(usage);
      }
      case GraphTransition.TaskFailed(var id, var failure) ->
          attempts.computeIfPresent(
              id, (_, line) -> line.ended(atMs, failure.kind(), failure.message()));
      case GraphTransition.ExecutorGone(var executor, _, var kept, var reason) ->
          gone(executor, new HashSet<>(kept), reason, atMs);
      case GraphTransition.RowsSent _,
          GraphTransition.PartLost _,
          GraphTransition.EngineGone _,
          GraphTransition.PublishingBegun _ -> {}
    }
  }

  private void gone(ExecutorId executor, Set<TaskAttemptId> kept, String reason, long atMs) {
    attempts.replaceAll((id, line) ->
        line.endedMs() == null && line.executor().equals(executor) && !kept.contains(id)
            ? line.ended(atMs, "EXECUTOR_LOST", reason)
            : line);
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  /** Drops the attempts of a replaced plan, whose stages the job no longer has. */
  synchronized void forgetAttempts() {
    attempts.clear();
    complete = false;
  }

  /** Whatever ran was given up with the job. */
  synchronized void end(long atMs) {
    ended = true;
    attempts.replaceAll(
        (_, line) -> line.endedMs() == null ? line.ended(atMs, "JOB_ENDED", null) : line);
  }

  private static <K, V> boolean trim(Map<K, V> map, int max) {
    if (map.size() <= max) {
      return false;
    }
    K oldest = map.keySet().iterator().next();
    map.remove(oldest);
    return true;
  }

  /** Estimates the heap that it takes. */
  synchronized long heapBytes() {
    return attempts.values().stream()
        .mapToLong(line -> ATTEMPT_BYTES + Objects.requireNonNullElse(line.message(), "").length())
        .sum();
  }

  synchronized Load load() {
    long running =
        ended ? 0 : attempts.values().stream().filter(line -> line.endedMs() == null).count();
    return new Load((int) running, used);
  }

  /** A copy; attempts in order of launch. */
  public synchronized View view() {
    return new View(new ArrayList<>(attempts.values()), new ArrayList<>(owners.values()), complete);
  }
}
