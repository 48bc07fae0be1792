package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.WriteTarget;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a wide cluster a stage has as many tasks as its work pays for. */
class FewerTasksTest {
  private static final int SLOTS = 16;

  /** Only {@code orders.id} and {@code lines.id} are sorted. */
  @RegisterExtension
  static final MadeTables TABLES =
      new MadeTables(
          SLOTS,
          Map.of(
              "orders",
              "SELECT {f} * 100 + i AS id, (i * 16 + {f}) * 7 % 1600 AS buyer, i % 7 AS day"
                  + " FROM range(100) r(i)",
              "lines",
              "SELECT {f} * 100 + i // 3 AS id, (i * 16 + {f}) % 900 AS item, i AS price"
                  + " FROM range(300) r(i)",
              "buyers",
              "SELECT i * 16 + {f} AS buyer, 'b' || (i * 16 + {f}) AS name, i % 5 AS region"
                  + " FROM range(100) r(i)"));

  private static List<Integer> tasks(QueryPlan plan) {
    return plan.stages().stream().map(StagePlan::tasks).toList();
  }

  @Test
  void aScanGetsMoreTasksAsItGrows() throws SQLException, IOException {
    String sql = "SELECT day, count(*), sum(buyer) FROM orders GROUP BY day";
    assertThat(tasks(TABLES.answerAsIf(sql, SLOTS, Map.of("orders", 1e6)))).containsExactly(4, 1);
    assertThat(tasks(TABLES.answerAsIf(sql, SLOTS, Map.of("orders", 1e8))))
        .containsExactly(SLOTS, 1);
  }

