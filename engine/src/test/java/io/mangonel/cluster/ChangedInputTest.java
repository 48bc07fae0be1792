package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import io.mangonel.scheduler.query.ResultStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job whose files change between its plan and its tasks is planned again (rule D13). */
class ChangedInputTest {
  private static final Map<String, String> HASH = Map.of("mangonel_join_mode", "hash");
  private static final Duration WAIT = Duration.ofSeconds(60);

  @TempDir Path directory;
  @TempDir Path data;
  private TestCluster cluster;

  /** These jobs hold both slots, so that later jobs are planned and do not run. */
  private List<JobId> blockers;

  @BeforeEach
  void start() throws Exception {
    write("a", "FROM range(10) t(id)");
    write("b", "FROM range(10) t(id)");
    cluster =
        new TestCluster(
            directory.resolve("work"), data, "rocksdb:" + directory.resolve("state"), 1);
    blockers = List.of(block(), block());
  }

  private JobId block() {
    JobId job =
        cluster.submit("COPY (" + SlowStatement.of("block", 600) + ") TO 'never.csv'", Map.of());
    await()
        .atMost(WAIT)
        .until(() ->
            cluster.queries().job(job) instanceof Answer.Ok<JobDetail>(var detail)
                && detail.stages().getFirst().running() > 0);
    return job;
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatal()).isNull();
  }

  private void release() {
    blockers.forEach(cluster.queries()::cancel);
  }

  private void write(String name, String query) throws SQLException {
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var statement = connection.createStatement()) {
      statement.execute("COPY (" + query + ") TO '" + data.resolve(name + ".parquet") + "'");
    }
  }

  @Test
  void readsAndWritesUseTheNewFilesAfterARestart() throws Exception {
    JobId read = cluster.submit("SELECT count(id) FROM '*.parquet'", HASH);
    JobId copy =
        cluster.submit("COPY (FROM '*.parquet') TO 'out' (FORMAT csv, PER_THREAD_OUTPUT)", HASH);
    write("b", "FROM range(500) t(id)");
    write("c", "FROM range(3) t(id)");
    cluster.restartScheduler();
    release();
    assertThat(cluster.rows(read).values()).containsExactly(List.of(513L));
    assertThat(cluster.rows(copy).values()).containsExactly(List.of(513L));
    assertThat(cluster.rows("SELECT count(*) FROM 'out/*.csv'", Map.of()).values())
        .containsExactly(List.of(513L));
    await().atMost(WAIT).until(() -> !Files.exists(data.resolve(".mangonel-" + copy)));

    cluster.restartScheduler();
    assertThat(cluster.rows(read).values()).containsExactly(List.of(513L));
  }

  @Test
  void theNewPlanKeepsTheMeaningOfItsViews() throws Exception {
    cluster.execute("CREATE VIEW replaced AS FROM '*.parquet'");
    cluster.execute("CREATE VIEW dropped AS FROM '*.parquet'");
    JobId copy = cluster.submit("COPY (FROM replaced) TO 'out.csv'", HASH);
    JobId read = cluster.submit("SELECT count(id) FROM dropped", HASH);
    cluster.execute("CREATE OR REPLACE VIEW replaced AS SELECT 'x' AS other FROM 'b.parquet'");
    cluster.execute("DROP VIEW dropped");
    write("a", "FROM range(500) t(id)");
    release();

    assertThat(cluster.rows(copy).values()).containsExactly(List.of(510L));
    assertThat(Files.readString(data.resolve("out.csv"))).startsWith("id\n0\n");
    assertThat(cluster.rows(read).values()).containsExactly(List.of(510L));
  }

  /** A plan of this size is stored compressed. */
  @Test
  void aNewOwnerReadsAndReplacesThePlanOfManyFiles() throws Exception {
    for (int i = 0; i < 1_200; i++) {
      Files.createLink(data.resolve("c".repeat(100) + i + ".parquet"), data.resolve("a.parquet"));
    }
    JobId read = cluster.submit("SELECT count(id) FROM '*.parquet'", HASH);
    Files.delete(data.resolve("b.parquet"));
    cluster.restartScheduler();
    release();
    assertThat(cluster.rows(read).values()).containsExactly(List.of(12_010L));
  }

  @Test
  void aWaitingClientGetsAllPartsOfTheNewPlan() throws Exception {
    // A smaller job would get a lane beside the blockers, and send rows.
    write("a", "SELECT 1::BIGINT AS id FROM range(20000000)");
    JobId read = cluster.submit("SELECT id FROM '*.parquet'", HASH);
    var rows = new FutureTask<>(() -> count(read));
    Thread.ofVirtual().start(rows);
    write("a", "FROM range(7) t(id)");
    release();
    assertThat(rows.get()).isEqualTo(17);
  }

  private int count(JobId job) throws IOException {
    try (var call = cluster.queries().clientCall()) {
      var answer = cluster.queries().awaitResult(job, call, TestCluster.ANSWER_WAIT_MS);
      try (ResultStream rows = ((Answer.Ok<Optional<ResultStream>>) answer).value().orElseThrow()) {
        return Rows.of(List.of("id"), rows.arrow()).values().size();
      }
    }
  }

  @Test
  void theErrorNamesTheFileIfNoEqualPlanCanBeMade() throws Exception {
    JobId retyped = cluster.submit("SELECT max(id) FROM '*.parquet'", HASH);
    JobId deleted = cluster.submit("COPY (FROM 'b.parquet') TO 'b.csv'", HASH);
    write("a", "SELECT 'x' AS id");
    Files.delete(data.resolve("b.parquet"));
    release();
    assertThat(cluster.queries().openResult(retyped, TestCluster.ANSWER_WAIT_MS))
        .isInstanceOf(Answer.Retryable.class)
        .asString()
        .contains("input file " + data, "other columns");
    assertThat(cluster.queries().openResult(deleted, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains("b.parquet is gone", "No files found");
  }

  @Test
  void aFileThatIsWrittenAnewIsReadWhenItIsComplete() throws Exception {
    Path file = Files.writeString(data.resolve("export.csv"), "id\n5\n6\n");
    JobId read = cluster.submit("SELECT count(*) FROM 'export.csv'", HASH);
    Files.writeString(file, "id\n1\n");
    release();
    await()
        .atMost(WAIT)
        .pollInterval(Duration.ofMillis(30))
        .until(() ->
            Files.readAllLines(Files.writeString(file, "1\n", StandardOpenOption.APPEND)).size()
                > 50);

    assertThat(cluster.rows(read).values()).containsExactly(List.of(50L));
  }
}
