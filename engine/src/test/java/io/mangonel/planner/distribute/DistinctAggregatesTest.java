package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks divide the counting of distinct values, and answers stay DuckDB's. */
class DistinctAggregatesTest {
  private static final int FILES = 3;
  private static final int FILE_ROWS = 6_000;

  /** Visitors come again in every file. Those of country 2 are unknown. */
  private static final Map<String, String> TABLES =
      Map.of(
          "visits",
          """
          SELECT nullif(i % 4, 3)::INTEGER AS country, (i % 700)::INTEGER AS town,
            CASE WHEN i % 4 <> 2 THEN (i * 7 % 1400)::INTEGER END AS visitor,
            nullif('page ' || i % 13, 'page 0') AS page, (i % 90 / 4)::DECIMAL(7, 2) AS price,
            [0.0, -(0.0::DOUBLE), 'nan'::DOUBLE, 1.5][1 + i % 5] AS odd,
            [INTERVAL 1 MONTH, INTERVAL 30 DAY, INTERVAL 1 DAY][1 + i % 3] AS stay,
            hash(i) AS token
          FROM range({f} * 6000, {f} * 6000 + 6000) r(i)\
          """,
          "towns",
          "SELECT i::INTEGER AS id, 'region ' || i % 5 AS region FROM range({f}, 800, 3) r(i)");

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "count(DISTINCT visitor)",
        "count(DISTINCT visitor), count(*), count(page), sum(price), avg(visitor), max(page)",
        "sum(DISTINCT price), avg(DISTINCT price), count(DISTINCT price), min(DISTINCT town)",
        "count(*), count(DISTINCT visitor), avg(price), count(DISTINCT page), count_if(town = 1)",
        "count(DISTINCT visitor) FILTER (price > 20), count(DISTINCT visitor), count(*) FILTER (town = 5)",
        "count(DISTINCT town), count(DISTINCT town + 1), count(DISTINCT country), sum(town)",
        "count(DISTINCT odd), count(DISTINCT stay), count(DISTINCT (page, country)), bit_xor(town)",
        "count(DISTINCT 1), count(DISTINCT 2), count(DISTINCT NULL::INTEGER), count(*)",
        "count(DISTINCT token), count(DISTINCT visitor) / count(*)",
        "string_agg(DISTINCT page, '|' ORDER BY page DESC), count(*)",
        "list(DISTINCT page ORDER BY page), list_sort(list(DISTINCT country)), count(DISTINCT odd)",
        "list(DISTINCT page ORDER BY page) FILTER (town < 3), count(DISTINCT page)",
        "string_agg(DISTINCT page ORDER BY page) FILTER (town < 3), list(DISTINCT page ORDER BY page)",
        "count(DISTINCT visitor), median(price)",
        "count(DISTINCT visitor), arbitrary(town) FILTER (token = hash(17000::BIGINT))",
        "arbitrary(town) FILTER (token = hash(17000::BIGINT)), any_value(town) FILTER (town = 5)",
        "count(DISTINCT visitor), round(stddev(price), 6)",
        "approx_count_distinct(token), approx_count_distinct(page), approx_count_distinct(price)",
        "approx_count_distinct(odd), approx_count_distinct(stay) FILTER (town = 5), count(*)",
        "approx_count_distinct([town]), approx_count_distinct(DISTINCT visitor)"
      })
  void answersAreDuckDbs(String aggregates) throws SQLException, IOException {
    String select = "SELECT " + aggregates;
    MADE.answerAsDuckDb(select + " FROM visits", 3);
    MADE.answerAsDuckDb(select + " FROM visits WHERE token % 2 = 2", 2);
    MADE.answerAsDuckDb(select + ", country FROM visits GROUP BY country", 2);
    MADE.answerAsDuckDb(select + ", town FROM visits GROUP BY town", 2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT region, count(DISTINCT visitor), count(DISTINCT id), count(DISTINCT town), sum(price)"
            + " FROM visits JOIN towns ON town = id GROUP BY region",
        "SELECT region, count(DISTINCT visitor), count(*)"
            + " FROM towns LEFT JOIN visits ON town = id GROUP BY 1",
        "SELECT count(DISTINCT a), count(DISTINCT b), count(*) FROM (SELECT town AS a, town AS b"
            + " FROM visits)",
        "SELECT y, z, count(DISTINCT y), count(DISTINCT page) FROM (SELECT 2 AS y, 'a' AS z, * FROM visits)"
            + " GROUP BY y, z",
        "SELECT country + 1, count(DISTINCT country + 1), count(DISTINCT page) FROM visits GROUP BY 1",
        "SELECT country, count(DISTINCT visitor) FROM visits GROUP BY ROLLUP (country)",
        "SELECT country, page, grouping(page, country), count(DISTINCT visitor), count(DISTINCT page),"
            + " count(*), avg(town), list(DISTINCT country ORDER BY country) FROM visits"
            + " GROUP BY CUBE (country, page)",
        "SELECT country, count(DISTINCT visitor), count(*), sum(price), list(DISTINCT page) FROM visits"
            + " WHERE token % 2 = 2 GROUP BY ROLLUP (country)",
        "SELECT grouping(country), count(DISTINCT visitor), count(*) FROM visits GROUP BY country",
        "SELECT country, count(DISTINCT visitor) FROM visits"
            + " GROUP BY GROUPING SETS ((country), (country), ())",
        "SELECT town, count(DISTINCT page) AS n, rank() OVER (PARTITION BY town ORDER BY n)"
            + " FROM visits GROUP BY town, country HAVING count(DISTINCT price) > 3",
        "SELECT id, (SELECT count(DISTINCT visitor) FROM visits WHERE town = id) FROM towns"
      })
  void alsoInLargerStatements(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(DISTINCT visitor), count(*) FROM visits",
        "SELECT count(DISTINCT visitor), count(DISTINCT page) FROM visits",
        "SELECT country, count(DISTINCT page), sum(price) FROM visits GROUP BY country",
        "SELECT town, count(DISTINCT country) FROM visits GROUP BY town",
        "SELECT country, count(DISTINCT page), count(*) FROM visits GROUP BY ROLLUP (country)",
        "SELECT country, list(DISTINCT page), string_agg(DISTINCT page, '-') FROM visits GROUP BY 1",
        "SELECT approx_count_distinct(token) FROM visits",
        "SELECT country, approx_count_distinct(token) FROM visits GROUP BY country"
      })
  void everyTaskScansAndSendsFewRows(String sql) throws SQLException, IOException {
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, FILES));

    assertThat(plan.stages().getFirst().tasks()).isEqualTo(FILES);
    assertThat(MADE.column(plan, 0, "1")).hasSizeBetween(1, FILES * FILE_ROWS / 5);
  }

  @Test
  void manyGroupsOfUniqueValuesAreShuffledOnce() throws SQLException {
    String sql = "SELECT town, count(DISTINCT token) FROM visits GROUP BY town";
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, 2));

    assertThat(plan.stages()).map(StagePlan::tasks).containsExactly(2, 2, 1);
    assertThat(plan.stages().getFirst().sql()).doesNotContain("GROUP BY");
  }

  @Test
  void aGroupingMayHaveMoreKeysThanGroupingSetsAllow() throws SQLException, IOException {
    String groups =
        IntStream.range(1, 63).mapToObj(i -> "country + " + i).collect(Collectors.joining(", "));

    MADE.answerAsDuckDb(
        "SELECT count(DISTINCT page), count(DISTINCT odd) FROM visits GROUP BY " + groups, 2);
  }

  @Test
  void smallGroupsSendTheirRowsInsteadOfSketches() throws SQLException {
    String sql = "SELECT town, approx_count_distinct(token) FROM visits GROUP BY town";
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, 2));

    assertThat(plan.stages().getFirst().sql()).doesNotContain("approx_count_distinct");
  }
}
