package io.mangonel.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.login.SecureCluster;
import io.mangonel.wire.HostPort;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Our client outlives schedulers behind a login, too. */
class SecureFailoverTest {
  @TempDir Path directory;

  @Test
  void aJobIsTakenOverAndAuditedUnderItsUser() throws Exception {
    try (var cluster = new SecureCluster(directory);
        var client =
            MangonelClient.connect(
                cluster.address(1) + "," + cluster.address(0),
                MangonelClient.Options.DEFAULTS,
                cluster.as("ada"));
        QueryResult result = client.execute("SELECT sum(range) FROM range(100000000000)")) {
      cluster.stopSecond();
      result.cancel();
      assertThatThrownBy(result::readAll).hasMessageContaining("cancelled on request");
      assertThat(cluster.audited("job", result.jobId()).path("user").asText()).isEqualTo("ada");
      // So many rows are a file, which the scheduler fetches from its executor.
      assertThat(client.execute("FROM range(100000)").readAll()).hasSize(100_000);
    }
  }

  @Test
  void askingWhetherASchedulerIsThereNeedsNoLogin() throws Exception {
    try (var cluster = new SecureCluster(directory);
        var link =
            SchedulerLink.forStatements(
                new HostPort("127.0.0.1", cluster.port(0)),
                "s",
                "/",
                new TreeMap<>(),
                cluster.as("ada"))) {
      await().atMost(SecureCluster.WAIT).until(link::isPresent);
      assertThat(cluster.file("audit.jsonl")).isEmptyFile();
    }
  }

  @Test
  @SuppressWarnings("try") // A closed client connects anew.
  void aRenewedCertificateTakesThePlaceOfOneThatHasExpired() throws Exception {
    try (var cluster = new SecureCluster(directory);
        var client =
            MangonelClient.connect(
                cluster.address(0),
                MangonelClient.Options.DEFAULTS,
                cluster.certified("bob", 3_600))) {
      // The first call of a cold cluster may take longer than the certificate lives.
      assertThat(client.execute("SELECT 1").readAll()).hasSize(1);
      client.close();
      var _ = cluster.certified("bob", 6);
      assertThat(client.execute("SELECT 1").readAll()).hasSize(1);
      await()
          .atMost(SecureCluster.WAIT)
          .untilAsserted(() -> assertThatThrownBy(() -> client.execute("SELECT 1").close()));
      var _ = cluster.certified("bob", 3_600);
      assertThat(client.execute("SELECT 1").readAll()).hasSize(1);
    }
  }
}
