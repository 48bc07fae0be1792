package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.FirstGroups;
import io.mangonel.planner.split.KeyLimits;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks send only their first groups if the keys decide which groups a limit keeps. */
class FirstGroupsTest {
  private static final int FILES = 3;
  private static final int FILE_ROWS = 20_000;

  /**
   * The first file has each of 20,000 buyers, the second every second one, and the third every
   * third, so each has other first groups. Only in the first file does a buyer spend more than he
   * gets back.
   */
  private static final Map<String, String> TABLES =
      Map.of(
          "sales",
          """
          SELECT i * 7919 % 20000 // ({f} + 1) * ({f} + 1) AS buyer, 'ü' || buyer AS name,
            nullif(i * 31 % 7, 3)::INTEGER AS shop, DATE '1969-12-01' + (buyer % 997)::INT AS day,
            (buyer / 8)::DECIMAL(9, 3) AS price, if({f} = 0, 100, -1) AS spent, i + {f} * 20000 AS id,
            if(buyer = 0, ['-0.0', '0.0', 'nan'][{f} + 1]::DOUBLE, buyer) AS heat
          FROM (SELECT (r + {f} * 7001) % 20000 AS i FROM range(20000) t(r))\
          """,
          "days",
          "SELECT DATE '1969-12-01' + i::INT AS day, 'day ' || i % 500 AS label FROM range({f}, 997, 3) r(i)",
          "shops",
          "SELECT (i + {f} * 2)::INTEGER AS shop, 'town ' || i AS town FROM range(2) r(i)");

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  private static QueryPlan answered(String sql) throws SQLException, IOException {
    MADE.answerAsDuckDb(sql, 2, FILES);
    return MADE.plan(sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT buyer, count(*), avg(price), max(name) FROM sales GROUP BY 1 ORDER BY 1 LIMIT 10",
        "SELECT sum(id), name FROM sales GROUP BY name ORDER BY name DESC LIMIT 10 OFFSET 20",
        "SELECT shop, price, min(id) FROM sales GROUP BY ALL ORDER BY 1 NULLS FIRST, 2 DESC, 3 LIMIT 9",
        "SELECT count(*) FROM sales GROUP BY day + 1, buyer ORDER BY buyer, buyer DESC, day + 1 LIMIT 9",
        "SELECT name FROM sales GROUP BY name ORDER BY name LIMIT 20",
        "SELECT DISTINCT name FROM sales ORDER BY name DESC LIMIT 20",
        "SELECT DISTINCT shop, day FROM sales WHERE id % 3 > 0 ORDER BY day DESC, shop LIMIT 20",
        "SELECT 'a' AS kind, buyer, sum(id) FROM sales GROUP BY ALL ORDER BY 1, 2 LIMIT 9",
        "SELECT list(n) FROM (SELECT count(*) AS n FROM sales GROUP BY name ORDER BY name LIMIT 9)",
        // A logarithm fails for a group that lacks its rows of the first file.
        "SELECT buyer, ln(sum(spent)) FROM sales GROUP BY buyer ORDER BY buyer LIMIT 30",
        "SELECT ln(s) FROM (SELECT buyer, sum(spent) AS s FROM sales GROUP BY 1 ORDER BY 1 LIMIT 30)"
            + " WHERE ln(s) > 0"
      })
  void fewGroupsTravel(String sql) throws SQLException, IOException {
    QueryPlan plan = answered(sql);

    assertThat(MADE.answerAsIf(sql, 2, Map.of("sales", 1e8)).stages()).hasSize(2);
    assertThat(plan.stages().getFirst().deterministic()).isTrue();
    assertThat(MADE.column(plan, 0, "1")).hasSizeBetween(FILES, FILES * 30);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT buyer, sum(id) FROM sales GROUP BY 1 ORDER BY 2, 1 LIMIT 10",
        "SELECT day, buyer, sum(id) FROM sales GROUP BY ALL ORDER BY 1, 3 DESC LIMIT 10",
        "SELECT buyer, sum(id) FROM sales GROUP BY 1 ORDER BY buyer % 100, 1 LIMIT 10",
        "SELECT buyer, sum(id) FROM sales GROUP BY 1 HAVING count(*) > 3 ORDER BY 1 LIMIT 10",
        "SELECT buyer, sum(id) FROM sales GROUP BY ROLLUP (buyer) ORDER BY 1 NULLS FIRST LIMIT 10",
        "SELECT buyer, median(id) FROM sales GROUP BY 1 ORDER BY 1 LIMIT 10",
        "SELECT abs(heat), count(*) FROM sales GROUP BY heat ORDER BY heat LIMIT 10",
        "SELECT buyer, sum(count(*)) OVER () FROM sales GROUP BY 1 ORDER BY 1 LIMIT 10",
        "SELECT DISTINCT ON (buyer) buyer, id FROM sales ORDER BY buyer, id LIMIT 10",
        "SELECT buyer, sum(id) FROM sales GROUP BY 1 ORDER BY 1 LIMIT 19000"
      })
  void allGroupsTravel(String sql) throws SQLException, IOException {
    assertThat(MADE.column(answered(sql), 0, "1")).hasSizeGreaterThan(FILE_ROWS);
  }

  /** DuckDB plans a sort below such a limit. */
  @Test
  void thousandsOfGroupsAreCutToo() throws SQLException, IOException {
    QueryPlan plan =
        answered(
            "SELECT id, -sum(spent) FROM sales GROUP BY id ORDER BY id LIMIT 4000 OFFSET 1500");

    assertThat(MADE.column(plan, 0, "1")).hasSize(FILES * 5_500);
  }

  @Test
  void groupsOfAJoinAreCut() throws SQLException, IOException {
    QueryPlan plan =
        answered(
            "SELECT id, town, sum(spent) FROM sales LEFT JOIN shops USING (shop)"
                + " GROUP BY ALL ORDER BY town NULLS FIRST, id LIMIT 12");

    assertThat(plan.stages())
        .map(StagePlan::sql)
        .filteredOn(sql -> sql.contains("LIMIT 12"))
        .hasSize(2);
  }

  @Test
  void soAreThoseOfASideThatIsGroupedAheadOfItsJoin() throws SQLException, IOException {
    QueryPlan plan =
        answered(
            "SELECT label, avg(price), count(*), ln(sum(spent)) FROM sales JOIN days USING (day)"
                + " GROUP BY label ORDER BY label DESC LIMIT 12");

    assertThat(plan.stages())
        .map(StagePlan::sql)
        .anyMatch(sql -> sql.matches("(?s).*GROUP BY.*JOIN.*GROUP BY.*LIMIT 12"));
  }

  /** Later rewrites may put a limit there. A group of which files are left out is incomplete. */
  @Test
  void filesAreLeftOutOnlyIfNothingIsComputedAheadOfTheLimit() throws SQLException {
    String sql = "SELECT buyer, ln(sum(spent)) FROM sales GROUP BY 1 ORDER BY 1 LIMIT 9";
    Relation asked = MADE.request(sql, JoinMode.AUTO, FILES).relation();

    assertThat(KeyLimits.in(asked).ends()).isEmpty();
    assertThat(KeyLimits.in(FirstGroups.aheadOfProjections(asked)).ends()).hasSize(1);
  }

  /** Any groups that tie are right, but each must have all of its rows. */
  @Test
  void groupsThatTieAreComplete() throws SQLException, IOException {
    String groups = "SELECT shop, buyer, sum(id) FROM sales GROUP BY ALL";

    assertThat(MADE.answer(MADE.plan(groups + " ORDER BY shop DESC LIMIT 40")))
        .hasSize(40)
        .allMatch(row -> row.getFirst().equals("6"))
        .isSubsetOf(MADE.plain(groups));
  }

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("mangonel.groups.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void generatedStatementsAreRight(int seed) throws SQLException, IOException {
    var random = new Random(seed * 1_000_003L);
    List<String> keys =
        new ArrayList<>(
            List.of("buyer", "name", "shop", "day", "price", "spent > 0", "day::TIMESTAMP_NS"));
    Collections.shuffle(keys, random);
    int count = 1 + random.nextInt(3);
    List<String> order = new ArrayList<>();
    for (int key = 1; key <= count; key++) {
      order.add(
          key
              + (random.nextBoolean() ? " DESC" : "")
              + (random.nextBoolean() ? " NULLS FIRST" : ""));
    }
    Collections.shuffle(order, random);
    String rows =
        random.nextInt(4) == 0
            ? "SELECT DISTINCT %s FROM sales"
            : "SELECT %s, count(*), sum(price), avg(id), arg_max(name, id) FROM sales GROUP BY ALL";

    MADE.answerAsDuckDb(
        rows.formatted(String.join(", ", keys.subList(0, count)))
            + " ORDER BY %s LIMIT %s OFFSET %s"
                .formatted(String.join(", ", order), 1 << random.nextInt(14), random.nextInt(2)),
        FILES);
  }
}
