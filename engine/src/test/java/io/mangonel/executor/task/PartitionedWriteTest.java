package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.Sampled;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.WriteTarget;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task writes a file for each partition while it reads, and every row arrives in its own. */
class PartitionedWriteTest {
  private static final long MEMORY = 128L << 20;
  private static final long SPILL = 4L << 30;
  private static final String SUMS = "count(*), sum(hash(c0, c1, p))";

  @TempDir Path directory;

  private static StagePlan shuffle(String select, int partitions) {
    return Plans.stage(0, 1, select, Plans.hashOutput(partitions));
  }

  /** A task that hangs fails the test, and is stopped. */
  private static TaskOutput ended(TaskHarness harness, StagePlan plan, TaskAttemptId id) {
    var stop = new TaskStop();
    CompletableFuture.delayedExecutor(2, TimeUnit.MINUTES)
        .execute(() -> stop.stop(new Failure.Killed("it hangs")));
    return harness.succeed(plan, id, stop);
  }

  private static String rows(long count, int textBytes) {
    return "SELECT i AS c0, repeat('x', %s) || i AS c1 FROM range(%s) t(i)"
        .formatted(textBytes, count);
  }

  private static String firstRow(Connection connection, String select) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT q::VARCHAR FROM (" + select + ") q")) {
      assertThat(row.next()).isTrue();
      return row.getString(1);
    }
  }

  private static void assertArrived(
      TaskHarness harness, TaskOutput output, String select, int partitions) throws SQLException {
    List<Integer> numbers = output.files().stream().map(OutputFile::partition).toList();
    String files =
        output.files().stream()
            .map(file ->
                Sql.literal(harness.work.shuffle().file(file.path()).orElseThrow().toString()))
            .collect(Collectors.joining(", "));
    String written =
        "SELECT c0, c1, %s[file_index::INTEGER + 1] AS p FROM read_parquet([%s])"
            .formatted(numbers, files);
    String given =
        "SELECT *, (hash(c0) %% %s)::INTEGER AS p FROM (%s)".formatted(partitions, select);
    assertThat(numbers).doesNotHaveDuplicates();
    try (var connection = harness.engine.connectUnmeasured()) {
      assertThat(firstRow(connection, "SELECT " + SUMS + " FROM (" + written + ")"))
          .isEqualTo(firstRow(connection, "SELECT " + SUMS + " FROM (" + given + ")"));
    }
  }

  @ParameterizedTest
  @CsvSource({"2, 8, 2000000, 100", "1, 128, 6000000, 0"})
  void rowsOfMoreThanTheMemoryNeedNoSpill(int threads, int partitions, long count, int textBytes)
      throws Exception {
    try (var harness = new TaskHarness(directory, threads, MEMORY, 0)) {
      String select = rows(count, textBytes);
      TaskOutput output = harness.succeed(shuffle(select, partitions), Plans.id("j", 0, 0));

      assertArrived(harness, output, select, partitions);
    }
  }

  /** Threads, and the pipelines of a union or an outer join, begin and end while others write. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM t",
        "FROM t UNION ALL SELECT NULL, 'one' FROM range(1) UNION ALL FROM t WHERE c0 % 3 = 0",
        "SELECT a.c0, b.c1 FROM t a FULL JOIN t b ON a.c0 = b.c0 + 700000",
        "SELECT a.c0, b.c1 FROM t a JOIN t b USING (c1)",
        "SELECT if(c0 % 1000 = 0, c0, 7) AS c0, c1 FROM t",
        "SELECT c0 // 50000 AS c0, c1 FROM t"
      })
  @Sampled
  void severalThreadsLoseNoRow(String query) throws Exception {
    try (var harness = new TaskHarness(directory, 4, MEMORY, SPILL)) {
      String file = Sql.literal(harness.data.resolve("t.parquet").toString());
      try (var connection = harness.engine.connectUnmeasured()) {
        new TaskStop()
            .execute(
                connection,
                "COPY (%s) TO %s (ROW_GROUP_SIZE 20000)".formatted(rows(1_000_000, 0), file));
      }
      String select = "WITH t AS NOT MATERIALIZED (FROM " + file + ") " + query;
      int rounds = Integer.getInteger("mangonel.shuffle.rounds", Sampled.Extent.either(1, 2));
      for (int round = 0; round < rounds; round++) {
        int partitions = 6 + round * 11 % 40;
        var id = Plans.id("j" + round, 0, 0);
        assertArrived(harness, ended(harness, shuffle(select, partitions), id), select, partitions);
        harness.work.shuffle().removeJob(id.job());
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"6, 4", "16, 4", "24, 5", "64, 6", "300, 8"})
  void labelsTakeAsManyOfDuckDbsBinsAsTheyCan(int partitions, int bits) throws Exception {
    try (var harness = new TaskHarness(directory, 1, 2 * MEMORY, 0);
        var connection = harness.engine.connectUnmeasured()) {
      String select = rows(10_000, 0);
      TaskOutput output = harness.succeed(shuffle(select, partitions), Plans.id("j", 0, 0));
      List<String> labels =
          output.files().stream().map(file -> file.path().replaceAll(".*=|/[^/]*$", "")).toList();
      String bins =
          "SELECT count(DISTINCT (hash(l) >> %s) %% %s) AS n FROM unnest(%s) t(l)"
              .formatted(48 - bits, 1 << bits, labels);

      assertThat(firstRow(connection, bins))
          .isEqualTo("{'n': %s}", Math.min(partitions, 1 << bits));
      assertArrived(harness, output, select, partitions);
    }
  }

  private static StagePlan copy(TaskHarness harness, String select) {
    var target =
        new WriteTarget(
            harness.data + "/out",
            true,
            WriteTarget.IfExists.APPEND,
            harness.data.toString(),
            "parquet");
    return Plans.stage(
        0, 1, select, new StageOutput.Write(target, List.of("n", "p"), "FORMAT parquet", "p"));
  }

  /** With DuckDB's own settings, about every second one waits for ever. */
  @Test
  void aCopyByPartitionsOfAFullJoinEnds() throws Exception {
    try (var harness = new TaskHarness(directory, 4, 2L << 30, SPILL)) {
      String select =
          "SELECT b, 1 FROM range(8000000) l(a) FULL JOIN range(8000000) r(b) ON a = -b";
      for (int round = 0; round < 3; round++) {
        assertThat(ended(harness, copy(harness, select), Plans.id("j", 0, round)).rows())
            .isEqualTo(15_999_999);
      }
    }
  }

  @Test
  void aCopyByPartitionsKeepsLargeRowGroupsAfterAShuffle() throws Exception {
    try (var harness = new TaskHarness(directory, 1, MEMORY, 0);
        var connection = harness.engine.connectUnmeasured()) {
      Path file = harness.data.resolve("empty.parquet");
      new TaskStop().execute(connection, "COPY (%s) TO '%s'".formatted(rows(0, 0), file));
      // Only a stage with named inputs leaves its connection to the next.
      StagePlan first = Plans.stage(0, 1, "FROM input", Plans.hashOutput(64), Plans.scan(file, 1));
      assertThat(harness.succeed(first, Plans.id("j", 0, 0)).files()).isEmpty();
      TaskOutput output =
          harness.succeed(copy(harness, "SELECT *, 1 FROM range(100000)"), Plans.id("k", 0, 0));
      String groups =
          "SELECT num_row_groups AS n FROM parquet_file_metadata(%s)"
              .formatted(Sql.literal(output.files().getFirst().path()));

      assertThat(firstRow(connection, groups)).isEqualTo("{'n': 1}");
    }
  }

  @Test
  void aTaskThatHasBegunItsFilesStopsAndLeavesNone() throws Exception {
    try (var harness = new TaskHarness(directory, 4, 2 * MEMORY, 0)) {
      String endless = String.join(" UNION ALL ", Collections.nCopies(4, rows(1L << 40, 0)));
      for (int round = 0; round < Integer.getInteger("mangonel.shuffle.rounds", 2); round++) {
        var id = Plans.id("j", 0, round);
        var stop = new TaskStop();
        var outcome = harness.start(shuffle(endless, 8), id, stop);
        Path files = harness.work.shuffle().attemptDirectory(id);
        await()
            .atMost(Duration.ofMinutes(1))
            .ignoreExceptions()
            .untilAsserted(() -> assertThat(files).isNotEmptyDirectory());
        var cancel = new Failure.Killed("cancelled");
        stop.stop(cancel);

        assertThat(outcome.get(1, TimeUnit.MINUTES)).isEqualTo(new TaskOutcome.Failed(cancel));
        assertThat(files).doesNotExist();
      }
    }
  }
}
