package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The estimates over a star schema are near the true numbers of rows. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EstimatesTest {
  private Path directory;
  private Planner planner;

  @BeforeAll
  void write(@TempDir Path temporary) throws SQLException {
    directory = temporary;
    try (var plain = new Database()) {
      for (String copy :
          List.of(
              "(SELECT i AS day, 1900 + i // 365 AS year FROM range(73000) r(i)) TO '%s/days.parquet'",
              "(SELECT i AS id, 'a' || i AS a, 'b' || i AS b FROM range(1000) r(i)) TO"
                  + " '%s/shops.parquet'",
              "(SELECT 36500 + hash(i) %% 1825 AS day, i %% 1000 AS id FROM range(1000000) r(i)) TO"
                  + " '%s/sales.parquet'",
              "(SELECT CASE WHEN i %% 200 > 0 THEN 36500 + i // 1100 END AS day, i %% 1000 AS id"
                  + " FROM range(2000000) r(i)) TO '%s/sorted.parquet'")) {
        plain.execute("COPY " + copy.formatted(directory));
      }
      for (String id : List.of("NULL", "hash(i) % 1000")) {
        plain.execute(
            "COPY (SELECT (%s)::BIGINT * 1000000 AS id FROM range(1000000) r(i)) TO '%s/late%s.parquet'"
                .formatted(id, directory, id.length()));
      }
      for (int writer = 0; writer < 4; writer++) {
        plain.execute(
            ("COPY (SELECT 36500 + i // 200 AS day, i %% 1000 AS id FROM range(360000) r(i))"
                    + " TO '%s/writer%s.parquet'")
                .formatted(directory, writer));
      }
    }
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  void close() {
    planner.close();
  }

  /** Returns the estimate for the last stage that has several tasks. */
  private double rows(String sql) {
    var settings = new TreeMap<>(Map.of("mangonel_join_mode", "broadcast"));
    PlanResult result =
        planner.plan(new PlanRequest(sql, settings, List.of(), directory.toString(), 2, 2));
    assertThat(result).isInstanceOf(PlanResult.Query.class);
    return ((PlanResult.Query) result)
        .plan().stages().stream()
            .filter(stage -> stage.tasks() > 1)
            .map(StagePlan::estimatedRows)
            .toList()
            .getLast();
  }

  /** The keys have different types, so one of them is cast. */
  @Test
  void aYearFarFromTheHeadOfACalendarKeepsItsShareOfTheFacts() {
    assertThat(
            rows(
                "SELECT id FROM 'sales.parquet' JOIN 'days.parquet' USING (day) WHERE year = 2001"
                    + " ORDER BY id"))
        .isBetween(100_000.0, 400_000.0);
  }

  /** Each of the two tasks has up to 1,000 cohorts. */
  @Test
  void theLeastValuesOfManyGroupsAreNoMoreThanTheirColumnHas() {
    assertThat(
            rows(
                """
                SELECT cohort, count(*)
                FROM (SELECT min(id) AS cohort FROM 'sales.parquet' GROUP BY day, id // 2)
                WHERE cohort > 0 GROUP BY cohort
                """))
        .isBetween(1_000.0, 4_000.0);
  }

  /** They would otherwise be shuffled with the facts, where a broadcast does. */
  @ParameterizedTest
  @ValueSource(strings = {"DISTINCT id", "DISTINCT ON (id) id, day"})
  void distinctRowsAreAsManyAsTheirGroups(String columns) {
    assertThat(rows("SELECT " + columns + " FROM 'sales.parquet'")).isBetween(500.0, 4_000.0);
  }

  /** Each of the two tasks has all 2,000 groups. */
  @Test
  void theColumnsOfOneTableMakeNoMoreGroupsThanItHasRows() {
    assertThat(
            rows(
                """
                SELECT a, b, year, count(*)
                FROM 'sales.parquet' JOIN 'shops.parquet' USING (id) JOIN 'days.parquet' USING (day)
                WHERE year BETWEEN 2001 AND 2002 GROUP BY ALL\
                """))
        .isBetween(2_000.0, 8_000.0);
  }

  /** A million rows cannot make more than 1,414 different counts. */
  @Test
  void manyGroupsHaveFewDifferentCounts() {
    assertThat(
            rows(
                "SELECT n, count(*) FROM (SELECT count(*) AS n FROM 'sales.parquet' GROUP BY day, id)"
                    + " GROUP BY n"))
        .isBetween(2.0, 2 * 1_416.0);
  }

  @Test
  void nullsDoNotHideHowManyDaysASortedTableHas() {
    assertThat(
            rows(
                "SELECT id FROM 'sorted.parquet' JOIN 'days.parquet' USING (day) WHERE year = 2001"
                    + " ORDER BY id"))
        .isBetween(200_000.0, 800_000.0);
  }

  /** Each of the two tasks has the 1,000 groups of one year. */
  @Test
  void aColumnHasNoMoreValuesThanItsFilterNames() {
    assertThat(
            rows(
                """
                SELECT id, year, count(*) FROM 'sales.parquet' JOIN 'days.parquet' USING (day)
                WHERE year = 2001 AND day % 2 = 0 GROUP BY ALL\
                """))
        .isBetween(1_000.0, 4_000.0);
  }

  @Test
  void rowsWithAPartnerHaveOnlyItsKeys() {
    assertThat(
            rows(
                """
                SELECT id, count(*) FROM 'sales.parquet'
                WHERE id IN (SELECT id FROM 'shops.parquet' WHERE a LIKE '%00') GROUP BY id\
                """))
        .isLessThan(50);
  }

  @Test
  void sortedFilesThatBeginAlikeHaveAllTheirDays() {
    assertThat(
            rows(
                "SELECT id FROM 'writer*.parquet' JOIN 'days.parquet' USING (day) WHERE year = 2001"
                    + " ORDER BY id"))
        .isBetween(150_000.0, 600_000.0);
  }

  /** Each of the two tasks has at most the 1,000 groups. */
  @Test
  void aFileOfNullsDoesNotCountAsSorted() {
    assertThat(rows("SELECT id, count(*) FROM 'late*.parquet' GROUP BY id")).isLessThan(4_000);
  }

  /** Every shop occurs among the first sales, but only a tenth of the pairs of day and shop. */
  @Test
  void anAntiJoinByTwoKeysKeepsTheRowsWhosePairIsMissing() {
    assertThat(
            rows(
                "SELECT id FROM 'sales.parquet' ANTI JOIN (FROM 'sales.parquet' LIMIT 100000) b"
                    + " USING (id, day) ORDER BY id"))
        .isGreaterThan(700_000.0);
  }
}
