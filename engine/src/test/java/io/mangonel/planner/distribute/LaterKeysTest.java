package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.stage.PlanText;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** One shuffle serves several operators where it can, and answers stay DuckDB's. */
class LaterKeysTest {
  private static final int FILES = 3;

  private static final String ROWS =
      """
      SELECT nullif(hash(i, %1$d) %% 900, 0)::INTEGER AS item, nullif(hash(i, 3) %% 700, 1)::INTEGER AS day,
        (i %% 3)::INTEGER AS kind, (hash(i, 4) %% 50)::INTEGER AS amount
      FROM range({f} * %2$d, {f} * %2$d + %2$d) r(i)\
      """;

  private static final Map<String, String> TABLES =
      Map.of("sales", ROWS.formatted(1, 120_000), "orders", ROWS.formatted(2, 110_000));

  private static final String DAILY =
      "SELECT item, day, sum(amount) AS total FROM sales GROUP BY item, day";
  private static final String ORDERED = DAILY.replace("sales", "orders");
  private static final String BEST =
      "WITH c AS MATERIALIZED (SELECT item, max(total) AS best,"
          + " if(item % 9 = 0, 'none', item::VARCHAR) AS code FROM ("
          + DAILY
          + ") GROUP BY item) ";

  @RegisterExtension static final MadeTables MADE = new MadeTables(FILES, TABLES);

  /** Statements, and how many of their stages shuffle by a hash. */
  static Stream<Arguments> statements() {
    return Stream.of(
        Arguments.of(
            "SELECT sum(total) OVER (PARTITION BY item ORDER BY day) AS v FROM (" + DAILY + ")", 1),
        Arguments.of("SELECT max(total) * count(*) AS v FROM (" + DAILY + ") GROUP BY day", 1),
        Arguments.of(
            "SELECT sum(m) OVER (PARTITION BY item) AS v FROM"
                + " (SELECT item, day, count(DISTINCT amount) AS m FROM sales GROUP BY item, day)",
            1),
        Arguments.of(
            "SELECT count(*) OVER (PARTITION BY item) + day AS v FROM (SELECT DISTINCT day, item FROM sales)",
            1),
        Arguments.of(
            "SELECT sum(r) OVER (PARTITION BY day) AS v FROM"
                + " (SELECT day, rank() OVER (PARTITION BY item, day ORDER BY amount) AS r FROM sales)",
            1),
        Arguments.of(
            "SELECT sum(total) OVER (PARTITION BY item) AS v FROM ("
                + DAILY
                + " UNION ALL "
                + ORDERED
                + ")",
            2),
        Arguments.of(
            "SELECT count(*) OVER (PARTITION BY day) + item AS v FROM"
                + " (SELECT item, day FROM sales EXCEPT SELECT item, day FROM orders)",
            2),
        Arguments.of(
            "SELECT a.total * b.total AS v FROM ("
                + DAILY
                + ") a JOIN ("
                + ORDERED
                + ") b"
                + " ON a.item = b.item AND a.day = b.day + 1",
            2),
        Arguments.of(
            "SELECT sum(m) OVER (PARTITION BY item) AS v FROM (SELECT item, count(DISTINCT amount) AS m"
                + " FROM sales GROUP BY day // 2, item)",
            1),
        // Three values would leave tasks without rows, so the groups go by all their keys first.
        Arguments.of(
            "SELECT sum(total) OVER (PARTITION BY kind ORDER BY item) AS v FROM"
                + " (SELECT kind, item, day, sum(amount) AS total FROM sales GROUP BY ALL)",
            2),
        // The inputs of a union are divided by different columns of it.
        Arguments.of(
            "SELECT sum(total) OVER (PARTITION BY item) AS v FROM ("
                + DAILY
                + " UNION ALL SELECT day + 1, item, total FROM ("
                + ORDERED
                + "))",
            3));
  }

  @ParameterizedTest
  @MethodSource("statements")
  void shufflesAreShared(String values, int shuffles) throws SQLException, IOException {
    String sql = "SELECT count(*), sum(v), sum(hash(v)) FROM (" + values + ")";
    var cut = QueryDistributor.cut(MADE.request(sql, JoinMode.HASH, 2), 2);

    assertThat(cut.stages())
        .as(DistributedText.of(cut))
        .filteredOn(stage -> stage.kind() == EdgeKind.HASH)
        .hasSize(shuffles);
    MADE.answerAsDuckDb(sql, 2, FILES);
  }

  @Test
  void tasksFilterTheirPartitionOutOfASmallOutput() throws SQLException, IOException {
    var plan =
        MADE.answerInFewStages(
            BEST
                + "SELECT count(*), sum(best), sum(other) FROM"
                + " (SELECT c.best, d.best AS other FROM orders o"
                + " FULL JOIN (FROM c WHERE best > 60) c ON o.day = c.item"
                + " LEFT JOIN c d ON o.item = d.item)");

    assertThat(PlanText.of(plan))
        .containsPattern("reads (s\\d+): all rows.*\\n *reads \\1p1: its partition");
  }

  @Test
  void aKeyIsNotComputedForRowsThatAFilterDrops() throws SQLException, IOException {
    var plan =
        MADE.answerInFewStages(
            BEST
                + "SELECT count(*), sum(best), (SELECT max(code) FROM c) FROM orders o"
                + " FULL JOIN (FROM c WHERE regexp_matches(code, '^[0-9]+$')) c ON o.day = c.code::INTEGER");

    assertThat(PlanText.of(plan)).doesNotContainPattern("s\\d+p1");
  }

  @Test
  void zerosKeepTheirSignsInAShuffle() throws SQLException, IOException {
    MADE.answerAsDuckDb(
        "SELECT count(*) FILTER (signbit(z)), count(*) FILTER (signbit(f)), max(r) FROM (SELECT z, f,"
            + " count(*) OVER (PARTITION BY item ORDER BY z, f) AS r FROM (SELECT item,"
            + " round((kind - 1) / 4::DOUBLE) AS z, z::FLOAT AS f FROM sales))",
        2);
  }
}
