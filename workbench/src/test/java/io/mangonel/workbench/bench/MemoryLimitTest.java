package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mangonel.cli.demo.ChildProcess;
import io.mangonel.cli.demo.Host;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** An executor without settings, in a cgroup of 2 GB or in one that refuses threads. */
@ExtendWith(QuickServers.class)
class MemoryLimitTest {
  private static final long LIMIT_BYTES = 2_000_000_000L;

  /** A sort leaves over a gigabyte resident, unless the executor returns what DuckDB has freed. */
  private static final long IDLE_BYTES_MAX = 600_000_000L;

  private static final long ROWS = 2_400_000;
  private static final long LIMIT_MS = 240_000;

  /** CI's sample has one sort, and no batches of huge values. */
  private static final boolean WHOLE = !Boolean.getBoolean("mangonel.samples");

  @TempDir Path directory;

  /** Work with servers whose command line begins with these words. */
  private interface Limited {
    void run(List<String> limit) throws IOException;
  }

  @Test
  @Tag("sampled")
  void sortsAndGroupsOfMoreThanTheLimitFinishBesideTheDecoder() throws IOException {
    inCgroup(this::sortIn);
  }

  /** DuckDB takes the number of cores from this variable, and starts four threads for each. */
  @Test
  void aServerStartsThoughTheStacksOfItsThreadsExceedTheLimit() throws IOException {
    inCgroup(limit -> {
      var host =
          new Host("limited", Host.LOCAL.address(), limit, Map.of("SLURM_CPUS_ON_NODE", "64"));
      List<String> command =
          command(
              "standalone",
              "--port=0",
              "--http-port=0",
              "--threads=256",
              "--data-dirs=" + Files.createDirectory(directory.resolve("data")));
      try (var server =
          ChildProcess.startCommand(host, "standalone", directory.resolve("errors"), command)) {
        assertThat(server.awaitReady()).contains("flight=");
        assertThat(Path.of("/proc/" + server.pid() + "/limits"))
            .content()
            .containsPattern("Max data size +\\d+");
      }
    });
  }

  @Test
  void tasksWithoutAThreadFailAndTheExecutorGoesOn() throws IOException {
    Optional<Path> own = ownGroup("pids");
    assumeTrue(own.isPresent(), "a limit on threads needs root and cgroup v1");
    Path group = Files.createTempDirectory(own.orElseThrow(), "mangonel");
    try (Resources resources = Resources.in(directory)) {
      Path data = Files.createDirectory(directory.resolve("data"));
      var cluster =
          ContestCluster.start(
              new ContestCluster.Setup("limited", directory, data, 0, 1, 0), resources);
      ChildProcess executor =
          resources.add(
              ChildProcess.startCommand(
                  new Host("limited", Host.LOCAL.address(), joining(group), Map.of()),
                  "executor",
                  directory.resolve("executor.err"),
                  command("executor", "--query-warm-up=off", "--schedulers=" + cluster.address())));
      executor.awaitReady();
      ClusterClient client = resources.add(cluster.connect("threads", Map.of()));

      Files.writeString(group.resolve("pids.max"), "1");
      assertOutOfMemory(client, "SELECT 1::BIGINT");
      Files.writeString(group.resolve("pids.max"), "max");

      assertAnswers(
          client, "SELECT count(*) FROM range(200000000) t(i) WHERE i % 2 = 0", 100_000_000);
      assertThat(executor.isAlive()).isTrue();
    } finally {
      await().ignoreExceptions().until(() -> Files.deleteIfExists(group));
    }
  }

