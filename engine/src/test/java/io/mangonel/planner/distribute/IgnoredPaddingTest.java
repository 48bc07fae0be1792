package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Facts that are counted for each row of a small table stay in their tasks. */
class IgnoredPaddingTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  /** Some buckets are empty, most have their rows in one file, and one is there twice. */
  private static final String BUCKETS =
      "(VALUES (-50), (0), (0), (45), (120), (900), (NULL)) v(low)";

  static Stream<String> ignoring() {
    return Stream.of(
        """
        SELECT low, count(b), sum(b * low), avg(b), min(t), max(b, 2)::VARCHAR FROM $J GROUP BY low;
        SELECT low, median(b), quantile_cont(b, 0.25), round(stddev(b), 3), approx_count_distinct(t)
          FROM $J GROUP BY low;
        SELECT low % 2, count(DISTINCT a), count(b) FILTER (c IS NULL OR c > 1) FROM $J GROUP BY 1;
        SELECT low, count(b) FROM $J GROUP BY ROLLUP (low);
        SELECT low, count(b) FROM lines RIGHT JOIN $B ON a < low OR b = low GROUP BY low;
        SELECT low, count(DISTINCT t) FROM $B LEFT JOIN lines ON b = low GROUP BY low
        """
            .split(";"));
  }

  static Stream<String> noticing() {
    return Stream.of(
        """
        SELECT low, count(*) FROM $J GROUP BY low;
        SELECT low, count(b), sum(low) FROM $J GROUP BY low;
        SELECT low, sum(coalesce(b, 1)) FROM $J GROUP BY low;
        SELECT low, sum(b * coalesce(a::VARCHAR, '')::INT) FROM $J WHERE low IN (0, 45) GROUP BY low;
        SELECT low, count(b) FILTER (coalesce(a::VARCHAR, '')::INT > 1) FROM $J WHERE low = 0 GROUP BY low;
        SELECT low, count(b) FILTER (coalesce(a, b * (low + 200)::UTINYINT) > 1) FROM $J
          WHERE low = 120 GROUP BY low;
        SELECT low, len(list(b)) FROM $J GROUP BY low;
        SELECT low, count(if(b > 0, [b], NULL) + [1]) FROM $J GROUP BY low;
        SELECT low, c, count(b) FROM $J GROUP BY low, c;
        SELECT low, count(b) FROM $J WHERE a IS NULL GROUP BY low;
        SELECT low, sum(n) FROM $B LEFT JOIN (SELECT a, 1 AS n FROM lines) ON a < low GROUP BY low, n;
        SELECT low, count(b) FROM $B FULL JOIN lines ON a < low GROUP BY low
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("ignoring")
  void eachTaskJoinsItsOwnFacts(String sql) throws SQLException, IOException {
    assertThat(joinsInPlace(sql)).isTrue();
    MADE.answerAsDuckDb(written(sql), 2, 4);
  }

  @ParameterizedTest
  @MethodSource("noticing")
  void aGroupingThatNoticesPaddedRowsGetsEachOnce(String sql) throws SQLException, IOException {
    assertThat(joinsInPlace(sql)).isFalse();
    MADE.answerAsDuckDb(written(sql), 4);
  }

  private static boolean joinsInPlace(String sql) throws SQLException {
    return MADE.plan(written(sql)).stages().stream()
        .anyMatch(stage ->
            stage.tasks() > 1
                && stage.sql().contains("\"lines\"")
                && stage.sql().contains(" JOIN "));
  }

  private static String written(String sql) {
    return sql.replace("$J", "$B LEFT JOIN lines ON a >= low AND a < low + 10")
        .replace("$B", BUCKETS);
  }
}
