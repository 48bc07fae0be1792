package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sides of joins are grouped ahead of them where that is right, and answers stay DuckDB's. */
class EarlyGroupsTest {
  private static final int FILES = 3;

  /**
   * Shops 0 to 4 occur twice, and have sales; 45 to 59 have none; 40 to 44 have only sales. The
   * sales of shop 44 have values on which arithmetic fails.
   */
  private static final Map<String, String> TABLES =
      Map.of(
          "sales",
          """
          SELECT nullif(i % 46, 45)::INTEGER AS shop, nullif(i % 3, 0)::INTEGER AS year,
            CASE WHEN i % 46 <> 7 THEN (i % 900 / 4)::DECIMAL(7, 2) END AS price,
            (i % 11)::DECIMAL(7, 2) AS rebate, (i % 8 / 4)::DOUBLE AS weight,
            CASE WHEN i % 46 = 44 THEN 2147483647 ELSE i % 9 END::INTEGER AS amount,
            CASE WHEN i % 46 = 44 THEN 'x' ELSE (i % 5)::VARCHAR END AS code,
            CASE WHEN i % 2 = 0 THEN 0.0::DOUBLE ELSE -(0.0::DOUBLE) END AS zero
          FROM range({f} * 4000, {f} * 4000 + 4000) r(i)\
          """,
          "shops",
          """
          SELECT nullif(k, 44)::INTEGER AS id, k::BIGINT AS wide, 'shop ' || k % 17 AS name,
            i % 4 AS size
          FROM (SELECT i, i * 7 % 60 AS k FROM range(70) r(i) WHERE i % 3 = {f})
          WHERE k NOT BETWEEN 40 AND 43\
          """);

  /** As many rows as make early groups pay in one task. */
  private static final Map<String, String> LARGE_TABLES =
      Map.of(
          "sales",
          String.valueOf(TABLES.get("sales")).replace("4000", "200000"),
          "shops",
          String.valueOf(TABLES.get("shops")));

  private static final String JOIN = " FROM sales JOIN shops ON shop = id ";

  private static final long SEED = 5;
  private static final int SEEDED_STATEMENTS = 60;

  private static final List<String> KEYS =
      List.of("year", "shop", "size", "copy", "upper(name)", "year + size");

  private static final List<String> AGGREGATES =
      List.of("count(*)", "count(price)", "sum(price)", "avg(amount)", "min(year)", "max(weight)");

  /** Conditions on either side and on both, of which some are NULL or hold for no row. */
  private static final List<String> PIVOTS =
      List.of(
          "sum(CASE WHEN size = 0 THEN price END)",
          "sum(CASE WHEN size = 1 THEN price END)",
          "sum(CASE WHEN size = 1 THEN price ELSE 0 END)",
          "sum(CASE WHEN size < 9 THEN price ELSE 0 END)",
          "sum(CASE WHEN year = size THEN 1 ELSE 0 END)",
          "sum(CASE WHEN year = 2 THEN weight ELSE 0 END)",
          "count(CASE WHEN size = 2 THEN price END)",
          "count(*) FILTER (size > 9)",
          "avg(amount) FILTER (name LIKE '%1' OR year = 1)",
          "min(CASE WHEN size = 3 THEN amount END)");

  private static final List<String> JOINS =
      List.of(
          "sales JOIN shops ON shop = id",
          "sales JOIN shops ON shop = id + 1000",
          "sales LEFT JOIN shops ON shop = id",
          "shops LEFT JOIN sales ON shop = id");

