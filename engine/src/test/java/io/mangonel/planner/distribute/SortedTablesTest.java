package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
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
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans over a large sorted table regard the row groups that its filters and joins leave. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SortedTablesTest {
  private static final int ROW_GROUPS = 200;
  private static final int GROUP_ROWS = 20_480;

  @TempDir static Path directory;
  private Database duckDb;
  private Planner planner;

  /** An order has four sales. A row group has twenty days, which are there as numbers and dates. */
  @BeforeAll
  void write() throws SQLException {
    duckDb = new Database();
    duckDb.execute("SET file_search_path = '" + directory + "'");
    int rows = ROW_GROUPS * GROUP_ROWS;
    copy(
        "sales",
        "SELECT i // 4 AS id, i // 1024 AS day, DATE '1965-01-01' + day::INT AS date, i % 7 AS a,"
            + " i % 11 AS b, i % 13 AS c, i % 17 AS d, i % 19 AS e, hash(i) AS f",
        rows);
    copy("orders", "SELECT i AS id, i % 100 AS customer", rows / 4);
    copy(
        "days",
        "SELECT i AS day, DATE '1965-01-01' + i::INT AS date, year(date) AS year, i % 7 AS weekday",
        rows / 1024);
    planner = Planner.open(List.of(directory));
  }

  private void copy(String table, String select, int rows) throws SQLException {
    duckDb.execute(
        "COPY (%s FROM range(%s) r(i)) TO '%s/%s.parquet' (ROW_GROUP_SIZE %s)"
            .formatted(select, rows, directory, table, GROUP_ROWS));
  }

  @AfterAll
  void close() throws SQLException {
    planner.close();
    duckDb.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM 'sales.parquet' WHERE id = 5",
        "FROM 'sales.parquet' WHERE id IN (7, 500000, 1000000) ORDER BY ALL",
        "FROM 'sales.parquet' WHERE date = DATE '1970-01-01' AND a = 1",
        "FROM 'sales.parquet' JOIN 'orders.parquet' USING (id) WHERE id = 5 ORDER BY ALL",
        "SELECT count(*) FROM 'sales.parquet'",
        "FROM 'sales.parquet' LIMIT 10",
        "FROM 'sales.parquet' ORDER BY id DESC, f LIMIT 10",
        "FROM 'sales.parquet' ORDER BY date DESC, f LIMIT 10 OFFSET 3000",
        "FROM 'sales.parquet' WHERE id < 901122 ORDER BY id DESC, f LIMIT 10",
        // The end of the table has some of these rows, and none of the next.
        "FROM 'sales.parquet' WHERE id % 10000 = 0 ORDER BY id DESC, f LIMIT 4 OFFSET 2",
        "FROM 'sales.parquet' WHERE id % 500000 = 0 ORDER BY id DESC, f LIMIT 10",
        "FROM 'sales.parquet' LIMIT 10 OFFSET 50000"
      })
  void aLookUpIsOneSmallTask(String sql) throws SQLException, IOException {
    QueryPlan plan = plan(sql, "auto", 2);

    assertThat(plan.stages()).map(StagePlan::tasks).containsExactly(1);
    assertThat(plan.small()).isTrue();
    assertThat(run(plan)).isNotEmpty().isEqualTo(duckDb.rows(sql));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM 'sales.parquet' WHERE a = 1 AND b = 1 AND c = 1 AND d = 1",
        "FROM 'sales.parquet' WHERE id > 5 ORDER BY a, b, id LIMIT 10",
        "FROM 'sales.parquet' WHERE id NOT IN (5, 6) ORDER BY a, b, id LIMIT 10",
        "FROM 'sales.parquet' WHERE a + b + c = 28 AND e = 0 LIMIT 10"
      })
  void whatReadsMostRowGroupsIsDivided(String sql) {
    assertThat(plan(sql, "auto", 2).stages().getFirst().tasks()).isGreaterThan(1);
  }

  /** Each of four threads has written the rows of every fourth key. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | SELECT sum(b) FROM $sales JOIN $orders USING (id) JOIN $side ON day = key WHERE kind = 3
          true  | SELECT max(n) FROM (SELECT median(kind) AS n FROM $side GROUP BY key)
          """)
  void overlappingFilesAreCutByTheirKeyOnlyIfThatSparesAnExchange(boolean cut, String query)
      throws SQLException, IOException {
    for (int file = 0; file < 4; file++) {
      duckDb.execute(
          """
          COPY (SELECT i // 500 * 4 + %s AS key, i %% 500 AS kind FROM range(491520) r(i))
          TO '%s/side%1$s.parquet'\
          """
              .formatted(file, directory));
    }
    String sql = query.replaceAll("\\$(\\w+)", "'$1*.parquet'");
    QueryPlan plan = plan(sql, "broadcast", 2);

    assertThat(plan.stages().stream().flatMap(stage -> stage.inputs().stream()))
        .filteredOn(input -> input instanceof StageInput.Scan scan && scan.files().size() == 4)
        .singleElement()
        .matches(scan -> (((StageInput.Scan) scan).cut() != null) == cut);
    assertThat(run(plan)).isEqualTo(duckDb.rows(sql));
  }

  @Test
  void aLargeJoinOfFewRowGroupsIsNotSmall() {
    String sql =
        "SELECT sum(x.b * y.c) FROM 'sales.parquet' x JOIN 'sales.parquet' y USING (a) WHERE x.id < 20000"
            + " AND y.id < 20000";

    assertThat(plan(sql, "auto", 2).small()).isFalse();
  }

  @Test
  void aLookUpInMegabytesOfFootersIsNotSmall() throws SQLException {
    String columns =
        IntStream.range(0, 400)
            .mapToObj(i -> "NULL::INT AS c" + i)
            .collect(Collectors.joining(","));
    duckDb.execute(
        "COPY (SELECT i, %s FROM range(2048 * 200) r(i)) TO '%s/wide.parquet' (ROW_GROUP_SIZE 2048)"
            .formatted(columns, directory));

    assertThat(plan("SELECT c1 FROM 'wide.parquet' WHERE i = 5", "auto", 2).small()).isFalse();
  }

  @Test
  void aScanOfAllOfALongTextIsDivided() throws SQLException {
    copy("notes", "SELECT i * 7919 % 1000000 AS id, repeat(md5(i::VARCHAR), 6) AS note", 1_000_000);
    String sql =
        "SELECT note FROM 'orders.parquet' o JOIN 'notes.parquet' n ON customer = n.id WHERE o.id = 5"
            + " AND note LIKE '%a%'";

    String search = "SELECT count(*) FROM 'notes.parquet' WHERE note LIKE '%abc%'";

    assertThat(plan(sql, "auto", 2).stages()).anyMatch(stage -> stage.tasks() == 2);
    assertThat(plan(search, "auto", 2).stages()).anyMatch(stage -> stage.tasks() == 2);
    assertThat(plan("FROM 'notes.parquet' LIMIT 10", "auto", 2).small()).isTrue();
  }

  @Test
  void aScanOfEmbeddingsIsDivided() throws SQLException {
    copy("embeddings", "SELECT i AS id, range(200) AS v", 130_000);

    assertThat(plan("SELECT max(list_sum(v)) FROM 'embeddings.parquet'", "auto", 2).stages())
        .anyMatch(stage -> stage.tasks() == 2);
    assertThat(plan("SELECT max(id) FROM 'embeddings.parquet'", "auto", 2).small()).isTrue();
    assertThat(plan("FROM 'embeddings.parquet' WHERE id = 7", "auto", 2).stages()).hasSize(1);
  }

  /** The key has as many values as there are rows, and what is made of it has few. */
  @ParameterizedTest
  @ValueSource(strings = {"f % 10", "(f / 1e18)::INTEGER", "f > 5", "left(f::VARCHAR, 1)"})
  void eachTaskGroupsByAnExpressionAheadOfTheShuffle(String key) {
    String sql = "SELECT " + key + ", count(*) FROM 'sales.parquet' GROUP BY 1";

    assertThat(plan(sql, "hash", 2).stages().getFirst().sql()).contains("GROUP BY");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "date_trunc('MONTH', make_timestamp((f // 10000)::BIGINT))",
        "make_timestamp((f // 10000)::BIGINT)::DATE",
        "CASE WHEN f > 5 THEN 'a' ELSE 'b' END"
      })
  void fewGroupsOfAnExpressionGoToOneTaskAtOnce(String key) {
    String sql = "SELECT " + key + ", count(*) FROM 'sales.parquet' GROUP BY 1";

    assertThat(plan(sql, "hash", 2).stages()).hasSize(2);
  }

  @Test
  void rowsAreShuffledAsTheyAreIfTheirKeysAreUnique() {
    String sql = "SELECT md5(f::VARCHAR), count(*) FROM 'sales.parquet' GROUP BY 1";

    assertThat(plan(sql, "hash", 2).stages().getFirst().sql()).doesNotContain("GROUP BY");
  }

  /** A row in the middle would fail, so this notices if DuckDB scans for a join with nothing. */
  @ParameterizedTest
  @ValueSource(strings = {"TIMESTAMP", "TIMESTAMPTZ", "TIMESTAMP_NS"})
  void theLatestRowsAreFoundWithoutTheOthers(String type) throws SQLException, IOException {
    copy(
        type,
        "SELECT make_timestamp(i * 1000)::" + type + " AS seen, i, -i AS a, i % 7 AS b",
        1_000_000);
    String sql = "FROM '" + type + ".parquet' %s ORDER BY seen DESC LIMIT 3";
    QueryPlan plan =
        plan(sql.formatted("WHERE if(epoch(seen) = 500, 'no', '1')::BOOLEAN"), "auto", 2);

    assertThat(run(plan)).isEqualTo(duckDb.rows(sql.formatted("")));
  }

  @Test
  void aPageIsSmallByItsOwnRows() {
    assertThat(plan("FROM 'sales.parquet' LIMIT 10 OFFSET 4000000", "auto", 2).small()).isTrue();
    assertThat(plan("FROM 'sales.parquet' LIMIT 4000000 OFFSET 10", "auto", 2).small()).isFalse();
  }

  /** The planner counts on this. */
  @Test
  void duckDbSkipsTheRowGroupsBetweenTheValuesOfAList() throws SQLException {
    String sql = "EXPLAIN ANALYZE FROM 'sales.parquet' WHERE id IN (7, 500000, 1000000)";

    assertThat(duckDb.rows(sql).getFirst().getLast()).contains("Scanned: 3 / " + ROW_GROUPS);
  }

  /** The first key is among the rows of the sample, and the second is not. */
  @ParameterizedTest
  @ValueSource(ints = {5, 5_000})
  void oneValueOfAKeyHasTheMeanNumberOfRows(int id) {
    StagePlan scan = plan("FROM 'sales.parquet' WHERE id = " + id, "hash", 2).stages().getFirst();

    assertThat(scan.estimatedRows()).isBetween(2.0, 8.0);
  }

  @ParameterizedTest
  @CsvSource({"day, 1966", "date, 1966", "date, 1975", "day, 1970"})
  void twoTasksJoinEquallyManySalesOfOneYear(String key, int year)
      throws SQLException, IOException {
    String sql =
        "SELECT count(*), max(a) FROM 'sales.parquet' JOIN 'days.parquet' USING (%s) WHERE year = %s"
            .formatted(key, year);
    List<List<String>> expected = duckDb.rows(sql);
    StagePlan join = plan(sql, "broadcast", 2).stages().getFirst();

    for (int task = 0; task < 2; task++) {
      String joined = duckDb.column(TaskSql.select(join, task, Map.of())).getFirst();
      assertThat(Double.parseDouble(joined) / Double.parseDouble(expected.getFirst().getFirst()))
          .as("task %s", task)
          .isBetween(0.4, 0.6);
    }
    for (int tasks = 2; tasks <= 7; tasks++) {
      assertThat(run(plan(sql, "broadcast", tasks))).isEqualTo(expected);
    }
  }

  @Test
  void salesWithoutAPartnerAreSharedOutTooAndReadOnce() throws SQLException, IOException {
    String sql =
        "SELECT count(*), count(year), sum(id) FROM 'sales.parquet' LEFT JOIN (FROM 'days.parquet'"
            + " WHERE year = 1966) USING (day)";
    QueryPlan plan = plan(sql, "broadcast", 4);

    for (int task = 0; task < 4; task++) {
      List<String> counts =
          duckDb.rows(TaskSql.select(plan.stages().getFirst(), task, Map.of())).getFirst();
      assertThat(Double.parseDouble(counts.get(0)) / ROW_GROUPS / GROUP_ROWS).isBetween(0.2, 0.3);
      assertThat(Double.parseDouble(counts.get(1)) / 365 / 1024).isBetween(0.15, 0.35);
    }
    assertThat(run(plan)).isEqualTo(duckDb.rows(sql));
  }

  @ParameterizedTest
  @CsvSource({"weekday = 1, true", "year = 1, true", "year > 1965, true", "year > 1972, false"})
  void rangesOfTheKeyStayUnlessTheFilterMakesThemUneven(String filter, boolean ranges) {
    String sql =
        "SELECT day, sum(a) FROM 'sales.parquet' JOIN 'days.parquet' USING (day) WHERE %s GROUP BY 1"
            .formatted(filter);

    assertThat(plan(sql, "broadcast", 2).stages().getFirst().inputs())
        .filteredOn(input -> input instanceof StageInput.Scan scan && scan.cut() != null)
        .hasSize(ranges ? 1 : 0);
  }

  @Test
  void eachTaskCountsItsOwnValuesOfASortedKey() throws SQLException, IOException {
    String sql = "SELECT count(DISTINCT id), sum(a) FROM 'sales.parquet'";
    QueryPlan plan = plan(sql, "hash", 3);

    assertThat(plan.stages()).map(StagePlan::tasks).containsExactly(3, 1);
    assertThat(duckDb.rows(TaskSql.select(plan.stages().getFirst(), 0, Map.of()))).hasSize(1);
    assertThat(run(plan)).isEqualTo(duckDb.rows(sql));
  }

  @ParameterizedTest
  @CsvSource({"a, 2", "f, 3"})
  void theSampleTellsWhetherOneTaskCanCountTheDistinctValues(String column, int stages) {
    String sql = "SELECT count(DISTINCT " + column + "), sum(b) FROM 'sales.parquet'";

    assertThat(plan(sql, "hash", 3).stages()).hasSize(stages);
  }

  private QueryPlan plan(String sql, String joinMode, int slots) {
    var settings = new TreeMap<>(Map.of(SessionSettings.JOIN_MODE, joinMode));
    var request = new PlanRequest(sql, settings, List.of(), directory.toString(), slots, slots);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  private List<List<String>> run(QueryPlan plan) throws SQLException, IOException {
    return new StageRunner(duckDb, Files.createTempDirectory(directory, "work"), false).run(plan);
  }
}
