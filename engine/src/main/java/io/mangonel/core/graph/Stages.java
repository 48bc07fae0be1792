package io.mangonel.core.graph;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.Stage.Task;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Answers questions that concern several stages of a job. It never changes a stage. */
final class Stages {
  /** The stage and partition of one task. */
  record Place(Stage stage, int partition) {
    /** The name of its next attempt. */
    TaskAttemptId attempt(JobId job, long epoch, Incarnation launcher) {
      int attempt = stage.nextAttempt(partition);
      return new TaskAttemptId(
          job, stage.spec.id(), stage.attempt(), partition, epoch, launcher, attempt);
    }
  }

  /** A preferred partition is looked for this far behind the first that waits. */
  private static final int PREFERRED_AHEAD_MAX = 1_024;

  /** What a launch spends on one input, and on each of its files beside the path. */
  private static final int WRITER_BYTES = 256;

  private static final int FILE_BYTES = 40;

  final Topology topology;
  private final JobId job;
  private final List<Stage> stages;
  private final StageInputs inputs;
  private SortedSet<ExecutorId> awaited = new TreeSet<>();

  Stages(JobId job, List<Stage> stages) {
    this.job = job;
    this.stages = List.copyOf(stages);
    this.topology = new Topology(stages.stream().map(stage -> stage.spec).toList());
    this.inputs = new StageInputs(job, this.stages, topology);
  }

  List<Stage> all() {
    return stages;
  }

  Stage get(int id) {
    return stages.get(id);
  }

  Stage root() {
    return stages.getLast();
  }

  int runningTasks() {
    int tasks = 0;
    for (Stage stage : stages) {
      tasks += stage.runningTasks();
    }
    return tasks;
  }

  long listedBytes() {
    long bytes = 0;
    for (Stage stage : stages) {
      bytes += stage.listedBytes();
    }
    return bytes;
  }

  boolean choosy() {
    for (Stage stage : stages) {
      if (stage.choosy()) {
        return true;
      }
    }
    return false;
  }

  /** Whether the attempt is of a task of this job. */
  boolean known(TaskAttemptId id) {
    return id.job().equals(job)
        && id.stage() >= 0
        && id.stage() < stages.size()
        && stages.get(id.stage()).hasPartition(id.partition());
  }

  Task task(TaskAttemptId id) {
    return stages.get(id.stage()).task(id.partition());
  }

  boolean isRunning(TaskAttemptId id) {
    return known(id) && stages.get(id.stage()).isRunning(id);
  }

  boolean isWinner(TaskAttemptId id) {
    return known(id) && stages.get(id.stage()).isWinner(id);
  }

  /** Whether the attempt is a winner whose output is in the exchange. */
  boolean isInExchange(TaskAttemptId id) {
    return isWinner(id) && task(id) instanceof Task.Successful won && won.output().inExchange();
  }

  /** Whether the last stage publishes files and all of them are written. */
  boolean written() {
    StageSpec root = root().spec;
    return root.kind() == StageKind.PUBLISH && resolved(root.id());
  }

  /** Returns the most that the written files take in the launch that publishes them. */
  long bytesOfWrittenNames() {
    long bytes = 0;
    for (StageEdge edge : root().spec.inputs()) {
      Stage writer = get(edge.producer());
      for (int partition = 0; partition < writer.spec.tasks(); partition++) {
        if (writer.task(partition) instanceof Task.Successful winner) {
          bytes += WRITER_BYTES;
          for (OutputFile file : winner.output().files()) {
            bytes += FILE_BYTES + file.path().getBytes(StandardCharsets.UTF_8).length;
          }
        }
      }
    }
    return bytes;
  }

  /** Whether every stage it reads is complete. */
  boolean resolved(int stage) {
    return topology.resolved(stage, complete());
  }

  /**
   * Stages whose tasks can run and whose output someone still needs, in order.
   *
   * @param publishing whether what was written may be published
   */
  List<Stage> launchable(boolean publishing) {
    List<Stage> pending = pending(publishing);
    if (pending.isEmpty()) {
      return pending;
    }
    BitSet complete = complete();
    BitSet needed = topology.needed(complete);
    pending.removeIf(stage ->
        !needed.get(stage.spec.id())
            || !topology.resolved(stage.spec.id(), complete)
            || (!awaited.isEmpty() && readsOfAwaited(stage)));
    return pending;
  }

