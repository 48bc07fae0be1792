package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements that no benchmark has are divided too, and their tasks pass on few rows. */
class EverydayStatementsTest {
  private static final int FILES = 3;
  private static final int ROWS = 18_000;

  private static final Map<String, String> TABLES =
      Map.of(
          "events",
          """
          SELECT i * 7919 % 18000 AS id, nullif(i % 4, 3)::INTEGER AS kind,
            TIMESTAMP '2024-01-01' + to_minutes(i) AS seen, seen::DATE AS born,
            nullif(i % 90 / 4, 1)::DECIMAL(7, 2) AS price, 'a b' || i % 5 || ' c' || i % 7 AS title,
            CASE WHEN i % 11 > 0 THEN range(i % 4) END AS tags,
            [0.0, -(0.0::DOUBLE), 'nan'::DOUBLE, 1.5][1 + i % 5] AS odd
          FROM range({f} * 6000, {f} * 6000 + 6000) r(i)\
          """);

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  @ParameterizedTest
  @ValueSource(
      strings = {
        // Totals beside each row.
        "SELECT id, price / sum(price) OVER (), count(*) OVER () FROM events ORDER BY id LIMIT 9",
        "SELECT count(*) FROM (SELECT price, avg(price) OVER (PARTITION BY kind) a FROM events)"
            + " WHERE price > a",
        "SELECT id, count(DISTINCT title) OVER (PARTITION BY kind), max(id) FILTER (price > 9) OVER (),"
            + " count(price) OVER (PARTITION BY odd, kind + 1) FROM events ORDER BY id LIMIT 50",
        // Series.
        "SELECT d, count(id) FROM range(DATE '2023-12-30', DATE '2024-01-05', INTERVAL 1 DAY) t(d)"
            + " LEFT JOIN events ON born = d GROUP BY d",
        "SELECT low, count(*) FROM events JOIN generate_series(0, 20, 5) t(low)"
            + " ON price >= low AND price < low + 5 GROUP BY low",
        "SELECT count(*) FROM events WHERE kind IN (FROM unnest([1, 2, NULL]))",
        // Lists.
        "SELECT sum(len(list_filter(tags, lambda x, i: x + i > kind))) FROM events",
        "SELECT count(*), max(word) FROM events, unnest(string_split(title, ' ')) t(word)",
        "SELECT count(*), count(tag), sum(tag * n) FROM events"
            + " LEFT JOIN unnest(tags) WITH ORDINALITY t(tag, n) ON true",
        // Other aggregates and windows.
        "SELECT kind, first(price) FILTER (id = 17), last(price) FILTER (id = 9001) FROM events GROUP BY 1",
        "SELECT first(price) FILTER (id = 17999), last(id) FILTER (id = 5), first(id) FILTER (id < 0)"
            + " FROM events",
        "SELECT born, sum(sum(price)) OVER (ORDER BY born RANGE INTERVAL 2 DAY PRECEDING) FROM events"
            + " GROUP BY born",
        // DuckDB plans this as a sort and a limit.
        "SELECT id + 1, title FROM events ORDER BY id DESC LIMIT 10 OFFSET 1400"
      })
  void allTasksScanAndPassOnFewRows(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 2, FILES);

    assertDivided(MADE.plan(sql));
  }

  private static void assertDivided(QueryPlan plan) throws SQLException, IOException {
    assertThat(plan.stages())
        .filteredOn(stage -> stage.sql().contains("\"events"))
        .isNotEmpty()
        .allMatch(stage -> stage.tasks() == FILES);
    for (StagePlan stage : plan.stages().subList(0, plan.stages().size() - 1)) {
      assertThat(MADE.column(plan, stage.id(), "1")).as(stage.sql()).hasSizeLessThan(ROWS / 4);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, sum(price) OVER (PARTITION BY kind ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED"
            + " FOLLOWING EXCLUDE CURRENT ROW) FROM events WHERE id < 900",
        "SELECT id, rank() OVER (), median(price) OVER (), sum(id) OVER () FROM events",
        "SELECT a.id, count(*) OVER (PARTITION BY a.kind), sum(b.price) OVER () FROM events a"
            + " JOIN events b ON a.id = b.id + 1",
        "SELECT count(*), max(n) FROM (SELECT count(*) OVER () AS n FROM events WHERE odd = 7)",
        "SELECT count(DISTINCT n), max(n) = count(*) FROM (SELECT count(*) OVER () AS n FROM events"
            + " WHERE random() < 0.5)",
        "SELECT count(*), count(DISTINCT id) FROM events USING SAMPLE 100",
        "SELECT count(*) FROM events USING SAMPLE reservoir(10%)",
        "SELECT sum(id) FROM (SELECT id FROM events ORDER BY id LIMIT 6000 OFFSET 11990)"
      })
  void answersAreDuckDbs(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT substr(id::VARCHAR, 1, 9), approx_count_distinct(title) FROM events GROUP BY 1",
        "SELECT sum(id) OVER (PARTITION BY price || title || born) FROM events"
      })
  void manyGroupsOfAComputedKeyGetTheirRows(String sql) throws SQLException {
    assertThat(MADE.plan(sql).stages().getFirst().sql()).doesNotContain("GROUP BY");
  }

  @Test
  void aSampleIsDrawnFromAllTasks() throws SQLException, IOException {
    for (String draw : List.of("900 ROWS", "bernoulli(5%)")) {
      QueryPlan plan =
          MADE.plan(
              "SELECT count(*) FROM (FROM events USING SAMPLE "
                  + draw
                  + ") GROUP BY seen >= '2024-01-05 04:00:00'");

      assertDivided(plan);
      // The first file has 300 of them and the others 600, each within eight standard deviations.
      assertThat(MADE.answer(plan).stream().map(row -> Integer.valueOf(row.getFirst())).sorted())
          .satisfiesExactly(
              few -> assertThat(few).isBetween(160, 440),
              many -> assertThat(many).isBetween(410, 790));
    }
  }

  @Test
  void aSampleWithASeedIsDrawnByOneTask() throws SQLException {
    QueryPlan plan = MADE.plan("SELECT sum(id) FROM events USING SAMPLE 5% (bernoulli, 7)");

    assertThat(plan.stages())
        .filteredOn(stage -> stage.sql().contains("SAMPLE"))
        .map(StagePlan::tasks)
        .containsExactly(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"DOUBLE", "FLOAT", "BIGINT", "INTEGER", "SMALLINT", "HUGEINT", "DECIMAL(9, 2)"})
  void digestsOfTasksGiveTheQuantiles(String type) throws SQLException, IOException {
    String sql =
        """
        SELECT abs(approx_quantile(x, 0.9) - 16200) < 50, abs(approx_quantile(x, [0.1, 0.5])[2] - 9000) < 50,
          approx_quantile(x, 0.5) FILTER (x < 0), approx_quantile(seen, 0.3)::DATE
        FROM (SELECT id::%s AS x, seen FROM events)\
        """
            .formatted(type);

    MADE.answerAsDuckDb(sql, 2, FILES);
    assertDivided(MADE.plan(sql));
  }
}
