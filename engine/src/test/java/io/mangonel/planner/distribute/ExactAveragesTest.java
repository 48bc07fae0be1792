package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An average of integers, decimals or times has DuckDB's very bits, because statements compare
 * values with it.
 */
class ExactAveragesTest {
  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          3,
          Map.of(
              "sales",
              """
              SELECT i AS id, i % 200 AS item, (item / 100)::DECIMAL(9, 2) AS list_price,
                if(item > 0, i * i % 1999 / 100 - 9, NULL)::DECIMAL(15, 2) AS price,
                    price::DECIMAL(4, 2) AS short,
                (price * 1e12 / 7)::DECIMAL(38, 18) AS wide, 1700000000000000123 + i * i * 7919 AS nanos,
                TIMESTAMP '1969-11-01' + to_microseconds(if(item > 0, i * i * 791903, NULL)) AS seen
              FROM range({f} * 1400, {f} * 1400 + 1400) r(i)\
              """,
              "items",
              "SELECT i AS item, 'brand ' || i % 67 AS brand FROM range({f}, 210, 3) r(i)"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT item, {} FROM sales GROUP BY item",
        "SELECT item, {} FROM sales GROUP BY ROLLUP (item)",
        "SELECT item, count(DISTINCT id % 3), avg(DISTINCT price), {} FROM sales GROUP BY item",
        "SELECT count(DISTINCT id), {} FROM sales",
        "SELECT {} FROM sales WHERE id < 0",
        "SELECT id % 700, avg(DISTINCT short), count(DISTINCT short) FROM sales GROUP BY 1",
        "SELECT item, avg(DISTINCT id % 3 * price), sum(DISTINCT id % 3 * price) FROM sales GROUP BY 1",
        "SELECT item, grouping(item), {} FROM sales GROUP BY ROLLUP (item)",
        "SELECT item, count(*), count(short), sum(nanos), sum(price::TINYINT), {} FROM sales GROUP BY item",
        "SELECT item, avg(price), sum(price) FILTER (id > 9), count(DISTINCT price) FROM sales GROUP BY item",
        "SELECT item, avg(price), mean(price) FROM sales GROUP BY item HAVING avg(price) > 0",
        "SELECT mid FROM (SELECT avg(price) AS mid, sum(price) FROM sales GROUP BY item)",
        "SELECT brand, avg(seen) FROM items LEFT JOIN sales USING (item) GROUP BY brand",
        "SELECT brand, avg(price) FROM items JOIN sales USING (item) GROUP BY brand",
        "SELECT brand, {} FROM items LEFT JOIN sales USING (item) GROUP BY brand",
        "SELECT brand, avg(price), sum(price), avg(nanos) FROM items LEFT JOIN sales USING (item) GROUP BY 1"
      })
  void groupsHaveDuckDbsAverages(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql.replace("{}", calls("")), 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"OVER ()", "OVER (PARTITION BY item)", "OVER (ORDER BY id)"})
  void windowsHaveThemToo(String over) throws SQLException, IOException {
    MADE.answerAsDuckDb("SELECT DISTINCT item, " + calls(over) + " FROM sales", 3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT {} FROM sales",
        "SELECT {} FROM sales WHERE id < 0",
        "SELECT item, {} FROM sales GROUP BY ROLLUP (item)",
        "SELECT item, count(DISTINCT id % 3), avg(DISTINCT seen::DATE), {} FROM sales GROUP BY item"
      })
  void tasksShareTheAveragesOfTimes(String template) throws SQLException, IOException {
    String sql =
        template.replace(
            "{}",
            """
            avg(seen), avg(seen::DATE), mean(seen::TIMESTAMPTZ), avg(seen::TIME),
            avg((seen::TIME || '+02')::TIMETZ)::VARCHAR,  avg(age(seen, TIMESTAMP '1970-01-01'))
            """);
    MADE.answerAsDuckDb(sql, 3);
    assertThat(MADE.plan(sql).stages())
        .anyMatch(stage -> stage.sql().contains("'avg', ['INTERVAL']"));
  }

  @Test
  void aPriceThatNeverChangesIsNotAboveItsAverage() throws SQLException, IOException {
    String sql =
        """
        SELECT count(*) FROM sales s
        WHERE list_price > (SELECT avg(list_price) FROM sales WHERE item = s.item)
        """;
    QueryPlan plan = MADE.plan(sql);
    assertThat(plan.stages()).hasSizeGreaterThan(1);
    assertThat(MADE.answer(plan)).isEqualTo(MADE.plain(sql)).containsExactly(List.of("0"));
  }

  @Test
  void theStepOfARecursionHasThemToo() throws SQLException, IOException {
    MADE.answerAsDuckDb(
        """
        WITH RECURSIVE r AS (SELECT 0::BIGINT AS n, 0::DOUBLE AS mid UNION ALL
          SELECT max(n) + 1, avg(list_price) FROM r JOIN sales ON item = n HAVING max(n) < 40)
        FROM r
        """,
        3);
  }

  private static String calls(String over) {
    return """
    avg(price) %1$s, sum(price) %1$s, avg(short) %1$s, avg(wide) %1$s, avg(nanos) %1$s,
    avg(nanos::HUGEINT * 1000) %1$s, avg(price::TINYINT) %1$s, avg(id::INTEGER) %1$s,
    mean(price::DECIMAL(9, 0)) %1$s, avg(list_price) FILTER (id > 700) %1$s
    """
        .formatted(over);
  }
}
