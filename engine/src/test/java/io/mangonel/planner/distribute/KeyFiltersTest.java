package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.HotKey;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys of a join's small side filter its large side, wherever that changes no answer. */
class KeyFiltersTest {
  @RegisterExtension static final MadeTables TABLES = SalesTables.make();

  private static String query(String from) {
    return "FROM " + from.replace("{few}", "(FROM buyers WHERE kind = 7)");
  }

  private static boolean readsOnlyBuyers(KeyFilters.Candidate sides) {
    return sides.few().scans().stream().allMatch(scan -> scan.table().equals("buyers"));
  }

  private static void assertAnswers(String sql, UnaryOperator<Relation> rewrite)
      throws SQLException, IOException {
    for (JoinMode mode : List.of(JoinMode.HASH, JoinMode.BROADCAST)) {
      DistributeRequest request = TABLES.request(sql, mode, 2);
      assertThat(TABLES.answer(MadeTables.plan(request.of(rewrite.apply(request.relation())))))
          .isNotEmpty()
          .satisfies(SameRows.as(TABLES.plain(sql)));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true | {few} LEFT JOIN sales ON buyer = id
          true | {few} LEFT JOIN sales ON buyer + 1 = id AND amount > score
          true | {few} LEFT JOIN sales ON buyer IS NOT DISTINCT FROM id
          true | sales RIGHT JOIN {few} ON buyer = id
          true | {few} ANTI JOIN sales ON buyer = id
          true | {few} SEMI JOIN sales ON buyer = id
          true | {few} ASOF LEFT JOIN sales ON buyer = id AND score >= sale
          true | {few} WHERE NOT EXISTS (FROM sales WHERE buyer = id)
          true | {few} LEFT JOIN (FROM sales ORDER BY sale LIMIT 500) ON buyer = id
          false | {few} LEFT JOIN (SELECT buyer, score FROM buyers FULL JOIN sales ON id = sale) \
            ON buyer IS NOT DISTINCT FROM id
          false | {few} LEFT JOIN (SELECT buyer, score FROM sales FULL JOIN buyers ON id = sale) \
            ON buyer IS NOT DISTINCT FROM id
          true | {few} JOIN (SELECT buyer, day, median(amount) FROM sales GROUP BY ALL) ON buyer = id
          true | {few} JOIN (SELECT DISTINCT buyer, day FROM sales) ON buyer = id
          true | {few} JOIN (SELECT DISTINCT ON (buyer) * FROM sales ORDER BY buyer, sale) ON buyer = id
          true | {few} JOIN (SELECT *, lag(sale) OVER (PARTITION BY buyer ORDER BY sale) FROM sales) \
            ON buyer = id
          true | {few} JOIN (SELECT buyer FROM sales EXCEPT ALL SELECT amount FROM sales) ON buyer = id
          true | {few} LEFT JOIN (SELECT buyer, score FROM sales JOIN buyers ON id = sale) ON buyer = id
          false | {few} LEFT JOIN (SELECT buyer, score FROM sales JOIN buyers ON id = sale) ON buyer + 1 = id
          false | {few} JOIN sales ON buyer = id
          false | {few} FULL JOIN sales ON buyer = id
          false | {few} RIGHT JOIN (SELECT DISTINCT buyer FROM sales) ON buyer = id
          false | (SELECT id, id NOT IN (SELECT buyer FROM sales) FROM {few})
          false | {few} JOIN (SELECT buyer, max(amount) AS m FROM sales GROUP BY ALL) ON m = id - 7
          false | {few} JOIN (SELECT buyer, count(*) FROM sales GROUP BY ROLLUP (buyer)) \
            ON buyer IS NOT DISTINCT FROM id
          false | {few} JOIN (SELECT DISTINCT ON (amount) * FROM sales ORDER BY amount, sale) ON buyer = id
          false | {few} JOIN (SELECT *, rank() OVER (PARTITION BY day ORDER BY sale) FROM sales) ON buyer = id
          true | {few} JOIN (SELECT buyer, list(sale) FROM (FROM sales ORDER BY -sale) GROUP BY 1) \
            ON buyer = id
          false | {few} LEFT JOIN (SELECT __internal_barrier(buyer) AS b FROM sales) ON b = id
          """)
  void onlyRowsThatNoAnswerNeedsAreDropped(boolean filtered, String from)
      throws SQLException, IOException {
    String sql = query(from);

    assertAnswers(sql, statement -> KeyFilters.in(statement, _ -> true).orElse(statement));
    assertAnswers(
        sql,
        statement -> {
          Optional<Relation> rewritten = KeyFilters.in(statement, KeyFiltersTest::readsOnlyBuyers);
          assertThat(rewritten.isPresent()).isEqualTo(filtered);
          return rewritten.orElse(statement);
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true | sales LEFT JOIN buyers ON sale = score ORDER BY amount DESC, sale LIMIT 9 OFFSET 70
          true | buyers RIGHT JOIN sales ON sale = score ORDER BY sale LIMIT 9
          true | (SELECT count(*), max(sale) * 0 FROM (FROM buyers LEFT JOIN sales ON buyer = id LIMIT 700))
          true | (SELECT count(*) FROM (FROM buyers FULL JOIN sales ON sale = id LIMIT 700))
          true | (SELECT count(*) FROM (FROM {few} FULL JOIN sales ON sale = id LIMIT 700))
          false | (SELECT count(*) FROM (FROM buyers FULL JOIN sales ON sale = -id LIMIT 1000000))
          false | (SELECT count(*) FROM (FROM {few} a FULL JOIN {few} b ON a.id = -b.id LIMIT 20))
          false | sales FULL JOIN buyers ON sale = -id ORDER BY sale NULLS FIRST, id LIMIT 9
          false | sales LEFT JOIN buyers ON sale = score ORDER BY kind, sale LIMIT 9
          false | sales JOIN buyers ON sale = score ORDER BY sale DESC LIMIT 9
          false | sales LEFT JOIN buyers ON sale = score WHERE kind IS NULL ORDER BY sale LIMIT 9
          """)
  void aLimitGoesOnlyToASideWhoseRowsAllCount(boolean limited, String from)
      throws SQLException, IOException {
    assertAnswers(
        query(from),
        statement -> {
          var rewritten = LimitedJoins.in(statement, TABLES.tables());
          assertThat(rewritten.isPresent()).isEqualTo(limited);
          return rewritten.orElse(statement);
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{few} LEFT JOIN sales ON buyer = id",
        "{few} LEFT JOIN sales ON buyer + 1 = id",
        "{few} JOIN (SELECT buyer, median(amount) FROM sales GROUP BY ALL) ON buyer = id",
        "(SELECT score, amount * 0 FROM buyers LEFT JOIN sales ON buyer = id ORDER BY score LIMIT 9)"
      })
  void noStageWritesTheLargeSide(String from) throws SQLException, IOException {
    QueryPlan plan = TABLES.answerAsIf(query(from), 8, SalesTables.LARGE);

    for (StagePlan stage : plan.stages().subList(0, plan.stages().size() - 1)) {
      assertThat(TABLES.column(plan, stage.id(), "1")).hasSizeLessThan(300);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM range(5) LEFT JOIN sales ON buyer % 5 = range",
        "FROM (SELECT unnest(range(id)) AS n FROM buyers WHERE kind = 7) LEFT JOIN sales ON buyer = n"
      })
  void aKeyWithAnUnknownNumberOfValuesGetsNoFilter(String sql) throws SQLException, IOException {
    QueryPlan plan = TABLES.answerAsIf(sql, 8, SalesTables.LARGE);

    assertThat(plan.stages()).noneMatch(stage -> stage.sql().contains("SEMI JOIN"));
  }

  @ParameterizedTest
  @CsvSource({"0.02, true", "0.4, false"})
  void aHotKeyMayBeAmongTheWantedOnes(double share, boolean filtered) throws SQLException {
    DistributeRequest even =
        TABLES.requestAsIf(query("{few} LEFT JOIN sales ON buyer = id"), 8, SalesTables.LARGE);
    Tables known = even.tables();
    var skewed =
        new Tables(
            known.sources(),
            known.selectivity(),
            (_, _) -> List.of(new HotKey(1, share)),
            known.keySpan(),
            known.sampledValues());

    QueryPlan plan = MadeTables.plan(Planning.frugal(even.relation(), skewed, 8));

    assertThat(plan.stages().stream().anyMatch(stage -> stage.sql().contains("SEMI JOIN")))
        .isEqualTo(filtered);
  }
}
