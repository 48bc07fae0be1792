package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A query and its correlated subquery read their table once, and answers stay DuckDB's. */
class SharedScansTest {
  /** Both keys have NULLs, and a third of the buyers are there twice. */
  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          2,
          Map.of(
              "sales",
              """
              SELECT CASE WHEN i % 997 <> 0 THEN i * 7 % 40000 END AS buyer, i % 39989 AS payer,
                i * 13 % 101 AS amount, i % 30 AS day, i % 11 AS shop
              FROM range({f} * 1000000, {f} * 1000000 + 1000000) r(i)\
              """,
              "buyers",
              """
              SELECT CASE WHEN i % 1009 <> 7 THEN i % 30000 END AS id, i % 1000 AS kind,
                i * 3 % 40000 AS friend
              FROM range({f} * 20000, {f} * 20000 + 20000) r(i)\
              """,
              "shops",
              "SELECT i AS shop, i % 3 AS town FROM range({f} * 6, {f} * 6 + 6) r(i)"));

  private static String query(String from, String condition) {
    return "SELECT id, count(*), sum(amount) FROM %s WHERE kind = 7 AND %s GROUP BY id"
        .formatted(from.replace("{j}", "sales JOIN buyers ON buyer = id"), condition);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {j} | amount = (SELECT max(amount) FROM sales WHERE buyer = id) | true
          {j} | amount * 40 < (SELECT sum(amount) FROM sales WHERE buyer = id) | true
          {j} | day < (SELECT count(*) - 40 FROM sales WHERE buyer = id) | true
          {j} | day < 9 AND amount > (SELECT avg(amount) FROM sales WHERE buyer = id) | true
          {j} | amount > (SELECT avg(amount) FROM sales WHERE buyer = id AND day < 9) | true
          {j} | day < 9 AND amount < (SELECT sum(shop) FROM sales WHERE buyer = id AND day < 9) | true
          {j} JOIN shops USING (shop) | town = 1 AND \
            amount > (SELECT sum(town) FROM sales JOIN shops USING (shop) WHERE buyer = id) | true
          {j} | day < 9 AND amount < (SELECT max(amount) FROM sales WHERE buyer = id AND day > 20) | false
          {j} | __internal_barrier(amount) + 1 < (SELECT max(amount) FROM sales WHERE buyer = id) | false
          {j} | amount < (SELECT max(amount) FROM sales WHERE payer = id) | false
          {j} | amount < (SELECT max(amount) FROM sales WHERE buyer = friend) | false
          {j} | amount < (SELECT max(amount) FROM sales WHERE buyer = id + 1) | false
          {j} AND shop = kind | amount < (SELECT sum(amount) FROM sales WHERE buyer = id) | true
          sales JOIN buyers ON buyer IS NOT DISTINCT FROM id | \
            amount < (SELECT max(amount) FROM sales WHERE buyer IS NOT DISTINCT FROM id) | false
          buyers LEFT JOIN sales ON buyer = id | \
            coalesce(amount, 0) < (SELECT max(amount) FROM sales WHERE buyer = id) | false
          """)
  void onlyRowsThatBothNeedAreShared(String from, String condition, boolean shared)
      throws SQLException, IOException {
    String sql = query(from, condition);
    DistributeRequest request = MADE.request(sql, JoinMode.AUTO, 2);
    Optional<Relation> rewritten = SharedScans.in(request.relation());
    List<List<String>> expected = MADE.plain(sql);

    for (JoinMode mode : JoinMode.values()) {
      DistributeRequest inMode = MADE.request(sql, mode, 3);
      assertThat(MADE.answer(MadeTables.plan(rewritten.map(inMode::of).orElse(inMode))))
          .as("%s", mode)
          .isNotEmpty()
          .satisfies(SameRows.as(expected));
    }
    assertThat(rewritten.orElse(request.relation()).scans())
        .filteredOn(scan -> scan.table().equals("sales"))
        .hasSize(shared ? 1 : 2);
  }

  @Test
  void aTableIsReadOnceForFewKeysAndTwiceForAll() throws SQLException, IOException {
    String sql = query("{j}", "amount = (SELECT max(amount) FROM sales WHERE buyer = id)");

    assertThat(scansOfSales(MADE.answerInFewStages(sql))).isOne();
    assertThat(scansOfSales(MADE.answerInFewStages(sql.replace("kind = 7", "kind <> 7"))))
        .isEqualTo(2);
  }

  @Test
  void oneStageReadsItOnceToo() throws SQLException, IOException {
    String sql = query("{j}", "amount > (SELECT avg(amount) FROM sales WHERE buyer = id)");
    QueryPlan plan = MadeTables.plan(MADE.request(sql, JoinMode.AUTO, 1));

    assertThat(plan.stages())
        .singleElement()
        .extracting(StagePlan::sql)
        .asString()
        .containsOnlyOnce("\"sales\"");
    assertThat(MADE.answer(plan)).satisfies(SameRows.as(MADE.plain(sql)));
  }

  @Test
  void aChainOfSuchTablesKeepsItsAnswer() throws SQLException, IOException {
    var sql =
        new StringBuilder("WITH c0 AS MATERIALIZED (SELECT id AS k FROM buyers WHERE kind = 7)");
    for (int i = 1; i <= 6; i++) {
      sql.append(
          ", c%d AS MATERIALIZED (SELECT k FROM c%d JOIN sales ON buyer = k WHERE amount < 3)"
              .formatted(i, i - 1));
    }
    sql.append(" SELECT k, count(*) FROM c6 GROUP BY k");
    DistributeRequest request = MADE.request(sql.toString(), JoinMode.AUTO, 2);
    Relation shared = SharedScans.in(request.relation()).orElseThrow();

    assertThat(MADE.answer(MadeTables.plan(request.of(shared))))
        .isNotEmpty()
        .satisfies(SameRows.as(MADE.plain(sql.toString())));
  }

  private static long scansOfSales(QueryPlan plan) {
    return plan.stages().stream()
        .flatMap(stage -> stage.inputs().stream())
        .filter(input -> input instanceof StageInput.Scan scan && scan.name().contains("sales"))
        .count();
  }
}
