package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A statement that runs out of memory starts again in smaller tasks (rule D18). */
class SmallerTasksTest {
  private static final long GROUPS = 1_000;
  private static final long MEMORY_BYTES = 128L << 20;

  /** DuckDB cannot spill the 200 MB of texts that these medians hold, and no estimate knows it. */
  static final String MEDIANS =
      "SELECT k, median(lpad(i::VARCHAR, 2000, '0'))::BIGINT AS middle FROM t GROUP BY k";

  private static final String TOTALS = "SELECT count(*), sum(middle)::BIGINT FROM (%s)";

  /** Group k has the numbers k, k + 1,000 and so on up to k + 100,000. */
  private static final List<Object> EXPECTED =
      List.of(GROUPS, GROUPS * 50_000 + GROUPS * (GROUPS - 1) / 2);

  @TempDir static Path data;
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeAll
  static void write() throws SQLException {
    for (String file : List.of("t.parquet", "t.csv")) {
      PlannerFiles.execute(
          "COPY (SELECT i, i %% %s AS k FROM range(101000) r(i)) TO '%s'"
              .formatted(GROUPS, data.resolve(file)));
    }
  }

  @BeforeEach
  void start() throws IOException {
    cluster =
        new TestCluster(
            directory.resolve("work"), data, "rocksdb:" + directory.resolve("state"), 0);
    cluster.addExecutor("small", MEMORY_BYTES);
    cluster.execute("CREATE VIEW t AS FROM 't.parquet'");
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatal()).isNull();
  }

  private int widest(JobId job) {
    return cluster.queries().job(job) instanceof Answer.Ok<JobDetail>(var detail)
        ? detail.stages().stream().mapToInt(JobDetail.Stage::tasks).max().orElse(0)
        : 0;
  }

  private JobId submitAsOneTask(String sql) {
    JobId job = cluster.submit(sql, Map.of());
    assertThat(widest(job)).isOne();
    return job;
  }

  @Test
  void itFinishesWithTheViewsOfItsSubmitAndItsNextRunStartsSo() throws IOException {
    JobId first = submitAsOneTask(TOTALS.formatted(MEDIANS));
    cluster.execute("CREATE OR REPLACE VIEW t AS SELECT i + 1 AS i, k FROM 't.parquet'");
    assertThat(cluster.rows(first).values()).containsExactly(EXPECTED);
    assertThat(widest(first)).isEqualTo(16);

    cluster.execute("CREATE OR REPLACE VIEW t AS FROM 't.parquet'");
    JobId next = cluster.submit(TOTALS.formatted(MEDIANS), Map.of());
    assertThat(widest(next)).isEqualTo(16);
    assertThat(cluster.rows(next).values()).containsExactly(EXPECTED);
  }

  @Test
  void aWriteFromOneTextFileHasEachRowOnce() throws IOException {
    cluster.execute("CREATE OR REPLACE VIEW t AS FROM 't.csv'");
    JobId job = submitAsOneTask("COPY (" + MEDIANS + ") TO 'medians.parquet'");

    assertThat(cluster.rows(job).values()).containsExactly(List.of(GROUPS));
    assertThat(widest(job)).isEqualTo(16);
    assertThat(cluster.rows(TOTALS.formatted("FROM 'medians.parquet'"), Map.of()).values())
        .containsExactly(EXPECTED);
  }

  @Test
  void aWriteByPartitionsKeepsItsFewFiles() {
    JobId job =
        submitAsOneTask(
            "COPY (SELECT *, k % 2 AS half FROM ("
                + MEDIANS
                + ")) TO 'halves' (FORMAT parquet, PARTITION_BY half)");

    assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains("Out of Memory Error");
    assertThat(widest(job)).isOne();
  }

  /** The first new owner does not know the version of an executor that has left meanwhile. */
  @Test
  void newOwnersGoOnAheadOfTheSecondPlanAndAfterIt() throws IOException {
    JobId job = submitAsOneTask(TOTALS.formatted(MEDIANS));
    cluster.addExecutor("leaving", MEMORY_BYTES);
    cluster.restartSchedulerAfter(() -> cluster.stopExecutor(1));
    await().atMost(Duration.ofSeconds(60)).until(() -> widest(job) > 1);
    cluster.restartScheduler();

    assertThat(cluster.rows(job).values()).containsExactly(EXPECTED);
  }

  /** DuckDB would hold each of the 20 million rows. */
  @Test
  void aMedianOfOneGroupIsFoundByCounting() throws IOException {
    JobId job =
        submitAsOneTask("SELECT median(n) FROM (SELECT k + unnest(range(200)) AS n FROM t)");

    assertThat(cluster.rows(job).values()).containsExactly(List.of(599.0));
    assertThat(widest(job)).isEqualTo(16);
  }

  @Test
  void oneGroupThatIsTooLargeFailsWithTheMessageOfDuckDb() {
    String sql = "SELECT list(lpad(i::VARCHAR, 2000, '0'))[1] FROM t";
    JobId job = submitAsOneTask(sql);

    assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains("failed in all 4 attempts", "Out of Memory Error")
        .doesNotContain("planned again");
    submitAsOneTask(sql);
  }
}
