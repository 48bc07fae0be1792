package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.executor.task.SmallDisk;
import io.mangonel.scheduler.cluster.LostClients;
import io.mangonel.scheduler.cluster.Members;
import io.mangonel.scheduler.cluster.Reattachment;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.RocksDbStateBackend;
import io.mangonel.wire.Channels;
import io.mangonel.wire.peer.PeerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a COPY when something else happens (rule T16). */
class CopyTest {
  private static final Duration WAIT = Duration.ofSeconds(90);

  private static final String LONG = SlowStatement.of("long", 2);

  /** To be cancelled. */
  private static final String ENDLESS = SlowStatement.of("endless", 600);

  @TempDir Path directory;
  private Path data;

  @BeforeEach
  void makeData() throws IOException {
    data = Files.createDirectories(directory.resolve("data"));
  }

  private TestCluster cluster() throws IOException {
    return new TestCluster(
        directory.resolve("work"), data, "rocksdb:" + directory.resolve("state"), 1);
  }

  /**
   * Two slots: when all is written, both are taken, so nothing is renamed while the job is
   * cancelled and its scheduler starts again.
   */
  @Test
  void publishingSurvivesARestartAndCannotBeCancelled() throws IOException {
    try (var cluster = cluster()) {
      JobId copy =
          cluster.submit("COPY (" + SlowStatement.of("long", 6) + ") TO 'n.parquet'", Map.of());
      JobId first = cluster.submit(ENDLESS, Map.of());
      JobId second = cluster.submit(ENDLESS, Map.of());
      await().atMost(WAIT).until(() -> written(cluster, copy));

      cluster.queries().cancel(copy);
      cluster.restartScheduler();
      cluster.queries().cancel(copy);

      assertThat(written(cluster, copy)).as("nothing runs again").isTrue();
      assertThat(data.resolve("n.parquet")).doesNotExist();
      cluster.queries().cancel(first);
      cluster.queries().cancel(second);
      assertThat(cluster.rows(copy).values()).containsExactly(List.of(1L));
      cluster
          .rows("FROM 'n.parquet'", Map.of())
          .assertSameAs(cluster.rows(SlowStatement.answer("long"), Map.of()));
      assertThat(files()).containsExactly("n.parquet");
      assertThat(cluster.fatal()).isNull();
    }
  }

  @Test
  void anExecutorThatEndsWhileItWritesLeavesNothing() throws IOException {
    try (var cluster = cluster()) {
      JobId copy =
          cluster.submit("COPY (" + LONG + ") TO 'dir' (FORMAT csv, PER_THREAD_OUTPUT)", Map.of());
      await().atMost(WAIT).until(() -> files().stream().anyMatch(name -> name.contains(".mang")));

      cluster.restartExecutor("e0");

      assertThat(cluster.rows(copy).values()).containsExactly(List.of(1L));
      assertThat(files()).containsExactly("dir/" + copy + "-00000.csv");
      assertThat(cluster.fatal()).isNull();
    }
  }

  /** The two endless jobs take the slots that the publishing needs. */
  @Test
  void noGlobReadsFilesThatAreNotPublished() throws IOException {
    try (var cluster = cluster()) {
      cluster.rows(
          "COPY (SELECT 1 AS n, 1 AS k) TO 'old' (FORMAT parquet, PARTITION_BY k)", Map.of());
      String rows = "SELECT 2 AS n, 2 AS k, * FROM (" + SlowStatement.of("long", 8) + ")";
      JobId copy =
          cluster.submit("COPY (" + rows + ") TO 'new' (FORMAT parquet, PARTITION_BY k)", Map.of());
      List<JobId> endless =
          List.of(cluster.submit(ENDLESS, Map.of()), cluster.submit(ENDLESS, Map.of()));
      await().atMost(WAIT).until(() -> written(cluster, copy));

      assertThat(files())
          .filteredOn(name -> name.contains(".mang"))
          .anyMatch(name -> name.contains("/k=2/"))
          .noneMatch(name -> name.endsWith(".parquet"));
      for (String glob : List.of("**", "**/*.parquet")) {
        assertThat(cluster.rows("SELECT n FROM read_parquet('" + glob + "')", Map.of()).values())
            .containsExactly(List.of(1));
      }
      endless.forEach(cluster.queries()::cancel);
      assertThat(cluster.rows(copy).values()).containsExactly(List.of(1L));
    }
  }

