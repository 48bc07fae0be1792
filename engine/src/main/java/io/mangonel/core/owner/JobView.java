package io.mangonel.core.owner;

import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a job's state for display, which is safe to hand to another thread.
 *
 * @param stages the stages, of which there are none before the job is planned
 */
public record JobView(Line line, List<StageView> stages) {
  private static final long MS_PER_SECOND = 1_000;

  /** The notice of a job that is in line because its shuffles have no room (rule D9). */
  public static final String WITHOUT_SHUFFLE_ROOM =
      "it waits for other jobs to end, because their wide shuffles"
          + " take their share of the scheduler's heap or store";

  public JobView {
    stages = List.copyOf(stages);
  }

  public long epoch() {
    return line.epoch();
  }

  /** Returns the job's end, or null until that is durable. */
  public @Nullable TerminalRecord end() {
    return line.end();
  }

  /**
   * A job without its tasks.
   *
   * @param plannedAtMs when its plan was made; 0 before
   * @param tasks the number of tasks in all stages, or 0 before the job is planned
   * @param successfulTasks the number of tasks that have a winner
   * @param end the job's end, or null until that is durable
   * @param stopping the number of tasks that still run after a failure or a cancel. A cancelled job
   *     stays in {@link Phase#RUNNING} until there are none
   * @param notice a remark for the user about a job that is still active, or null
   */
  public record Line(
      JobId job,
      Phase phase,
      long epoch,
      JobRequest request,
      long plannedAtMs,
      int tasks,
      int successfulTasks,
      @Nullable TerminalRecord end,
      int stopping,
      @Nullable String notice) {}

  static String stopping(TerminalRecord end, int tasks) {
    String why =
        switch (end) {
          case TerminalRecord.Finished _ -> "it has ended";
          case TerminalRecord.Failed(var message, boolean _, long _) -> "it failed: " + message;
          case TerminalRecord.Cancelled(var reason, long _) -> "it was cancelled: " + reason;
        };
    return why + "; tasks that are still being stopped: " + tasks;
  }

  /**
   * @param waitMs how long the job may wait before it fails, or 0 for no limit
   */
  static String withoutExecutor(long waitMs) {
    String fails = "; the job fails if none appears within " + waitMs / MS_PER_SECOND + " s";
    return "it waits for an executor, because none is reachable" + (waitMs == 0 ? "" : fails);
  }

  /** The stages of a graph. */
  public static List<StageView> stagesOf(ExecutionGraph graph) {
    var stages = new ArrayList<StageView>();
    for (int stage = 0; stage < graph.stageCount(); stage++) {
      stages.add(stageView(graph, stage));
    }
    return stages;
  }

  /** The stages of a job as the store has it; none when it was never planned, or is damaged. */
  public static List<StageView> stagesOf(StoredJob stored) {
    return graphOf(stored).map(JobView::stagesOf).orElse(List.of());
  }

  /** Replays a stored job. It has no graph if it was never planned, or is damaged. */
  public static Optional<ExecutionGraph> graphOf(StoredJob stored) {
    try {
      return Optional.ofNullable(stored.plan())
          .map(plan -> Takeover.graph(stored, plan, OwnerLimits.DEFAULTS));
    } catch (UnreadableRecordException damaged) {
      return Optional.empty();
    }
  }

  private static StageView stageView(ExecutionGraph graph, int stage) {
    var tasks = new ArrayList<TaskView>();
    for (int partition = 0; partition < graph.spec(stage).tasks(); partition++) {
      int failures = graph.failures(stage, partition);
      var winner = graph.winner(stage, partition);
      var running = graph.runningTask(stage, partition);
      if (winner.isPresent()) {
        var won = winner.get();
        tasks.add(
            new TaskView(
                partition,
                "SUCCESSFUL",
                won.id(),
                won.executor(),
                failures,
                won.output().rows(),
                won.output().bytes()));
      } else {
        tasks.add(
            new TaskView(
                partition,
                running.isPresent() ? "RUNNING" : "PENDING",
                running.map(ExecutionGraph.RunningTask::id).orElse(null),
                running.map(ExecutionGraph.RunningTask::executor).orElse(null),
                failures,
                0,
                0));
      }
    }
    return new StageView(
        graph.plan(), stage, graph.state(stage).name(), graph.stageAttempt(stage), tasks);
  }

  public enum Phase {
    PLANNING,
    /** The job is planned and waits in line, for a place or for room for its shuffles. */
    QUEUED,
    RUNNING,
    /**
     * The written files are getting their final names, and the job cannot be cancelled (rule T16).
     */
    PUBLISHING,
    FINISHED,
    FAILED,
    CANCELLED
  }

  /**
   * @param state one of UNRESOLVED, RESOLVED, RUNNING, SUCCESSFUL, FAILED
   */
  public record StageView(int plan, int id, String state, int attempt, List<TaskView> tasks) {
    public StageView {
      tasks = List.copyOf(tasks);
    }
  }

  /**
   * @param state one of PENDING, RUNNING, SUCCESSFUL
   * @param attempt the running or winning attempt, or null
   * @param executor where it runs or ran, or null
   * @param failures attempts that failed, or were lost with their executor
   * @param rows the winner's rows, or 0 without a winner; the same holds for {@code bytes}
   */
  public record TaskView(
      int partition,
      String state,
      @Nullable TaskAttemptId attempt,
      @Nullable ExecutorId executor,
      int failures,
      long rows,
      long bytes) {}
}
