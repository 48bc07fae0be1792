package io.mangonel.postgres;

import static io.mangonel.postgres.PgCluster.error;
import static io.mangonel.postgres.PgCluster.rows;
import static io.mangonel.postgres.PgCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.scheduler.store.StoredState;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cursors and statements that a driver keeps, on schedulers that keep results for six seconds. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PgCursorsTest {
  private static final Duration MAX = Duration.ofMinutes(1);
  private static final String KEPT_AT_ONCE = "prepareThreshold=1";

  private PgCluster cluster;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new PgCluster(directory, false, 6_000);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aRollbackClosesTheCursorsOfWhatItUndoes() throws SQLException {
    String declare = "DECLARE %s CURSOR WITH HOLD FOR FROM range(1000)";
    try (Connection client = cluster.connect("ada", "")) {
      run(client, declare.formatted("ahead"));
      run(client, "BEGIN;" + declare.formatted("a") + "; SAVEPOINT s;" + declare.formatted("b"));
      run(client, "ROLLBACK TO s;" + declare.formatted("b"));
      assertThat(run(client, "FETCH a")).containsExactly("0");
      run(client, "ROLLBACK");
      assertThat(error(client, declare.formatted("c") + "; SELECT error('no')")).contains("no");
      for (String gone : List.of("a", "b", "c")) {
        assertThat(error(client, "FETCH " + gone)).startsWith("34000");
      }
      assertThat(run(client, "FETCH ahead")).containsExactly("0");
    }
  }

  @Test
  void aCursorKeepsItsRowsBeyondTheRetentionUntilItIsClosed() throws SQLException {
    try (Connection client = cluster.connect("ada", "")) {
      run(client, "DECLARE late CURSOR WITH HOLD FOR SELECT range AS late FROM range(100000)");
      await()
          .atMost(MAX)
          .until(() -> cluster.jobs("AS late").stream().noneMatch(JobSummary::isOpen));
      run(client, "SELECT range AS later FROM range(100000) OFFSET 99999");
      awaitForgotten("AS later");
      assertThat(run(client, "FETCH late")).containsExactly("0");
      run(client, "CLOSE late");
      awaitForgotten("AS late ");
    }
  }

  private void awaitForgotten(String text) {
    JobId job = cluster.jobs(text).getFirst().id();
    var stored = new StoredState(cluster.store);
    await()
        .atMost(MAX)
        .until(() -> stored.ended(job).isPresent() && stored.planBody(job).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT * FROM v WHERE id = ?", "FROM v WHERE id = ?"})
  void aColumnThatAViewHasRenamedHasItsNewName(String sql) throws SQLException {
    try (Connection client = cluster.connect("ada", KEPT_AT_ONCE);
        PreparedStatement query = client.prepareStatement(sql)) {
      query.setInt(1, 1);
      for (String name : List.of("net", "net", "gross")) {
        run(client, "CREATE OR REPLACE TEMP VIEW v AS SELECT 1 AS id, 2 AS " + name);
        try (ResultSet result = query.executeQuery()) {
          assertThat(result.getMetaData().getColumnName(2)).isEqualTo(name);
        }
      }
    }
  }

  @Test
  void aTextThatIsCastToNumericMayHaveAnyScale() throws SQLException {
    try (Connection client = cluster.connect("ada", KEPT_AT_ONCE);
        PreparedStatement query = client.prepareStatement("SELECT ?::numeric")) {
      client.setAutoCommit(false);
      for (String number : List.of("1.5", "1.5", "1.25")) {
        query.setString(1, number);
        assertThat(rows(query.executeQuery())).containsExactly(number);
      }
    }
  }

  @Test
  void theQueryOfACopyGivesItsParametersTheirTypes() throws SQLException {
    try (Connection client = cluster.connect("ada", "");
        PreparedStatement copy =
            client.prepareStatement(
                "COPY (FROM (SELECT TIMESTAMP '2024-01-03' AS t) WHERE t >= ?) TO 'dated.csv'")) {
      copy.setDate(1, Date.valueOf("2024-01-02"));
      copy.execute();
      assertThat(cluster.data.resolve("dated.csv")).content().contains("2024-01-03");
    }
  }
}