  @Test
  void aStatementThatRunsWholeDoesNotReadWhatAWriteHasLeft() throws IOException {
    Files.writeString(Files.createDirectory(data.resolve("t")).resolve("a.csv"), "n\n1\n");
    Path left = Files.createDirectories(data.resolve(".mangonel-j/0.0"));
    Files.writeString(left.resolve("rows"), "n\n2\n");
    String sql =
        "SELECT n FROM read_csv('**') WHERE (SELECT count(*) FROM (DESCRIBE SELECT 1)) = 1";
    try (var cluster = cluster()) {
      assertThat(cluster.queries().submit(cluster.request("EXPLAIN " + sql, Map.of())))
          .asString()
          .contains("whole");
      assertThat(cluster.rows(sql, Map.of()).values()).containsExactly(List.of(1L));
    }
  }

  @Test
  void aGlobOfParquetWithoutAnEndingDoesNotReadWhatAWriteHasLeft() throws Exception {
    Path day = Files.createDirectories(data.resolve("day=1"));
    Path left = Files.createDirectories(data.resolve(".mangonel-j/0.0"));
    Rows.ofPlainDuckDb(
        "COPY (SELECT 7 AS n) TO '%s/a.parquet'; COPY (SELECT 8 AS n) TO '%s/rows' (FORMAT parquet)"
            .formatted(day, left),
        "SELECT 1");
    try (var cluster = cluster()) {
      for (String filter : List.of("true", "(SELECT count(*) FROM (DESCRIBE SELECT 1)) = 1")) {
        assertThat(cluster.rows("FROM read_parquet('**') WHERE " + filter, Map.of()).values())
            .hasToString("[[7, 1]]");
      }
      cluster.execute("CREATE VIEW v AS FROM read_parquet('*/*')");
      assertThat(cluster.rows("SELECT n, file_index FROM read_parquet('**')", Map.of()).values())
          .hasToString("[[7, 0]]");

      Files.copy(day.resolve("a.parquet"), day.resolve("b.parquet"));

      assertThat(cluster.rows("FROM v", Map.of()).values()).hasSize(2);
      assertThat(cluster.rows("SELECT (SELECT count(*) FROM read_parquet('**'))", Map.of()).names())
          .containsExactly("(SELECT count_star() FROM read_parquet('" + data + "/**'))");
    }
  }

  @Test
  void aKeyThatNoCommitCouldHoldNamesOneJob() throws IOException {
    try (var cluster = cluster()) {
      String copy = "COPY (SELECT 1) TO 'n.csv'";
      String key = "/".repeat(400_000);
      JobId job = cluster.submit(copy, Map.of(), key);

      assertThat(cluster.rows(job).values()).hasToString("[[1]]");
      assertThat(cluster.submit(copy, Map.of(), key)).isEqualTo(job);
      assertThat(cluster.submit(copy, Map.of(), key + "/")).isNotEqualTo(job);
    }
  }

  @Test
  void aChangeWhoseClientHasLeftIsNotMade() throws IOException {
    try (var cluster = cluster()) {
      for (String sql : List.of("COPY (SELECT 1) TO 'n.csv'", "CREATE VIEW v AS SELECT 1")) {
        assertThat(cluster.queries().submit(cluster.request(sql, Map.of(), sql).until(() -> true)))
            .isEqualTo(Answer.abandoned());
      }
      assertThat(cluster.rows("SHOW TABLES", Map.of()).values()).isEmpty();
      assertThat(files()).isEmpty();
    }
  }

  @Test
  void tooManyPartitionsAreRefusedAfterOneAttempt() throws IOException {
    try (var cluster = cluster()) {
      // Long names fill a status with fewer files.
      String rows = "SELECT 1 AS n, repeat('a', 200) AS a, repeat('b', 200) AS b, range AS k";
      JobId copy =
          cluster.submit(
              "COPY (" + rows + " FROM range(1600)) TO 'many' (FORMAT csv, PARTITION_BY (a, b, k))",
              Map.of());

      assertThat(cluster.queries().openResult(copy, TestCluster.ANSWER_WAIT_MS))
          .isInstanceOf(Answer.UserFault.class)
          .asString()
          .contains("would write 1600 files", "partition by fewer values");
      await().atMost(WAIT).untilAsserted(() -> assertThat(files()).isEmpty());
    }
  }

  @Test
  void whatFailsOrIsCancelledLeavesNothing() throws IOException {
    try (var cluster = cluster()) {
      JobId failing =
          cluster.submit(
              "COPY (SELECT CASE WHEN i = 400000 THEN error('no') ELSE i END FROM range(500000)"
                  + " t(i)) TO 'failed.csv'",
              Map.of());
      JobId cancelled = cluster.submit("COPY (" + ENDLESS + ") TO 'cancelled.csv'", Map.of());
      await().atMost(WAIT).until(() -> files().stream().anyMatch(name -> name.contains(".mang")));
      cluster.queries().cancel(cancelled);

      assertThat(cluster.queries().openResult(failing, TestCluster.ANSWER_WAIT_MS))
          .isInstanceOf(Answer.UserFault.class);
      await().atMost(WAIT).until(() -> state(cluster, cancelled) == JobState.CANCELLED);
      await().atMost(WAIT).untilAsserted(() -> assertThat(files()).isEmpty());
      assertThat(cluster.fatal()).isNull();
    }
  }

