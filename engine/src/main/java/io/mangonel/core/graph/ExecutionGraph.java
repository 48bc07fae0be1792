package io.mangonel.core.graph;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.Stage.Task;
import io.mangonel.core.graph.Stages.Place;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The stages of one job, the state of every task, and the place of every output. It hands the job
 * out as a stream of tasks, so callers never see the order of stages.
 *
 * <pre>
 *   UNRESOLVED --inputs complete--> RESOLVED --first launch--> RUNNING --all won--> SUCCESSFUL
 *        ^                                                        |          |
 *        +------------- an input was taken back ------------------+----------+--> FAILED with the job
 * </pre>
 *
 * <p>Every method that changes it returns the transitions it made; {@link #apply} of those to a
 * graph in the same state gives an equal graph. A partition has one winner at a time, kept until
 * its output is lost. All of a stage's tasks can be launched as soon as every stage it reads is
 * complete.
 */
public final class ExecutionGraph {
  /** The reason for the job's failure. */
  public record Failed(String message, boolean retryable) {}

  /**
   * A task has run out of a resource in its last attempt.
   *
   * @param message of that attempt
   */
  public record Exhaustion(int stage, String message) {}

  /** An attempt and where it runs. */
  public record RunningTask(TaskAttemptId id, ExecutorId executor, Incarnation incarnation) {
    private static RunningTask of(Task.Running task) {
      return new RunningTask(task.id(), task.executor(), task.incarnation());
    }
  }

  /** A winner and where its output is. */
  public record Winner(TaskAttemptId id, ExecutorId executor, TaskOutput output) {}

  private final JobId job;
  private final GraphLimits limits;
  private final Stages stages;
  private final List<RunningTask> obsolete =
      new ArrayList<>(); // This is only a hint, and not stored.
  private Optional<Failed> failure = Optional.empty();
  private SentRows sent = SentRows.NONE;
  private boolean publishing;

  /** Whether a changed input file is the failure. A failed graph gets no snapshot. */
  private boolean inputChanged;

  private boolean engineGone;

  /** Is present if the job has failed for that reason. */
  private Optional<Exhaustion> exhaustion = Optional.empty();

  /**
   * @param specs the stages, numbered from 0, with producers before consumers and the root last
   * @throws IllegalArgumentException when the stages are not as said
   */
  public ExecutionGraph(JobId job, List<StageSpec> specs, GraphLimits limits) {
    this(job, limits, specs.stream().map(Stage::new).toList());
  }

  private ExecutionGraph(JobId job, GraphLimits limits, List<Stage> stages) {
    this.job = job;
    this.limits = limits;
    this.stages = new Stages(job, stages);
  }

  /** Returns the graph of the job's next plan, of which nothing has run. */
  public ExecutionGraph next(List<StageSpec> specs) {
    int firstAttempt = (plan() + 1) * TaskAttemptId.STAGE_ATTEMPTS_PER_PLAN;
    // The names of staged files tell attempts apart by the task's number alone.
    int unused = stages.all().stream().mapToInt(Stage::unusedAttempt).max().orElse(0);
    return new ExecutionGraph(
        job, limits, specs.stream().map(spec -> new Stage(spec, firstAttempt, unused)).toList());
  }

  /** Returns the number of its plan, counted from 0. */
  public int plan() {
    return stages.root().attempt() / TaskAttemptId.STAGE_ATTEMPTS_PER_PLAN;
  }

  /**
   * Returns whether it failed in a way that another plan may avoid (rules D13, D18, D20), before
   * anybody saw a result of it.
   */
  public boolean replaceable() {
    return (inputChanged || engineGone || exhaustion.isPresent()) && !sent.any() && !publishing;
  }

  public boolean inputChanged() {
    return inputChanged;
  }

  public Optional<Exhaustion> exhaustion() {
    return exhaustion;
  }

  public JobId job() {
    return job;
  }

  /**
   * Returns whether the answer is complete. Outputs that are lost afterwards do not change that.
   */
  public boolean finished() {
    return failure.isEmpty() && stages.root().complete();
  }

  public Optional<Failed> failure() {
    return failure;
  }

  /** Counts the tasks that can be launched. */
  public int pendingTasks() {
    return done() ? 0 : stages.launchableTasks(publishing);
  }

  /** Counts the tasks of all stages. */
  public int taskCount() {
    return stages.all().stream().mapToInt(stage -> stage.spec.tasks()).sum();
  }

  /** Counts the tasks that have a winner. */
  public int successfulTasks() {
    return stages.all().stream().mapToInt(Stage::successfulTasks).sum();
  }

  public int runningTasks() {
    return stages.runningTasks();
  }

  /** Returns the running attempts, ordered by stage and partition. */
  public List<RunningTask> running() {
    return stages.all().stream().flatMap(s -> s.running().stream()).map(RunningTask::of).toList();
  }

  /** Returns the executors that run an attempt or hold a winner's output. */
  public Set<ExecutorId> executors() {
    var found = new TreeSet<ExecutorId>();
    stages.all().forEach(stage -> stage.addExecutors(found));
    return found;
  }

  public boolean isRunning(TaskAttemptId id) {
    return stages.isRunning(id);
  }

  public boolean isWinner(TaskAttemptId id) {
    return stages.isWinner(id);
  }

  /** The winner of a partition, if it has one. */
  public Optional<Winner> winner(int stage, int partition) {
    return stages.get(stage).hasPartition(partition)
            && stages.get(stage).task(partition) instanceof Task.Successful won
        ? Optional.of(new Winner(won.id(), won.executor(), won.output()))
        : Optional.empty();
  }

  /** Returns the root's winners in order of partition. The graph must be finished. */
  public List<Winner> result() {
    if (!finished()) {
      throw new IllegalStateException(job + " is not finished");
    }
    var list = new ArrayList<Winner>();
    for (int partition = 0; partition < stages.root().spec.tasks(); partition++) {
      winner(stages.root().spec.id(), partition).ifPresent(list::add);
    }
    return list;
  }

  /**
   * Assigns the next task to an executor, if there is one for it.
   *
   * @param epoch the job's current epoch
   * @param launcher the scheduler that launches
   * @param able the executors that could run the task; it avoids those on which it has failed
   */
  public Optional<GraphTransition.TaskLaunched> launchNext(
      ExecutorId executor,
      Incarnation incarnation,
      long epoch,
      Incarnation launcher,
      Supplier<Set<ExecutorId>> able) {
    return launchNext(executor, incarnation, epoch, launcher, able, ExecutorShare.ALL);
  }

  /** Launches a task of the executor's share, or any other if none of them waits. */
  public Optional<GraphTransition.TaskLaunched> launchNext(
      ExecutorId executor,
      Incarnation incarnation,
      long epoch,
      Incarnation launcher,
      Supplier<Set<ExecutorId>> able,
      ExecutorShare share) {
    var next = done() ? Optional.<Place>empty() : stages.next(publishing, executor, able, share);
    var launched =
        next.map(place -> place.attempt(job, epoch, launcher))
            .map(id -> new GraphTransition.TaskLaunched(id, executor, incarnation));
    launched.ifPresent(this::apply);
    return launched;
  }

  /** Returns whether a waiting task has failed on an executor, and may avoid it. */
  public boolean choosy() {
    return stages.choosy();
  }

  /** Returns, for each avoided executor, how many launchable tasks avoid it. */
  public Map<ExecutorId, Integer> avoided(Set<ExecutorId> able) {
    return done() ? Map.of() : stages.avoided(publishing, able);
  }

  /** Returns the inputs of a task. Every stage that it reads must be complete. */
  public List<InputLocation> inputs(int stage, int partition) {
    return stages.inputs(stage, partition);
  }

  /**
   * Applies a status. A stale or repeated status changes nothing. Only the running attempt counts,
   * and it succeeds only if its inputs are still the winners (rule T7).
   */
  public List<GraphTransition> update(TaskStatus status) {
    if (done() || !isRunning(status.id())) {
      return List.of();
    }
    GraphTransition transition =
        switch (status.outcome()) {
          case TaskOutcome.Succeeded(var output) ->
              stages.consistent(status)
                  ? new GraphTransition.TaskSucceeded(status.id(), output)
                  : new GraphTransition.TaskFailed(
                      status.id(),
                      new Failure.LaunchRejected("the task read an output that has been replaced"));
          case TaskOutcome.Failed(Failure.HolderUnreachable(_, var message)) ->
              new GraphTransition.TaskFailed(status.id(), new Failure.LaunchRejected(message));
          case TaskOutcome.Failed(var failed) ->
              new GraphTransition.TaskFailed(
                  status.id(),
                  stages.get(status.id().stage()).judged(status, failed.stored(), limits));
        };
    apply(transition);
    return List.of(transition);
  }

  /** Records that a running attempt ended without a status. */
  public List<GraphTransition> failed(TaskAttemptId id, Failure reason) {
    if (done() || !isRunning(id)) {
      return List.of();
    }
    var transition = new GraphTransition.TaskFailed(id, reason);
    apply(transition);
    return List.of(transition);
  }

  /**
   * Adopts a running attempt that a new owner has found (rule T6), even if this graph does not know
   * it. It is refused if its partition has a winner or a later attempt, or if its stage attempt was
   * given up. It replaces an earlier attempt, which the old owner gave up without storing that.
   */
  public List<GraphTransition> adoptRunning(
      TaskAttemptId id, ExecutorId executor, Incarnation incarnation) {
    if (done()
        || !stages.known(id)
        || id.plan() != plan()
        || publishing != (stages.get(id.stage()).spec.kind() == StageKind.PUBLISH)
        || id.stageAttempt() < stages.get(id.stage()).attempt()
        || id.attempt() < stages.get(id.stage()).nextAttempt(id.partition())
        || stages.task(id) instanceof Task.Successful) {
      return List.of();
    }
    var made = new ArrayList<GraphTransition>();
    if (stages.task(id) instanceof Task.Running(var earlier, _, _)) {
      var reason = new Failure.LaunchRejected("a later attempt was found: " + id);
      made.add(new GraphTransition.TaskFailed(earlier, reason));
    }
    made.add(new GraphTransition.TaskLaunched(id, executor, incarnation));
    made.forEach(this::apply);
    return Collections.unmodifiableList(made);
  }

  /** Adopts an ended attempt that a new owner has found, even if this graph does not know it. */
  public List<GraphTransition> adoptEnded(TaskStatus status) {
    var made = new ArrayList<GraphTransition>();
    if (status.outcome() instanceof TaskOutcome.Succeeded
        && !isWinner(status.id())
        && stages.consistent(status)) {
      made.addAll(adoptRunning(status.id(), status.executor(), status.incarnation()));
    }
    made.addAll(update(status));
    return made;
  }

  /** Records the loss of an executor's running attempts and outputs, except for {@code kept}. */
  public List<GraphTransition> executorGone(
      ExecutorId executor, Incarnation incarnation, List<TaskAttemptId> kept, String reason) {
    var keptSet = new TreeSet<>(kept);
    if (done() || unsettled().stream().noneMatch(stage -> stage.touches(executor, keptSet))) {
      return List.of();
    }
    var transition =
        new GraphTransition.ExecutorGone(executor, incarnation, stages.keptHere(kept), reason);
    apply(transition);
    return List.of(transition);
  }

  /**
   * Records that a client gets rows of this partition of the answer, and has all earlier
   * partitions.
   */
  public List<GraphTransition> markRowsSent(int partition) {
    if (done() || partition <= sent.partition() || winner(rootId(), partition).isEmpty()) {
      return List.of();
    }
    var transition = new GraphTransition.RowsSent(partition);
    apply(transition);
    return List.of(transition);
  }

  /** Records that the exchange has lost a part of the answer. A stale report changes nothing. */
  public List<GraphTransition> partLost(TaskAttemptId id, String reason) {
    if (done() || id.stage() != rootId() || !stages.isInExchange(id)) {
      return List.of();
    }
    var transition = new GraphTransition.PartLost(id, reason);
    apply(transition);
    return List.of(transition);
  }

  /** Gives up a plan that no executor can run (rule D20). */
  public List<GraphTransition> giveUp(String engine) {
    if (done() || publishing) {
      return List.of();
    }
    var transition = new GraphTransition.EngineGone(engine);
    apply(transition);
    return List.of(transition);
  }

  /** The stage whose rows are the answer. */
  public int rootId() {
    return stages.root().spec.id();
  }

  /**
   * Once all files are written, fixes the current winners as the only ones that are ever published.
   */
  public List<GraphTransition> beginPublishing() {
    if (done() || publishing || !stages.written()) {
      return List.of();
    }
    var transition = new GraphTransition.PublishingBegun();
    apply(transition);
    return List.of(transition);
  }

  /** Returns the size of the list that {@link #beginPublishing} would fix, or else 0. */
  public long bytesToPublish() {
    return done() || publishing || !stages.written() ? 0 : stages.bytesOfWrittenNames();
  }

  /** Estimates the bytes of the long lists of files that any snapshot would have to repeat. */
  public long listedBytes() {
    return stages.listedBytes();
  }

  /** Returns whether publishing has begun, which cannot be undone (rule T16). */
  public boolean publishing() {
    return publishing;
  }

  /**
   * Returns the attempts that were given up since the last call. They may still run, and should be
   * cancelled.
   */
  public List<RunningTask> takeObsolete() {
    var taken = List.copyOf(obsolete);
    obsolete.clear();
    return taken;
  }

  /** Returns the executor that holds this attempt's output, if the attempt is a winner. */
  public Optional<ExecutorId> holder(TaskAttemptId producer) {
    return isWinner(producer)
        ? winner(producer.stage(), producer.partition()).map(Winner::executor)
        : Optional.empty();
  }

  /**
   * Holds back the stages that read outputs of these executors. This is not stored: a new owner
   * finds unreachable executors by itself.
   */
  public void awaitHolders(Set<ExecutorId> holders) {
    stages.awaitHolders(holders);
  }

  public int stageCount() {
    return stages.all().size();
  }

  public StageSpec spec(int stage) {
    return stages.get(stage).spec;
  }

  public int stageAttempt(int stage) {
    return stages.get(stage).attempt() % TaskAttemptId.STAGE_ATTEMPTS_PER_PLAN;
  }

  public StageState state(int id) {
    return StageState.of(stages.get(id), stages.resolved(id), failure.isPresent());
  }

  /** The attempt that runs for a partition, if one does. */
  public Optional<RunningTask> runningTask(int stage, int partition) {
    return stages.get(stage).task(partition) instanceof Task.Running running
        ? Optional.of(RunningTask.of(running))
        : Optional.empty();
  }

  public int failures(int stage, int partition) {
    return stages.get(stage).failures(partition);
  }

  // Only the code below changes the graph's state.

  /** Applies a transition that a graph in the same state has made. */
  public void apply(GraphTransition transition) {
    switch (transition) {
      case GraphTransition.TaskLaunched(var id, var executor, var incarnation) ->
          stages.get(id.stage()).launched(id, executor, incarnation);
      case GraphTransition.TaskSucceeded(var id, var output) -> {
        if (stages.task(id) instanceof Task.Running running) {
          stages.get(id.stage()).succeeded(running, output);
          checkRepetition(id, output);
        }
      }
      case GraphTransition.TaskFailed(var id, var reason) -> applyFailure(id, reason);
      case GraphTransition.ExecutorGone(var executor, _, var kept, var reason) ->
          applyGone(executor, new TreeSet<>(kept), reason);
      case GraphTransition.RowsSent(int partition) -> {
        for (int next = sent.partition() + 1; next <= partition; next++) {
          winner(rootId(), next)
              .ifPresent(won -> sent = sent.with(won.id().partition(), won.output()));
        }
      }
      case GraphTransition.PublishingBegun() -> publishing = true;
      case GraphTransition.EngineGone(var engine) -> {
        engineGone = true;
        fail("no executor is left with DuckDB " + engine + ", for which the plan was made", true);
      }
      case GraphTransition.PartLost(var id, var reason) -> {
        if (id.partition() <= sent.partition() && !stages.root().spec.deterministic()) {
          failSent(reason);
        }
        loseObject(id, reason);
      }
    }
  }

  /** A client that has some rows of a partition can only be given the rest of the same ones. */
  private void checkRepetition(TaskAttemptId id, TaskOutput output) {
    if (id.stage() == rootId() && id.partition() <= sent.partition()) {
      if (!sent.goesOnWith(id.partition(), output)) {
        failSent("computing it again gave other rows");
      }
      sent = sent.with(id.partition(), output);
    }
  }

  private void applyFailure(TaskAttemptId id, Failure reason) {
    Stage stage = stages.get(id.stage());
    stage.failed(id.partition(), reason);
    switch (reason) {
      case Failure.UserError _, Failure.Inaccessible _ -> fail(reason.message(), false);
      case Failure.InputChanged(_, var message) -> {
        inputChanged = true;
        fail(message, true);
      }
      case Failure.LaunchRejected _, Failure.HolderUnreachable _, Failure.Killed _ -> {}
      case Failure.FetchFailed(var producer, var message) -> {
        if (publishing
            || !stages.known(producer)
            || !stages.topology.reads(stage.spec.id(), producer.stage())) {
          countFailure(stage, id, message);
        } else if ((stages.isInExchange(producer)
                || (isWinner(producer) && isInLastAttempt(producer.stage())))
            && stages.topology.reproducible(producer.stage())) {
          loseObject(producer, message);
        } else if (isWinner(producer)) {
          var lost = new BitSet();
          lost.set(producer.partition());
          lose(stages.get(producer.stage()), lost, message);
        }
      }
      case Failure.ResourceExhausted(var message) -> {
        countFailure(stage, id, message);
        exhaustion = failure.map(_ -> new Exhaustion(id.stage(), message));
      }
      case Failure.Io(var message) -> countFailure(stage, id, message);
      case Failure.ExecutorLost(var message) -> countDeath(stage, id, message);
    }
  }

  private void applyGone(ExecutorId executor, Set<TaskAttemptId> kept, String reason) {
    for (Stage stage : unsettled()) {
      for (var task : stage.running()) {
        if (task.executor().equals(executor) && !kept.contains(task.id())) {
          stage.takeBack(task.id().partition());
          countDeath(stage, task.id(), reason);
        }
      }
    }
    for (Stage stage : unsettled()) { // Deaths count first: this loop takes attempts back.
      BitSet lost = stage.lostWith(executor, kept);
      if (stage == stages.root() && !stage.spec.deterministic()) {
        lost.clear(0, Math.max(0, sent.partition())); // Clients have all of these.
      }
      if (!lost.isEmpty()) {
        lose(stage, lost, reason);
      }
    }
  }

  private void countFailure(Stage stage, TaskAttemptId id, String message) {
    if (stage.countFailure(id.partition()) >= limits.attemptsMax()) {
      fail(
          describe(id)
              + " failed in all "
              + limits.attemptsMax()
              + " attempts; the last error was: "
              + message
              + (publishing ? Failure.PARTLY_PUBLISHED : ""),
          !publishing);
    }
  }

  private static String describe(TaskAttemptId id) {
    return "task " + id.partition() + " of stage " + id.stage();
  }

  /** Returns the stages that can still change. Once publishing has begun, only the root can. */
  private List<Stage> unsettled() {
    return publishing ? List.of(stages.root()) : stages.all();
  }

  /**
   * A death costs the task no attempt, but a task that ran at many deaths may have caused them
   * (rule T14). The task that publishes only renames files, and is exempt.
   */
  private void countDeath(Stage stage, TaskAttemptId id, String message) {
    int deaths = stage.spec.kind() == StageKind.PUBLISH ? 0 : stage.countDeath(id.partition());
    if (deaths >= limits.executorDeathsMax()) {
      fail(
          "executors died %d times while running %s, which may need too much memory; the last time, %s"
              .formatted(deaths, describe(id), message),
          true);
    }
  }

  /**
   * Handles lost outputs. Two attempts of a reproducible stage give the same rows, so only its lost
   * partitions run again. Any other stage runs again with all its readers, which may have read rows
   * that the next attempt does not make.
   */
  private void lose(Stage stage, BitSet partitions, String reason) {
    if (stage == stages.root()) {
      loseAnswer(stage, partitions, reason);
    } else if (stages.topology.reproducible(stage.spec.id())) {
      remake(stage, partitions, reason);
    } else {
      takeBack(stage, reason);
    }
  }

  /**
   * Runs single partitions again. A wide stage may lose any number of executors, so this stays in
   * the stage's last attempt. From then on only a task that keeps losing its output fails the job.
   */
  private void remake(Stage stage, BitSet partitions, String reason) {
    partitions.stream().forEach(stage::takeBack);
    if (!isInLastAttempt(stage.spec.id())
        || partitions.stream().anyMatch(lost -> stage.nextAttempt(lost) >= GraphLimits.RUNS_MAX)) {
      nextStageAttempt(stage, reason);
    }
  }

  private boolean isInLastAttempt(int stage) {
    return stageAttempt(stage) >= limits.stageAttemptsMax() - 1;
  }

  /**
   * Readers find lost objects one at a time, so a loss counts against the task that wrote it. An
   * emptied bucket would otherwise use up the attempts of any wide stage.
   */
  private void loseObject(TaskAttemptId winner, String reason) {
    Stage stage = stages.get(winner.stage());
    stage.takeBack(winner.partition());
    countFailure(stage, winner, reason);
  }

  /** Only clients read the answer, so a partition that they have not begun can be made again. */
  private void loseAnswer(Stage root, BitSet partitions, String reason) {
    if (sent.any() && partitions.get(sent.partition()) && !root.spec.deterministic()) {
      failSent(reason);
    }
    remake(root, partitions, reason);
  }

  /** Takes back a stage and every stage that depends on its rows, complete or not. */
  private void takeBack(Stage first, String reason) {
    stages.topology.descendants(first.spec.id()).stream()
        .mapToObj(stages::get)
        .filter(Stage::started)
        .forEach(stage -> {
          stage.running().forEach(task -> obsolete.add(RunningTask.of(task)));
          stage.takeBackAll();
          if (stage == stages.root() && sent.any()) {
            failSent(reason);
          }
          nextStageAttempt(stage, reason);
        });
  }

  private void nextStageAttempt(Stage stage, String reason) {
    stage.nextStageAttempt();
    if (stageAttempt(stage.spec.id()) >= limits.stageAttemptsMax()) {
      fail(
          "the output of stage "
              + stage.spec.id()
              + " was lost too often; the last cause was: "
              + reason,
          true);
    }
  }

  private void failSent(String reason) {
    fail(
        "part of the result was lost after rows had been sent ("
            + reason
            + "); run the statement again",
        true);
  }

  private void fail(String message, boolean retryable) {
    if (failure.isEmpty()) {
      failure = Optional.of(new Failed(message, retryable));
    }
  }

  private boolean done() {
    return failure.isPresent() || stages.root().complete();
  }

  /** Returns a snapshot. Equal graphs give equal bytes. */
  public Bytes encode() {
    return new GraphSnapshot(job, stages.all(), sent, publishing, failure).encode();
  }

  /** Restores a snapshot. */
  public static ExecutionGraph decode(Bytes bytes, GraphLimits limits) {
    GraphSnapshot snapshot = GraphSnapshot.decode(bytes);
    var graph = new ExecutionGraph(snapshot.job(), limits, snapshot.stages());
    graph.sent = snapshot.sent();
    graph.publishing = snapshot.publishing();
    graph.failure = snapshot.failure();
    return graph;
  }
}
