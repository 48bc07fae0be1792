package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageOutput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The planner reads a table's sample seldom, and again when it no longer describes the table. */
class SamplesTest {
  private static final String SALES = "'sales-*.parquet'";

  @TempDir Path directory;
  private StatementBinder binder;
  private StagePlanner planner;

  @BeforeEach
  void open() {
    binder = StatementBinder.open(List.of(directory));
    planner = new StagePlanner(binder);
  }

  @AfterEach
  void close() {
    binder.close();
  }

  /** Returns rows of which a seventh is of each customer, unless all are of one. */
  private static String sales(int from, int rows, String customer) {
    return ("SELECT i AS id, (%s)::BIGINT AS customer, i %% 10 AS shop, 'k' || i %% 1000 AS kind,"
            + " md5(i::VARCHAR) AS note FROM range(%s, %s) t(i)")
        .formatted(customer, from, from + rows);
  }

  private void write(String name, String query) throws SQLException {
    PlannerFiles.execute(
        "COPY (%s) TO '%s' (FORMAT parquet, ROW_GROUP_SIZE 30000)"
            .formatted(query, directory.resolve(name)));
  }

  private PlanRequest request(String sql) {
    var settings = new TreeMap<>(Map.of(SessionSettings.JOIN_MODE, "hash"));
    return new PlanRequest(sql, settings, List.of(), directory.toString(), 2, 2);
  }

  private Bound bind(PlanRequest request) {
    return (Bound) binder.bind(request.sql(), Planner.context(request, List.of()));
  }

  private QueryPlan plan(String table, String filter) {
    PlanRequest request = request("SELECT 1 FROM " + table + " WHERE " + filter);
    QueryPlan plan =
        binder.keepingTables(() -> planner.plan(request, bind(request), new StageOutput.Result()));
    assertThat(plan.fallback()).isNull();
    return plan;
  }

  private void assertEstimate(String table, String filter, double rows) {
    assertThat(plan(table, filter).stages().getFirst().estimatedRows())
        .as(filter)
        .isCloseTo(rows, withinPercentage(3));
  }

  private Shadow shadow(String table) {
    return bind(request("FROM " + table)).shadows().getFirst();
  }

  private double distinct(String column) {
    var columns = shadow(SALES).source().statistics().columns();
    return Objects.requireNonNull(columns.get(column)).distinct();
  }

  private String holder(String table) {
    return shadow(table).source().name();
  }

  private List<String> tablesHeld() {
    var _ = binder.ask("SELECT 1"); // Retired tables go after the next statement.
    return binder.ask("SELECT table_name FROM duckdb_tables()");
  }

  @Test
  void theSecondSampleOfATableHasAllItsNarrowColumns() throws Exception {
    write("sales-1.parquet", sales(0, 280_000, "i % 7"));

    assertEstimate(SALES, "customer = 3", 40_000);
    assertThat(shadow(SALES).sample().columns()).containsExactly("customer");

    assertEstimate(SALES, "shop = 3", 28_000);
    assertThat(shadow(SALES).sample().columns())
        .containsExactlyInAnyOrder("id", "customer", "shop", "kind");
    String second = holder(SALES);

    // The conditions hold in the same rows, which the two samples must have joined rightly.
    assertEstimate(SALES, "id % 7 = 0 AND customer = 0", 40_000);
    assertEstimate(SALES, "kind LIKE '%3' AND shop = 3", 28_000);
    assertThat(holder(SALES)).isEqualTo(second);

    assertEstimate(SALES, "note = md5(id::VARCHAR) AND shop < 5", 140_000);
    assertThat(shadow(SALES).sample().columns()).hasSize(5);
    assertThat(tablesHeld()).containsExactly(holder(SALES));
  }

  @Test
  void valuesThatRecurEvenlyAreCountedByThat() throws Exception {
    write(
        "sales-1.parquet",
        """
        SELECT 'k' || hash(i) % 150000 AS even, if(i % 3 = 0, 'none', even) AS with_default,
          'k' || if(i % 5 = 0, hash(i) % 3000, i) AS skewed
        FROM range(2000000) t(i)
        """);
    var _ = plan(SALES, "even < with_default AND even < skewed");

    assertThat(distinct("even")).isCloseTo(150_000, withinPercentage(10));
    assertThat(distinct("with_default")).isCloseTo(150_000, withinPercentage(10));
    assertThat(distinct("skewed")).isGreaterThan(800_000);
  }

