package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.Failure;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The watch is told that the machine has far less memory than this process and its files hold. */
@EnabledOnOs(OS.LINUX)
class TaskWatchTest {
  private final AtomicBoolean decoderStopped = new AtomicBoolean();
  private TaskWatch watch = watch(1 << 20, 0);

  private TaskWatch watch(long allBytes, long filesBytes) {
    var means = new TaskWatch.Means(_ -> filesBytes, () -> decoderStopped.set(true), () -> {});
    return new TaskWatch(2_000, allBytes, means);
  }

  private Failure reasonToStop() throws SQLException {
    var task = new TaskStop();
    try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
        var _ = task.statement(connection)) {
      watch.add(task);
      return await().until(task::reason, Optional::isPresent).orElseThrow();
    } finally {
      task.end();
      watch.remove(task, false);
    }
  }

  @Test
  void aTaskWithoutAStatementGoesOn() throws SQLException {
    var publishing = new TaskStop();
    watch.add(publishing);

    assertThat(reasonToStop().message()).startsWith("Out of Memory Error").contains("--memory");
    assertThat(publishing.reason()).isEmpty();
    assertThat(decoderStopped).isTrue();
    watch.remove(publishing, false);
  }

  @Test
  void noFurtherTaskIsStoppedForMemoryThatNoStopFrees() throws SQLException {
    assertThat(reasonToStop()).isInstanceOf(Failure.ResourceExhausted.class);
    assertThat(reasonToStop()).isInstanceOf(Failure.ResourceExhausted.class);
    assertThat(reasonToStop().message()).isEqualTo("a task ran longer than 2 seconds");
  }

  @Test
  void filesThatFillTheMemoryAreAFullDiskAndStopAllButPublishing() throws SQLException {
    watch = watch(1L << 40, 1L << 40);
    var publishing = new TaskStop();
    var fetching = new TaskStop();
    watch.publishes(publishing);
    watch.add(publishing);
    watch.add(fetching);

    assertThat(reasonToStop())
        .matches(FailureClassifier::isFullDisk)
        .asString()
        .contains("tmpfs", "Put it on a disk");
    await().until(fetching::reason, Optional::isPresent);
    assertThat(publishing.reason()).isEmpty();
    fetching.end();
    watch.remove(fetching, false);
    watch.remove(publishing, false);
  }
}
