package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduler that stands still: its connection stays open, and nothing comes of it. */
class StandstillTest {
  /** gRPC asks after ten seconds whether the other side is there, and waits five for the answer. */
  private static final Duration CONNECTION_BREAKS = Duration.ofSeconds(15);

  @TempDir private static Path directory;

  @Test
  void rowsAreReadFromAnotherSchedulerSoonerThanTheConnectionBreaks() throws IOException {
    try (ClientCluster cluster = new ClientCluster(directory);
        var relay = new TcpRelay(cluster.port())) {
      String addresses = relay.address() + ",127.0.0.1:" + cluster.port();
      // The answer is too large to come with the flight info.
      try (MangonelClient client = MangonelClient.connect(addresses);
          QueryResult result = client.execute("SELECT 41 + 1 AS x FROM range(20000)")) {
        relay.standStill();
        Instant start = Instant.now();
        assertThat(result.readAll()).hasSize(20_000).containsOnly(List.of(42));
        assertThat(relay.hasHeld()).isTrue();
        assertThat(Duration.between(start, Instant.now())).isLessThan(CONNECTION_BREAKS);
      }
    }
  }

  @Test
  void aStatementGoesToAnotherSchedulerSoonerThanTheConnectionBreaks(@TempDir Path own)
      throws IOException {
    try (ClientCluster cluster = new ClientCluster(own);
        var relay = new TcpRelay(cluster.port());
        MangonelClient client =
            MangonelClient.connect(relay.address() + ",127.0.0.1:" + cluster.port())) {
      assertThat(client.execute("SELECT 1").readAll()).containsExactly(List.of(1));
      relay.standStill();
      Instant start = Instant.now();
      assertThat(client.execute("SELECT 2").readAll()).containsExactly(List.of(2));
      assertThat(relay.hasHeld()).isTrue();
      assertThat(Duration.between(start, Instant.now())).isLessThan(CONNECTION_BREAKS);
    }
  }
}
