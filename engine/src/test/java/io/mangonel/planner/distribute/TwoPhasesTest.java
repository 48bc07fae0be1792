package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Top values, and states under grouping sets, are aggregated where their rows are. */
class TwoPhasesTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  static Stream<String> topValues() {
    return Stream.of(
        """
        SELECT max(b, 3), min(t, 4), min(a, 1000), max(b / c, 150) FROM lines;
        SELECT max(b, 3), arg_min(t, a, 2), count(*) FROM lines WHERE a % 2 = 3;
        SELECT c, arg_max(t, a, 3), min_by(nullif(b % 3, 0), a, 5) FILTER (a > 70 * c) FROM lines GROUP BY c;
        SELECT c, max_by([b, c], nullif(a, 239), 2), max(b, 2) FROM heads GROUP BY ROLLUP (c);
        SELECT a, max(b, 2) OVER () FROM lines
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("topValues")
  void eachTaskSendsItsTopValues(String sql) throws SQLException, IOException {
    assertThat(MADE.plan(sql).stages()).anyMatch(stage -> stage.sql().contains("list_grade_up"));
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "a < 9", "a % 2 = 3"})
  void statesOfGroupingSetsComeFromTheFinestGroups(String filter) throws SQLException, IOException {
    String sql =
        """
        SELECT c, nullif(b > 99, true), grouping(c), stddev(a)::FLOAT, corr(a, b) FILTER (a > 20)::FLOAT,
          fsum(a), count(*), count(b), count_if(b > 9), avg(a * 0.5), max(t), avg(to_days(c::INT))
        FROM lines WHERE {filter} GROUP BY CUBE (1, 2)
        """
            .replace("{filter}", filter);
    assertThat(MADE.plan(sql).stages().getFirst().sql()).contains("combine_aggr", "GROUPING SETS");
    MADE.answerAsDuckDb(sql, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "a > (SELECT max(a) FROM lines)"})
  void soDoSketches(String filter) throws SQLException, IOException {
    String sql =
        "SELECT c, approx_count_distinct(t), approx_quantile(c, 0) FROM lines WHERE "
            + filter
            + " GROUP BY ROLLUP (c)";
    assertThat(MADE.answerAsIf(sql, 2, Map.of("lines", 1e8)).stages())
        .anyMatch(stage -> stage.sql().contains("combine_aggr"));
  }

  @ParameterizedTest
  @ValueSource(ints = {63, 64})
  void setsMayHaveMoreKeysThanDuckDbCanNumber(int count) throws SQLException, IOException {
    String keys =
        IntStream.range(0, count).mapToObj(i -> "a % " + (i + 2)).collect(Collectors.joining(", "));
    MADE.answerAsDuckDb(
        "SELECT count(*) FROM lines GROUP BY GROUPING SETS ((" + keys + "), ())", 2);
  }
}
