package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.ClientException;
import io.mangonel.client.MangonelClient;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A statement that fails while it runs shows the line and the column that plain DuckDB shows. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErrorLinesTest {
  @TempDir static Path directory;
  private ClientCluster cluster;
  private Connection plain;

  @BeforeAll
  void start() throws IOException, SQLException {
    plain = DriverManager.getConnection("jdbc:duckdb:");
    cluster = new ClientCluster(directory);
    try (Statement statement = plain.createStatement();
        var client = connect("auto")) {
      statement.execute("SET file_search_path = '" + directory + "'");
      for (int file = 0; file < 3; file++) {
        statement.execute(
            "COPY (SELECT i AS a, if(i = 7, 'x', '1') AS s FROM range(20) r(i)) TO '%s/t%d.parquet'"
                .formatted(directory, file));
        statement.execute(
            "COPY (SELECT i AS b FROM range(20) r(i)) TO '%s/u%d.parquet'"
                .formatted(directory, file));
      }
      for (String definition :
          List.of(
              "CREATE VIEW t AS FROM 't*.parquet'",
              "CREATE VIEW u AS FROM 'u*.parquet'",
              "CREATE VIEW numbers AS SELECT s::INTEGER AS n FROM t JOIN u ON a = b",
              "CREATE MACRO number(x) AS x::INTEGER")) {
        statement.execute(definition);
        try (var result = client.execute(definition)) {
          result.readAll();
        }
      }
    }
  }

  @AfterAll
  void stop() throws SQLException {
    cluster.close();
    plain.close();
  }

  private MangonelClient connect(String joinMode) {
    return MangonelClient.connect(
        "127.0.0.1:" + cluster.port(),
        MangonelClient.Options.DEFAULTS
            .withDirectory(directory)
            .with("mangonel_join_mode", joinMode));
  }

  private String errorOf(String sql, String joinMode) {
    try (var client = connect(joinMode);
        var result = client.execute(sql)) {
      throw new AssertionError("no error: " + result.readAll());
    } catch (ClientException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT sum(s::INTEGER) FROM t JOIN u ON a = b",
        "SELECT 'ä', b::TINYINT,\n  CAST(s AS INTEGER)\nFROM t JOIN u ON a = b;",
        "FROM 't*.parquet' JOIN u ON a = b SELECT s::INTEGER",
        "SELECT count(*) FROM t JOIN u ON s::BIGINT = b",
        "SELECT count(*) FROM t JOIN u ON s = b",
        "SELECT count(*) FROM t JOIN u ON a = b GROUP BY s::INTEGER",
        "SELECT upper(s)::INTEGER FROM t JOIN u ON a = b",
        "SELECT number(s) FROM t JOIN u ON a = b",
        "SELECT w::INTEGER FROM (SELECT max(s) AS w FROM t GROUP BY a)",
        "SELECT sum(s::INTEGER) OVER (PARTITION BY a) FROM t",
        "SELECT a FROM t WHERE s::INTEGER > a",
        "COPY (SELECT s::INTEGER FROM t JOIN u ON a = b)\nTO '{dir}/out.csv'",
        // These run whole.
        "FROM 't0.parquet', repeat(0, 2) SELECT s::INTEGER",
        "SELECT '1'::BIT,\n  s::INTEGER\nFROM t, range(2) WITH ORDINALITY",
        "COPY (SELECT s::INTEGER FROM t, range(2) WITH ORDINALITY)\nTO '{dir}/out.csv'",
      })
  void isTheErrorOfPlainDuckDb(String template) throws SQLException {
    String sql = template.replace("{dir}", directory.toString());
    for (String joinMode : List.of("auto", "hash")) {
      try (Statement statement = plain.createStatement()) {
        String told = errorOf(sql, joinMode);
        assertThat(told).contains("LINE ");
        assertThatThrownBy(() -> statement.execute(sql)).as(joinMode).hasMessage(told);
      }
    }
  }

  @Test
  void linesInFrontOfTheStatementCount() {
    for (String from : List.of("t JOIN u ON a = b", "t, range(2) WITH ORDINALITY")) {
      assertThat(errorOf("-- Größe\n\nSELECT s::INT\nFROM " + from, "hash"))
          .endsWith("LINE 3: SELECT s::INT\n                ^^^^^");
    }
  }

  /** Plain DuckDB marks whatever the statement has at the cast's position in the view. */
  @Test
  void aCastInAViewNamesItsColumnAndNoLine() {
    assertThat(errorOf("SELECT sum(n), '" + "-".repeat(200) + "' FROM numbers", "hash"))
        .endsWith("to INT32 when casting from source column s");
  }

  /** A value of a task, and one of the planner that no commit could hold. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT repeat('語', 3000 + a::INT)::BIGINT FROM t",
        "FROM range(repeat('x', 2000000)::BIGINT)"
      })
  void anErrorThatQuotesALongValueArrives(String sql) {
    try (var client = connect("auto")) {
      assertThatThrownBy(() -> client.execute(sql).readAll())
          .hasMessageContainingAll("Could not convert string", "are left out")
          .isInstanceOfSatisfying(
              ClientException.class,
              e -> assertThat(e.kind()).isEqualTo(ClientException.Kind.FAILED));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              cluster.jobs().stream().anyMatch(job -> job.sql().equals(sql) && !job.isOpen()));
      assertThat(client.execute("FROM t").readAll()).hasSize(60);
    }
  }
}
