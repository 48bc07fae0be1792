package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditions on converted times get bounds that skip row groups, and keep DuckDB's rows. */
class ImpliedTimesTest {
  private static final List<String> CONDITIONS =
      List.of(
          "t >= TIMESTAMPTZ '2012-01-01 00:00:00+00'",
          "t < TIMESTAMPTZ '2012-01-01 00:00:00.5+00'",
          "TIMESTAMPTZ '2011-12-30 12:00:00+00' <= t",
          "TIMESTAMPTZ '2011-12-30 12:00:00+00' > d",
          "d BETWEEN TIMESTAMPTZ '2011-12-30 23:00:00+00' AND TIMESTAMPTZ '2012-01-01 01:00:00+00'",
          "t <> TIMESTAMPTZ '2012-01-01 00:00:00+00'",
          "t < TIMESTAMPTZ 'infinity'",
          "z::DATE = '2011-12-31'",
          "z::DATE > '2500-01-01'",
          "z::DATE > '2011-12-30'",
          "z::DATE BETWEEN '2011-12-28' AND '2012-01-03'",
          "z::TIMESTAMP < '2012-01-01 05:00:00'",
          "z::DATE <= '2011-12-31'",
          "z::DATE IN ('2012-01-01', '2011-12-29')",
          "z::DATE IN ('2012-01-01', NULL)",
          "z::DATE NOT IN ('2012-01-01', '2011-12-29')",
          "TRY_CAST(z AS TIMESTAMP) > '2011-12-31 23:59:59'",
          "z AT TIME ZONE 'Pacific/Kiritimati' >= '2012-01-01'",
          "(z AT TIME ZONE 'Etc/GMT+12')::DATE = '2011-12-31'",
          "(t AT TIME ZONE 'Etc/GMT+12')::DATE = '2011-12-31'",
          "z::DATE = '2011-12-31' OR id < 5",
          "year(z) = 2012",
          "year(z) < 2012",
          "year(t) = 2011",
          "year(d) IN (2012, 2013)");

  @TempDir static Path directory;
  private static TableCluster lake;
  private static String table;

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    table = Sql.literal(lake.data.resolve("times.parquet").toString());
    // Samoa left out 30 December 2011.
    lake.duckDb.execute(
        """
        COPY (SELECT row_number() OVER (ORDER BY t) AS id, t, t::DATE AS d, t AT TIME ZONE 'UTC' AS z
          FROM (FROM range(TIMESTAMP '2011-12-26', TIMESTAMP '2012-01-06', INTERVAL 15 MINUTE) r(t)
            UNION ALL FROM (VALUES (NULL::TIMESTAMP), ('infinity'), ('-infinity'),
              ('2012-06-01 (BC)'), ('2011-12-31 (BC) 12:00:00')))) TO %s
        """
            .formatted(table));
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  @ParameterizedTest
  @CsvSource({
    "UTC, gregorian",
    "Pacific/Apia, gregorian",
    "Pacific/Kiritimati, gregorian",
    "Etc/GMT+12, gregorian",
    "UTC, buddhist"
  })
  void theRowsAreDuckDbs(String zone, String calendar) throws Exception {
    lake.duckDb.execute("SET TimeZone = '%s'; SET Calendar = '%s'".formatted(zone, calendar));
    var settings = Map.of("timezone", zone, "calendar", calendar);
    for (String condition : CONDITIONS) {
      String sql =
          "SELECT count(*)::VARCHAR, sum(id)::VARCHAR FROM " + table + " WHERE " + condition;
      assertThat(lake.cluster.rows(sql, settings).values().toString())
          .as(condition)
          .isEqualTo(lake.duckDb.rows(sql).toString());
    }
  }

  @Test
  void theBoundsAreExactInUtcAndLeaveADayElsewhere() throws Exception {
    String sql = "EXPLAIN FROM " + table + " WHERE t > TIMESTAMPTZ '2012-01-01 06:00:00+00'";
    assertThat(plan(sql, "UTC")).contains(">= CAST('2012-01-01 06:00:00' AS TIMESTAMP)");
    assertThat(plan(sql, "Asia/Tokyo")).contains(">= CAST('2011-12-31 06:00:00' AS TIMESTAMP)");
  }

  private static String plan(String sql, String zone) {
    var request = lake.cluster.request(sql, Map.of("TimeZone", zone));
    return lake.cluster.queries().submit(request).toString();
  }
}
