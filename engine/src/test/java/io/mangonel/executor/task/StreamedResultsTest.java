package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.files.Disks;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results that have outgrown the memory. {@code MemoryLimitTest} has one that really does. */
@SuppressWarnings("NullAway.Init") // Set before each test.
final class StreamedResultsTest {
  private static final TaskAttemptId ID = Plans.id("streamed", 0, 0);

  @TempDir Path directory;
  private final TaskStop stop = new TaskStop();
  private TaskHarness harness;

  @BeforeEach
  void open() throws IOException, SQLException {
    harness = new TaskHarness(directory, 256L << 20, 1L << 30);
    stop.result().outgrow();
    assertThat(stop.result().mustRepeat(new TaskOutcome.Failed(new Failure.Killed("")))).isTrue();
  }

  @AfterEach
  void close() throws IOException, SQLException {
    harness.close();
  }

  @Test
  void theFileIsThatOfAHeldResult() {
    var plan =
        Plans.result(
            "SELECT i AS c0, md5(i::VARCHAR) AS c1 FROM range(500000) t(i) WHERE i % 3 > 0");
    TaskOutput streamed = harness.succeed(plan, ID, stop);
    TaskOutput held = harness.succeed(plan, Plans.id("held", 0, 0));

    assertThat(stop.result().streams()).isTrue();
    assertThat(streamed.rows()).isEqualTo(333_333);
    assertThat(streamed.files().getFirst().checksum())
        .isEqualTo(held.files().getFirst().checksum());
    // The connection that streamed would lose this error.
    assertThat(
            harness
                .fail(Plans.result("SELECT error('no') AS c0"), Plans.id("next", 0, 0))
                .message())
        .contains("Error: no");
  }

  /** If the first case still streams after an upgrade of the driver, all results can. */
  @ParameterizedTest
  @ValueSource(ints = {0, 5_000_000})
  void anErrorIsThatOfAHeldResult(int row) {
    var plan =
        Plans.result(
            "SELECT CASE WHEN i = %d THEN ('x' || i)::BIGINT ELSE i END AS c0 FROM range(6000000) t(i)"
                .formatted(row));
    Failure held = harness.fail(plan, Plans.id("held", 0, 0));

    assertThat(held).isInstanceOf(Failure.UserError.class);
    assertThat(harness.run(plan, ID, stop)).isEqualTo(new TaskOutcome.Failed(held));
    assertThat(stop.result().streams()).isEqualTo(row > 0);
  }

  @Test
  void aStopIsHeardWhileTheNextRowsAreSearched() throws Exception {
    var plan =
        Plans.result(
            "SELECT i AS c0 FROM range(1e15::BIGINT) t(i) WHERE i < 5000000 OR hash(i) = 1");
    var outcome = harness.start(plan, ID, stop);
    Path files = harness.work.shuffle().attemptDirectory(ID);
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(500))
        .until(
            new Callable<>() {
              private long lastBytes;

              @Override
              public Boolean call() {
                long before = lastBytes;
                lastBytes = Disks.bytesBelow(files);
                return before > 0 && before == lastBytes;
              }
            });

    var cancel = new Failure.Killed("cancelled");
    stop.stop(cancel);

    assertThat(outcome.get(30, TimeUnit.SECONDS)).isEqualTo(new TaskOutcome.Failed(cancel));
  }

  @Test
  void aQueryThatLosesItsErrorAgainIsLeftToFail() {
    ResultMode mode = stop.result();
    var lost =
        new TaskOutcome.Failed(new Failure.UserError("Invalid Input Error: Invalid result set"));
    assertThat(mode.mustRepeat(lost)).isTrue();
    assertThat(growthOf(mode)).isEqualTo(5);
    mode.outgrow();
    assertThat(mode.mustRepeat(lost)).isTrue();
    assertThat(mode.mustRepeat(lost)).isTrue();

    assertThat(growthOf(mode)).isZero();
    assertThat(mode.mustRepeat(lost)).isFalse();
  }

  private static long growthOf(ResultMode mode) {
    mode.fills(true);
    return mode.growthBytes(10) + mode.growthBytes(15);
  }
}
