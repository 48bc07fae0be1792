package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.Server;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.flightsql.AdminActions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.arrow.flight.FlightInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rule T15 in a server whose ended jobs are larger than its heap. */
class SmallHeapTest {
  private static final int HEAP_MEGABYTES = 80;
  private static final int ERROR_CHARACTERS = 64_000;
  private static final int ERRORS = (HEAP_MEGABYTES << 20) / ERROR_CHARACTERS;
  private static final int ROWS = 7_000;

  @TempDir Path directory;

  @Test
  void endedJobsAreReadFromTheStore() throws Exception {
    String data = Files.createDirectory(directory.resolve("data")).toString();
    List<String> arguments =
        List.of(
            "standalone",
            "--port=0",
            "--http-port=0",
            "--data-dirs=" + data,
            "--dir=" + directory,
            "--state=rocksdb:" + directory.resolve("state"));
    Build small = Build.current().with("-Xmx" + HEAP_MEGABYTES + "m");
    try (var server = ServerProcess.start("standalone", directory, small, arguments)) {
      HostAndPort address = HostAndPort.parse(Server.part(server.awaitReady(), "flight="));
      try (var client = SchedulerConnection.forStatements(address, "s", data, new TreeMap<>())) {
        FlightInfo inline = client.execute("FROM range(" + ROWS + ")");
        FlightInfo inFile = client.execute("FROM range(" + 10 * ROWS + ")");
        assertThat(rows(client, inline)).isEqualTo(ROWS);
        assertThat(rows(client, inFile)).isEqualTo(10 * ROWS);
        for (int i = 0; i < ERRORS; i++) {
          String failing =
              "SELECT error(repeat('x', %s) || i) FROM range(1) r(i)".formatted(ERROR_CHARACTERS);
          assertThatThrownBy(() -> client.run(failing))
              .as(server::errors)
              .hasMessageContaining("xxxx");
        }

        assertThat(rows(client, inline)).isEqualTo(ROWS);
        assertThat(rows(client, inFile)).isEqualTo(10 * ROWS);
      }
      JsonNode jobs = AdminReports.read(SchedulerConnection.listJobs(List.of(address)));
      assertThat(jobs.get(0).path("error").asText().length()).isGreaterThan(ERROR_CHARACTERS);
      JsonNode oldest = jobs.get(jobs.size() - 1);
      assertThat(oldest.path("error").asText()).hasSize(1_000).endsWith("x ...");
      String shown =
          SchedulerConnection.ask(
              List.of(address), AdminActions.JOBS_SHOW, oldest.path("id").asText());
      assertThat(AdminReports.read(shown).path("error").asText().length())
          .isGreaterThan(ERROR_CHARACTERS);
      assertThat(AdminReports.read(shown).path("attempts")).hasSize(1);
    }
  }

  private static int rows(SchedulerConnection client, FlightInfo info) throws Exception {
    var rows = new AtomicInteger();
    client.read(info, batch -> rows.addAndGet(batch.getRowCount()));
    return rows.get();
  }
}
