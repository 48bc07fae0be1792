package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The outputs of other executors lie in one directory, for as long as their reader runs. */
final class InputLinksTest {
  private static final long BYTES = 256L << 20;
  private static final ExecutorId OTHER = new ExecutorId("other");
  private static final TaskAttemptId PRODUCER = Plans.id("j", 0, 0);
  private static final StagePlan READER =
      Plans.result("FROM input", Plans.exchange(0, EdgeKind.ALL, 1));

  @TempDir Path directory;

  @Test
  void aTaskDeletesOnlyItsOwn() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      TaskOutput made = produce(harness);
      var input = new InputLocation(PRODUCER, OTHER, made.files(), true);
      List<Runnable> deletions = new ArrayList<>();
      for (int task = 0; task < 2; task++) {
        var launch = Plans.launch(Plans.id("j", 1 + task, 0), input);
        assertThat(harness.runner.run(launch, work(harness, made), new TaskStop(), deletions::add))
            .isInstanceOf(TaskOutcome.Succeeded.class);
      }

      assertThat(harness.work.inputs().toFile().list()).hasSize(2);
      deletions.getFirst().run();
      assertThat(harness.work.inputs().toFile().list()).hasSize(1);
      deletions.getLast().run();
      assertThat(harness.work.inputs()).isEmptyDirectory();
    }
  }

  @Test
  void aTaskThatLacksOneInputDeletesTheOthers() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      TaskOutput made = produce(harness);
      var launch =
          Plans.launch(
              Plans.id("j", 1, 0),
              new InputLocation(PRODUCER, OTHER, made.files(), true),
              new InputLocation(Plans.id("j", 0, 1), OTHER, made.files(), true));

      assertThat(harness.runner.run(launch, work(harness, made), new TaskStop()))
          .isInstanceOfSatisfying(
              TaskOutcome.Failed.class,
              failed -> assertThat(failed.failure()).isInstanceOf(Failure.FetchFailed.class));
      assertThat(harness.work.inputs()).isEmptyDirectory();
    }
  }

  @Test
  void theirDirectoryIsMadeAgainAfterACleanerHasRemovedIt() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      TaskOutput made = produce(harness);
      Files.delete(harness.work.inputs());
      var launch =
          Plans.launch(Plans.id("j", 1, 0), new InputLocation(PRODUCER, OTHER, made.files(), true));

      assertThat(harness.runner.run(launch, work(harness, made), new TaskStop()))
          .isInstanceOf(TaskOutcome.Succeeded.class);
    }
  }

  private static TaskOutput produce(TaskHarness harness) {
    String sql = "SELECT 1::BIGINT AS c0, 'x' AS c1";
    return harness.succeed(Plans.stage(0, 1, sql, Plans.oneOutput()), PRODUCER);
  }

  private static TaskWork work(TaskHarness harness, TaskOutput made) {
    Bytes copy = harness.work.shuffle().exchanged(made.files().getFirst()).orElseThrow();
    return new TaskWork(READER, Map.of(), "", List.of(), "", Map.of(PRODUCER, copy));
  }
}
