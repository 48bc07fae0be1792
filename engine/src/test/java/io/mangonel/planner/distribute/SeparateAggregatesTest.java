package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.CostModel;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** DISTINCT aggregates are divided by their own values, whatever stands beside them. */
class SeparateAggregatesTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  static Stream<String> besideSketches() {
    return Stream.of(
        """
        SELECT count(DISTINCT b), approx_count_distinct(t), count(*), sum(DISTINCT b) FROM lines;
        SELECT approx_count_distinct(t), count(DISTINCT b), count(*) FROM lines WHERE a % 2 = 3;
        SELECT nullif(c, 2) AS g, count(DISTINCT b), count(DISTINCT t) FILTER (c = 1),
          approx_count_distinct(a) FROM lines GROUP BY g;
        SELECT [nullif(c, 2)] AS g, (c - 1) / (c - 1) AS h, count(DISTINCT b),
          approx_count_distinct(a) FROM lines GROUP BY g, h;
        SELECT count(DISTINCT l.b), approx_count_distinct(h.t) FROM lines l JOIN heads h USING (c);
        SELECT count(DISTINCT a) = count(*), approx_count_distinct(a) > 0 FROM heads WHERE random() < 0.5
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("besideSketches")
  void aSketchDoesNotBringTheValuesToOneTask(String sql) throws SQLException, IOException {
    assertThat(MADE.plan(sql).stages()).noneMatch(stage -> stage.sql().contains("(DISTINCT "));
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  @Test
  void nearlyUniqueValuesAreCountedEachByThemselves() throws SQLException, IOException {
    String sql =
        "SELECT c > 2, count(DISTINCT a), count(*), count(DISTINCT t) FROM heads GROUP BY 1";

    assertThat(MADE.answerAsIf(sql, 2, Map.of("heads", 1e7)).stages())
        .hasSizeGreaterThan(1)
        .noneMatch(stage -> stage.sql().contains("GROUPING SETS"));
    assertThat(MADE.plan(sql).stages()).anyMatch(stage -> stage.sql().contains("GROUPING SETS"));
  }

  @Test
  void soAreManyValuesThatRepeat() throws SQLException, IOException {
    String sql = "SELECT count(DISTINCT a), count(*), count(DISTINCT c) FROM lines";

    assertThat(MADE.answerAsIf(sql, 2, Map.of("lines", 9e5)).stages())
        .noneMatch(stage -> stage.sql().contains("GROUPING SETS"));
    assertThat(MADE.answerAsIf(sql, 2, Map.of("lines", 3e5)).stages())
        .anyMatch(stage -> stage.sql().contains("GROUPING SETS"));
  }

  @Test
  void groupsThatMayBeManyAreNotJoined() throws SQLException, IOException {
    String sql = "SELECT a // 2, count(DISTINCT b), approx_count_distinct(t) FROM heads GROUP BY 1";

    assertThat(MADE.answerAsIf(sql, 6, Map.of("heads", 1e7)).stages())
        .noneMatch(stage -> stage.sql().contains("JOIN "));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "count(DISTINCT b) FROM events",
        "max(r) FROM (SELECT rank() OVER (PARTITION BY a ORDER BY b) AS r FROM events)"
      })
  void aCheapScanIsDividedIfItsRowsAreMany(String select) throws SQLException {
    assertThat(stagesWithTheUsualThreshold("SELECT " + select, 8e6)).isGreaterThan(1);
    assertThat(stagesWithTheUsualThreshold("SELECT " + select, 2e6)).isEqualTo(1);
  }

  private static int stagesWithTheUsualThreshold(String sql, double rows) throws SQLException {
    DistributeRequest sized = MADE.requestAsIf(sql, 2, Map.of("events", rows));
    return MadeTables.plan(
            new DistributeRequest(
                sized.relation(),
                sized.columnNames(),
                sized.tables(),
                List.of(),
                2,
                JoinMode.AUTO,
                CostModel.ONE_STAGE_BELOW_MS))
        .stages()
        .size();
  }

  @Test
  void rowsThatAreDividedByTheirValuesAreCountedInPlace() throws SQLException, IOException {
    String sql =
        "SELECT b, count(DISTINCT a) FROM (SELECT a, max(b) AS b FROM events GROUP BY a) GROUP BY b";

    assertThat(MADE.answerAsIf(sql, 2, Map.of("events", 1e7)).stages())
        .noneMatch(stage -> stage.sql().contains("(DISTINCT "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nullif(c, 2), mad(c)", "histogram(c, [1, 3])", "c, list(c ORDER BY c)"})
  void wideColumnsDoNotTravelWithRowsThatMustMeet(String whole) throws SQLException, IOException {
    String sql = "SELECT " + whole + ", sum(a), avg(b), max(t) FROM lines GROUP BY ALL";
    assertThat(MADE.plan(sql).stages()).anyMatch(stage -> stage.sql().contains("JOIN "));
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mad(c * 2) + median(c)", "sum(DISTINCT c) * approx_count_distinct(a)"})
  void aConditionOnOnePartGuardsThatOnAnother(String guard) throws SQLException, IOException {
    MADE.answerAsDuckDb(
        "SELECT c, sum(a), avg(b), max(t) FROM lines GROUP BY c HAVING "
            + guard
            + " > 0 AND (1 / avg(c))::INT >= 0",
        2);
  }
}
