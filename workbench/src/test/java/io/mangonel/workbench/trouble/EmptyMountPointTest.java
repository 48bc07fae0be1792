package io.mangonel.workbench.trouble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.mangonel.cli.demo.Host;
import io.mangonel.cli.demo.LocalCluster;
import io.mangonel.cli.demo.Server;
import io.mangonel.cli.demo.TaskRuns;
import io.mangonel.client.MangonelClient;
import io.mangonel.workbench.QuickServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * An executor that sees an empty directory in place of the data (rule T19). It runs in a mount
 * namespace of its own, which only root can make.
 */
@ExtendWith(QuickServers.class)
class EmptyMountPointTest {
  private static final int CLIENTS = 6;
  private static final Duration BOUND = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private Path data;

  @BeforeEach
  void makeData() throws Exception {
    data = Files.createDirectory(directory.resolve("data"));
    Files.writeString(data.resolve("a.csv"), "n\n1\n2\n");
    Process probe = new ProcessBuilder(hiding("true")).redirectErrorStream(true).start();
    if (probe.waitFor() != 0) {
      assertThat(System.getProperty("mangonel.require"))
          .as("no mount namespaces")
          .isNotEqualTo("all");
      abort("no mount namespaces");
    }
  }

  private List<String> hiding(String... program) {
    String script = "mount -t tmpfs none \"$0\" && exec \"$@\"";
    return Stream.concat(
            Stream.of("unshare", "--mount", "sh", "-c", script, data.toString()),
            Stream.of(program))
        .toList();
  }

  private LocalCluster cluster(Host... others) {
    // A host with a command has a fixed port, which is free at an address that nothing else uses.
    var blind = new Host("blind", "127.0.19.1", hiding(), Map.of());
    return new LocalCluster(
        new LocalCluster.Setup(
            directory,
            data,
            List.of(Host.LOCAL),
            Stream.concat(Stream.of(blind), Stream.of(others)).toList(),
            1,
            "push",
            List.of(),
            List.of(),
            Server.Compilation.SPARING),
        null,
        0,
        0);
  }

  private static MangonelClient started(LocalCluster cluster) {
    cluster.start();
    cluster.awaitReady();
    return MangonelClient.connect(cluster.addresses().getFirst().toString());
  }

  private static long refusals(LocalCluster cluster) {
    return cluster.executors().getFirst().logs().stream()
        .flatMap(log -> TaskRuns.lines(log).stream())
        .filter(line -> line.contains("is left to other executors"))
        .count();
  }

  @Test
  void aloneItFailsEveryStatementThatNeedsTheDirectory() {
    try (LocalCluster cluster = cluster();
        MangonelClient client = started(cluster)) {
      for (String statement :
          List.of(
              "SELECT count(*) FROM glob('%s/*')",
              "SELECT count(*) FROM read_text('%s/*.csv')",
              "SELECT count(*) FROM glob(concat('%s', chr(47), '*'))",
              "SELECT sum(n) FROM '%s/a.csv'")) {
        assertThatThrownBy(() -> client.execute(statement.formatted(data)).readAll(), statement)
            .hasMessageContaining(
                "'" + data + "' is empty on an executor, but not on the scheduler");
      }
      assertThatThrownBy(() -> giveOne(cluster, "COPY (SELECT 1 AS n) TO '%s/%d.csv'"))
          .hasMessageContaining("is another directory on an executor than on the scheduler");
      assertThat(client.execute("SELECT 42").readAll()).hasToString("[[42]]");
    }
  }

  @Test
  void anotherExecutorDoesItsWork() throws IOException {
    try (LocalCluster cluster = cluster(Host.LOCAL);
        MangonelClient _ = started(cluster)) {
      untilRefused(cluster, () -> giveOne(cluster, "SELECT count(*) FROM glob('%s/a.*')"));
      untilRefused(cluster, () -> giveOne(cluster, "SELECT min(n) FROM '%s/a.csv'"));
      // The volume is as empty as the mount point when each round of writes begins.
      Files.delete(data.resolve("a.csv"));
      untilRefused(
          cluster,
          () -> {
            giveOne(cluster, "COPY (SELECT 1 AS n) TO '%s/%d.csv'");
            for (int client = 0; client < CLIENTS; client++) {
              Path written = data.resolve(client + ".csv");
              assertThat(written).hasContent("n\n1");
              assertThat(written.toFile().delete()).isTrue();
            }
          });
    }
  }

  /** Several clients ask at once, because one's statements would all go to the same executor. */
  private void giveOne(LocalCluster cluster, String statement) {
    String scheduler = cluster.addresses().getFirst().toString();
    List<CompletableFuture<String>> answers = new ArrayList<>();
    for (int number = 0; number < CLIENTS; number++) {
      String sql = statement.formatted(data, number);
      answers.add(
          CompletableFuture.supplyAsync(
              () -> {
                try (MangonelClient client = MangonelClient.connect(scheduler)) {
                  return client.execute(sql).readAll().toString();
                }
              },
              Thread::startVirtualThread));
    }
    assertThat(answers).map(CompletableFuture::join).containsOnly("[[1]]");
  }

  /** Repeats a round until tasks have twice come to the executor that cannot run them. */
  private static void untilRefused(LocalCluster cluster, Runnable round) {
    long before = refusals(cluster);
    await()
        .atMost(BOUND)
        .until(() -> {
          round.run();
          return refusals(cluster) >= before + 2;
        });
  }
}
