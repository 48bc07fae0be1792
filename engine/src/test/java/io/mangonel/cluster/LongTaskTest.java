package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import io.mangonel.scheduler.query.Submission;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A statement that was estimated to be small is divided when its one task runs long (rule D17). */
class LongTaskTest {
  private static final int FILES = 4;

  /** One task sleeps for six seconds, which no estimate knows. */
  private static final String SLOW = "SELECT sum(id)::BIGINT FROM t WHERE sleep_ms(ms) IS NULL";

  private static final List<Object> SUM = List.of(6L);

  @TempDir Path directory;
  @TempDir Path data;
  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    for (int file = 0; file < FILES; file++) {
      write(file);
    }
    cluster =
        new TestCluster(
            directory.resolve("work"), data, "rocksdb:" + directory.resolve("state"), 2);
    cluster.execute("CREATE VIEW t AS FROM '*.parquet'");
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatal()).isNull();
  }

  private void write(int id) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var statement = connection.createStatement()) {
      statement.execute(
          "COPY (SELECT %d AS id, 1500::BIGINT AS ms) TO '%s'"
              .formatted(id, data.resolve(id + ".parquet")));
    }
  }

  private JobDetail detail(JobId job) {
    return ((Answer.Ok<JobDetail>) cluster.queries().job(job)).value();
  }

  private List<Integer> tasks(JobId job) {
    return detail(job).stages().stream().map(JobDetail.Stage::tasks).toList();
  }

  private JobId submitAsOneTask() {
    JobId job = cluster.submit(SLOW, Map.of());
    assertThat(tasks(job)).containsExactly(1);
    return job;
  }

  @Test
  void itIsDividedAndItsNextRunStartsSo() throws IOException {
    JobId first = submitAsOneTask();

    assertThat(cluster.rows(first).values()).containsExactly(SUM);
    assertThat(tasks(first)).containsExactly(FILES, 1);

    JobId next = cluster.submit(SLOW, Map.of());

    assertThat(tasks(next)).containsExactly(FILES, 1);
    assertThat(cluster.rows(next).values()).containsExactly(SUM);
  }

  @Test
  void itsNamesKeepTheirMeaning() throws IOException {
    JobId job = submitAsOneTask();
    cluster.execute("CREATE OR REPLACE VIEW t AS SELECT id + 100 AS id, ms FROM '*.parquet'");

    assertThat(cluster.rows(job).values()).containsExactly(SUM);
    assertThat(tasks(job)).containsExactly(FILES, 1);
  }

  @Test
  void aFileThatCameLaterIsNotRead() throws Exception {
    JobId job = submitAsOneTask();
    write(100);

    assertThat(cluster.rows(job).values()).containsExactly(SUM);
  }

  @Test
  void aNewOwnerGoesOnWithTheStages() throws IOException {
    JobId job = submitAsOneTask();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() ->
            cluster.queries().job(job) instanceof Answer.Ok<JobDetail>(var detail)
                && detail.stages().size() > 1
                && detail.stages().getFirst().running() > 0);
    cluster.restartScheduler();

    assertThat(cluster.rows(job).values()).containsExactly(SUM);
    assertThat(tasks(job)).containsExactly(FILES, 1);
  }

  @Test
  void explainAnalyzeShowsTheStagesThatRan() throws IOException {
    assertThat(cluster.rows("EXPLAIN ANALYZE " + SLOW, Map.of()).values())
        .asString()
        .contains("2 stages, 5 tasks", "task 3 on");
  }

  @Test
  void theJobKeepsItsTimeOfStart() throws IOException {
    JobId job = submitAsOneTask();
    Long startedMs = detail(job).summary().startedMs();

    assertThat(cluster.rows(job).values()).containsExactly(SUM);
    assertThat(tasks(job)).containsExactly(FILES, 1);
    assertThat(detail(job).summary().startedMs()).isNotNull().isEqualTo(startedMs);
  }

  /** A planner that tried the filter on its sample would be done only when the task is. */
  @Test
  void thePlannerDoesNotRunTheSlowFilter() throws IOException {
    JobId job = cluster.submit("SELECT id FROM t WHERE sleep_ms(ms) IS NULL ORDER BY id", Map.of());

    assertThat(cluster.rows(job).values())
        .containsExactly(List.of(0), List.of(1), List.of(2), List.of(3));
    assertThat(tasks(job)).containsExactly(FILES, 1);
  }

  @Test
  void anErrorQuotesTheStatementWithoutItsValues() {
    String sql = "SELECT sum(id), max((id || ?)::INTEGER) FROM t WHERE sleep_ms(ms + 3000) IS NULL";
    var submitted =
        cluster.queries().submit(cluster.request(sql, Map.of()).withValues(List.of("'x'")));
    JobId job = ((Submission.Job) ((Answer.Ok<Submission>) submitted).value()).id();

    assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains("Conversion Error", "(id || ?)::INTEGER");
    assertThat(tasks(job)).containsExactly(FILES, 1);
  }
}
