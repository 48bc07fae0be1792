package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The many rows of a WITH query are written for its readers only if that is the cheapest way. */
class CommonRowsTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  private static final Map<String, Double> LARGE = Map.of("lines", 1e8);

  static Stream<String> grouped() {
    return Stream.of(
        """
        WITH x AS (FROM lines WHERE b > 3) SELECT (SELECT max(t) FROM x), (SELECT avg(a) FROM x WHERE c = 1);
        WITH x AS (FROM lines WHERE b > 3)
          SELECT (SELECT sum(a) FROM x), (SELECT count(t) FROM x WHERE c % 2 = 3);
        WITH x AS (FROM lines WHERE b > 3) SELECT c, sum(a) / (SELECT sum(b) FROM x) FROM x GROUP BY c;
        WITH x AS (FROM lines JOIN heads h(a, d, e, u) USING (a))
          SELECT c, round(stddev(b), 6), max(t) FROM x GROUP BY ROLLUP (c)
          UNION ALL SELECT e, avg(d), min(u) FROM x GROUP BY e;
        WITH x AS (FROM lines WHERE random() < 0.5)
          SELECT sum(n) = (SELECT sum(a + b) FROM x) FROM (SELECT sum(a + b) AS n FROM x GROUP BY c);
        WITH x AS MATERIALIZED (FROM lines WHERE b > 3) SELECT c, max(t) FROM x GROUP BY c;
        SELECT entropy(c), max(t), sum(a) FROM lines
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("grouped")
  void groupingsBeginInTheStageOfTheirRows(String sql) throws SQLException, IOException {
    QueryPlan plan = MADE.answerAsIf(sql, 2, LARGE);
    assertThat(scans(plan)).isEqualTo(1);
    assertThat(writesRows(plan)).isFalse();
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  static Stream<String> repeated() {
    return Stream.of(
        """
        WITH x AS (FROM lines WHERE b > 3)
          SELECT c, max(t) FROM x WHERE t LIKE '%1%' AND a > (SELECT avg(a) FROM x) GROUP BY c;
        WITH x AS (FROM lines UNION ALL FROM heads)
          SELECT c, max(t) FROM x WHERE a > (SELECT avg(a) FROM x) GROUP BY c;
        WITH x AS MATERIALIZED (FROM lines)
          SELECT c, max(t), sum(b) FROM x WHERE t[2:]::INT > 3 AND a > (SELECT avg(a) FROM x) GROUP BY c;
        WITH x AS (FROM lines LEFT JOIN heads h(a, d, e, u) USING (a))
          SELECT c, max(t), min(u), sum(d) FROM x WHERE b > (SELECT avg(b) FROM x) GROUP BY c
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("repeated")
  void cheapRowsAreMadeForEachReader(String sql) throws SQLException, IOException {
    QueryPlan plan = MADE.answerAsIf(sql, 2, LARGE);
    assertThat(scans(plan)).isEqualTo(2);
    assertThat(writesRows(plan)).isFalse();
  }

  static Stream<String> written() {
    return Stream.of(
        """
        WITH x AS (SELECT *, random() AS r FROM lines)
          SELECT count(*), count(t) + count(b) < 3 FROM x WHERE r = (SELECT max(r) FROM x);
        WITH x AS (SELECT __internal_barrier(COLUMNS(*)) FROM lines WHERE b > 3)
          SELECT (SELECT max(t) FROM x), (SELECT avg(a + b + c) FROM x);
        WITH x AS (SELECT *, sha256(t) AS h FROM lines)
          SELECT max(t), sum(a) FROM x WHERE h > (SELECT min(h) FROM x);
        WITH x AS (FROM lines WHERE b > 3)
          SELECT c, max(t) FROM x WHERE ln(b - 3) > 1 AND a > (SELECT avg(a) FROM x) GROUP BY c
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("written")
  void randomCostlyAndGuardedRowsAreMadeOnce(String sql) throws SQLException, IOException {
    QueryPlan plan = MADE.answerAsIf(sql, 2, LARGE);
    assertThat(scans(plan)).isEqualTo(1);
    assertThat(writesRows(plan)).isTrue();
  }

  @Test
  void aGroupingUnderALimitHasItsFirstPhaseThereToo() throws SQLException, IOException {
    QueryPlan plan =
        MADE.answerAsIf(
            "WITH x AS (FROM lines WHERE b > 3) SELECT count(*) FROM (SELECT c FROM x GROUP BY c LIMIT 3)"
                + " UNION ALL SELECT length(max(t)) + sum(a) FROM x",
            2,
            LARGE);

    assertThat(writesRows(plan)).isFalse();
  }

  private static int scans(QueryPlan plan) {
    return plan.stages().stream()
        .mapToInt(stage -> stage.sql().split("\"lines", -1).length - 1)
        .sum();
  }

  private static boolean writesRows(QueryPlan plan) {
    assertThat(plan.stages()).hasSizeGreaterThan(1);
    return plan.stages().stream()
        .flatMap(stage -> stage.inputs().stream())
        .anyMatch(input ->
            input instanceof StageInput.Exchange exchange && exchange.kind() == EdgeKind.SAME);
  }
}
