package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.ClientSession;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.wire.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How jobs end that were cancelled, ran out of time or lost their executors, and what is left. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EndingJobTest {
  private static final Duration WAIT = Duration.ofMinutes(3);
  private static final long ANSWER_MS = 60_000;
  private static final long RETENTION_MS = 5_000;
  private static final long TIMEOUT_MS = 20_000;
  private static final String ENDLESS =
      "SELECT count(*) FROM range(10000000) a, range(10000000) b WHERE a.range < b.range";

  /** One call of a function, which takes seconds and does not hear an interrupt. */
  private static final String DEAF =
      "SELECT levenshtein(repeat('a', 50000 + i::INTEGER), repeat('b', 50000)) FROM range(1) t(i)";

  @TempDir static Path directory;

  private ClientCluster cluster;

  @BeforeAll
  void start() throws IOException {
    var jobs = new SchedulerConfig.Jobs(100, 100, TIMEOUT_MS);
    var config =
        new SchedulerConfig(
            "127.0.0.1", 0, "memory", List.of(directory), 30_000, RETENTION_MS, jobs);
    cluster = new ClientCluster(directory, config, config);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static StatementRequest request(
      String sql, @Nullable String key, Map<String, String> settings) {
    return new StatementRequest(
        sql, "tester", "session", key, directory.toString(), new TreeMap<>(settings));
  }

  private JobId submit(String sql, @Nullable String key) {
    return submit(request(sql, key, Map.of()));
  }

  private JobId submit(StatementRequest request) {
    if (ClientCluster.value(cluster.queries().submit(request)) instanceof Submission.Job job) {
      return job.id();
    }
    throw new AssertionError("no job: " + request.sql());
  }

  private JobSummary summary(JobId job) {
    return ClientCluster.value(cluster.queries().job(job)).summary();
  }

  private long rows(JobId job) throws IOException {
    try (ResultStream result = ClientCluster.value(cluster.queries().openResult(job, ANSWER_MS))) {
      return result.rows();
    }
  }

  private void awaitRunning() {
    await().atMost(WAIT).until(() -> cluster.runningTasks() > 0);
  }

  /** Returns the job once a task that heard the cancel has had time to stop. */
  private JobSummary cancelDeafJob() {
    await().atMost(WAIT).until(() -> cluster.runningTasks() == 0); // Those of other tests.
    JobId job = submit(DEAF, null);
    awaitRunning();
    Thread.startVirtualThread(() -> cluster.queries().cancel(job));
    return await()
        .pollDelay(Duration.ofMillis(500))
        .until(() -> summary(job), seen -> seen.stoppingTasks() == 1 || !seen.isOpen());
  }

  @Test
  void aCancelledJobIsRunningUntilItsTasksHaveStopped() {
    // A task that has not reached the function yet stops at once, which shows nothing.
    JobSummary asked =
        await().atMost(WAIT).until(this::cancelDeafJob, seen -> seen.stoppingTasks() == 1);
    JobId job = asked.id();
    assertThat(asked.state()).isEqualTo(JobState.RUNNING);
    assertThat(asked.notice()).contains("cancelled on request", "still being stopped");
    assertThat(asked.endedMs()).isNull();
    assertThat(cluster.runningTasks()).isEqualTo(1);
    assertThat(cluster.queries().openResult(job, 0)).isInstanceOf(Answer.UserFault.class);

    await().atMost(WAIT).until(() -> summary(job).state() == JobState.CANCELLED);
    assertThat(summary(job).notice()).isNull();
    assertThat(cluster.runningTasks()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "PIVOT range(100000000000000) ON range % 2, values of a PIVOT",
    "SET VARIABLE v = (SELECT max(hash(range)) FROM range(100000000000000)), value of a variable"
  })
  void aClientCancelsTheSearchForValues(String sql, String title) {
    try (var session = newSession()) {
      var answer =
          CompletableFuture.runAsync(() -> session.execute(sql), Thread::startVirtualThread);
      Callable<List<JobState>> searches =
          () ->
              cluster.jobs().stream()
                  .filter(job -> job.sql().contains(title))
                  .map(JobSummary::state)
                  .toList();
      await().atMost(WAIT).until(searches, states -> !states.isEmpty());

      session.cancel();

      assertThat(answer).failsWithin(WAIT);
      await()
          .atMost(WAIT)
          .until(searches, states -> states.stream().allMatch(JobState.CANCELLED::equals));
    }
  }

  @Test
  void aCancelDoesNotRunAStatementThatWasRefused() {
    try (var session = newSession();
        var colleague = newSession()) {
      assertThatThrownBy(() -> session.execute("DROP VIEW later")).hasMessageContaining("later");
      colleague.execute("CREATE VIEW later AS SELECT 1").close();

      session.cancel();

      assertThatCode(() -> colleague.execute("DROP VIEW later").close()).doesNotThrowAnyException();
    }
  }

  @Test
  void theServersTimeLimitHoldsForWhoSetsNone() {
    var show = request("SHOW mangonel_statement_timeout_ms", null, Map.of());
    assertThat(text(submit(show))).contains(String.valueOf(TIMEOUT_MS));
    var none = Map.of("mangonel_statement_timeout_ms", "0");
    assertThat(text(submit(request(show.sql(), null, none)))).doesNotContain("000");
    var soon = Map.of("mangonel_statement_timeout_ms", "300");
    JobId hurried = submit(request(ENDLESS, null, soon));
    assertThat(cluster.queries().openResult(hurried, ANSWER_MS).toString()).contains("300 ms");
    assertThat(cluster.queries().openResult(submit(ENDLESS, null), ANSWER_MS).toString())
        .contains("its timeout of " + TIMEOUT_MS + " ms");
  }

  /** The Arrow stream has it as plain bytes. */
  private String text(JobId job) {
    try (ResultStream result = ClientCluster.value(cluster.queries().openResult(job, ANSWER_MS))) {
      return new String(result.arrow().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aReadWhoseResultIsGoneRunsAnewUnderItsKey() throws IOException {
    String sql = "SELECT i FROM range(100000) t(i)";
    JobId first = submit(sql, "read");
    assertThat(rows(first)).isEqualTo(100_000);
    assertThat(submit(sql, "read")).isEqualTo(first);
    await().atMost(WAIT).until(() -> !submit(sql, "read").equals(first));
    JobId second = submit(sql, "read");
    assertThat(rows(second)).isEqualTo(100_000);
  }

  @Test
  void aWriteNeverRunsAgainUnderItsKey() throws IOException {
    Path target = directory.resolve("once.csv");
    String sql = "COPY (SELECT i FROM range(7) t(i)) TO '" + target + "'";
    JobId first = submit(sql, "write");
    assertThat(rows(first)).isEqualTo(1);
    Files.delete(target);
    QueryService other = cluster.queries(1); // Which does not have its plan in memory.
    await().atMost(WAIT).until(() -> ClientCluster.value(other.job(first)).stages().isEmpty());
    Answer<Submission> again = other.submit(request(sql, "write", Map.of()));
    assertThat(again.toString()).contains(first.value());
    try (ResultStream count = ClientCluster.value(other.openResult(first, ANSWER_MS))) {
      assertThat(count.columns()).containsExactly(QueryPlan.COUNT);
    }
    assertThat(submit(sql, "write")).isEqualTo(first);
    assertThat(rows(first)).isEqualTo(1);
    assertThat(target).doesNotExist();
  }

  @Test
  void aJobWithoutExecutorsSaysSo() throws IOException {
    JobId job = submit(request(ENDLESS, null, Map.of("mangonel_statement_timeout_ms", "0")));
    awaitRunning();
    cluster.stopExecutors();
    await()
        .atMost(WAIT)
        .until(() -> String.valueOf(summary(job).notice()).contains("waits for an executor"));
    assertThat(summary(job).state()).isEqualTo(JobState.RUNNING);
    for (int i = 0; i < 2; i++) {
      cluster.startExecutor(directory, i);
    }
    await().atMost(WAIT).until(() -> summary(job).notice() == null && cluster.runningTasks() > 0);
    var _ = ClientCluster.value(cluster.queries().cancel(job));
    await().until(() -> summary(job).state() == JobState.CANCELLED);
  }

  @Test
  void theWaitForAFirstExecutorEndsWithTheTimeoutOrTheClient(@TempDir Path own) throws IOException {
    var config =
        new SchedulerConfig(
            "127.0.0.1",
            0,
            "memory",
            List.of(own),
            WAIT.toMillis() * 10,
            RETENTION_MS,
            SchedulerConfig.Jobs.DEFAULTS);
    try (var alone = SchedulerServer.start(config, _ -> List.of())) {
      StatementRequest brief =
          request(ENDLESS, null, Map.of("mangonel_statement_timeout_ms", "200"));
      StatementRequest left = request(ENDLESS, null, Map.of()).until(() -> true);
      for (StatementRequest statement : List.of(brief, left)) {
        assertThat(CompletableFuture.supplyAsync(() -> alone.queries().submit(statement)))
            .succeedsWithin(WAIT)
            .isNotInstanceOf(Answer.Ok.class);
      }
    }
  }

  @Test
  void aStatementThatWasRejectedLeavesItsKeyFree() throws IOException {
    StatementRequest copy = request("COPY (FROM 'late.csv') TO 'late.parquet'", "late", Map.of());
    assertThat(cluster.queries().submit(copy)).isInstanceOf(Answer.UserFault.class);
    await()
        .atMost(WAIT)
        .until(() ->
            cluster.jobs().stream().anyMatch(job -> job.sql().equals(copy.sql()) && !job.isOpen()));
    Files.writeString(directory.resolve("late.csv"), "n\n1\n");
    assertThat(rows(submit(copy))).isEqualTo(1);
  }

  private ClientSession newSession() {
    var setup =
        new ClientSession.Setup(
            List.of(new HostPort("127.0.0.1", cluster.port())),
            directory.toString(),
            new TreeMap<>(),
            ANSWER_MS);
    return new ClientSession(setup, _ -> {});
  }
}
