package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.process.Build;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An executor whose driver is another build of the same DuckDB version does not join. */
class DriverBuildTest {
  @TempDir Path directory;

  @Test
  void itIsRefusedAndToldBothVersions() throws Exception {
    try (var cluster = new ClientCluster(directory)) {
      List<String> command =
          Build.current()
              .withDriver("2.0.0.99", directory)
              .command(
                  List.of(
                      "executor",
                      "--schedulers=127.0.0.1:" + cluster.port(),
                      "--dir=" + directory.resolve("other")));
      try (var executor = MangonelProcess.startCommand(directory, directory, command)) {
        await()
            .atMost(Duration.ofMinutes(2))
            .untilAsserted(() ->
                assertThat(executor.errors())
                    .contains("(driver 2.0.0.99), but this scheduler plans with DuckDB v2.0.0:"));
      }
      assertThat(ClientCluster.value(cluster.queries().executors())).hasSize(2);
    }
  }
}
