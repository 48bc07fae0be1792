package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Totals over all rows of a file are divided where that pays, and equal DuckDB's. */
class SummariesTest {
  @TempDir static Path directory;
  private static Planner planner;
  private static Database database;

  @BeforeAll
  static void open() throws SQLException {
    database = new Database();
    database.execute("SET file_search_path = '" + directory + "'");
    write(
        """
        SELECT i, DATE '2020-01-01' + nullif(i % 900, 5)::INT AS day, 't' || i % 5000 AS t, [i % 70] AS l,
          {a: i % 300} AS s, MAP {i % 3: 1} AS m, i % 2 = 0 AS b
        FROM range(300000) r(i)\
        """,
        "mixed");
    write("FROM range(9)", "small");
    write(
        "SELECT i % 7 AS a, a AS b, a AS c, a AS d, a AS e, a AS f FROM range(4000000) r(i)",
        "long");
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  static void close() throws SQLException {
    planner.close();
    database.close();
  }

  private static void write(String query, String name) throws SQLException {
    database.execute("COPY (" + query + ") TO '" + directory.resolve(name) + ".parquet'");
  }

  private static QueryPlan answered(String sql, String mode) throws SQLException, IOException {
    var request =
        new PlanRequest(
            sql,
            new TreeMap<>(Map.of("mangonel_join_mode", mode)),
            List.of(),
            directory.toString(),
            2,
            2);
    QueryPlan plan = ((PlanResult.Query) planner.plan(request)).plan();
    assertThat(
            new StageRunner(database, Files.createTempDirectory(directory, "work"), false)
                .run(plan))
        .isEqualTo(database.rows(sql));
    return plan;
  }

  @Test
  void tasksSendSketchesOfColumnsOfAnyType() throws SQLException, IOException {
    QueryPlan plan =
        answered(
            """
            SELECT * EXCLUDE (std, q25, q50, q75), std[:9], round(TRY_CAST(q50 AS INT), -4)
            FROM (SUMMARIZE 'mixed.parquet')\
            """,
            "auto");
    assertThat(plan.stages()).map(StagePlan::tasks).containsExactly(2, 1);
    assertThat(plan.stages().getFirst().estimatedRows()).isLessThan(3);
  }

  @Test
  void fewRowsAreNotWorthTheirSketches() throws SQLException, IOException {
    assertThat(answered("SUMMARIZE 'small.parquet'", "auto").fallback()).contains("few rows");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SELECT column_name FROM (SUMMARIZE {})", "SELECT name FROM (UNPIVOT ({}) ON *)"})
  void namesThatBecomeValuesAreTheUsers(String sql) throws SQLException, IOException {
    answered(
        sql.replace(
            "{}", "SELECT (SELECT max(i) FROM '" + directory.resolve("mixed.parquet") + "')"),
        "auto");
  }

  @Test
  void theExtremesOfOneFileComeFromItsFooter() throws SQLException, IOException {
    QueryPlan plan =
        answered("SELECT min(COLUMNS(*)), max(a), count(*) FROM 'long.parquet'", "auto");
    assertThat(plan.stages()).hasSize(1);
    assertThat(
            database.rows(
                "EXPLAIN (FORMAT json) " + TaskSql.select(plan.stages().getFirst(), 0, Map.of())))
        .asString()
        .doesNotContain("PARQUET");
    for (String scans :
        List.of(
            "min(COLUMNS(*) % 2)", "min(COLUMNS(*)), count(a)", "max(COLUMNS(*)) FILTER (a < 3)")) {
      assertThat(answered("SELECT " + scans + " FROM 'long.parquet'", "auto").stages())
          .as(scans)
          .hasSize(2);
    }
  }

  @Test
  void manySumsTravelInOneColumnEach() throws SQLException, IOException {
    String sums =
        IntStream.range(60, 124)
            .mapToObj(bits -> "sum((i % 2)::HUGEINT << " + bits + ")::VARCHAR")
            .collect(Collectors.joining(", "));
    QueryPlan plan =
        answered("SELECT " + sums + " FROM 'mixed.parquet' WHERE i % 49999 = 0", "hash");
    assertThat(((StageOutput.Shuffle) plan.stages().getFirst().output()).carrier()).hasSize(64);
  }
}
