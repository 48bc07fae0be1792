package io.mangonel.core.graph;

import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** The tasks of one stage, independent of all other stages. */
final class Stage {
  /** The state of one partition. */
  sealed interface Task {
    record Pending() implements Task {}

    record Running(TaskAttemptId id, ExecutorId executor, Incarnation incarnation)
        implements Task {}

    /** The winner; it stays until its output is lost. */
    record Successful(
        TaskAttemptId id, ExecutorId executor, Incarnation incarnation, TaskOutput output)
        implements Task {
      /** Returns whether the output is lost with its executor. */
      boolean losable() {
        return output.onExecutor();
      }
    }
  }

  private static final Task.Pending PENDING = new Task.Pending();

  final StageSpec spec;
  private final Task[] tasks;
  private final int[] nextAttempts; // This is never reset, so ids are unique.
  private final int[] failures;
  private final int[] deaths;
  private final BitSet pending = new BitSet();
  private int pendingCount;
  private int firstPending; // No earlier partition is pending, so searches start here.
  private int running;
  private int successful;
  private int attempt;
  private long outputsVersion;
  private long listedBytes;

  /** For each partition, the executors on which it ran out of a resource or met an IO error. */
  private final Map<Integer, Set<ExecutorId>> failedOn = new TreeMap<>();

  /** A stage of a later plan, whose attempts are numbered above those of the plans before. */
  Stage(StageSpec spec, int firstAttempt, int firstTaskAttempt) {
    this(spec);
    this.attempt = firstAttempt;
    Arrays.fill(nextAttempts, firstTaskAttempt);
  }

  Stage(StageSpec spec) {
    this.spec = spec;
    this.tasks = new Task[spec.tasks()];
    this.nextAttempts = new int[spec.tasks()];
    this.failures = new int[spec.tasks()];
    this.deaths = new int[spec.tasks()];
    for (int partition = 0; partition < tasks.length; partition++) {
      tasks[partition] = PENDING;
    }
    pending.set(0, tasks.length);
    pendingCount = tasks.length;
  }

  Task task(int partition) {
    return tasks[partition];
  }

  int attempt() {
    return attempt;
  }

  /** Attempts that failed, or were lost with their executor. */
  int failures(int partition) {
    return failures[partition] + deaths[partition];
  }

  int nextAttempt(int partition) {
    return nextAttempts[partition];
  }

  /** Returns a number that no attempt of any of its tasks has had. */
  int unusedAttempt() {
    return Arrays.stream(nextAttempts).max().orElse(0);
  }

  int pendingTasks() {
    return pendingCount;
  }

  /** The first partition that no attempt runs or has run for; -1 when there is none. */
  int firstPending() {
    if (pendingCount == 0) {
      return -1;
    }
    firstPending = pending.nextSetBit(firstPending);
    return firstPending;
  }

  /**
   * Returns the first pending partition for an executor. A task avoids executors on which it has
   * failed while one of {@code able} has not tried it.
   */
  int firstPending(ExecutorId executor, Supplier<Set<ExecutorId>> able) {
    int partition = firstPending();
    while (partition >= 0 && avoids(partition, executor, able)) {
      partition = pending.nextSetBit(partition + 1);
    }
    return partition;
  }

  /**
   * Returns a waiting partition that is preferred and at most {@code ahead} behind {@code first},
   * or else {@code first}.
   */
  int preferredPending(int first, int ahead, ExecutorId executor, IntPredicate preferred) {
    if (preferred.test(first)) {
      return first;
    }
    for (int next = first;
        next >= 0 && next <= first + ahead;
        next = pending.nextSetBit(next + 1)) {
      if (preferred.test(next)
          && !(failedOn.containsKey(next) && failedOn.get(next).contains(executor))) {
        return next;
      }
    }
    return first;
  }

  private boolean avoids(int partition, ExecutorId executor, Supplier<Set<ExecutorId>> able) {
    Set<ExecutorId> failed = failedOn.get(partition);
    return failed != null && failed.contains(executor) && !failed.containsAll(able.get());
  }

