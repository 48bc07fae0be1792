package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Executors give the right answers where an optimizer of DuckDB's does not. The test also notices a
 * DuckDB in which that optimizer can be turned on again.
 */
class OptimizerFaultsTest {
  @TempDir static Path work;
  @TempDir static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Rows.ofPlainDuckDb(
        "COPY (SELECT i, i % 2 AS g, ['eu', 'us', 'uk'][i % 3 + 1] AS r, -i AS n,"
            + " TIMESTAMP '2024-01-01 02:00' + to_days(i) AS ts FROM range(24) t(i))"
            + " TO '"
            + data
            + "/t' (FORMAT parquet, PARTITION_BY r)",
        "SELECT 1");
    cluster = new TestCluster(work, data, "memory", 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT i, sum(i) OVER (PARTITION BY g)::INT FROM $t WHERE r = 'eu'",
        "SELECT i FROM $t WHERE r = 'eu' QUALIFY i = max(i) OVER (PARTITION BY g)",
        "FROM (SELECT i, g, n, day::VARCHAR FROM (SELECT *, ts::DATE AS day FROM $t))"
            + " QUALIFY row_number() OVER (PARTITION BY g ORDER BY i) = 1",
        "SELECT DISTINCT g FROM (SELECT g FROM $t a LEFT JOIN $t b USING (g) ORDER BY a.i LIMIT 3)",
        "SELECT a.i FROM $t a LEFT JOIN $t b ON a.i = b.g"
            + " JOIN $t c ON c.g = a.g AND coalesce(b.i, c.i) > a.i WHERE b.g IS NULL"
      })
  void theAnswerIsThatOfThePlainPlan(String template) throws Exception {
    String sql = template.replace("$t", "'" + data + "/t/*/*.parquet'") + " ORDER BY ALL";
    Rows right = Rows.ofPlainDuckDb("PRAGMA disable_optimizer", sql);

    for (String mode : List.of("auto", "hash")) {
      cluster.rows(sql, Map.of("mangonel_join_mode", mode)).assertSameAs(right);
    }
    assertThat(optimized(sql)).isNotEqualTo(right.toString());
  }

  /** A limit by a subquery makes it one task, whose groups are then enough for DuckDB to divide. */
  @Test
  void millionsOfGroupsAreOfTheWantedPartition() throws Exception {
    Rows.ofPlainDuckDb(
        "SET threads = 1;"
            + "COPY (SELECT i::INT AS i, (i % 12 = 0)::INT AS r FROM range(12000000) t(i)) TO '"
            + data
            + "/large' (FORMAT parquet, PARTITION_BY r)",
        "SELECT 1");
    String sql =
        "SELECT count(*) FROM (SELECT i FROM '"
            + data
            + "/large/*/*.parquet' WHERE r = 0 GROUP BY i) LIMIT (SELECT 1)";

    assertThat(cluster.rows(sql, Map.of()).values()).containsExactly(List.of(11_000_000L));
    assertThat(Rows.ofPlainDuckDb("SET threads = 1", sql).values())
        .containsExactly(List.of(12_000_000L));
  }

  /** DuckDB takes the subquery's times for UTC. */
  @Test
  void aSubquerysTimesAreInTheSessionsZone() throws Exception {
    String sql =
        "SELECT count(*) FROM $t WHERE ts::TIMESTAMPTZ IN (SELECT ts FROM $t)"
            .replace("$t", "'" + data + "/t/*/*.parquet'");

    assertThat(cluster.rows(sql, Map.of("TimeZone", "Asia/Tokyo")).values())
        .containsExactly(List.of(24L));
    assertThat(Rows.ofPlainDuckDb("SET TimeZone = 'Asia/Tokyo'", sql).values())
        .containsExactly(List.of(0L));
  }

  private static String optimized(String sql) throws IOException {
    try {
      return Rows.ofPlainDuckDb(sql).toString();
    } catch (SQLException failed) {
      return failed.toString();
    }
  }
}
