package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.SessionSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Large local files get dynamic filters only where DuckDB would read all their rows. */
class LocalDynamicFiltersTest {
  private static final Map<String, String> DIVIDED = Map.of(SessionSettings.JOIN_MODE, "broadcast");

  @TempDir static Path directory;
  private static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    data = Files.createDirectory(directory.resolve("data"));
    Rows.ofPlainDuckDb(
        """
        CREATE VIEW log AS
        SELECT range AS id, TIMESTAMP '2026-01-01' + to_seconds(range // 2) AS ts, ts::DATE AS day,
          range % 1000 AS v
        FROM range(10000000);
        COPY (FROM log WHERE id < 5000000) TO '{d}/log1.parquet';
        COPY (FROM log WHERE id >= 5000000) TO '{d}/log2.parquet';
        COPY (SELECT DATE '2026-01-03' + 40 * range::INT AS day FROM range(2)) TO '{d}/days.parquet'\
        """
            .replace("{d}", data.toString()),
        "SELECT 1");
    cluster = new TestCluster(directory.resolve("cluster"), data, "memory", 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | SELECT count(*), sum(v) FROM $t JOIN $d d ON ts::DATE = d.day
          true  | SELECT count(*), sum(v) FROM $t JOIN $d d ON ts >= d.day AND ts < d.day + 1
          true  | SELECT sum(v) FROM $t WHERE day > (SELECT max(day) - INTERVAL 2 DAY FROM $t)
          true  | FROM $t WHERE v = 7 AND id < 9000000 ORDER BY ts DESC, id LIMIT 5
          true  | SELECT min(ts), max(id) FROM $t WHERE v = 7
          false | SELECT count(*), sum(v) FROM $t JOIN $d USING (day)
          false | FROM $t WHERE v = 7 ORDER BY ts, id LIMIT 5
          false | FROM $t WHERE id BETWEEN 7000 AND 8000 ORDER BY ts DESC, id LIMIT 5
          false | SELECT max(v) FROM $t WHERE id % 2 = 0
          """)
  void filtersAreWhereTheyPay(boolean filtered, String query) throws Exception {
    String sql =
        query
            .replace("$t", "'" + data + "/log*.parquet'")
            .replace("$d", "'" + data + "/days.parquet'");
    Map<String, String> settings = query.contains("JOIN") ? DIVIDED : Map.of();
    String plan = cluster.queries().submit(cluster.request("EXPLAIN " + sql, settings)).toString();

    assertThat(plan.contains("at run time")).as(plan).isEqualTo(filtered);
    cluster.rows(sql, settings).assertSameAs(Rows.ofPlainDuckDb(sql));
  }
}