  @Test
  void filesThatAreSortedAlikeDoNotMakeTheirKeysSeemFew() throws Exception {
    for (int file = 0; file < 4; file++) {
      write(
          "sales-" + file + ".parquet",
          "SELECT 'k' || i // 10 * 30 + hash(i // 10 * 4 + %s) %% 30 AS key FROM range(240000) t(i)"
              .formatted(file));
    }
    var _ = plan(SALES, "key < 'k5'");

    assertThat(distinct("key")).isGreaterThan(60_000);
  }

  @Test
  void droppingTheEmptyTextLeavesAllOtherValues() throws Exception {
    write(
        "sales-1.parquet",
        "SELECT if(i % 10 = 0, 'k' || hash(i) % 2000, '') AS phrase FROM range(280000) t(i)");

    assertThat(plan(SALES, "phrase <> '' GROUP BY phrase").stages().getLast().estimatedRows())
        .isCloseTo(2_000, withinPercentage(10));
  }

  @Test
  void aConditionOnLongTextsIsNotJudgedByTheirBeginnings() throws Exception {
    write(
        "sales-1.parquet",
        """
        SELECT i % 10 AS shop, md5(i::VARCHAR) || if(i % 4 < 2, repeat('.', 600) || 'end', '') AS body
        FROM range(40000) t(i)
        """);

    assertEstimate(SALES, "length(body) > 500", 6_000);
    assertEstimate(SALES, "body LIKE '%end' AND shop = 4", 600);
    assertEstimate(SALES, "length(body) > 100", 20_000);
    assertEstimate(SALES, "body = md5('2')", 1);
  }

  @Test
  void aColumnThatCannotBeReadCostsOnlyItsOwnEstimates() throws Exception {
    Files.writeString(
        directory.resolve("late.csv"),
        IntStream.range(0, 40_000)
            .mapToObj(i -> i % 4 + "," + (i == 35_000 ? "none" : "1") + "\n")
            .collect(Collectors.joining("", "a,b\n", "")));
    Files.writeString(directory.resolve("later.csv"), "a,b\n9,1\n");
    // The sniffer does not get as far as the text among the numbers.
    String table = "'late*.csv'";

    assertEstimate(table, "a = 1", 10_000);

    assertThat(shadow(table).sample().columns()).containsExactly("a");
    assertEstimate(table, "b = 2", 40_000);
    assertEstimate(table, "a < 2", 20_000);
    assertThat(tablesHeld()).containsExactly(holder(table));
  }

  @Test
  void filesKeepTheirSampleUntilAnEighthHasChanged() throws Exception {
    write("sales-5.parquet", sales(0, 280_000, "i % 7"));
    assertEstimate(SALES, "customer = 3", 40_000);
    String first = holder(SALES);

    write("sales-4.parquet", sales(280_000, 28_000, "99"));
    assertEstimate(SALES, "customer = 3", 44_000);
    assertThat(holder(SALES)).isEqualTo(first);
    assertThat(plan(SALES, "customer = 3").stages().getFirst().inputs().getFirst().pins())
        .hasSize(2);

    // Each step is small, but their sum is not.
    write("sales-3.parquet", sales(308_000, 28_000, "99"));
    assertEstimate(SALES, "customer = 99", 336_000 * 2 / 8.0);
    assertThat(tablesHeld()).containsExactly(holder(SALES)).doesNotContain(first);
  }

  @Test
  void aKeptSampleIsNotJoinedToRowsFromOtherPlaces() throws Exception {
    write("sales-5.parquet", sales(0, 280_000, "i % 7"));
    assertEstimate(SALES, "customer = 3", 40_000);
    write("sales-4.parquet", sales(280_003, 14_000, "i % 7"));

    assertEstimate(SALES, "id % 7 = 0 AND customer = 0", 42_000);
  }