  /** The same statement under its key is the same job; under another it writes again. */
  @Test
  void writesOnceAndReplacesAFile() throws IOException {
    try (var cluster = cluster()) {
      String copy = "COPY (SELECT 1 AS a FROM range(7)) TO 'x.csv'";
      JobId job = cluster.submit(copy, Map.of(), "key");
      assertThat(cluster.rows(job).values()).containsExactly(List.of(7L));
      Files.writeString(data.resolve("x.csv"), "of somebody else");

      assertThat(cluster.submit(copy, Map.of(), "key")).isEqualTo(job);
      assertThat(cluster.rows(job).values()).containsExactly(List.of(7L));
      assertThat(data.resolve("x.csv")).hasContent("of somebody else");
      assertThat(cluster.rows("COPY (SELECT 2 AS a) TO 'x.csv'", Map.of()).values())
          .containsExactly(List.of(1L));
      assertThat(Files.readAllLines(data.resolve("x.csv"))).containsExactly("a", "2");
      assertThat(files()).containsExactly("x.csv");
      assertThat(cluster.fatal()).isNull();
    }
  }

  @Test
  void aTemporaryNameIsCompressedLikeTheLastOne() throws IOException {
    try (var cluster = cluster()) {
      cluster.rows("COPY (SELECT 1) TO 'x.csv.gz.tmp'", Map.of());

      assertThat(Files.readAllBytes(data.resolve("x.csv.gz.tmp"))).startsWith(0x1f, 0x8b);
    }
  }