  @Test
  void aSmallSideHasFewerTasksThanTheLargeOne() throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "SELECT region, count(*) FROM orders JOIN buyers USING (buyer)"
                + " WHERE name LIKE 'b11%' GROUP BY region",
            SLOTS, Map.of("orders", 1e9, "buyers", 1e6));
    assertThat(tasks(plan)).hasSize(3).endsWith(SLOTS, 1);
    assertThat(tasks(plan).getFirst()).isBetween(2, SLOTS / 2);
  }

  @Test
  void aShuffleOfFewRowsHasFewPartitions() throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "SELECT item, median(price) FROM lines WHERE price < 3 GROUP BY item",
            SLOTS,
            Map.of("lines", 2e7));
    assertThat(tasks(plan).getFirst()).isEqualTo(SLOTS);
    assertThat(tasks(plan).get(1)).isBetween(2, SLOTS / 2);
  }

  /** The filter seems to keep as few rows as above, but a mistake would cost far more. */
  @Test
  void aStageBehindMuchWorkKeepsItsTasks() throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "SELECT item, mad(price) FROM lines WHERE price = 0 AND item = 5 GROUP BY item",
            SLOTS,
            Map.of("lines", 2e9));
    assertThat(tasks(plan)).startsWith(SLOTS, SLOTS);
  }

  @Test
  void noEstimateLimitsTheTasksOfAnUnnest() throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "SELECT n, count(*) FROM (SELECT unnest(range(day)) AS n FROM orders) GROUP BY n",
            SLOTS,
            Map.of("orders", 1e6));
    assertThat(tasks(plan).getFirst()).isEqualTo(SLOTS);
  }

  @Test
  void theTimeToFetchObjectsCountsAndTextFilesKeepAllTasks() throws SQLException {
    assertThat(widthOverObjects("read_parquet", 1_000)).isLessThan(SLOTS);
    assertThat(widthOverObjects("read_parquet", 800_000_000)).isEqualTo(SLOTS);
    assertThat(widthOverObjects("read_csv", 1_000)).isEqualTo(SLOTS);
  }

  private static int widthOverObjects(String function, long bytes) throws SQLException {
    DistributeRequest local =
        TABLES.requestAsIf(
            "SELECT buyer, median(day) FROM orders GROUP BY buyer", SLOTS, Map.of("orders", 2e5));
    TableSource orders = Objects.requireNonNull(local.tables().sources().get("orders"));
    var object = new FilePin.Remote("s3://bucket/orders", bytes, "1", 0);
    var objects = List.of(new SourceFile(object, Collections.nCopies(SLOTS, 100L)));
    var remote =
        new TableSource("orders", function, "", orders.columns(), objects, orders.statistics());
    var tables = new Tables(new TreeMap<>(Map.of("orders", remote)), local.tables().selectivity());
    return MadeTables.plan(Planning.frugal(local.relation(), tables, SLOTS)).width();
  }

  @Test
  void fewerTasksAreNotChosenIfTheyWouldSpill() throws SQLException {
    DistributeRequest roomy =
        TABLES.requestAsIf(
            "SELECT buyer, median(day) FROM orders GROUP BY buyer", SLOTS, Map.of("orders", 2e5));
    assertThat(MadeTables.plan(roomy).width()).isLessThan(SLOTS);
    assertThat(MadeTables.plan(changed(roomy, roomy.root(), 1.5e6)).width()).isEqualTo(SLOTS);
  }

  /** Such a write cannot spill, and does not start again in smaller tasks. */
  @Test
  void aWriteByPartitionsKeepsAllTasks() throws SQLException {
    DistributeRequest read = TABLES.requestAsIf("FROM orders", SLOTS, Map.of("orders", 1e5));
    assertThat(MadeTables.plan(changed(read, write(""), 1e12)).width()).isLessThan(SLOTS);
    assertThat(MadeTables.plan(changed(read, write("day"), 1e12)).width()).isEqualTo(SLOTS);
  }

  private static StageOutput write(String partitionBy) {
    var target = new WriteTarget("/out", true, WriteTarget.IfExists.OVERWRITE, "/", "csv");
    return new StageOutput.Write(target, List.of("id", "buyer", "day"), "FORMAT csv", partitionBy);
  }

  private static DistributeRequest changed(
      DistributeRequest request, StageOutput root, double taskMemoryBytes) {
    return new DistributeRequest(
        request.relation(),
        request.columnNames(),
        request.tables(),
        request.prelude(),
        request.slots(),
        request.joinMode(),
        request.oneStageBelowMs(),
        root,
        request.partsFromRows(),
        taskMemoryBytes);
  }

  /**
   * One shuffle has two readers, a task reads the files of the task with its number, or ranges name
   * the tasks.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM (SELECT buyer, median(day) AS m FROM orders GROUP BY buyer) WHERE m > 1"
            + " UNION ALL SELECT sum(m * region) FROM (SELECT buyer, mode(day) AS m FROM orders"
            + " GROUP BY buyer) JOIN buyers USING (buyer)",
        "WITH c AS MATERIALIZED (SELECT buyer, median(day) AS m FROM orders GROUP BY buyer)"
            + " SELECT count(*), sum(m * region), (SELECT max(m) FROM c)"
            + " FROM c JOIN buyers USING (buyer)",
        "SELECT region, sum(price) FROM lines JOIN orders USING (id) FULL JOIN buyers USING (buyer)"
            + " GROUP BY region",
        "SELECT count(*), sum(day) FROM lines FULL JOIN buyers ON item = buyer"
            + " FULL JOIN orders ON orders.buyer = buyers.buyer",
        "SELECT name, count(*) AS n FROM orders JOIN buyers USING (buyer) GROUP BY name"
            + " ORDER BY n, name"
      })
  void stagesThatShareADivisionHaveTheSameTasks(String sql) throws SQLException, IOException {
    var random = new Random(5);
    int mixed = 0;
    for (int run = 0; run < 60; run++) {
      Map<String, Double> rows =
          Map.of("orders", rows(random), "lines", rows(random), "buyers", rows(random));
      QueryPlan plan = MadeTables.plan(TABLES.requestAsIf(sql, SLOTS, rows));
      plan.stages().forEach(stage -> StageRunner.checkWidths(plan, stage));
      if (isMixed(plan) && mixed++ < 2) {
        var _ = TABLES.answerAsIf(sql, SLOTS, rows);
      }
    }
    assertThat(mixed).isPositive();
  }

  private static double rows(Random random) {
    return Math.pow(10, random.nextDouble(5, 8));
  }

  private static boolean isMixed(QueryPlan plan) {
    return tasks(plan).stream().filter(tasks -> tasks > 1).distinct().count() > 1
        && plan.stages().stream()
            .flatMap(stage -> stage.inputs().stream())
            .anyMatch(input -> input instanceof StageInput.Exchange e && e.kind() != EdgeKind.ALL);
  }
}
