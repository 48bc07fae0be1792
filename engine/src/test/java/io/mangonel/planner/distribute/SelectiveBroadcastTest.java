package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task learns that few rows of an earlier stage filter its scan, and answers stay DuckDB's. */
class SelectiveBroadcastTest {
  /** Both keys have NULLs, also among the buyers of kind 7. */
  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          2,
          Map.of(
              "sales",
              """
              SELECT CASE WHEN i % 997 <> 0 THEN i * 7 % 200000 END AS buyer, i % 10 AS amount
              FROM range({f} * 300000, {f} * 300000 + 300000) r(i)\
              """,
              "buyers",
              """
              SELECT CASE WHEN i % 10007 <> 7 THEN i END AS id, i % 50 AS kind
              FROM range({f} * 100000, {f} * 100000 + 100000) r(i)\
              """));

  /** A grouping is not repeated in each task, so these rows come from a stage. */
  private static final String BUYERS = "(SELECT DISTINCT id FROM buyers WHERE kind = 7) b";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sales JOIN {b} ON buyer = id | true
          {b} JOIN sales ON buyer = id | true
          sales SEMI JOIN {b} ON buyer = id | true
          sales JOIN {b} ON buyer IS NOT DISTINCT FROM id | false
          sales JOIN {b} ON buyer = coalesce(id, 3) | false
          sales LEFT JOIN {b} ON buyer = id | false
          sales RIGHT JOIN {b} ON buyer = id | false
          sales ANTI JOIN {b} ON buyer = id | false
          sales WHERE buyer NOT IN (FROM {b}) | false
          """)
  void onlyAKeyWhoseNullsHaveNoPartnerIsTested(String from, boolean tested)
      throws SQLException, IOException {
    String sql = "SELECT count(*), sum(amount) FROM " + from.replace("{b}", BUYERS);

    assertThat(joiningSql(sql).contains("IS NOT NULL")).as(joiningSql(sql)).isEqualTo(tested);
    MADE.answerAsDuckDb(sql, 2);
  }

  @Test
  void aJoinThatKeepsMostRowsIsNotMadeToLookSelective() throws SQLException {
    assertThat(
            joiningSql(
                "SELECT sum(amount) FROM sales JOIN (SELECT DISTINCT kind FROM buyers) ON kind = amount"))
        .contains("JOIN")
        .doesNotContain("IS NOT NULL");
  }

  private static String joiningSql(String sql) throws SQLException {
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.BROADCAST, 2));
    return plan.stages().stream()
        .map(StagePlan::sql)
        .filter(stage -> stage.contains("sales"))
        .collect(Collectors.joining());
  }

  /**
   * The calendar has far more days than the sales, so DuckDB expects too few rows of their join.
   */
  @Test
  void duckDbFiltersItsScanOnlyByAFileThatHasAFilter(@TempDir Path directory) throws SQLException {
    try (var duckDb = new Database()) {
      duckDb.execute(
          """
          CREATE TABLE days AS SELECT i AS day, i // 365 AS year FROM range(73000) r(i);
          CREATE TABLE sales AS
            SELECT 36500 + i % 1825 AS day, hash(i) % 2000000 AS buyer FROM range(1200000) r(i)\
          """);
      for (int part = 0; part < 2; part++) {
        duckDb.execute(
            "COPY (SELECT (i * 2 + %d)::UBIGINT * 70 AS id FROM range(15000) r(i)) TO '%s'"
                .formatted(part, directory.resolve(part + ".parquet")));
      }
      String join =
          """
          EXPLAIN (ANALYZE, FORMAT json) SELECT count(*) FROM sales JOIN days USING (day)
          JOIN '%s' ON buyer = id WHERE year = 101\
          """
              .formatted(directory.resolve("*.parquet"));

      assertThat(duckDb.rows(join).toString()).doesNotContain("optional: buyer");
      assertThat(duckDb.rows(join + " AND id IS NOT NULL").toString()).contains("optional: buyer");
    }
  }
}
