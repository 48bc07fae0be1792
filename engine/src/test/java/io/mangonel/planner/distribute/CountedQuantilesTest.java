package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quantiles that tasks find by counting values are DuckDB's, to the last digit. */
class CountedQuantilesTest {
  /** The groups have from one to 119 rows. The third has only NULLs. */
  @RegisterExtension
  static final MadeTables TABLES =
      new MadeTables(
          3,
          Map.of(
              "times",
              """
              SELECT nullif(floor(sqrt(i))::INTEGER, 9) AS g, i % 2 AS half, hash(i) AS token,
                i // 100 AS hundred, least(greatest(i % 100, 53), 57) AS place,
                if(i % 7 = 3 OR i BETWEEN 4 AND 8, NULL, (hash(i) % 41)::INTEGER * 5 - 97) AS n
              FROM range({f}, 3600, 3) r(i)\
              """));

  private static boolean counts(QueryPlan plan) {
    return plan.stages().stream()
        .noneMatch(stage -> stage.sql().matches("(?s).*(median|quantile_\\w+)\\(.*"));
  }

  private static QueryPlan answered(String sql) throws SQLException, IOException {
    return TABLES.answerAsIf(sql, 3, Map.of("times", 1e9));
  }

  private static void assertCounted(String calls, String value) throws SQLException, IOException {
    assertThat(
            counts(
                answered(
                    "SELECT g, "
                        + calls
                        + " FROM (SELECT g, "
                        + value
                        + " AS v FROM times) GROUP BY g")))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n",
        "n::TINYINT",
        "n * 81234567890123457",
        "abs(n)::UBIGINT",
        "n::HUGEINT",
        "n / 7",
        "(n / 7)::FLOAT",
        "['1e308', '-1e308', 'inf', '-inf', 'nan', '5e-324'][abs(n) % 6 + 1]::DOUBLE",
        "n::DECIMAL(4, 0)",
        "(n / 7)::DECIMAL(9, 3)",
        "(n / 107)::DECIMAL(18, 18)",
        "(n * 8123456789012.37)::DECIMAL(18, 2)"
      })
  void numbersAreInterpolated(String value) throws SQLException, IOException {
    assertCounted(
        """
        median(v), quantile_cont(v, [0.99, 0, 0.1, 1 / 3, 0.5, 0.7, 1]), quantile_cont(v, 0.95),
        percentile_cont(0.3) WITHIN GROUP (ORDER BY v DESC), quantile(v, 0.9)\
        """,
        value);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n",
        "'é' || n",
        "(n / 7)::DECIMAL(38, 20)",
        "DATE '2020-01-01' + n",
        "TIME '12:00' + to_microseconds(n)",
        "make_timestamp(n * 12345678912)",
        "make_timestamp_ns(1700000000123456789 + n * 77)",
        "to_timestamp(n / 7)",
        "make_timestamp(n * 12345678912)::TIMESTAMP_S"
      })
  void mediansAndDiscreteQuantilesTakeOtherTypesToo(String value) throws SQLException, IOException {
    assertCounted(
        """
        median(v), quantile_disc(v, [0.99, 0, 0.1, 1 / 3, 0.5, 0.55, 0.7, 1]), quantile_disc(v, [-0.1, -1]),
        percentile_disc(0) WITHIN GROUP (ORDER BY v DESC)\
        """,
        value);
  }

  /** As DOUBLEs, 0.55 and 0.56 of a hundred rows give the next row. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.55",
        "[0.56, 0, 0.55, 1]",
        "-0.55",
        "[0, -0.56]",
        "0.55::DOUBLE",
        "0.5500000000000000001",
        "0.55000000000000000001",
        "0.0",
        "0.0000001"
      })
  void aFractionKeepsItsType(String fraction) throws SQLException, IOException {
    String rows = " FROM (SELECT hundred AS h, place AS v FROM times)";
    String call = "quantile_disc(v, " + fraction + ")";
    assertThat(counts(answered("SELECT h, " + call + rows + " GROUP BY h")))
        .isEqualTo(!List.of("[0, -0.56]", "0.55000000000000000001").contains(fraction));
    answered("SELECT h, mad(v), " + call + rows + " GROUP BY h");
    answered("SELECT h, " + call + " OVER (PARTITION BY h)" + rows);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "JOIN (SELECT max(n) AS m FROM times) ON n > m",
        "GROUP BY half, g",
        "GROUP BY CUBE (half, g)",
        "JOIN (SELECT max(n) AS m FROM times) ON n > m GROUP BY ROLLUP (g)"
      })
  void otherAggregatesShareTheScan(String rest) throws SQLException, IOException {
    QueryPlan plan =
        answered(
            """
            SELECT count(*), median(n), quantile_cont(g, [0.2]), median(n) FILTER (half = 1), max(token),
              count(DISTINCT n), count(DISTINCT half), round(stddev(n), 6), fsum(n), avg(n)
            FROM times
            """
                + rest);

    assertThat(counts(plan)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "median(token)",
        "median(DISTINCT n)",
        "median([n])",
        "median(to_days(n))",
        "quantile_cont(n::DECIMAL(38, 2), 0.3)",
        "quantile_cont(DATE '2020-01-01' + n, 0.3)",
        "quantile_disc(n, [0, -0.3])",
        "median(n), mad(n)"
      })
  void theRestIsLeftToDuckDb(String calls) throws SQLException, IOException {
    assertThat(counts(answered("SELECT " + calls + " FROM times"))).isFalse();
  }

  @Test
  void valuesThatNoSampleHasShownMayAllDiffer() throws SQLException {
    DistributeRequest request = TABLES.request("SELECT median(n) FROM times", JoinMode.AUTO, 3);
    TableSource old = request.tables().sources().values().iterator().next();
    var unsampled =
        new TableSource(
            old.name(),
            old.function(),
            old.options(),
            old.columns(),
            old.files(),
            new TableSource.TableStatistics(1e9, new TreeMap<>()));

    assertThat(
            counts(
                MadeTables.plan(
                    Planning.frugal(
                        request.relation(), new Tables(Map.of(old.name(), unsampled), _ -> 1), 3))))
        .isFalse();
  }
}
