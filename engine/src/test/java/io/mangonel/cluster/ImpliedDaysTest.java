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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Conditions on the day of a time get bounds around the days that they drop, and give DuckDB's
 * rows.
 */
class ImpliedDaysTest {
  private static final String GAP = "\" < [^]]* OR [^]]*\" >= ";

  /** {@code #} stands for a date, a timestamp and an instant in turn. */
  private static final List<String> BOUNDED =
      List.of(
          "year(#) = 2011 AND month(#) = 12 AND day(#) IN (29, 31)",
          "strftime(#, '%Y-%m-%d') IN ('2011-12-29', '2012-01-01', '1970-01-01', '2099-12-31')",
          "strftime(#, '%Y%m%d') < '20111231'",
          "yearweek(#) = 201152 AND dayname(#) <> 'Saturday'",
          "strftime(#, '%Y') = '1969'",
          "strftime(#, '%Y') = '2100'",
          "#::DATE::VARCHAR LIKE '2012-01-0%'",
          "date_diff('day', #, '2011-12-31') BETWEEN 0 AND 1",
          "date_part('isoyear', #) * 100 + date_part('week', #) = 201201",
          "strftime(date_trunc('week', #)::DATE, '%Y%m%d') = '20120102'",
          "strftime(t AT TIME ZONE 'Etc/GMT+12', '%Y%j') = '2011365'",
          "strftime(z AT TIME ZONE 'Etc/GMT-14', '%Y%j') = '2011365'",
          "day(#) = 31");

  private static final List<String> UNBOUNDED =
      List.of(
          "coalesce(strftime(#, '%Y%m'), '201201') = '201201'",
          "dayofweek(#) = 0",
          "month(#) = id",
          "strftime(t, '%Y%m%d %H') = '20111231 23'",
          "strftime(t, '%Y%m%d') = '20111231' OR t > '2012-01-02 18:00'",
          "epoch(t) // 3600 = 368159",
          "date_diff('hour', z, '2011-12-31') = 1",
          "strftime(date_trunc('hour', t) + INTERVAL 1 HOUR, '%Y%m%d') = '20120101'",
          "strftime(t, '%Y%m%d') = strftime(z, '%Y%m%d')",
          "CASE WHEN strftime(#, '%Y') = '2050' THEN monthname(#)::INT END = 1");

  @TempDir static Path directory;
  private static TableCluster lake;
  private static String table;

  /**
   * Samoa left out 30 December 2011. The other times lie at the ends of the days that are tried.
   */
  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    table =
        "read_parquet(%s, hive_partitioning = false)".formatted(Sql.literal(lake.data + "/t/*/*"));
    lake.duckDb.execute(
        """
        COPY (SELECT row_number() OVER (ORDER BY t) AS id, t, t::DATE AS d, t AT TIME ZONE 'UTC' AS z,
            id // 200 AS part
          FROM (SELECT middle + to_minutes(30 * step) - to_microseconds(back) AS t
            FROM unnest([TIMESTAMP '1970-01-01', '2012-01-01', '2100-01-01']) a(middle),
              range(-200, 200) b(step), range(2) c(back)
            UNION ALL VALUES (NULL::TIMESTAMP), ('2011-12-31 (BC) 12:00:00')))
        TO %s (FORMAT parquet, PARTITION_BY part)
        """
            .formatted(Sql.literal(lake.data + "/t")));
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  private static List<String> queries(List<String> conditions) {
    return conditions.stream()
        .flatMap(each -> List.of("d", "t", "z").stream().map(column -> each.replace("#", column)))
        .distinct()
        .map(each -> "SELECT count(*)::VARCHAR, sum(id)::VARCHAR FROM " + table + " WHERE " + each)
        .toList();
  }

  private static void assertRows(List<String> conditions, String zone, String calendar)
      throws Exception {
    lake.duckDb.execute("SET TimeZone = '%s'; SET Calendar = '%s'".formatted(zone, calendar));
    for (String sql : queries(conditions)) {
      assertThat(lake.cluster.rows(sql, Map.of("timezone", zone, "calendar", calendar)).values())
          .as(sql)
          .hasToString(lake.duckDb.rows(sql).toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTC", "Pacific/Apia", "Pacific/Kiritimati", "Etc/GMT+12"})
  void theRowsAreDuckDbs(String zone) throws Exception {
    assertRows(BOUNDED, zone, "gregorian");
  }

  @Test
  void otherConditionsAndCalendarsKeepTheirRows() throws Exception {
    assertRows(UNBOUNDED, "UTC", "gregorian");
    assertRows(List.of("year(z) = 2554 AND month(z) = 12"), "UTC", "buddhist");
  }

  @Test
  void onlyConditionsOnDaysGetBounds() {
    for (String sql : queries(BOUNDED)) {
      assertThat(plan(sql)).as(sql).containsPattern(GAP);
    }
    for (String sql : queries(UNBOUNDED)) {
      assertThat(plan(sql)).as(sql).doesNotContainPattern(GAP);
    }
  }

  private static String plan(String sql) {
    var request = lake.cluster.request("EXPLAIN " + sql, Map.of("TimeZone", "UTC"));
    return lake.cluster.queries().submit(request).toString();
  }
}
