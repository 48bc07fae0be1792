package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.TaskRuns;
import io.mangonel.cluster.SlowStatement;
import io.mangonel.process.ProcessCluster.Setup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code mangonel sql} as a process, while its scheduler is away, and when it is interrupted. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientProcessTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int INTERRUPTED = 130;

  /**
   * A light read, which runs ahead of the store (rule D12), is in it long before its task has run
   * for so long.
   */
  private static final Duration STORED = Duration.ofSeconds(1);

  @TempDir static Path directory;
  private @Nullable ProcessCluster cluster;
  private int clients;

  @BeforeAll
  void start() throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    cluster = new ProcessCluster(directory, data, new Setup(1, 1, "push"));
  }

  @AfterAll
  void stop() {
    cluster().close();
  }

  private ProcessCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  private MangonelProcess mangonel(String... arguments) throws IOException {
    Path files = Files.createDirectory(directory.resolve("client-" + clients++));
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--url", cluster().address().toString()));
    return MangonelProcess.start(directory, files, all);
  }

  private static int exitCode(MangonelProcess process) throws InterruptedException {
    assertThat(process.process().waitFor(WAIT.toSeconds(), TimeUnit.SECONDS))
        .as(process.errors())
        .isTrue();
    return process.process().exitValue();
  }

  private List<JsonNode> jobs(String sql) {
    List<JsonNode> found = new ArrayList<>();
    AdminReports.read(SchedulerConnection.listJobs(List.of(cluster().address())))
        .forEach(job -> {
          if (job.path("sql").asText().equals(sql)) {
            found.add(job);
          }
        });
    return found;
  }

  /** The job's id, once a task of it runs and the job would survive its scheduler. */
  private String awaitRunning(String sql) {
    await()
        .atMost(WAIT)
        .until(() ->
            jobs(sql).stream()
                .map(job -> job.path("id").asText())
                .anyMatch(id ->
                    TaskRuns.read(cluster().executorLogs()).of(id).runs().stream()
                        .anyMatch(run -> hasRunFor(run, STORED))));
    return jobs(sql).getFirst().path("id").asText();
  }

  private static boolean hasRunFor(TaskRuns.Run run, Duration time) {
    return run.startedAt().plus(time).isBefore(Instant.now());
  }

  @Test
  void aClientGetsItsAnswerAlthoughItsSchedulerIsKilledAndStaysAwayForAWhile() throws Exception {
    String statement = SlowStatement.of("killed", 8);
    try (MangonelProcess sql = mangonel("sql", "-c", statement, "--format", "csv")) {
      String job = awaitRunning(statement);
      cluster().scheduler().kill();
      await().atMost(WAIT).until(() -> sql.errors().contains("does not answer"));
      cluster().startSchedulerAgain();

      assertThat(exitCode(sql)).as(sql.errors()).isZero();
      assertThat(sql.output().lines()).hasSize(2).first().isEqualTo("n,name");
      assertThat(sql.errors().lines()).as("one line for a person").hasSize(1);
      assertThat(jobs(statement)).hasSize(1);
      assertThat(TaskRuns.read(cluster().executorLogs()).of(job).runs()).hasSize(1);
    }
  }

  @Test
  void aClientGetsItsAnswerWhenItsSchedulerIsAskedToEndAndStartsAgain() throws Exception {
    String statement = SlowStatement.of("asked to end", 8);
    try (MangonelProcess sql = mangonel("sql", "-c", statement, "--format", "csv")) {
      String job = awaitRunning(statement);
      cluster().scheduler().terminate();
      assertThat(sql.process().isAlive()).as(sql.errors()).isTrue();
      cluster().startSchedulerAgain();

      assertThat(exitCode(sql)).as(sql.errors()).isZero();
      assertThat(sql.output().lines()).hasSize(2);
      assertThat(jobs(statement)).hasSize(1);
      assertThat(TaskRuns.read(cluster().executorLogs()).of(job).runs()).hasSize(1);
    }
  }

  @Test
  void aClientThatMayNotWaitSaysThatItsSchedulerIsAway() throws Exception {
    String statement = "COPY (" + SlowStatement.of("cancelled", 600) + ") TO 'data/late.csv'";
    try (MangonelProcess sql = mangonel("sql", "-c", statement, "--retry-ms", "0")) {
      awaitRunning(statement);
      cluster().scheduler().kill();
      try {
        assertThat(exitCode(sql)).isEqualTo(1);
        assertThat(sql.errors().lines())
            .singleElement()
            .asString()
            .contains("no scheduler answers", "the write may go on");
      } finally {
        cluster().startSchedulerAgain();
      }
    }
    try (MangonelProcess cancel = mangonel("jobs", "cancel", awaitRunning(statement))) {
      assertThat(exitCode(cancel)).as(cancel.errors()).isZero();
      assertThat(cancel.output()).containsAnyOf("is CANCELLED", "will be cancelled");
    }
    await()
        .atMost(WAIT)
        .until(() -> jobs(statement).getFirst().path("state").asText().equals("CANCELLED"));
  }

  @Test
  void anInterruptedClientCancelsItsJobAndTheSlotComesBack() throws Exception {
    String statement = SlowStatement.of("interrupted", 600);
    try (MangonelProcess sql = mangonel("sql", "-c", statement)) {
      awaitRunning(statement);
      String pid = String.valueOf(sql.process().pid());
      assertThat(new ProcessBuilder("kill", "-INT", pid).start().waitFor()).isZero();

      assertThat(exitCode(sql)).isEqualTo(INTERRUPTED);
      assertThat(sql.errors()).doesNotContain("Exception");
      await()
          .atMost(WAIT)
          .until(() -> jobs(statement).getFirst().path("state").asText().equals("CANCELLED"));
    }
    try (MangonelProcess next = mangonel("sql", "-c", "SELECT 42 AS n", "--format", "csv")) {
      assertThat(exitCode(next)).as(next.errors()).isZero();
      assertThat(next.output()).isEqualTo("n\n42\n");
    }
  }

  @Test
  void aStatementThatTakesTooLongFailsWithOneLine() throws Exception {
    String statement = SlowStatement.of("timed out", 600);
    try (MangonelProcess sql = mangonel("sql", "-c", statement, "--timeout", "300ms")) {
      assertThat(exitCode(sql)).isEqualTo(1);
      assertThat(sql.errors().lines()).singleElement().asString().contains("timeout of 300 ms");
    }
  }

  @Test
  void commandsThatStartWhileTheSchedulerIsDownWaitForIt() throws Exception {
    cluster().scheduler().kill();
    try (MangonelProcess sql = mangonel("sql", "-c", "SELECT 7 AS n", "--format", "csv");
        MangonelProcess jobs = mangonel("jobs", "list")) {
      try {
        await()
            .atMost(WAIT)
            .until(() ->
                sql.errors().contains("trying again") && jobs.errors().contains("trying again"));
      } finally {
        cluster().startSchedulerAgain();
      }
      assertThat(exitCode(sql)).as(sql.errors()).isZero();
      assertThat(sql.output()).isEqualTo("n\n7\n");
      assertThat(exitCode(jobs)).as(jobs.errors()).isZero();
    }
  }

  @Test
  void otherPeoplesTextIsShownAsText() throws Exception {
    String statement = "SELECT error('\033[2J\233' || i) FROM range(1) t(i)";
    String shown = "\\x1B[2J\\x9B";
    Path file = Files.writeString(directory.resolve("escapes.sql"), statement);
    try (MangonelProcess sql = mangonel("sql", "-f", file.toString())) {
      assertThat(exitCode(sql)).isEqualTo(1);
      assertThat(sql.errors()).contains(shown).doesNotContain("\033", "\233");
    }
    String id = jobs(statement).getFirst().path("id").asText();
    for (String command : List.of("jobs list", "jobs show " + id, "jobs list --format json")) {
      try (MangonelProcess jobs = mangonel(command.split(" "))) {
        assertThat(exitCode(jobs)).isZero();
        assertThat(jobs.output())
            .contains(command.endsWith("json") ? "\\u001B[2J\\u009B" : shown)
            .doesNotContain("\033", "\233");
      }
    }
  }
}
