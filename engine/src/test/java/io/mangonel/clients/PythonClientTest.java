package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.Programs;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Python's ADBC driver with pyarrow and pandas. */
class PythonClientTest {
  private static final Path SCRIPT = Path.of("src/test/resources/clients/flightsql.py");
  private static final Duration END_MAX = Duration.ofSeconds(10);

  @TempDir Path directory;

  @Test
  void aPythonClientWorks() throws Exception {
    Path python = PythonEnvironment.program("python");
    try (ClientCluster cluster = new ClientCluster(directory)) {
      String output =
          Programs.run(
              Path.of("."),
              python.toString(),
              SCRIPT.toString(),
              "grpc://127.0.0.1:" + cluster.port());
      assertThat(output).endsWith("all right\n");
      await().atMost(END_MAX).until(() -> cluster.runningTasks() == 0);
    }
  }
}
