package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.WriteTarget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file system that answers no more, as a network share whose server is gone. */
final class HungDiskTest {
  private static final long PATIENCE_S = 60;

  @TempDir Path directory;

  @Test
  void publishingEndsWithinItsBoundAndIsDoneByALaterTry() throws Exception {
    try (var harness = harness(500);
        var disk = SmallDisk.mountImage(harness.data.resolve("disk"), directory.resolve("d"), 8)) {
      Path staged = stage(disk);
      disk.freeze();
      Failure failure;
      try {
        failure = harness.fail(publishing(disk), Plans.id("j", 1, 0), written(staged));
      } finally {
        disk.thaw();
      }
      assertThat(failure).isInstanceOf(Failure.Io.class);
      assertThat(failure.message()).contains("rows.csv", "has not answered for");

      // The first try may go on meanwhile: either has renamed the file.
      // A busy disk can miss the short bound without being frozen.
      var second = new TaskAttemptId(new JobId("j"), 1, 0, 0, 1, Plans.SCHEDULER, 1);
      TaskOutcome later =
          await()
              .until(
                  () -> harness.run(publishing(disk), second, new TaskStop(), written(staged)),
                  outcome -> !outcome.toString().contains("has not answered for"));
      assertThat(later).isInstanceOf(TaskOutcome.Succeeded.class);
      assertThat(disk.path().resolve("rows.csv")).hasContent("1,x");
    }
  }

  @Test
  void publishingStopsWhenItIsTold() throws Exception {
    try (var harness = harness(PATIENCE_S * 2_000);
        var disk = SmallDisk.mountImage(harness.data.resolve("disk"), directory.resolve("d"), 8)) {
      Path staged = stage(disk);
      var stop = new TaskStop();
      var killed = new Failure.Killed("the executor ends");
      disk.freeze();
      try {
        var running = harness.start(publishing(disk), Plans.id("j", 1, 0), stop, written(staged));
        stop.stop(killed);
        assertThat(running.get(PATIENCE_S, TimeUnit.SECONDS))
            .isEqualTo(new TaskOutcome.Failed(killed));
      } finally {
        disk.thaw();
      }
    }
  }

  private TaskHarness harness(long publishMs) throws Exception {
    return new TaskHarness(
        directory, 1, 256L << 20, 64L << 20, TaskLimits.DEFAULTS.withPublishMs(publishMs));
  }

  private static Path stage(SmallDisk disk) throws Exception {
    Path attempt = Files.createDirectories(disk.path().resolve(".mangonel-j/0.0"));
    return Files.writeString(attempt.resolve("rows"), "1,x");
  }

  private static InputLocation written(Path staged) {
    var file =
        new OutputFile(OutputFile.ALL_PARTITIONS, staged.toString(), 1, 3, OutputFile.NO_CHECKSUM);
    return new InputLocation(Plans.id("j", 0, 0), new ExecutorId("e2"), List.of(file));
  }

  private static StagePlan publishing(SmallDisk disk) {
    String parent = disk.path().toString();
    var target =
        new WriteTarget(parent + "/rows.csv", false, WriteTarget.IfExists.OVERWRITE, parent, "csv");
    return Plans.stage(
        1, 1, "", new StageOutput.Publish(target), Plans.exchange(0, EdgeKind.ALL, 1));
  }
}
