package io.mangonel.clients;

import static io.mangonel.clients.FlightConnection.header;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.core.RecordReader;
import io.mangonel.state.Keyspace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.FlightInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Sessions of bearer tokens and their transactions, across two schedulers. */
@SuppressWarnings({"NullAway.Init", "try"}) // Fields are set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransactionsTest {
  @TempDir static Path directory;

  private ClientCluster cluster;
  private FlightConnection client;
  private FlightConnection other;

  @BeforeAll
  void start() throws Exception {
    cluster = new ClientCluster(directory);
    client = new FlightConnection(cluster.port());
    other = new FlightConnection(cluster.portOfOther());
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    other.close();
    cluster.close();
  }

  @Test
  void aTokenIsASessionAtEveryScheduler() throws Exception {
    CallOption token = client.logIn();
    client.run("SET VARIABLE x = 7", token);
    assertThat(other.run("SELECT getvariable('x')", token)).containsExactly("7");
    assertThat(other.run("SELECT getvariable('x') IS NULL", client.logIn()))
        .containsExactly("true");
  }

  @Test
  void aTokenOutlivesTheSchedulerThatIssuedIt() throws Exception {
    try (var own = new ClientCluster(Files.createDirectory(directory.resolve("restart")));
        var first = new FlightConnection(own.portOfOther())) {
      CallOption token = first.logIn();
      first.run("BEGIN", token);
      first.run("CREATE TEMP VIEW survivor AS SELECT 1", token);
      own.restartOther(directory);
      try (var second = new FlightConnection(own.portOfOther())) {
        assertThat(second.rows(second.sql.getTables(null, null, "survivor", null, false), token))
            .hasSize(1);
        assertThatThrownBy(() -> second.run("ROLLBACK", token)).hasMessageContaining("survivor");
      }
    }
  }

  @Test
  void anUnreadableTokenOfOursIsRefusedAndAForeignOneIsIgnored() throws Exception {
    for (String token : List.of("mangonel-v2.YQ", "mangonel-v1.", "mangonel-v1.!")) {
      assertThatThrownBy(() -> client.run("SELECT 1", header("authorization", "Bearer " + token)))
          .hasMessageContaining("connect again");
    }
    assertThat(client.run("SELECT 1", header("authorization", "Bearer proxy")))
        .containsExactly("1");
  }

  @Test
  void jdbcLogsInAndHasTransactions() throws Exception {
    String url = "jdbc:arrow-flight-sql://127.0.0.1:" + cluster.port() + "/?useEncryption=false";
    try (var connection = DriverManager.getConnection(url, "ada", "secret");
        var statement = connection.createStatement()) {
      statement.execute("BEGIN");
      statement.execute("CREATE TEMP VIEW by_jdbc AS SELECT 1");
      assertThatThrownBy(() -> statement.execute("ROLLBACK"))
          .hasMessageContaining("CREATE VIEW by_jdbc");
    }
  }

  @Test
  void everySynonymBeginsOrEndsATransaction() throws Exception {
    CallOption token = client.logIn();
    for (String begin : List.of("begin", "BEGIN WORK;", "START TRANSACTION READ WRITE")) {
      for (String end : List.of("commit", "END TRANSACTION", "ROLLBACK WORK", "ABORT")) {
        client.run(begin, token);
        client.run("CREATE OR REPLACE TEMP VIEW t AS SELECT 1", token);
        if (end.matches("ROLLBACK.*|ABORT")) {
          assertThatThrownBy(() -> other.run(end, token))
              .hasMessageContaining("stay: CREATE VIEW t.");
        } else {
          other.run(end, token);
        }
        assertThat(client.run("ROLLBACK", token)).isEmpty();
      }
    }
    assertThatThrownBy(() -> client.run("ROLLBACK TO SAVEPOINT s", token))
        .hasMessageContaining("savepoints");
    assertThatThrownBy(() -> client.run("BEGIN READ", token)).hasMessageContaining("ONLY or WRITE");
    assertThatThrownBy(() -> client.run("BEGIN")).hasMessageContaining("a user and a password");
  }

  @Test
  void aRollbackSaysWhatStaysAlsoWhenItIsSentAgain() throws Exception {
    CallOption token = client.logIn();
    client.run("CREATE VIEW earlier AS SELECT 1", token);
    client.run("BEGIN", token);
    other.run("COPY (SELECT 1 AS a) TO 'kept.csv'", token);
    other.run("BEGIN", token);
    client.run("EXPLAIN ANALYZE COPY earlier TO 'analyzed.csv'", token);
    other.run("DROP VIEW earlier", token);
    assertThat(cluster.store().scan(Keyspace.SESSIONS, "", "", 100))
        .as("older schedulers read version 3")
        .isNotEmpty()
        .allMatch(entry -> new RecordReader(entry.value()).number() == 3);
    CallOption key = header("mangonel-idempotency-key", "rollback");
    for (FlightConnection each : List.of(client, other)) {
      assertThatThrownBy(() -> each.run("ROLLBACK", token, key))
          .hasMessageContaining(
              "stay: COPY TO 'kept.csv'; COPY TO 'analyzed.csv'; DROP VIEW earlier.");
    }
    client.run("BEGIN", token);
    assertThat(client.run("FROM 'kept.csv'", token)).containsExactly("1");
    assertThat(client.run("ROLLBACK", token)).isEmpty();
  }

  @Test
  void failedChangesAndThoseOfOtherSessionsDoNotCount() throws Exception {
    CallOption token = client.logIn();
    client.run("BEGIN", token);
    client.run("CREATE VIEW taken AS SELECT 1", client.logIn());
    assertThatThrownBy(() -> client.run("CREATE VIEW taken AS SELECT 2", token))
        .hasMessageContaining("exists");
    FlightInfo copy =
        client.sql.execute("COPY (SELECT ('x' || i)::INT FROM range(3) t(i)) TO 'no.csv'", token);
    assertThatThrownBy(() -> client.rows(copy)).hasMessageContaining("Conversion");
    assertThat(other.run("ROLLBACK", token)).isEmpty();
  }

  @Test
  void aReadOnlyTransactionRefusesChangesUntilItsSessionIsClosed() throws Exception {
    CallOption token = client.logIn();
    client.run("BEGIN READ ONLY", token);
    String copy = "COPY (SELECT 1) TO 'refused.csv'";
    assertThatThrownBy(() -> other.run(copy, token)).hasMessageContaining("read-only");
    assertThat(directory.resolve("refused.csv")).doesNotExist();
    client.sql.closeSession(new CloseSessionRequest(), token);
    assertThat(other.run(copy, token)).containsExactly("1");
  }

  @Test
  void aLongTransactionHasAShortError() throws Exception {
    CallOption token = client.logIn();
    client.run("BEGIN", token);
    for (int i = 0; i < 210; i++) {
      client.run("DROP VIEW IF EXISTS " + "表".repeat(300) + i, token);
    }
    assertThatThrownBy(() -> client.run("ROLLBACK", token))
        .hasMessageContaining("all later changes");
  }
}
