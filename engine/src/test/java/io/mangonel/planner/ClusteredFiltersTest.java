package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Filters on the columns by which a log is ordered keep rows that its sample does not have. The log
 * has 10,000 rows on each of 100 days, and is stored in the ways that people store one.
 */
class ClusteredFiltersTest {
  private static final int TASKS = 8;
  private static final Map<String, String> TABLES =
      Map.of(
          "one",
          "'one.parquet'",
          "daily",
          "'daily/*.parquet'",
          "many",
          "'many/*.parquet'",
          "hive",
          "'hive/*/*.parquet'",
          "parts",
          "'parts/*/*.parquet'",
          "options",
          "read_parquet('hive/*/*.parquet', hive_partitioning = true)",
          "text",
          "'log.csv'");

  @TempDir static Path directory;
  private static Connection duckDb;
  private static Planner planner;

  @BeforeAll
  static void write() throws Exception {
    duckDb = DriverManager.getConnection("jdbc:duckdb:");
    execute(
        """
        CREATE TABLE log AS SELECT i AS id, TIMESTAMP '2026-01-01' + to_milliseconds(i * 8640) AS ts,
          ts::DATE AS day, hash(i) % 200000 AS visitor, hash(i + 1) % 5 AS kind,
          'tenant' || i // 20000 + 10 AS tenant, if(i BETWEEN 900000 AND 914999, 900000, i) AS shop,
          DATE '1950-01-01' + (hash(i + 2) % 20000)::INT AS born, i // 50000 AS batch
        FROM range(1000000) r(i)
        """);
    copy("log", "one.parquet", "ROW_GROUP_SIZE 10240");
    copy("log", "log.csv", "HEADER");
    copy("log", "hive", "FORMAT parquet, PARTITION_BY batch, ROW_GROUP_SIZE 10240");
    copy("(SELECT *, id // 1000 AS n FROM log)", "parts", "FORMAT parquet, PARTITION_BY n");
    Files.createDirectory(directory.resolve("many"));
    for (int n = 0; n < 1000; n++) {
      Files.copy(
          directory.resolve("parts/n=" + n + "/data_0.parquet"),
          directory.resolve("many/" + (1000 + n) + ".parquet"));
    }
    Files.createDirectory(directory.resolve("daily"));
    for (int day = 0; day < 100; day++) {
      copy(
          "(FROM log WHERE id // 10000 = " + day + " ORDER BY hash(id))",
          "daily/" + (100 + day) + ".parquet",
          "ROW_GROUP_SIZE 2048");
    }
    execute("SET file_search_path = '" + directory + "'");
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  static void close() throws SQLException {
    planner.close();
    duckDb.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one     | ts >= TIMESTAMP '2026-04-04'                                   | 1.1
          one     | day = DATE '2026-04-04'                                        | 2
          one     | day >= DATE '2026-04-01' AND day < DATE '2026-04-06'           | 1.1
          one     | ts >= TIMESTAMP '2026-04-04' AND kind = 3                      | 1.2
          one     | ts < TIMESTAMP '2026-01-01 06:00' AND kind = 3                 | 1.2
          one     | ts >= TIMESTAMP '2026-04-04' AND id >= 930000                  | 1.1
          one     | id BETWEEN 950000 AND 950099                                   | 1.1
          one     | shop = 900000                                                  | 3
          one     | tenant = 'tenant58'                                            | 3
          one     | strftime(ts, '%m') = '04'                                      | 2
          one     | born < DATE '1955-01-01'                                       | 1.1
          daily   | ts >= TIMESTAMP '2026-04-04'                                   | 1.1
          daily   | day > DATE '2026-04-04' AND day < DATE '2026-04-06'            | 1.1
          daily   | day IN (DATE '2026-04-04', DATE '2026-04-09') AND kind = 3     | 1.2
          many    | ts >= TIMESTAMP '2026-04-04'                                   | 2
          many    | ts >= TIMESTAMP '2026-02-20'                                   | 1.2
          hive    | ts >= TIMESTAMP '2026-04-04'                                   | 1.1
          hive    | batch = 19 AND kind = 3                                        | 1.2
          hive    | batch = 19 AND ts >= TIMESTAMP '2026-04-06'                    | 1.1
          parts   | n >= 900 AND kind = 3                                          | 1.3
          parts   | n = 950 AND ts >= TIMESTAMP '2026-04-06'                       | 1.1
          options | ts >= TIMESTAMP '2026-04-04' AND kind = 3                      | 1.2
          text    | ts >= TIMESTAMP '2026-04-04'                                   | 3
          text    | day = DATE '2026-04-04' AND kind = 3                           | 15
          text    | tenant = 'tenant58'                                            | 7
          """)
  void theEstimateIsNearTheTruth(String table, String condition, double factor) throws Exception {
    double rows = count(source(table) + " WHERE " + condition);
    assertThat(scanning(table, condition).estimatedRows()).isBetween(rows / factor, rows * factor);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one   | ts >= TIMESTAMP '2027-01-01'
          one   | id = 950000
          one   | born < DATE '1940-01-01'
          one   | ts >= TIMESTAMP '2026-04-04' AND visitor = 7
          daily | day < DATE '2026-01-01'
          many  | id = 950000
          hive  | batch = 19 AND visitor = 7
          text  | id = 950000
          """)
  void fewRowsAreEstimatedAsFew(String table, String condition) {
    assertThat(scanning(table, condition).estimatedRows()).isLessThan(20);
  }

  /** An eighth of the table has 125,000 rows. Opening these small files counts as work, too. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          daily | ts >= TIMESTAMP '2026-03-26' | 65000
          daily | day >= DATE '2026-03-26'     | 65000
          daily | tenant >= 'tenant52'         | 30000
          many  | ts >= TIMESTAMP '2026-03-26' | 22000
          hive  | batch >= 17                  | 35000
          one   | tenant >= 'tenant52'         | 31000
          one   | month(day) = 4               | 21000
          one   | ts > (SELECT max(ts) - INTERVAL 16 DAY FROM 'one.parquet')                 | 31000
          daily | day > (SELECT max(day) - 16 FROM 'daily/*.parquet')                        | 30000
          """)
  void tasksShareTheLastDays(String table, String condition, double rowsMax) throws Exception {
    List<Double> kept = new ArrayList<>();
    double read = 0;
    for (List<FileSlice> task : scan(scanning(table, condition)).splits()) {
      String rows =
          task.stream()
              .map(ClusteredFiltersTest::select)
              .reduce((some, more) -> some + " UNION ALL " + more)
              .orElseThrow();
      kept.add(count("(" + rows + ") WHERE " + condition));
      read += count("(" + rows + ")");
    }
    assertThat(read).isEqualTo(1_000_000);
    assertThat(kept).hasSize(TASKS).allMatch(rows -> rows <= rowsMax);
  }

  /** The sample has eight of them. Each of the tasks may have all groups. */
  @Test
  void theDaysOfDailyFilesAreCounted() {
    var stages = plan("SELECT day, count(*) FROM 'daily/*.parquet' GROUP BY 1");
    assertThat(stages.getFirst().estimatedRows()).isEqualTo(100.0 * TASKS);
  }

  @Test
  void theFirstOfManyFilesDoesNotBoundTheKeysOfAll() {
    var stages =
        plan("SELECT max(n) FROM (SELECT count(*) AS n FROM 'many/*.parquet' GROUP BY id)");
    assertThat(stages.getFirst().estimatedRows()).isGreaterThan(500_000);
  }

  /**
   * Where a join keeps rows from all over, executors go on caching and decoding their own files.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          day IN (SELECT DISTINCT day FROM 'one.parquet' ORDER BY day DESC LIMIT 16) | true
          day IN (SELECT DISTINCT day FROM 'one.parquet')                            | false
          visitor IN (SELECT visitor FROM 'one.parquet' ORDER BY born LIMIT 16)      | false
          """)
  void aJoinWithFewValuesOfAClusteredColumnIsDealtOut(String condition, boolean dealt) {
    var stages = plan("SELECT sum(kind) FROM 'daily/*.parquet' WHERE " + condition, "broadcast");
    List<String> files =
        scan(stages.get(stages.size() - 2)).splits().stream()
            .flatMap(List::stream)
            .map(FileSlice::path)
            .toList();
    assertThat(files).hasSize(100);
    assertThat(files.equals(files.stream().sorted().toList())).isEqualTo(!dealt);
  }

  @Test
  void rowsThatKeepTheirOrderAreNotDealtOut() {
    var stages = plan("SELECT id FROM 'many/*.parquet' WHERE ts >= '2026-03-26' LIMIT 10");
    assertThat(scan(stages.getFirst()).splits())
        .hasSizeGreaterThan(1)
        .flatMap(task -> task.stream().map(FileSlice::path).toList())
        .isSortedAccordingTo((one, other) -> one.toString().compareTo(other.toString()));
  }

  /** Returns the stage that sends on the rows which a condition keeps. */
  private static StagePlan scanning(String table, String condition) {
    return plan(
            """
            SELECT max(n) FROM (
              SELECT lag(kind) OVER (PARTITION BY visitor ORDER BY born) AS n FROM %s WHERE %s)
            """
                .formatted(source(table), condition))
        .stream()
        .filter(stage -> stage.sql().contains("visitor"))
        .findFirst()
        .orElseThrow();
  }

  private static String source(String table) {
    return Objects.requireNonNull(TABLES.get(table));
  }

  private static List<StagePlan> plan(String sql) {
    return plan(sql, "hash");
  }

  private static List<StagePlan> plan(String sql, String joinMode) {
    var settings = new TreeMap<>(Map.of("mangonel_join_mode", joinMode));
    var request = new PlanRequest(sql, settings, List.of(), directory.toString(), TASKS, TASKS);
    return ((PlanResult.Query) planner.plan(request)).plan().stages();
  }

  private static StageInput.Scan scan(StagePlan stage) {
    return (StageInput.Scan) stage.inputs().getFirst();
  }

  private static String select(FileSlice slice) {
    var range = slice.range();
    return "SELECT ts, day, tenant, batch FROM '"
        + slice.path()
        + "'"
        + (range == null
            ? ""
            : " WHERE file_row_number BETWEEN " + range.first() + " AND " + range.last());
  }

  private static double count(String from) throws SQLException {
    try (var statement = duckDb.createStatement();
        var rows = statement.executeQuery("SELECT count(*) FROM " + from)) {
      assertThat(rows.next()).isTrue();
      return rows.getDouble(1);
    }
  }

  private static void copy(String rows, String name, String options) throws SQLException {
    execute("COPY %s TO '%s' (%s)".formatted(rows, directory.resolve(name), options));
  }

  private static void execute(String sql) throws SQLException {
    try (var statement = duckDb.createStatement()) {
      statement.execute(sql);
    }
  }
}