  /**
   * Returns the stages with pending tasks. This runs after each transition, so it must be cheap.
   */
  private List<Stage> pending(boolean publishing) {
    var pending = new ArrayList<Stage>();
    for (Stage stage : stages) {
      if (stage.pendingTasks() > 0 && (publishing || stage.spec.kind() != StageKind.PUBLISH)) {
        pending.add(stage);
      }
    }
    return pending;
  }

  /** Tasks of {@link #launchable} that do not run. */
  int launchableTasks(boolean publishing) {
    int tasks = 0;
    for (Stage stage : launchable(publishing)) {
      tasks += stage.pendingTasks();
    }
    return tasks;
  }

  /**
   * Returns the first preferred task of {@link #launchable} that an executor may run, or else the
   * first of all.
   *
   * @param able executors that could run it now
   */
  Optional<Place> next(
      boolean publishing,
      ExecutorId executor,
      Supplier<Set<ExecutorId>> able,
      ExecutorShare share) {
    Optional<Place> first = Optional.empty();
    for (Stage stage : launchable(publishing)) {
      int partition = stage.firstPending(executor, able);
      if (partition >= 0) {
        // A client waits for the parts of an answer in their order, so only the next may overtake.
        int ahead = stage.spec.id() == stages.size() - 1 ? 1 : PREFERRED_AHEAD_MAX;
        int tasks = stage.spec.tasks();
        IntPredicate preferred =
            tasks > ahead ? share::hasInTurn : task -> share.hasInRuns(task, tasks);
        // The only task of a stage waits for no particular executor.
        IntPredicate wanted =
            tasks == 1 ? _ -> true : nearInputs(stage, executor).orElse(preferred);
        int chosen = stage.preferredPending(partition, ahead, executor, wanted);
        if (wanted.test(chosen)) {
          return Optional.of(new Place(stage, chosen));
        }
        first = first.or(() -> Optional.of(new Place(stage, chosen)));
      }
    }
    return first;
  }

  /** If each task reads the output of one earlier task, returns those whose input is here. */
  private Optional<IntPredicate> nearInputs(Stage stage, ExecutorId executor) {
    return stage.spec.inputs().stream()
        .filter(edge -> edge.kind() == EdgeKind.SAME)
        .findFirst()
        .map(edge -> stages.get(edge.producer()))
        .map(producer ->
            partition ->
                producer.task(partition) instanceof Task.Successful winner
                    && winner.executor().equals(executor));
  }

  /** Returns, for each avoided executor, how many tasks of {@link #launchable} avoid it. */
  Map<ExecutorId, Integer> avoided(boolean publishing, Set<ExecutorId> able) {
    var counts = new TreeMap<ExecutorId, Integer>();
    launchable(publishing).forEach(stage -> stage.countAvoided(able, counts));
    return counts;
  }

  void awaitHolders(Set<ExecutorId> holders) {
    awaited = new TreeSet<>(holders);
  }

  private boolean readsOfAwaited(Stage stage) {
    return stage.spec.inputs().stream()
        .anyMatch(edge -> stages.get(edge.producer()).hasOutputAt(awaited));
  }

  /** Whether the attempt's inputs are still the winners (rule T7). */
  boolean consistent(TaskStatus status) {
    for (TaskAttemptId input : status.inputs()) {
      if (!known(input) || (!isWinner(input) && !topology.reproducible(input.stage()))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the kept attempts that count in this job, cut to the number that fits into a commit
   * (rule D9).
   */
  List<TaskAttemptId> keptHere(List<TaskAttemptId> kept) {
    var here = new ArrayList<TaskAttemptId>();
    var written = new RecordWriter();
    for (TaskAttemptId id : kept) {
      if (isWinner(id) || isRunning(id)) {
        id.write(written);
        if (written.length() > GraphLimits.KEPT_BYTES_MAX) {
          break;
        }
        here.add(id);
      }
    }
    return here;
  }

  /** Returns the inputs of a task. Every stage that it reads must be complete. */
  List<InputLocation> inputs(int stage, int partition) {
    return inputs.of(stage, partition);
  }

  private BitSet complete() {
    var complete = new BitSet();
    stages.forEach(stage -> complete.set(stage.spec.id(), stage.complete()));
    return complete;
  }
}
