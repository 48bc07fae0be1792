package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.Sampled;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.tpch.TpchGenerator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements over views and files, from their text to their rows: what plain DuckDB answers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlannerAnswersTest {
  private static final double SCALE_FACTOR = 0.01;
  private static final int QUERIES = 22;
  private static final int MULTI_STAGE_MIN = 20;
  private static final int WARM_PLANS = 200;

  /** Far above what is measured, for a machine that is busy with other things. */
  private static final double WARM_PLAN_MS_MAX = 100;

  @TempDir static Path directory;
  private Planner planner;
  private final List<Definition> views = new ArrayList<>();

  @BeforeAll
  void open() throws SQLException, IOException {
    PlannerFiles.write(directory);
    TpchGenerator.generate(SCALE_FACTOR, directory.resolve("tpch"), 4);
    for (String table : TpchGenerator.TABLES) {
      view(table, "FROM '" + directory + "/tpch/" + table + "/*.parquet'");
    }
    view("customers", "SELECT c_custkey AS id, c_name AS name FROM customer");
    view("first", "SELECT * FROM customers WHERE id < 20");
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  void close() {
    planner.close();
  }

  private void view(String name, String body) {
    views.add(Definition.view(name, "CREATE VIEW " + name + " AS " + body));
  }

  @ParameterizedTest
  @CsvSource({"auto,2", "hash,2"})
  @Sampled(more = {"broadcast,2", "hash,3"})
  void tpchOverViews(String mode, int slots) throws SQLException, IOException {
    var wrong = new ArrayList<String>();
    int multiStage = 0;
    for (int number = 1; number <= QUERIES; number++) {
      String sql = TpchDistributedTest.query(number);
      QueryPlan plan = plan(sql, mode, slots);
      multiStage += plan.stages().size() > 1 ? 1 : 0;
      if (plan.fallback() != null || !rows(plan).equals(plain(sql))) {
        wrong.add("q" + number + " " + plan.fallback());
      }
    }
    assertThat(wrong).isEmpty();
    assertThat(multiStage).isGreaterThanOrEqualTo(mode.equals("hash") ? MULTI_STAGE_MIN : 0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*), sum(id), max(price) FROM '{dir}/orders/*.parquet'",
        "SELECT count(*), sum(id) FROM '{dir}/big.parquet' WHERE customer = 3",
        "SELECT customer, count(*) FROM read_parquet(['{dir}/orders/1.parquet',"
            + " '{dir}/orders/2.parquet']) GROUP BY ALL ORDER BY ALL",
        "SELECT x, filename FROM read_parquet('{dir}/deep/**/*.parquet', filename = true)"
            + " ORDER BY ALL",
        "SELECT * FROM '{dir}/hive/*/*/*.parquet' ORDER BY v",
        "SELECT month, year, sum(v) FROM '{dir}/hive/*/*/*.parquet' GROUP BY ALL ORDER BY ALL",
        "SELECT v FROM '{dir}/lambda/*/*/*.parquet' WHERE len([x FOR x IN [1] IF x < p0]) > 0 ORDER BY v",
        "SELECT v FROM '{dir}/lambda/*/*/*.parquet' WHERE list_filter([7], lambda x, i: i > P1) = [7]"
            + " ORDER BY v",
        "SELECT count(*) FROM generate_series(current_date - INTERVAL 3 DAY, current_date, INTERVAL 1 DAY),"
            + " '{dir}/big.parquet'",
        "SELECT * FROM '{dir}/one.csv' ORDER BY id",
        "SELECT * FROM '{dir}/csv/*.csv' ORDER BY id",
        "SELECT sum(id), max(\"at\") FROM read_csv('{dir}/csv/*.csv', delim = '|')",
        "SELECT a, b.c FROM '{dir}/one.json'",
        "SELECT sum(a) FROM '{dir}/lines.jsonl'",
        "SELECT answer FROM '{dir}/it''s \"ä\" file.parquet'",
        "SELECT o.customer, big.price FROM '{dir}/orders/*.parquet' o JOIN '{dir}/big.parquet'"
            + " USING (id) WHERE id % 500 = 1 ORDER BY id",
        "SELECT count(*) FROM first JOIN orders ON o_custkey = first.id",
        "SELECT filename LIKE '%1.parquet' AS f, count(*) FROM '{dir}/orders/*.parquet'"
            + " GROUP BY ALL ORDER BY ALL",
        "PIVOT (SELECT id % 3 AS k, customer % 2 AS c FROM '{dir}/orders/1.parquet') ON c"
            + " IN (0, 1) USING count(*) GROUP BY k ORDER BY k",
        "SUMMARIZE SELECT id, name FROM first",
        "DESCRIBE first",
        "SELECT current_setting('TimeZone'), TIMESTAMPTZ '2020-01-01 12:00:00+00'::VARCHAR",
        "SELECT 1::BIT, 'b'::ENUM('a', 'b'), 2::UHUGEINT",
      })
  void filesOfEveryKind(String template) throws SQLException, IOException {
    String sql = template.replace("{dir}", directory.toString());
    for (String mode : List.of("auto", "hash")) {
      assertThat(rows(plan(sql, mode, 2))).as(mode).isEqualTo(plain(sql));
    }
  }

  /** Cut into stages, whole, in a definition: late in the evening where it is asked. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT {now}",
        "SELECT DISTINCT {now} FROM '{dir}/orders/*.parquet'",
        "SELECT {now} FROM '{dir}/big.parquet' JOIN '{dir}/orders/*.parquet' USING (id) LIMIT 1",
        "WITH RECURSIVE r AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM r WHERE i < 2)"
            + " SELECT DISTINCT {now} FROM r",
        "SELECT {now} LIMIT (SELECT 1)",
        "SELECT * FROM clock",
      })
  void nowIsTheTimeOfTheSubmit(String template) throws SQLException, IOException {
    String now =
        "now()::VARCHAR AS a, current_timestamp::VARCHAR AS b, transaction_timestamp()::VARCHAR AS"
            + " c, current_date::VARCHAR AS d, today()::VARCHAR AS e, current_time::VARCHAR AS f,"
            + " localtime::VARCHAR AS g, localtimestamp::VARCHAR AS h, ago(INTERVAL 1 DAY)::VARCHAR"
            + " AS i, age(TIMESTAMP '2024-11-01')::VARCHAR AS j,"
            + " age(TIMESTAMPTZ '2024-11-01 00:00:00')::VARCHAR AS l";
    String sql = template.replace("{now}", now).replace("{dir}", directory.toString());
    var settings = new TreeMap<String, String>(Map.of("TimeZone", "America/New_York"));
    var known = new ArrayList<>(views);
    known.add(Definition.view("clock", "CREATE VIEW clock AS SELECT " + now));
    for (String mode : List.of("auto", "hash")) {
      settings.put("mangonel_join_mode", mode);
      for (String[] moment :
          new String[][] {
            {"2024-11-03T02:30:00.123Z", "2024-11-02 22:30:00.123", "2 days", "1 day"},
            {"2024-11-03T15:00:00.5Z", "2024-11-03 10:00:00.5", "2 days", "2 days"}
          }) {
        long submittedAtMs = Instant.parse(moment[0]).toEpochMilli();
        var request =
            new PlanRequest(sql, settings, Definitions.of(known), "/", 2, 2, submittedAtMs, true);
        String local = moment[1];
        String zoned = local + (local.startsWith("2024-11-02") ? "-04" : "-05");
        String date = local.substring(0, 10);
        String before = local.startsWith("2024-11-02") ? "2024-11-01" : "2024-11-02";
        assertThat(rows(plan(request)))
            .containsExactly(
                List.of(
                    zoned,
                    zoned,
                    zoned,
                    date,
                    date,
                    zoned.substring(11),
                    local.substring(11),
                    local,
                    before + local.substring(10) + "-04",
                    moment[2],
                    moment[3]));
      }
    }
  }

  @Test
  void aMacroOfAUserGoesBeforeTheClock() throws SQLException, IOException {
    String sql = "CREATE MACRO today() AS 'my day'";
    var today = new Definition(DefinitionKind.MACRO, Definition.MAIN, "today", sql, false);
    var request = new PlanRequest("SELECT today()", new TreeMap<>(), List.of(today), "/", 2, 2);
    assertThat(rows(plan(request))).containsExactly(List.of("my day"));
  }

  @Test
  void aWarmPlanTakesMilliseconds() throws IOException {
    var nanos = new long[WARM_PLANS];
    for (int i = -QUERIES; i < WARM_PLANS; i++) {
      String sql = TpchDistributedTest.query(Math.floorMod(i, QUERIES) + 1);
      long start = System.nanoTime();
      plan(sql, "auto", 2);
      if (i >= 0) {
        nanos[i] = System.nanoTime() - start;
      }
    }
    Arrays.sort(nanos);
    double medianMs = nanos[WARM_PLANS / 2] / 1e6;
    System.out.printf("a warm plan takes %.1f ms (median of %d)%n", medianMs, WARM_PLANS);
    assertThat(medianMs).isLessThan(WARM_PLAN_MS_MAX);
  }

  private QueryPlan plan(String sql, String mode, int slots) {
    var settings = new TreeMap<String, String>();
    settings.put("TimeZone", "Asia/Tokyo");
    settings.put("mangonel_join_mode", mode);
    return plan(new PlanRequest(sql, settings, views, "/", slots, slots));
  }

  private QueryPlan plan(PlanRequest request) {
    PlanResult result = planner.plan(request);
    assertThat(result).as(request.sql()).isInstanceOf(PlanResult.Query.class);
    return ((PlanResult.Query) result).plan();
  }

  private List<List<String>> rows(QueryPlan plan) throws SQLException, IOException {
    Path work = Files.createTempDirectory(directory, "work");
    try (Database executor = new Database()) {
      for (String statement : plan.stages().getLast().prelude()) {
        executor.execute(statement);
      }
      if (!plan.stages().getLast().catalog().isEmpty()) {
        executor.execute("ATTACH ':memory:' AS own");
        executor.execute("USE own");
      }
      for (String statement : plan.stages().getLast().catalog()) {
        executor.execute(statement);
      }
      return new StageRunner(executor, work, true).run(plan);
    }
  }

  private List<List<String>> plain(String sql) throws SQLException {
    try (Database database = new Database()) {
      database.execute("SET TimeZone = 'Asia/Tokyo'");
      for (Definition view : views) {
        database.execute(view.createSql());
      }
      return database.rows(sql);
    }
  }
}
