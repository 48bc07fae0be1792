package io.mangonel.workbench.simulation.oracle;

import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.StageEdge;
import io.mangonel.core.graph.StageKind;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.workbench.simulation.world.Fault;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One job by its durable transitions, as the rules say it, without the graph that made them: one
 * winner per partition, of consistent inputs, and nothing that has a winner is launched again.
 */
final class DurableGraph {
  private record Running(TaskAttemptId id, ExecutorId executor) {}

  private record Winner(TaskAttemptId id, ExecutorId executor, boolean losable) {}

  private final List<StageSpec> plan;
  private final int number;
  private final RowOrigins lineage;
  private final Map<String, Running> running = new TreeMap<>();
  private final Map<String, Winner> winners = new TreeMap<>();
  private final Set<TaskAttemptId> launched = new HashSet<>();
  private final Map<String, Integer> failures = new TreeMap<>(); // Those that cost an attempt.
  private final Map<String, Integer> deaths = new TreeMap<>(); // Of executors, while it ran there.
  private final Map<Integer, Integer> losses = new TreeMap<>(); // Of outputs, by their stage.
  private final Set<TaskAttemptId> won = new HashSet<>(); // Whatever became of them.
  private int sentPartition = -1;
  private boolean publishing;
  private boolean inputChanged;
  private boolean engineGone;
  private boolean exhausted; // A task has run out of a resource in its last attempt.

  DurableGraph(StoredJob.Plan plan, RowOrigins lineage) {
    this.plan = plan.stages();
    this.number = plan.number();
    this.lineage = lineage;
  }

  /** The attempts that the most unlucky task has lost. */
  int failuresMost() {
    return failures.values().stream().mapToInt(Integer::intValue).max().orElse(0);
  }

  /** The last partition of the answer of which clients have rows; -1 when they have none. */
  int sentPartition() {
    return sentPartition;
  }

  /** Whether it has ever been the winner of its partition. */
  boolean hasWon(TaskAttemptId id) {
    return won.contains(id);
  }

  boolean isWinner(TaskAttemptId id) {
    Winner winner = winners.get(RowOrigins.place(id));
    return winner != null && winner.id.equals(id);
  }

  /** Whether it was launched and does not run any more, or a later attempt took its place. */
  boolean hasEnded(TaskAttemptId id) {
    Running attempt = running.get(RowOrigins.place(id));
    return id.plan() < number
        || launched.stream().anyMatch(other -> isLater(other, id))
        || (launched.contains(id) && (attempt == null || !attempt.id.equals(id)));
  }

  /** One of the same number is of another owner, who never heard of this one. */
  private static boolean isLater(TaskAttemptId other, TaskAttemptId id) {
    return !other.equals(id)
        && RowOrigins.place(other).equals(RowOrigins.place(id))
        && (other.stageAttempt() > id.stageAttempt() || other.attempt() >= id.attempt());
  }

  /**
   * Returns why the job gets another plan.
   *
   * @param dividing whether its owner has asked for such a plan
   */
  Fault checkReplaceable(boolean dividing) {
    boolean divisible = dividing && number == 0 && winners.isEmpty();
    Oracle.check(
        inputChanged || divisible || exhausted || engineGone,
        "D13, D18: planned again without a cause");
    Oracle.check(sentPartition < 0, "D13: planned again after rows were sent");
    Oracle.check(!publishing, "D13: planned again after publishing began");
    if (engineGone) {
      return Fault.PLANNED_FOR_NEW_ENGINE;
    }
    if (exhausted) {
      return Fault.TASKS_MADE_SMALLER;
    }
    return inputChanged ? Fault.PLAN_REPLACED : Fault.JOB_DIVIDED;
  }

  int runningTasks() {
    return running.size();
  }

  /** Whether there is no way back (rule T16). */
  boolean publishing() {
    return publishing;
  }

  void apply(GraphTransition transition) {
    switch (transition) {
      case GraphTransition.TaskLaunched(var id, var executor, _) -> launch(id, executor);
      case GraphTransition.TaskSucceeded(var id, var output) ->
          succeed(id, output.files().stream().anyMatch(file -> !file.path().startsWith("s3:")));
      case GraphTransition.TaskFailed(var id, var failure) -> fail(id, failure);
      case GraphTransition.ExecutorGone(var executor, _, var kept, _) ->
          gone(executor, new TreeSet<>(kept));
      case GraphTransition.RowsSent(int partition) -> send(partition);
      case GraphTransition.PublishingBegun() -> beginPublishing();
      case GraphTransition.EngineGone _ -> {
        Oracle.check(!publishing, "D20: given up after publishing began");
        engineGone = true;
      }
      case GraphTransition.PartLost(var id, _) -> {
        Oracle.check(isWinner(id), "T18: lost, and no winner: " + id);
        failures.merge(RowOrigins.place(id), 1, Integer::sum);
        lose(id.stage(), List.of(RowOrigins.place(id)));
      }
    }
  }

  private void send(int partition) {
    Oracle.check(partition > sentPartition, "T7: sent again: " + partition);
    Oracle.check(
        winners.containsKey(root().id() + "/" + partition), "D5: sent, and nobody made it");
    sentPartition = partition;
  }

  private StageSpec root() {
    return plan.getLast();
  }

  private void beginPublishing() {
    Oracle.check(!publishing, "T16: publishing begins twice");
    long written = winners.values().stream().filter(w -> kind(w.id) == StageKind.WRITE).count();
    int wanted = plan.get(plan.size() - 2).tasks();
    Oracle.check(written == wanted, "T16: published " + written + " of " + wanted);
    publishing = true;
  }

