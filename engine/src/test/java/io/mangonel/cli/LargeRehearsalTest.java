package io.mangonel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.flightsql.AdminActions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of the planner's costs must not leave the rehearsal with tables that count as small. */
class LargeRehearsalTest {
  @TempDir Path directory;

  @Test
  @Tag("long")
  void queriesAreDividedByTheirCostsAndAnAnswerIsTooLargeForAStatus() throws IOException {
    try (var cluster = PracticeCluster.start(directory, false, _ -> {})) {
      HostAndPort address = cluster.servers().address();

      LargeRehearsal.run(address, directory.resolve("data").toRealPath());

      List<JsonNode> newestFirst =
          AdminReports.read(SchedulerConnection.listJobs(List.of(address)))
              .valueStream()
              .map(job -> shown(address, job))
              .toList();
      assertThat(newestFirst.subList(1, 1 + PracticeStatements.divided().size()))
          .filteredOn(job -> job.path("stages").size() > 1)
          .hasSizeGreaterThan(2);
      assertThat(newestFirst.getFirst().path("rows").asLong()).isEqualTo(50_000);
    }
  }

  private static JsonNode shown(HostAndPort address, JsonNode job) {
    return AdminReports.read(
        SchedulerConnection.ask(List.of(address), AdminActions.JOBS_SHOW, job.path("id").asText()));
  }
}