  /** Whether a task that waits has failed somewhere. */
  boolean choosy() {
    return !failedOn.isEmpty() && failedOn.keySet().stream().anyMatch(pending::get);
  }

  /** Adds to {@code counts} how many of the tasks that wait avoid each executor. */
  void countAvoided(Set<ExecutorId> able, Map<ExecutorId, Integer> counts) {
    failedOn.forEach((partition, failed) -> {
      if (pending.get(partition) && !failed.containsAll(able)) {
        failed.forEach(executor -> counts.merge(executor, 1, Integer::sum));
      }
    });
  }

  /** Another number whenever an output came or went. */
  long outputsVersion() {
    return outputsVersion;
  }

  int runningTasks() {
    return running;
  }

  int successfulTasks() {
    return successful;
  }

  boolean complete() {
    return successful == tasks.length;
  }

  boolean started() {
    return running + successful > 0;
  }

  boolean hasPartition(int partition) {
    return partition >= 0 && partition < tasks.length;
  }

  boolean isRunning(TaskAttemptId id) {
    return hasPartition(id.partition())
        && tasks[id.partition()] instanceof Task.Running(var current, _, _)
        && current.equals(id);
  }

  boolean isWinner(TaskAttemptId id) {
    return hasPartition(id.partition())
        && tasks[id.partition()] instanceof Task.Successful winner
        && winner.id().equals(id);
  }

  void launched(TaskAttemptId id, ExecutorId executor, Incarnation incarnation) {
    int partition = id.partition();
    set(partition, new Task.Running(id, executor, incarnation));
    nextAttempts[partition] = Math.max(nextAttempts[partition], id.attempt() + 1);
  }

  void succeeded(Task.Running task, TaskOutput output) {
    set(
        task.id().partition(),
        new Task.Successful(task.id(), task.executor(), task.incarnation(), output));
  }

  /**
   * Returns the failure to store. A file that one executor cannot use is the user's error only once
   * the task has come back to such an executor, or has no attempt left (rule T19).
   */
  Failure judged(TaskStatus status, Failure reason, GraphLimits limits) {
    if (!(reason instanceof Failure.Inaccessible(String message))) {
      return reason;
    }
    int partition = status.id().partition();
    boolean again = failedOn.getOrDefault(partition, Set.of()).contains(status.executor());
    return again || failures[partition] + 1 >= limits.attemptsMax()
        ? new Failure.UserError(message)
        : new Failure.Io(message);
  }

  /** An attempt has ended so. */
  void failed(int partition, Failure reason) {
    if (tasks[partition] instanceof Task.Running(_, var executor, _)
        && (reason instanceof Failure.ResourceExhausted || reason instanceof Failure.Io)) {
      failedOn.computeIfAbsent(partition, _ -> new TreeSet<>()).add(executor);
    }
    takeBack(partition);
  }

  void takeBack(int partition) {
    set(partition, PENDING);
  }

  void takeBackAll() {
    for (int partition = 0; partition < tasks.length; partition++) {
      set(partition, PENDING);
    }
  }

  /** Returns how many failures that count the task now has. */
  int countFailure(int partition) {
    return ++failures[partition];
  }

  /** Returns how many executors have died while they ran the task. */
  int countDeath(int partition) {
    return ++deaths[partition];
  }

  void nextStageAttempt() {
    attempt++;
  }

  List<Task.Running> running() {
    var list = new ArrayList<Task.Running>();
    for (Task task : tasks) {
      if (task instanceof Task.Running r) {
        list.add(r);
      }
    }
    return list;
  }

  void addExecutors(Set<ExecutorId> found) {
    for (Task task : tasks) {
      switch (task) {
        case Task.Pending() -> {}
        case Task.Running(_, var executor, _) -> found.add(executor);
        case Task.Successful(_, var executor, _, _) -> found.add(executor);
      }
    }
  }