  private StageKind kind(TaskAttemptId id) {
    return plan.get(id.stage()).kind();
  }

  private void launch(TaskAttemptId id, ExecutorId executor) {
    String place = RowOrigins.place(id);
    Oracle.check(
        publishing == (kind(id) == StageKind.PUBLISH), "T16: launched, publishing or not: " + id);
    Oracle.check(id.plan() == number, "D13: of another plan: " + id);
    Oracle.check(launched.add(id), "launched twice in the log: " + id);
    Oracle.check(lineage.plan(id).equals(plan), "T6: of a plan that was never stored: " + id);
    Oracle.check(
        !winners.containsKey(place), "a finished task runs again: " + id + " of " + winners);
    Oracle.check(
        deaths.getOrDefault(place, 0) < OwnerLimits.EXECUTOR_DEATHS_MAX,
        "T14: runs again after " + deaths + ": " + id);
    Oracle.check(!running.containsKey(place), "two attempts at a time: " + id + " of " + running);
    running.put(place, new Running(id, executor));
  }

  private void succeed(TaskAttemptId id, boolean losable) {
    String place = RowOrigins.place(id);
    Running attempt = running.remove(place);
    Oracle.check(attempt != null && attempt.id.equals(id), "success of what does not run: " + id);
    if (attempt == null) {
      return;
    }
    var rows = lineage.of(id);
    Oracle.check(!rows.mixed(), "T7: a winner of mixed rows: " + id);
    rows.sources()
        .forEach((source, by) -> {
          Winner winner = source.equals(place) ? null : winners.get(source);
          Oracle.check(
              source.equals(place) || (winner != null && winner.id.equals(by)),
              "T7: " + id + " read " + by + ", which does not count");
        });
    Oracle.check(
        winners.put(place, new Winner(id, attempt.executor, losable)) == null,
        "two winners: " + id);
    won.add(id);
  }

  private void fail(TaskAttemptId id, Failure failure) {
    Running attempt = running.remove(RowOrigins.place(id));
    Oracle.check(attempt != null && attempt.id.equals(id), "failure of what does not run: " + id);
    switch (failure) {
      case Failure.ResourceExhausted _, Failure.Io _, Failure.FetchFailed _ ->
          failures.merge(RowOrigins.place(id), 1, Integer::sum);
      case Failure.ExecutorLost _ -> died(id);
      case Failure.InputChanged _ -> inputChanged = true;
      case Failure.Inaccessible _ -> Oracle.check(false, "T19: stored without a judgement: " + id);
      case Failure.UserError _,
          Failure.Killed _,
          Failure.LaunchRejected _,
          Failure.HolderUnreachable _ -> {}
    }
    exhausted |=
        failure instanceof Failure.ResourceExhausted
            && failures.getOrDefault(RowOrigins.place(id), 0) >= OwnerLimits.ATTEMPTS_MAX;
    if (failure instanceof Failure.FetchFailed(var producer, _) && !publishing) {
      Winner winner = winners.get(RowOrigins.place(producer));
      if (winner != null && winner.id.equals(producer)) {
        int earlier = losses.getOrDefault(producer.stage(), 0);
        if (!winner.losable
            || (reproducible(producer.stage()) && earlier >= OwnerLimits.STAGE_ATTEMPTS_MAX - 1)) {
          failures.merge(RowOrigins.place(producer), 1, Integer::sum);
        }
        lose(producer.stage(), List.of(RowOrigins.place(producer)));
      }
    }
  }

  /** A rename is not what an executor dies of. */
  private void died(TaskAttemptId id) {
    if (kind(id) != StageKind.PUBLISH) {
      deaths.merge(RowOrigins.place(id), 1, Integer::sum);
    }
  }

  private void gone(ExecutorId executor, Set<TaskAttemptId> kept) {
    running.forEach((_, attempt) -> {
      if (attempt.executor.equals(executor) && !kept.contains(attempt.id)) {
        died(attempt.id);
      }
    });
    running
        .values()
        .removeIf(attempt -> attempt.executor.equals(executor) && !kept.contains(attempt.id));
    for (StageSpec stage : publishing ? List.of(plan.getLast()) : plan) {
      var lost = new ArrayList<String>();
      winners.forEach((place, winner) -> {
        if (winner.id.stage() == stage.id()
            && winner.executor.equals(executor)
            && winner.losable
            && stage.kind() != StageKind.WRITE
            && !(stage.equals(root())
                && !stage.deterministic()
                && winner.id.partition() < sentPartition)
            && !kept.contains(winner.id)) {
          lost.add(place);
        }
      });
      if (!lost.isEmpty()) {
        lose(stage.id(), lost);
      }
    }
  }

  /**
   * Rows that will come again are lost alone, and those that only clients read; others take with
   * them all that read them.
   */
  private void lose(int stage, List<String> places) {
    losses.merge(stage, 1, Integer::sum);
    if (stage == root().id() || reproducible(stage)) {
      places.forEach(winners::remove);
      return;
    }
    BitSet affected = descendants(stage);
    winners.values().removeIf(winner -> affected.get(winner.id.stage()));
    running.values().removeIf(attempt -> affected.get(attempt.id.stage()));
  }

  private boolean reproducible(int stage) {
    StageSpec spec = plan.get(stage);
    return spec.deterministic()
        && spec.inputs().stream().map(StageEdge::producer).allMatch(this::reproducible);
  }

  private BitSet descendants(int stage) {
    var found = new BitSet();
    found.set(stage);
    for (StageSpec spec : plan) {
      if (spec.inputs().stream().anyMatch(edge -> found.get(edge.producer()))) {
        found.set(spec.id());
      }
    }
    return found;
  }
}