  /** One line each, that names the path. */
  @Test
  void saysWhereItCannotWrite() throws IOException {
    Files.createDirectories(data.resolve("full"));
    Files.writeString(data.resolve("full/there.csv"), "1");
    Files.writeString(data.resolve("file"), "1");
    try (var cluster = cluster()) {
      assertThat(fault(cluster, "COPY (SELECT 1) TO '/tmp/y'")).contains("--data-dirs");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'nowhere/y'")).contains("nowhere");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'file/y'")).contains("file");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'full'")).contains("is a directory");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'full' (FORMAT csv, PER_THREAD_OUTPUT)"))
          .contains("full' is not empty: OVERWRITE or APPEND");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'full/' (FORMAT csv, OVERWRITE '')"))
          .contains("OVERWRITE is true or false");
      assertThat(fault(cluster, "COPY (SELECT 1) TO 'file' (FORMAT csv, PER_THREAD_OUTPUT)"))
          .contains("file' is a file");
      assertThat(fault(cluster, "COPY (SELECT 1) TO '.mangonel-out/'")).contains("are reserved");
      assertThat(fault(cluster, "COPY (SELECT 1) TO '' (PER_THREAD_OUTPUT, OVERWRITE)"))
          .contains("is empty");
      assertThat(fault(cluster, "CREATE TABLE t AS SELECT 1")).contains("COPY");
      assertThat(fault(cluster, "INSERT INTO t VALUES (1)")).contains("COPY");
      await()
          .atMost(WAIT)
          .untilAsserted(() -> assertThat(files()).containsExactly("file", "full/there.csv"));
      assertThat(cluster.fatal()).isNull();
    }
  }

  @Test
  void aRepeatedWriteWhoseJobHasNoOwnerYetIsNotTakenForANewOne() throws IOException {
    try (var cluster = cluster()) {
      JobId copy = cluster.submit("COPY (" + ENDLESS + ") TO 'n.parquet'", Map.of());
      cluster.restartSchedulerAfter(() -> {
        try (var store = RocksDbStateBackend.open(directory.resolve("state"), _ -> {});
            var channels = new Channels()) {
          var stored = new StoredState(store);
          var clock = new Clock();
          // This scheduler has never seen the owner, and claims nothing.
          var reattachment =
              new Reattachment(
                  new Incarnation("new"),
                  new Members(store, stored, new EventQueue(), _ -> {}, _ -> {}),
                  stored,
                  new LostClients(new JobDirectory(stored), clock),
                  new PeerClient(channels),
                  clock);

          assertThat(reattachment.find(stored.request(copy).orElseThrow(), () -> false))
              .isEqualTo(new Reattachment.Earlier.Unsettled(copy));
          var searches = new AtomicInteger();
          assertThat(
                  reattachment.find(
                      stored.request(copy).orElseThrow(), () -> searches.incrementAndGet() > 2))
              .isEqualTo(new Reattachment.Earlier.Unwanted());
        }
      });
      assertThat(cluster.submit("COPY (" + ENDLESS + ") TO 'n.parquet'", Map.of())).isEqualTo(copy);
      cluster.queries().cancel(copy);
    }
  }

  @Test
  void aPartitionOnAnotherVolumeLeavesTheTargetAsItIs() throws IOException {
    Files.writeString(Files.createDirectories(data.resolve("t/k=0")).resolve("old.csv"), "n\n1\n");
    try (var _ = SmallDisk.mount(data.resolve("t/k=1"), 4);
        var cluster = cluster()) {
      for (String mode : List.of("APPEND", "OVERWRITE")) {
        JobId copy =
            cluster.submit(
                "COPY (SELECT 1 AS n, range AS k FROM range(2)) TO 't' (PARTITION_BY k, "
                    + mode
                    + ")",
                Map.of());

        assertThat(cluster.queries().openResult(copy, TestCluster.ANSWER_WAIT_MS))
            .asString()
            .contains("k=1' is on another volume");
        await()
            .atMost(WAIT)
            .untilAsserted(() -> assertThat(files()).containsExactly("t/k=0/old.csv"));
      }
    }
  }

  @Test
  void aDirectoryThatIsAVolumeIsWrittenAndReplaced() throws IOException {
    try (var disk = SmallDisk.mount(Files.createDirectory(data.resolve("my out")), 4);
        var cluster = cluster()) {
      Files.createDirectory(disk.path().resolve("lost+found"));
      for (int rows : List.of(5, 3)) {
        cluster.rows(
            "COPY (FROM range(" + rows + ")) TO 'my out/' (FORMAT parquet, OVERWRITE)", Map.of());
      }

      assertThat(cluster.rows("FROM 'my out/**/*.parquet'", Map.of()).values()).hasSize(3);
      assertThat(disk.path().toFile().list()).hasSize(2).contains("lost+found");
    }
  }

  @Test
  void aFullDiskFailsItAndNothingIsLeft() throws IOException {
    try (var disk = SmallDisk.mount(data, 4);
        var cluster = cluster()) {
      assertThat(disk.path()).isEqualTo(data);
      JobId job =
          cluster.submit(
              "COPY (SELECT i, md5(i::VARCHAR) AS m FROM range(1000000) t(i)) TO 'x.csv'",
              Map.of());
      assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS).toString())
          .contains("No space left");
      await().atMost(WAIT).untilAsserted(() -> assertThat(files()).isEmpty());
      assertThat(cluster.fatal()).isNull();
    }
  }

  @Test
  void aFullTargetLeavesTheCachesOfAnotherDisk() throws IOException {
    try (var disk = SmallDisk.mount(data.resolve("small"), 4);
        var cluster = cluster()) {
      cluster.rows("COPY (SELECT hash(range) AS h FROM range(200000)) TO 't.parquet'", Map.of());
      ThrowingRunnable read = () -> cluster.rows("SELECT bit_xor(h) FROM 't.parquet'", Map.of());
      cluster.decoding().repeatUntilDecoded(read);
      String copy = "COPY (SELECT md5(range::VARCHAR) FROM range(1000000)) TO ";
      JobId job = cluster.submit(copy + "'" + disk.path() + "/x.csv'", Map.of());

      assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
          .asString()
          .contains("No space left");
      assertThat(cluster.decoding().readsDecoded(read)).isTrue();
    }
  }

  private static String fault(TestCluster cluster, String sql) {
    Answer<?> answer =
        switch (cluster.queries().submit(cluster.request(sql, Map.of()))) {
          case Answer.Ok<Submission>(Submission.Job job) ->
              cluster.queries().openResult(job.id(), TestCluster.ANSWER_WAIT_MS);
          case Answer<Submission> other -> other;
        };
    if (answer instanceof Answer.UserFault<?>(String message)) {
      assertThat(message.lines()).hasSizeLessThanOrEqualTo(4);
      return message;
    }
    throw new AssertionError(sql + ": " + answer);
  }

  private static boolean written(TestCluster cluster, JobId job) {
    return cluster.queries().job(job) instanceof Answer.Ok<JobDetail>(JobDetail detail)
        && detail.summary().state() == JobState.PUBLISHING
        && detail.stages().size() == 2
        && detail.stages().getFirst().done() == 1
        && detail.stages().getLast().done() == 0;
  }

  private static JobState state(TestCluster cluster, JobId job) {
    return cluster.queries().job(job) instanceof Answer.Ok<JobDetail>(JobDetail detail)
        ? detail.summary().state()
        : JobState.QUEUED;
  }

  /** Every file below the data directory. */
  private List<String> files() {
    try (Stream<Path> all = LiveFiles.walk(data)) {
      return all.filter(path -> !path.equals(data))
          .filter(path -> Files.isRegularFile(path) || path.toString().contains(".mangonel"))
          .map(path -> data.relativize(path).toString())
          .sorted()
          .toList();
    }
  }
}
