package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A LIMIT ends the tasks below it as early as it ends one DuckDB. */
class EarlyStopsTest {
  @RegisterExtension static final MadeTables TABLES = SalesTables.make();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true | row_number() OVER ()
          true | lag(amount) OVER (), lead(amount, 7) OVER ()
          true | lag(amount, -5) OVER ()
          true | sum(amount) OVER (ROWS UNBOUNDED PRECEDING)
          false | lead(amount, amount) OVER ()
          false | lead(CASE WHEN sale > 50 THEN sale END IGNORE NULLS) OVER ()
          false | sum(amount) OVER (ROWS BETWEEN 1 PRECEDING AND 3 FOLLOWING)
          false | ntile(9) OVER (ROWS UNBOUNDED PRECEDING)
          false | row_number() OVER (), count(*) OVER ()
          false | lag(amount ORDER BY -sale) OVER ()
          false | row_number() OVER (ORDER BY -sale)
          """)
  void aWindowGetsTheRowsThatItsFirstOnesDependOn(boolean stops, String calls)
      throws SQLException, IOException {
    String sql = "SELECT sale, " + calls + " FROM sales LIMIT 10 OFFSET 5";
    QueryPlan plan = TABLES.plan(sql);

    assertThat(TABLES.answer(plan)).isEqualTo(TABLES.plain(sql));
    assertThat(TABLES.column(plan, 0, "1").size() < 100).isEqualTo(stops);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT DISTINCT buyer FROM sales",
        "SELECT DISTINCT sale // 1000 FROM sales",
        "SELECT buyer % 7, day FROM sales GROUP BY ALL",
        "SELECT day FROM sales UNION SELECT kind::DOUBLE FROM buyers"
      })
  void eachTaskSendsOnlyAsManyDifferentRowsAsAreWanted(String sql)
      throws SQLException, IOException {
    List<List<String>> all = TABLES.plain(sql);
    QueryPlan plan = TABLES.plan(sql + " LIMIT 10 OFFSET 2");

    assertThat(TABLES.answer(plan))
        .hasSize(Math.min(10, all.size() - 2))
        .doesNotHaveDuplicates()
        .isSubsetOf(all);
    assertThat(plan.stages()).hasSize(2);
    assertThat(TABLES.column(plan, 0, "1")).hasSizeLessThanOrEqualTo(3 * 12);
  }

  /** The last row would fail, so this notices if DuckDB reads on. */
  @Test
  void duckDbStopsAtTheLastDifferentRow() throws SQLException {
    assertThat(
            TABLES.plain(
                "SELECT DISTINCT if(i < 5000000, i, error('read on')) FROM range(5000001) r(i) LIMIT 3"))
        .hasSize(3);
  }

  @Test
  void aMaterializedQueryWithOneReaderStopsToo() throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "WITH c AS MATERIALIZED (FROM sales) FROM c LIMIT 10", 3, SalesTables.LARGE);

    assertThat(TABLES.column(plan, 0, "1")).hasSize(3 * 10);
  }

  @Test
  void aSecondReaderSeesTheSameRows() throws SQLException, IOException {
    TABLES.answerAsDuckDb(
        "WITH c AS MATERIALIZED (SELECT random() AS r FROM sales)"
            + " SELECT count(*) FROM (FROM c LIMIT 10) SEMI JOIN c USING (r)",
        3);
  }

  @Test
  void groupsWithAggregatesAreComplete() throws SQLException, IOException {
    String sql = "SELECT buyer, count(*) FROM sales GROUP BY buyer";

    assertThat(TABLES.answer(TABLES.plan(sql + " LIMIT 10")))
        .hasSize(10)
        .isSubsetOf(TABLES.plain(sql));
  }

  @ParameterizedTest
  @CsvSource({"amount > 3, 5000000, 1", "amount > 3, 50000, 2", "amount = 3, 500000, 2"})
  void oneTaskSkipsToADeepPageUnlessThatMayTakeFarLonger(String filter, int offset, int stages)
      throws SQLException {
    String sql = "FROM sales WHERE " + filter + " LIMIT 10 OFFSET " + offset;

    assertThat(MadeTables.plan(TABLES.requestAsIf(sql, 3, SalesTables.LARGE)).stages())
        .hasSize(stages);
  }
}
