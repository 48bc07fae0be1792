package io.mangonel.core.graph;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a graph does when readers miss outputs, in the exchange (rule T18) or on an executor. */
final class LostObjectsTest {
  private static final int TASKS = 40;
  private static final GraphLimits LIMITS = new GraphLimits(4, 16, 3);
  private static final ExecutorId EXECUTOR = new ExecutorId("e");
  private static final Incarnation RUN = new Incarnation("e#1");

  private final ExecutionGraph graph =
      new ExecutionGraph(
          new JobId("j"),
          List.of(
              new StageSpec(0, TASKS, List.of(), true),
              new StageSpec(1, 1, List.of(new StageEdge(0, EdgeKind.ALL)), true)),
          LIMITS);
  private String place = "s3://b/";

  private List<TaskAttemptId> winners() {
    return Stream.generate(this::succeed).limit(TASKS).toList();
  }

  @Test
  void aLostExecutorTakesNoOutputWithIt() {
    assertThat(winners()).hasSize(TASKS);
    assertThat(graph.executorGone(EXECUTOR, RUN, List.of(), "gone")).isEmpty();
    assertThat(graph.successfulTasks()).isEqualTo(TASKS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3://b/", "directory/"})
  void aWideStageOutlivesTheLossOfAllItsFiles(String emptied) {
    place = emptied;
    for (TaskAttemptId lost : winners()) {
      graph.failed(launch(), new Failure.FetchFailed(lost, "missing"));
      assertThat(succeed().partition()).isEqualTo(lost.partition());
    }
    assertThat(succeed().stage()).isOne();
    assertThat(graph.finished()).isTrue();
  }

  @Test
  void aStageOutlivesMoreExecutorsThanItHasAttempts() {
    place = "directory/";
    for (int lost = 0; lost < 3 * LIMITS.stageAttemptsMax(); lost++) {
      assertThat(winners()).hasSize(TASKS);
      assertThat(graph.executorGone(EXECUTOR, RUN, List.of(), "gone")).hasSize(1);
    }

    assertThat(winners()).allMatch(id -> id.plan() == 0);
    assertThat(succeed().stage()).isOne();
    assertThat(graph.finished()).isTrue();
  }

  @Test
  void aTaskThatKeepsLosingItsExecutorFailsTheJob() {
    place = "directory/";
    for (int lost = 0; lost < GraphLimits.RUNS_MAX; lost++) {
      assertThat(succeed().partition()).isZero();
      assertThat(graph.executorGone(EXECUTOR, RUN, List.of(), "evicted")).hasSize(1);
    }

    assertThat(graph.failure().orElseThrow().message()).contains("lost too often", "evicted");
  }

  @Test
  void aStoreThatLosesEveryAttemptFailsTheJob() {
    for (int i = 0; i < LIMITS.attemptsMax(); i++) {
      TaskAttemptId lost = i == 0 ? winners().getFirst() : succeed();
      graph.failed(launch(), new Failure.FetchFailed(lost, "missing"));
    }
    assertThat(graph.failure().orElseThrow().message()).contains("task 0 of stage 0", "missing");
  }

  @Test
  void aDiskThatLosesEveryAttemptFailsTheJob() {
    place = "directory/";
    TaskAttemptId lost = winners().getFirst();
    for (int i = 1; i < LIMITS.stageAttemptsMax() - 1 + LIMITS.attemptsMax(); i++) {
      graph.failed(launch(), new Failure.FetchFailed(lost, "missing"));
      lost = succeed();
    }
    graph.failed(launch(), new Failure.FetchFailed(lost, "missing"));

    assertThat(graph.failure().orElseThrow().message()).contains("task 0 of stage 0", "missing");
  }

  private TaskAttemptId launch() {
    return graph.launchNext(EXECUTOR, RUN, 1, new Incarnation("s"), Set::of).orElseThrow().id();
  }

  private TaskAttemptId succeed() {
    TaskAttemptId id = launch();
    var file = new OutputFile(OutputFile.ALL_PARTITIONS, place + id, 1, 1, 1);
    var output = new TaskOutput(List.of(file), Bytes.EMPTY, 1, 1);
    graph.update(new TaskStatus(id, EXECUTOR, RUN, List.of(), new TaskOutcome.Succeeded(output)));
    return id;
  }
}