  /** The options of this JVM, such as its heap, are left out. */
  private List<String> command(String server, String... flags) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.mangonel.cli.Main",
                server,
                "--exit-with-parent",
                "--dir=" + directory));
    command.addAll(List.of(flags));
    return command;
  }

  private static Optional<Path> ownGroup(String controller) throws IOException {
    return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
        .filter(line -> line.contains(":" + controller + ":"))
        .map(line -> Path.of("/sys/fs/cgroup", controller, line.split(":", 3)[2]))
        .filter(Files::isWritable)
        .findFirst();
  }

  private static List<String> joining(Path group) {
    return List.of(
        "sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", group.resolve("cgroup.procs").toString());
  }

  private static void inCgroup(Limited work) throws IOException {
    Optional<Path> own = ownGroup("memory");
    if (own.isEmpty()) {
      assumeTrue(
          Files.isWritable(Path.of("/run/systemd/system")),
          "a cgroup needs root, and systemd or cgroup v1");
      work.run(List.of("systemd-run", "--scope", "--quiet", "-p", "MemoryMax=" + LIMIT_BYTES));
      return;
    }
    Path group = Files.createTempDirectory(own.get(), "mangonel");
    try {
      Files.writeString(group.resolve("memory.limit_in_bytes"), Long.toString(LIMIT_BYTES));
      work.run(joining(group));
    } finally {
      await().ignoreExceptions().until(() -> Files.deleteIfExists(group));
    }
  }

  private void sortIn(List<String> limit) throws IOException {
    try (Resources resources = Resources.in(directory)) {
      Path work = directory.resolve("work");
      Path data = Files.createDirectory(directory.resolve("data"));
      var cluster =
          ContestCluster.start(
              new ContestCluster.Setup("limited", directory, data, 0, 1, 0), resources);
      List<String> command =
          command(
              "executor",
              "--query-warm-up=on",
              "--schedulers=" + cluster.address(),
              "--work-dir=" + work,
              "--data-dirs=" + data);
      ChildProcess executor =
          resources.add(
              ChildProcess.startCommand(
                  new Host("limited", Host.LOCAL.address(), limit, Map.of()),
                  "executor",
                  directory.resolve("executor.err"),
                  command));
      executor.awaitReady();
      // What the warm-up leaves resident counts against the limit.
      await()
          .atMost(Duration.ofMillis(LIMIT_MS))
          .untilAsserted(() -> assertThat(executor.errors()).content().contains("warm-up ended"));
      ClusterClient client = resources.add(cluster.connect("memory", Map.of()));
      Path file = data.resolve("texts.parquet");
      client.answer(
          "COPY (SELECT i, repeat(md5(i::VARCHAR), 2) AS text FROM range(%s) t(i)) TO '%s'"
              .formatted(ROWS, file));
      await()
          .atMost(Duration.ofMillis(LIMIT_MS))
          .until(() -> {
            client.answer("SELECT max(i), max(md5(text)) FROM '" + file + "'");
            return Files.exists(work.resolve("decoded")) && holdsFiles(work.resolve("decoded"));
          });

      // The first sort begins while the table is written, and the second reads it.
      assertSorts(client, file);
      await()
          .atMost(Duration.ofMillis(LIMIT_MS))
          .untilAsserted(
              () -> assertThat(executor.errors()).content().contains("decoded 2 columns"));
      if (WHOLE) {
        assertSorts(client, file);
      }
      await()
          .atMost(Duration.ofMillis(LIMIT_MS))
          .until(() -> residentBytes(executor) < IDLE_BYTES_MAX);
      assertAnswersWithMoreThanTheLimit(client);
      assertGroupsWithUncountedStates(client, file);
      assertThat(executor.errors()).content().contains("so its tasks were stopped");
      if (WHOLE) {
        assertHugeBatchesFail(client);
        assertRefusedMemoryIsNotLost(client, executor);
      }
      assertThat(executor.isAlive()).isTrue();
    }
  }

  private static void assertSorts(ClusterClient client, Path file) {
    String sql =
        "SELECT sum(length(text))::BIGINT FROM (SELECT repeat(text, 16) AS text FROM '"
            + file
            + "' ORDER BY hash(i) OFFSET 1)";
    assertAnswers(client, sql, (ROWS - 1) * 1_024);
  }

  /** The task writes all of its rows, and only their report comes here. */
  private static void assertAnswersWithMoreThanTheLimit(ClusterClient client) throws IOException {
    String sql = "EXPLAIN ANALYZE SELECT i, repeat('x', 1000) || i FROM range(" + ROWS + ") t(i)";
    assertThat(client.answer(sql).rows().toString()).contains("gave 2,400,000 rows, 2.3 GiB");
  }

  /** Each group has 4 KB that DuckDB's limit does not count, and the estimates do not know of. */
  private static void assertGroupsWithUncountedStates(ClusterClient client, Path file) {
    long groups = ROWS / 4;
    String sql =
        "SELECT sum(q) FROM (SELECT reservoir_quantile(i // 4, 0.5, 512) AS q FROM '%s' GROUP BY i // 4)"
            .formatted(file);
    assertAnswers(client, sql, groups * (groups - 1) / 2);
  }

  /** One batch of rows takes 6 GB at once, or 3 GB piece by piece. */
  private static void assertHugeBatchesFail(ClusterClient client) {
    assertOutOfMemory(client, "SELECT max(len(range(i + 400000))) FROM range(2048) t(i)");
    // The refusal has left room for a batch of 650 MB.
    assertAnswers(
        client,
        "SELECT max(length(repeat(md5(i::VARCHAR), 10000))) FROM range(2048) t(i)",
        320_000);
    assertOutOfMemory(
        client, "SELECT max(length(repeat(md5(i::VARCHAR), 48000))) FROM range(2048) t(i)");
  }

  /**
   * A batch leaves no room for a buffer that is within DuckDB's limit. Its size for that depends on
   * what the JVM holds, and is between 0.8 and 1.3 GB.
   */
  private static void assertRefusedMemoryIsNotLost(ClusterClient client, ChildProcess executor)
      throws IOException {
    for (int copies = 18_000; copies >= 12_000; copies -= 2_000) {
      assertOutOfMemory(
          client,
          "SELECT max(length(repeat(md5(i::VARCHAR), "
              + copies
              + "))),"
              + " length(string_agg(repeat(md5(i::VARCHAR), 4000))) FROM range(2048) t(i)");
      if (Files.readString(executor.errors()).contains("that it was refused")) {
        break;
      }
    }

    assertThat(executor.errors()).content().contains("that it was refused");
    assertAnswers(
        client,
        "SELECT memory_usage_bytes // 8000000 FROM duckdb_memory() WHERE tag = 'ALLOCATOR'",
        0);
  }

  private static void assertOutOfMemory(ClusterClient client, String sql) {
    assertThat(Outcome.of(client, sql, LIMIT_MS))
        .isInstanceOfSatisfying(
            Outcome.Failed.class, failed -> assertThat(failed.message()).contains("Out of Memory"));
  }

  private static long residentBytes(ChildProcess process) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
            .filter(line -> line.startsWith("RssAnon:"))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
            .sum()
        << 10;
  }

  private static void assertAnswers(ClusterClient client, String sql, long expected) {
    assertThat(Outcome.of(client, sql, LIMIT_MS))
        .isInstanceOfSatisfying(
            Outcome.Answered.class,
            answered ->
                assertThat(answered.answer().rows().getFirst().getFirst())
                    .hasToString(Long.toString(expected)));
  }

  private static boolean holdsFiles(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.findAny().isPresent();
    }
  }
}
