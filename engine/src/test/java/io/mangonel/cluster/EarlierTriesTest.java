package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.client.MangonelClient;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change that one scheduler leaves open, and that the next one refuses for another reason. */
class EarlierTriesTest {
  @TempDir private Path directory;
  private final List<FlightSqlService> services = new ArrayList<>();
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    services.forEach(FlightSqlService::close);
  }

  @Test
  void theErrorKeepsTheFirstSchedulersWarning() throws IOException {
    try (var memory = MemoryStateBackend.open();
        var other = MemoryStateBackend.open()) {
      var silent = new KillableStore(memory);
      var gone = new KillableStore(other);
      try (var first = scheduler(silent);
          var second = scheduler(gone);
          var client =
              MangonelClient.connect("127.0.0.1:" + first.port() + ",127.0.0.1:" + second.port())) {
        silent.loseCommits();
        gone.kill();
        assertThatThrownBy(() -> client.execute("CREATE SCHEMA s").close())
            .hasMessageContainingAll("does not answer", "may or may not have been stored");
        assertThat(fatal).isEmpty();
      }
    }
  }

  private SchedulerServer scheduler(StateBackend store) throws IOException {
    return SchedulerServer.startAmong(
        SchedulerConfig.local("memory", List.of(directory)),
        store,
        queries -> {
          services.add(new FlightSqlService(queries, directory));
          return List.of(services.getLast().service());
        },
        fatal::add);
  }
}
