package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.cli.demo.PendingAnswer;
import io.mangonel.cli.demo.Server;
import io.mangonel.cli.demo.TaskRuns;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cluster.Rows;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.objectstore.Relay;
import io.mangonel.objectstore.TestBucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of processes over etcd keeps its outputs in MinIO (rule T18). The bucket ends up empty.
 * The demo's test does the same over RocksDB.
 */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ExchangeTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int ROWS = 1_200_000;
  private static final int GROUPS = 50_000;

  @TempDir static Path directory;
  private final List<ServerProcess> executors = new ArrayList<>();
  private final List<Path> executorLogs = new ArrayList<>();
  private TestBucket bucket;
  private LocalEtcd etcd;
  private ServerProcess scheduler;
  private HostAndPort address;
  private String table;

  /** Requests that wait in the relay until this is closed. */
  private record Held(AtomicInteger hits, CountDownLatch gate) implements AutoCloseable {
    void awaitOne() {
      await().atMost(WAIT).until(() -> hits.get() > 0);
    }

    @Override
    public void close() {
      gate.countDown();
    }
  }

  @BeforeAll
  void start() throws Exception {
    bucket = new TestBucket();
    etcd = LocalEtcd.start(EtcdProcesses.executable(), directory.resolve("etcd"));
    table = "'" + directory.resolve("rows.parquet") + "'";
    var _ =
        Rows.ofPlainDuckDb(
            "COPY (SELECT i, 'text ' || i AS t FROM range(%d) r(i)) TO %s (ROW_GROUP_SIZE 100000)"
                .formatted(ROWS, table),
            "SELECT 1");
    scheduler = ServerProcess.start("scheduler", directory, schedulerArguments(FreePorts.next()));
    address = HostAndPort.parse(Server.part(scheduler.awaitReady(), "flight="));
    startNewExecutors();
  }

  @AfterEach
  void heal() {
    bucket.relay().heal();
  }

  @AfterAll
  void stop() {
    try {
      await().atMost(WAIT).untilAsserted(() -> assertThat(bucket.keys()).isEmpty());
      assertThat(bucket.relay().requests()).noneMatch(Relay.Request::beginsUpload);
      assertThat(
              Stream.concat(executorLogs.stream(), scheduler.logs().stream())
                  .flatMap(log -> TaskRuns.lines(log).stream()))
          .noneMatch(line -> line.contains(" ERROR "));
    } finally {
      executors.forEach(ServerProcess::close);
      scheduler.close();
      etcd.close();
      bucket.close();
    }
  }

  /** It comes last, because it leaves no executor. */
  @Test
  @Order(Integer.MAX_VALUE)
  void finishedTasksAndTheResultOutliveAllServersAndTheirDisks() throws Exception {
    PendingAnswer answer;
    try (Held reads = hold("GET", "result.arrows")) {
      try (Held results = hold("PUT", "result.arrows")) {
        answer = submit(grouping());
        results.awaitOne();
        // Commits are ordered, so the earlier stages are durable once a later job is.
        cancel(submit(grouping()));
        killExecutors();
        scheduler.kill();
      }
      scheduler.startAgain(schedulerArguments(address.port()));
      startNewExecutors();
      reads.awaitOne();
      await().atMost(WAIT).until(() -> scheduler.errors().contains(answer.job() + " finished"));
      killExecutors();
      await("the shuffle files go, and the result stays")
          .atMost(WAIT)
          .until(() -> keys(answer, "parquet").isEmpty());
    }

    assertGroups(answer);
    assertThat(runs(answer).unfinishedRerun()).isPositive();
    assertThat(runs(answer).finishedRerun()).isZero();
  }

  @Test
  void smallOutputsAreUploadedButNeverDownloaded() throws IOException {
    PendingAnswer answer = submit(grouping());

    assertGroups(answer);
    assertThat(bucket.relay().requests())
        .filteredOn(request -> request.target().contains(answer.job()))
        .filteredOn(request -> request.target().contains("parquet"))
        .extracting(Relay.Request::method)
        .contains("PUT")
        .doesNotContain("GET");
  }

  @Test
  void damagedShuffleObjectsAreMadeAgain() throws IOException {
    PendingAnswer answer;
    try (Held reads = hold("GET", "parquet")) {
      // The texts make the outputs too large to travel with their statuses.
      answer = submit(grouping() + " HAVING max(md5(a.t)) > ''");
      reads.awaitOne();
      for (String key : keys(answer, "parquet")) {
        byte[] content = bucket.bytes(key);
        content[content.length / 2] ^= 1;
        bucket.put(key, content);
      }
    }

    assertGroups(answer);
    assertThat(runs(answer).finishedRerun()).isPositive();
    assertThat(scheduler.errors())
        .containsPattern(answer.job() + " gives up .* does not match its checksum");
  }

  @Test
  void aMissingPartOfARunningJobIsMadeAgain() throws IOException {
    PendingAnswer answer;
    try (Held _ = hold("PUT", "/0\\.0/1\\.")) {
      try (Held reads = hold("GET", "result.arrows")) {
        answer = submit("SELECT i, t FROM " + table);
        reads.awaitOne();
        bucket.delete(keys(answer, "/0.0/0.").getLast());
      }
      await()
          .atMost(WAIT)
          .until(() -> scheduler.errors().contains(answer.job() + " gives up the output"));
    }

    List<String> rows = answer.await(WAIT);
    assertThat(rows.size()).isEqualTo(ROWS);
    assertThat(
            IntStream.range(0, ROWS)
                .filter(i -> !rows.get(i).equals(i + " | text " + i))
                .findFirst())
        .isEmpty();
    assertThat(runs(answer).finishedRerun()).isOne();
  }

  @Test
  void aResultThatIsLostAfterItsJobGivesAnError() throws IOException {
    PendingAnswer answer;
    try (Held reads = hold("GET", "result.arrows")) {
      answer = submit("FROM range(100000)");
      reads.awaitOne();
      keys(answer, "result.arrows").forEach(bucket::delete);
    }

    assertThatThrownBy(() -> answer.await(WAIT))
        .hasStackTraceContaining("result.arrows.0 is missing");
  }

  @Test
  void tasksWaitForAStoreThatIsAway() throws IOException {
    bucket.relay().goAway();
    PendingAnswer answer = submit(grouping());
    var retrying = Pattern.compile(answer.job() + ".* is tried again");
    await()
        .atMost(WAIT)
        .until(() -> executors.stream().anyMatch(one -> retrying.matcher(one.errors()).find()));
    bucket.relay().heal();

    assertGroups(answer);
    assertThat(runs(answer).runs()).allMatch(TaskRuns.Run::succeeded);
  }

  @Test
  void aCancelStopsUploadsAndDeletesTheObjects() throws IOException {
    try (Held results = hold("PUT", "result.arrows")) {
      PendingAnswer answer = submit(grouping());
      results.awaitOne();
      assertThat(keys(answer, "parquet")).isNotEmpty();

      cancel(answer);

      await()
          .atMost(WAIT)
          .until(
              () -> keys(answer, "").isEmpty() && runs(answer).runningAt(Instant.now()).isEmpty());
    }
  }

  @Test
  void aWriteReadsTheExchangeAndKeepsItsFilesOutOfIt() throws IOException {
    Path target = directory.resolve("groups.csv");

    assertThat(submit("COPY (%s) TO '%s'".formatted(grouping(), target)).await(WAIT))
        .containsExactly("" + GROUPS);
    assertThat(Files.readAllLines(target)).hasSize(GROUPS + 1);
  }

  private String grouping() {
    return "SELECT i %% %d AS g, count(*) AS n, min(i) AS least FROM %s a JOIN %s b USING (i) GROUP BY g"
        .formatted(GROUPS, table, table);
  }

  private static void assertGroups(PendingAnswer answer) {
    assertThat(answer.await(WAIT).stream().sorted().toList())
        .isEqualTo(
            IntStream.range(0, GROUPS)
                .mapToObj(g -> g + " | " + ROWS / GROUPS + " | " + g)
                .sorted()
                .toList());
  }

  private PendingAnswer submit(String sql) throws IOException {
    return PendingAnswer.to(
        sql,
        List.of(address),
        sql.contains("JOIN") ? Map.of("mangonel_join_mode", "hash") : Map.of(),
        WAIT);
  }

  private void cancel(PendingAnswer answer) {
    var _ = SchedulerConnection.ask(List.of(address), AdminActions.JOBS_CANCEL, answer.job());
  }

  private Held hold(String method, String pattern) {
    var gate = new CountDownLatch(1);
    Predicate<String> target = Pattern.compile(pattern).asPredicate();
    return new Held(
        bucket
            .relay()
            .disturb(
                Integer.MAX_VALUE,
                request -> request.method().equals(method) && target.test(request.target()),
                new Relay.Hold(gate)),
        gate);
  }

  private List<String> keys(PendingAnswer answer, String part) {
    return bucket.keys().stream()
        .filter(key -> key.contains(answer.job()) && key.contains(part))
        .toList();
  }

  private TaskRuns runs(PendingAnswer answer) {
    return TaskRuns.read(executorLogs).of(answer.job());
  }

  /** Starts two executors on empty work directories. */
  private void startNewExecutors() throws IOException {
    for (int i = 0; i < 2; i++) {
      String name = "executor" + executorLogs.size();
      executors.add(
          ServerProcess.start(
              name,
              directory,
              arguments(
                  "executor",
                  "--schedulers=" + address,
                  "--slots=1",
                  "--threads=1",
                  "--memory=1GB",
                  "--work-dir=" + directory.resolve(name))));
      executorLogs.addAll(executors.getLast().logs());
    }
    executors.forEach(ServerProcess::awaitReady);
  }

  private void killExecutors() throws InterruptedException {
    while (!executors.isEmpty()) {
      executors.removeLast().kill();
    }
  }

  private List<String> schedulerArguments(int port) {
    return arguments(
        "scheduler",
        "--port=" + port,
        "--http-port=0",
        "--retention=5s",
        "--state=etcd:" + etcd.endpoint());
  }

  private List<String> arguments(String... own) {
    List<String> all = new ArrayList<>(List.of(own));
    all.addAll(bucket.flags());
    all.addAll(
        List.of(
            "--exchange=" + bucket.url("exchange"),
            "--data-dirs=" + directory,
            "--dir=" + directory));
    return all;
  }
}