  @Test
  void aReplacedFileOrColumnGetsANewSample() throws Exception {
    write("sales-1.parquet", sales(0, 280_000, "i % 7"));
    assertEstimate(SALES, "customer = 3", 40_000);

    write("sales-1.parquet", sales(0, 280_000, "i % 2 + 3"));
    assertEstimate(SALES, "customer = 3", 140_000);

    // The first file gives the table its columns.
    write("sales-0.parquet", "SELECT 'x' AS customer");
    assertThat(shadow(SALES).sample().rows()).isZero();
    assertThat(bind(request("FROM " + SALES)).columns().getFirst().type()).isEqualTo("VARCHAR");
  }

  @Test
  void aLogKeepsItsSampleWhileItGrows() throws Exception {
    Files.writeString(directory.resolve("log.old.csv"), "level,n\ninfo,0\n");
    Path log = directory.resolve("log.csv");
    Files.writeString(log, "level,n\n" + "info,1\nwarn,2\n".repeat(40_000));
    assertEstimate("'log*.csv'", "level = 'warn'", 40_000);
    String first = holder("'log*.csv'");

    Files.writeString(log, "info,1\nwarn,2\n".repeat(4_000), StandardOpenOption.APPEND);

    assertEstimate("'log*.csv'", "level = 'warn'", 44_000);
    assertThat(holder("'log*.csv'")).isEqualTo(first);
  }

  @Test
  void aSnapshotKeepsTheSampleOnlyIfItKeepsTheFiles() throws Exception {
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      Path path = directory.resolve("table");
      var schema = IcebergWriter.schema("id long", "customer long", "shop long", "note string");
      var writer = new IcebergWriter(path, "file:" + path, schema, 2, duckDb);
      String rows = "SELECT id, customer, shop, note FROM (%s)";
      DataFile large = writer.append(rows.formatted(sales(0, 280_000, "i % 7")));
      String table = writer.scan("");
      assertEstimate(table, "customer + 1 = 4", 40_000);
      assertEstimate(table, "shop + 1 = 4", 28_000);
      assertThat(shadow(table).sample().columns())
          .containsExactlyInAnyOrder("id", "customer", "shop");
      String first = holder(table);

      writer.append(rows.formatted(sales(280_000, 14_000, "i % 7")));
      assertEstimate(table, "customer + 1 = 4", 42_000);
      assertThat(holder(table)).isEqualTo(first);

      // The table is overwritten by as many other rows.
      writer.table().newDelete().deleteFile(large).commit();
      writer.append(rows.formatted(sales(0, 280_000, "3")));
      assertThat(plan(table, "customer + 1 = 4").stages().getFirst().estimatedRows())
          .isGreaterThan(140_000);
      assertThat(tablesHeld()).containsExactly(holder(table)).doesNotContain(first);
    }
  }

  @Test
  void noTableIsLostOrLeftWhileFilesArriveBetweenStatements() throws Exception {
    write("sales-0.parquet", sales(0, 60_000, "i % 7"));
    write("next", sales(0, 2_000, "i % 7"));
    List<String> filters = List.of("customer = 3", "shop = 3", "kind = 'k1'", "note > 'a'");
    try (var threads = Executors.newFixedThreadPool(filters.size())) {
      for (int round = 1; round <= 12; round++) {
        List<Future<QueryPlan>> plans =
            filters.stream().map(filter -> threads.submit(() -> plan(SALES, filter))).toList();
        Files.createLink(
            directory.resolve("sales-" + round + ".parquet"), directory.resolve("next"));
        for (Future<QueryPlan> plan : plans) {
          plan.get();
        }
      }
    }

    assertEstimate(SALES, "shop < 5", 42_000);
    assertThat(tablesHeld()).containsExactly(holder(SALES));
  }

  @Test
  void longListsAreCountedLikeShortOnes() throws Exception {
    write("sales-1.parquet", sales(0, 100_000, "i % 1000"));
    String numbers =
        IntStream.range(0, 500).mapToObj(Integer::toString).collect(Collectors.joining(", "));
    String texts = "'k" + numbers.replace(", ", "', 'k") + "'";

    assertEstimate(SALES, "customer IN (-5, " + numbers + ")", 50_000);
    assertEstimate(SALES, "kind NOT IN (" + texts + ")", 50_000);
    assertEstimate(SALES, "kind IN (NULL, " + texts + ") OR shop = 1", 55_000);
  }
}