  private static final List<String> SETS =
      List.of("ROLLUP ({all})", "CUBE ({all})", "GROUPING SETS (({all}), ({one}), (), ())");

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);
  @RegisterExtension static final MadeTables LARGE = new MadeTables(FILES, LARGE_TABLES);

  static Stream<String> grouped() {
    return Stream.of(
        "SELECT name, sum(price), count(*), count(price), min(amount), max(weight)"
            + JOIN
            + "GROUP BY name",
        "SELECT year, name, avg(amount), avg(weight), sum((price - rebate) / 2)"
            + JOIN
            + "GROUP BY year, name",
        "SELECT name || year, size + shop, count(code)" + JOIN + "GROUP BY ALL",
        "SELECT name, year" + JOIN + "GROUP BY name, year",
        "SELECT name, count(*)" + JOIN + "GROUP BY ROLLUP (name)",
        "SELECT name, year, grouping(year), grouping(name, year), avg(amount), sum(year), count(year)"
            + JOIN
            + "GROUP BY CUBE (name, year)",
        "SELECT name, size, count(price) FROM shops LEFT JOIN sales ON shop = id"
            + " GROUP BY GROUPING SETS ((name), (size), (name))",
        "SELECT a, b, name, count(*) FROM (SELECT shop, year AS a, year AS b FROM sales)"
            + " JOIN shops ON shop = id GROUP BY ROLLUP (name, a, b)",
        "SELECT a, b, count(*) FROM sales JOIN (SELECT id, name AS a, name AS b FROM shops)"
            + " ON shop = id GROUP BY ROLLUP (a, b)",
        // The join gives no row, and the total counts none.
        "SELECT name, count(*), count(price), sum(price), avg(amount)"
            + " FROM sales JOIN shops ON shop = id + 1000 GROUP BY ROLLUP (name)",
        "SELECT name, sum(price) FROM sales JOIN shops ON shop = wide GROUP BY name",
        "SELECT name, count(*), sum(price) FROM sales LEFT JOIN shops ON shop = id GROUP BY name",
        "SELECT id, year, count(price), sum(price), avg(amount), min(rebate)"
            + " FROM shops LEFT JOIN sales ON shop = id GROUP BY id, year",
        "SELECT n, count(*) FROM (SELECT id, count(price) AS n FROM shops LEFT JOIN sales"
            + " ON shop = id AND amount < 5 GROUP BY id) GROUP BY n",
        "SELECT name, " + String.join(", ", PIVOTS) + JOIN + "GROUP BY name",
        "SELECT id, " + String.join(", ", PIVOTS) + JOIN + "GROUP BY ROLLUP (id)",
        "SELECT id, sum(CASE WHEN size = 1 THEN amount ELSE 0 END), count(price) FILTER (size = 1),"
            + " sum(CASE WHEN year IS NULL THEN amount ELSE 0 END)"
            + " FROM shops LEFT JOIN sales ON shop = id GROUP BY id",
        "SELECT year, count(*) FILTER (id IS NULL) FROM sales LEFT JOIN shops ON shop = id GROUP BY 1",
        "SELECT id, name FROM shops WHERE id IN (SELECT shop FROM sales)",
        "SELECT id, name FROM shops WHERE NOT EXISTS (FROM sales WHERE shop = id)",
        "SELECT id, id NOT IN (SELECT shop FROM sales) FROM shops");
  }

  static Stream<String> leftAlone() {
    return Stream.of(
        // The join drops the rows on which these would fail.
        "SELECT name, sum(amount + 1)" + JOIN + "GROUP BY name",
        "SELECT name, sum(code::INTEGER)" + JOIN + "GROUP BY name",
        "SELECT name, sum(v) FROM (SELECT shop, weight::INTEGER AS v FROM sales)"
            + " JOIN shops ON shop = id GROUP BY name",
        // A shop without sales counts for something.
        "SELECT name, count(*) FROM shops LEFT JOIN sales ON shop = id GROUP BY name",
        "SELECT name, sum(coalesce(price, 1)) FROM shops LEFT JOIN sales ON shop = id GROUP BY 1",
        "SELECT name, count(price) FROM shops FULL JOIN sales ON shop = id GROUP BY name",
        // Equal values differ.
        "SELECT name, zero::VARCHAR, count(*)" + JOIN + "GROUP BY ALL",
        "SELECT name, sum(price), sum(size)" + JOIN + "GROUP BY name",
        "SELECT name, count(DISTINCT price)" + JOIN + "GROUP BY name",
        // The condition drops the rows on which these would fail.
        "SELECT name, sum(CASE WHEN size > 9 THEN amount + 1 END)" + JOIN + "GROUP BY name",
        "SELECT name, sum(code::INTEGER) FILTER (size > 9)" + JOIN + "GROUP BY name",
        // The other rows count for something.
        "SELECT name, sum(CASE WHEN size = 1 THEN amount ELSE 1 END)" + JOIN + "GROUP BY name",
        "SELECT name, sum(CASE WHEN size = 1 THEN price ELSE 0.01 END)" + JOIN + "GROUP BY name",
        "SELECT name, sum(CASE WHEN size = 1 THEN price ELSE rebate END)" + JOIN + "GROUP BY name",
        "SELECT name, sum(CASE size WHEN 1 THEN price WHEN 2 THEN rebate END)"
            + JOIN
            + "GROUP BY name",
        "SELECT name, count(CASE WHEN size = 1 THEN amount ELSE 0 END)" + JOIN + "GROUP BY name",
        "SELECT name, avg(CASE WHEN size = 1 THEN amount ELSE 0 END)" + JOIN + "GROUP BY name",
        "SELECT name, count(*) FILTER (size = 1) FROM shops LEFT JOIN sales ON shop = id GROUP BY 1",
        // The condition is not the same for all rows of a key.
        "SELECT name, count(*) FILTER (zero::VARCHAR = '0.0')" + JOIN + "GROUP BY name",
        "SELECT name, count(*) FILTER (random() < 2)" + JOIN + "GROUP BY name",
        "SELECT name, sum(price)" + JOIN + "AND amount > size GROUP BY name",
        // One column is two keys, of which a subtotal has only one.
        "SELECT a, b, grouping(a, b), sum(price) FROM (SELECT name AS a, name AS b, price"
            + JOIN
            + ") GROUP BY ROLLUP (a, b)",
        "SELECT name, a::BIGINT, b::BIGINT, sum(price) FROM (SELECT name, size AS a, size AS b, price"
            + JOIN
            + ") GROUP BY CUBE (1, 2, 3)",
        // The join's filter saves more.
        "SELECT name, sum(price)" + JOIN + "WHERE name = 'shop 3' GROUP BY name");
  }

  @ParameterizedTest
  @MethodSource("grouped")
  void salesAreGroupedAheadOfTheJoin(String sql) throws SQLException, IOException {
    assertThat(groupsSalesAlone(sql)).isTrue();
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  @ParameterizedTest
  @MethodSource("leftAlone")
  void salesAreJoinedFirst(String sql) throws SQLException, IOException {
    assertThat(groupsSalesAlone(sql)).isFalse();
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  static Stream<String> groupedInOneStage() {
    return Stream.of(
        "SELECT name, sum(price), count(*), avg(amount), max(weight)" + JOIN + "GROUP BY name",
        "SELECT name, year, grouping(year), count(*)" + JOIN + "GROUP BY ROLLUP (name, year)",
        "SELECT name, count(price) FROM shops LEFT JOIN sales ON shop = id GROUP BY name",
        "SELECT id, " + String.join(", ", PIVOTS) + JOIN + "GROUP BY id",
        "WITH totals AS MATERIALIZED (SELECT name, year, sum(price) AS total"
            + JOIN
            + "GROUP BY ALL) FROM totals a JOIN totals b ON a.name = b.name AND a.year < b.year");
  }

  @ParameterizedTest
  @MethodSource("groupedInOneStage")
  void oneStageGroupsEarlyWhatIsLarge(String sql) throws SQLException, IOException {
    assertThat(groupsSalesAloneInOneStage(MADE, sql)).isFalse();
    assertThat(groupsSalesAloneInOneStage(LARGE, sql)).isTrue();
    QueryPlan plan = MadeTables.plan(LARGE.request(sql, JoinMode.AUTO, 1));
    assertThat(plan.stages()).hasSize(1);
    assertThat(plan.stages().getFirst().sql()).containsPattern("(?s)GROUP BY.*GROUP BY");
    assertThat(LARGE.answer(plan)).satisfies(SameRows.as(LARGE.plain(sql)));
  }

  static Stream<String> leftAloneInOneStage() {
    return Stream.concat(
        leftAlone(),
        Stream.of(
            // One task has no shuffle to save.
            "SELECT size, sum(price)" + JOIN + "GROUP BY size",
            // The rows of a common table have no estimate here.
            "WITH s AS MATERIALIZED (FROM shops) SELECT name, sum(price) FROM sales JOIN s"
                + " ON shop = id GROUP BY name UNION ALL SELECT name, size FROM s"));
  }

  @ParameterizedTest
  @MethodSource("leftAloneInOneStage")
  void oneStageJoinsFirst(String sql) throws SQLException {
    assertThat(groupsSalesAloneInOneStage(LARGE, sql)).isFalse();
  }

  @Test
  void seededGroupingsAnswerAsDuckDb() throws SQLException, IOException {
    var random = new Random(SEED);
    int divided = 0;
    int inOneStage = 0;
    for (int i = 0; i < SEEDED_STATEMENTS; i++) {
      String sql = grouping(random);
      List<List<String>> expected = LARGE.plain(sql);
      assertThat(LARGE.answer(MadeTables.plan(LARGE.request(sql, JoinMode.AUTO, 1))))
          .as(sql)
          .satisfies(SameRows.as(expected));
      assertThat(LARGE.answer(MadeTables.plan(LARGE.request(sql, JoinMode.HASH, 2))))
          .as(sql)
          .satisfies(SameRows.as(expected));
      divided += groupsSalesAlone(sql) ? 1 : 0;
      inOneStage += groupsSalesAloneInOneStage(LARGE, sql) ? 1 : 0;
    }
    assertThat(List.of(divided, inOneStage)).allMatch(count -> count >= SEEDED_STATEMENTS / 4);
  }

  private static String grouping(Random random) {
    List<String> keys = new ArrayList<>(some(random, KEYS, random.nextInt(3)));
    keys.add(random.nextInt(keys.size() + 1), "name");
    String all = String.join(", ", keys);
    return "SELECT %s, grouping(%s), %s FROM (SELECT *, %s FROM %s) GROUP BY %s"
        .formatted(
            all,
            keys.getLast(),
            String.join(", ", some(random, AGGREGATES, 3))
                + ", "
                + some(random, PIVOTS, 1).getFirst(),
            some(random, List.of("name AS copy", "year AS copy", "id AS copy"), 1).getFirst(),
            some(random, JOINS, 1).getFirst(),
            some(random, SETS, 1)
                .getFirst()
                .replace("{all}", all)
                .replace("{one}", keys.getFirst()));
  }

  private static List<String> some(Random random, List<String> choices, int count) {
    List<String> shuffled = new ArrayList<>(choices);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, count);
  }

  private static boolean groupsSalesAloneInOneStage(MadeTables tables, String sql)
      throws SQLException {
    DistributeRequest request = tables.request(sql, JoinMode.AUTO, 1);
    return groupsSalesAlone(OneStageGroups.of(request, ScanTimes.of(request)));
  }

  private boolean groupsSalesAlone(String sql) throws SQLException {
    var cut = QueryDistributor.cut(MADE.request(sql, JoinMode.HASH, 2), 2);
    return cut.stages().stream().anyMatch(stage -> groupsSalesAlone(stage.rows().relation()));
  }

  private static boolean groupsSalesAlone(Relation relation) {
    return ((relation instanceof Relation.Aggregate || relation instanceof Relation.Distinct)
            && relation.joins() == 0
            && relation.scans().stream().anyMatch(scan -> scan.table().equals("sales")))
        || relation.inputs().stream().anyMatch(EarlyGroupsTest::groupsSalesAlone);
  }
}