  /** The partitions whose output goes with an executor. */
  BitSet lostWith(ExecutorId executor, Set<TaskAttemptId> kept) {
    var lost = new BitSet();
    if (spec.kind() == StageKind.WRITE) {
      return lost;
    }
    for (int partition = 0; partition < tasks.length; partition++) {
      if (tasks[partition] instanceof Task.Successful won
          && won.executor().equals(executor)
          && won.losable()
          && !kept.contains(won.id())) {
        lost.set(partition);
      }
    }
    return lost;
  }

  boolean hasOutputAt(Set<ExecutorId> executors) {
    if (spec.kind() == StageKind.WRITE) {
      return false;
    }
    for (Task task : tasks) {
      if (task instanceof Task.Successful won
          && won.losable()
          && executors.contains(won.executor())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the executor runs a task of this stage or holds an output that would be lost with it.
   */
  boolean touches(ExecutorId executor, Set<TaskAttemptId> kept) {
    return !lostWith(executor, kept).isEmpty()
        || running().stream()
            .anyMatch(task -> task.executor().equals(executor) && !kept.contains(task.id()));
  }

  private void set(int partition, Task next) {
    count(partition, tasks[partition], -1);
    tasks[partition] = next;
    count(partition, next, 1);
  }

  private void count(int partition, Task task, int by) {
    switch (task) {
      case Task.Pending() -> {
        pending.set(partition, by > 0);
        pendingCount += by;
        firstPending = by > 0 ? Math.min(firstPending, partition) : firstPending;
      }
      case Task.Running _ -> running += by;
      case Task.Successful won -> {
        successful += by;
        listedBytes += by * won.output().listedBytes();
        outputsVersion++;
      }
    }
  }

  /** Estimates the bytes of the winners' long lists of files. */
  long listedBytes() {
    return listedBytes;
  }

  void encode(RecordWriter out) {
    spec.write(out);
    out.number(attempt);
    for (int partition = 0; partition < tasks.length; partition++) {
      out.number(nextAttempts[partition]).number(failures[partition]).number(deaths[partition]);
      switch (tasks[partition]) {
        case Task.Pending() -> out.number(0);
        case Task.Running(var id, var executor, var incarnation) -> {
          id.write(out.number(1));
          out.text(executor.value()).text(incarnation.value());
        }
        case Task.Successful(var id, var executor, var incarnation, var output) -> {
          id.write(out.number(2));
          output.write(out.text(executor.value()).text(incarnation.value()));
        }
      }
    }
    out.list(
        failedOn.entrySet(),
        (o, failed) ->
            o.number(failed.getKey()).list(failed.getValue(), (p, e) -> p.text(e.value())));
  }

  /**
   * @param version the format version of the graph's record
   */
  static Stage decode(RecordReader in, int version) {
    var stage = new Stage(StageSpec.read(in, version >= GraphSnapshot.KINDS_SINCE));
    stage.attempt = in.integer();
    for (int partition = 0; partition < stage.tasks.length; partition++) {
      stage.nextAttempts[partition] = in.integer();
      stage.failures[partition] = in.integer();
      stage.deaths[partition] = version >= GraphSnapshot.DEATHS_SINCE ? in.integer() : 0;
      stage.set(partition, readTask(in));
    }
    int choosy = version >= GraphSnapshot.PLACES_SINCE ? in.integer() : 0;
    for (int i = 0; i < choosy; i++) {
      stage.failedOn.put(in.integer(), new TreeSet<>(in.list(r -> new ExecutorId(r.text()))));
    }
    return stage;
  }

  private static Task readTask(RecordReader in) {
    int state = in.integer();
    return switch (state) {
      case 0 -> PENDING;
      case 1 ->
          new Task.Running(
              TaskAttemptId.read(in), new ExecutorId(in.text()), new Incarnation(in.text()));
      case 2 ->
          new Task.Successful(
              TaskAttemptId.read(in),
              new ExecutorId(in.text()),
              new Incarnation(in.text()),
              TaskOutput.read(in));
      default -> throw new UnreadableRecordException("task in state " + state);
    };
  }
}
