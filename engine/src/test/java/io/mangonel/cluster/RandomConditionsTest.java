package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A random condition is drawn once for each of its rows. Every statement here should keep about a
 * thousand, and the bounds are eight standard deviations away from that.
 */
class RandomConditionsTest {
  private static final long ROWS_MIN = 750;
  private static final long ROWS_MAX = 1_260;

  @TempDir static Path work;
  @TempDir static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    for (int file = 0; file < 2; file++) {
      Rows.ofPlainDuckDb(
          "COPY (SELECT i, i %% 10 AS g, i // 4 AS k FROM range(%s, 400000, 2) t(i)) TO '%s/%s.parquet'"
              .formatted(file, data, file),
          "SELECT 1");
    }
    cluster = new TestCluster(work, data, "memory", 2);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** A DuckDB that gets all of these right needs no macros for its random functions. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "$t WHERE random() < 1000 / (SELECT count(*) FROM $t)",
        "(SELECT DISTINCT k FROM $t) WHERE random() < 0.01",
        "(SELECT DISTINCT ON (k) * FROM $t) WHERE random() < 0.01",
        "(SELECT k FROM $t GROUP BY k HAVING random() < 0.01 + k * 0)",
        "(SELECT k FROM $t UNION SELECT k FROM $t) WHERE random() < 0.01",
        "(SELECT k FROM $t INTERSECT SELECT k FROM $t) WHERE random() < 0.01",
        "(SELECT i // 2 FROM $t EXCEPT SELECT k FROM $t) WHERE random() < 0.01",
        "$t JOIN (SELECT g, count(*) AS n FROM $t GROUP BY g) USING (g) WHERE random() < 100 / n",
        "(SELECT g, unnest(range(40000)) FROM range(10) t(g)) WHERE random() < 0.0025"
      })
  void duckDbsOptimizerDoesNotMoveIt(String rows) throws Exception {
    assertKeepsAThousand(rows);
    assertThat(count(Rows.ofPlainDuckDb(counting(rows))))
        .matches(n -> n < ROWS_MIN || n > ROWS_MAX);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(FROM $t QUALIFY random() < 1000 / count(*) OVER ())",
        "(FROM $t QUALIFY random() < 100 / count(*) OVER (PARTITION BY g))",
        "(SELECT *, count(*) OVER (PARTITION BY g) AS n FROM $t) WHERE random() < 100 / n",
        "$totals JOIN range(100) r(x) ON floor(random() * n)::BIGINT = x",
        "$totals JOIN range(1) r(x) ON random() * n < 100 + x",
        "$totals SEMI JOIN range(1) r(x) ON random() < 100 / n + x"
      })
  void aTotalOfAWindowDoesNotAttractIt(String rows) throws Exception {
    assertKeepsAThousand(
        rows.replace("$totals", "(SELECT i, count(*) OVER (PARTITION BY g) AS n FROM $t)"));
  }

  /** Rows that are drawn ahead of a join come with all their partners. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "$drawn JOIN range(40) r(x) ON g = x % 10",
        "range(40) r(x) JOIN $drawn ON g = x % 10",
        "$drawn JOIN (SELECT k AS x FROM $t) ON i // 4 = x",
        "$drawn LEFT JOIN range(40) r(x) ON g = x % 10",
        "range(40) r(x) RIGHT JOIN $drawn ON g = x % 10",
        "$drawn, range(4)",
        "$drawn, unnest([i, 1, 2, 3])",
        "$drawn, range(g, g + 4)",
        "$drawn JOIN range(10) r(x) ON g = x JOIN range(40) s(y) ON x = y % 10"
      })
  void aJoinDoesNotDrawAgainForEachPartner(String rows) throws Exception {
    String drawn = rows.replace("$drawn", "(SELECT i, g FROM $t WHERE random() < 0.0025)");
    assertKeepsAThousand("(SELECT i FROM " + drawn + " GROUP BY i HAVING count(*) = 4)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(SELECT x FROM $t JOIN range(1000) r(x) ON i = floor(random() * 399000)::BIGINT + x"
            + " GROUP BY x HAVING count(*) = 1)",
        "(SELECT x FROM $t JOIN (SELECT a.x FROM range(2000) a(x) JOIN range(2000) b(x)"
            + " ON a.x = b.x AND random() * (a.x + b.x + 1) < 0.5 * (a.x + b.x + 1))"
            + " ON i % 2000 = x GROUP BY x HAVING count(*) = 200)",
        "$t SEMI JOIN range(1000) r(x) ON i = x * 400 + floor(random() * 400)::BIGINT",
        "$t JOIN range(1000) r(x) ON i // 4 * 4 = x * 400 + floor(random() * 100)::BIGINT * 4"
            + " AND (i + x) % 4 = 0",
        "(SELECT i FROM $t LEFT JOIN range(10) r(x) ON g = x AND random() * (i + x + 1) < 0.0025 *"
            + " (i + x + 1) JOIN range(40) s(y) ON g = y % 10 GROUP BY i HAVING count(x) = 4)"
      })
  void keysAndPairsOfAJoinAreDrawnOnce(String rows) throws Exception {
    for (String mode : List.of("auto", "hash", "broadcast")) {
      assertThat(count(cluster.rows(counting(rows), Map.of("mangonel_join_mode", mode))))
          .as(mode)
          .isBetween(ROWS_MIN, ROWS_MAX);
    }
  }

  /** Each part of a large answer has the whole small side of its joins. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "$t LEFT JOIN range(1000) r(x) ON i = x * 400 + floor(random() * 400)::BIGINT",
        "range(1000) r(x) RIGHT JOIN $t ON i = x * 400 + floor(random() * 400)::BIGINT",
        "$t LEFT JOIN (SELECT x, x * 400 + floor(random() * 400)::BIGINT AS y FROM range(1000) r(x))"
            + " ON i = y",
        "$t LEFT JOIN (SELECT i AS x FROM $t WHERE i < 1000)"
            + " ON i = x * 400 + floor(random() * 400)::BIGINT"
      })
  void thePartsOfALargeAnswerShareTheirKeys(String rows) throws Exception {
    for (String mode : List.of("auto", "broadcast")) {
      Rows answer =
          cluster.rows(inFiles("SELECT x, i FROM " + rows), Map.of("mangonel_join_mode", mode));

      assertThat(answer.values().stream().map(List::getFirst).filter(Objects::nonNull))
          .as(mode)
          .hasSize(1_000)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void aRandomColumnIsDrawnOnceForAllMembersOfAList() throws Exception {
    String sql =
        "(SELECT r IN (0, 1) AS ok FROM (SELECT floor(random() * 2)::INT AS r FROM $t)) WHERE NOT ok";
    assertThat(count(cluster.rows(counting(sql), Map.of()))).isZero();
    String filtered = "SELECT count(*) FILTER (NOT ok) FROM " + sql.replace("WHERE NOT ok", "");
    assertThat(count(cluster.rows(inFiles(filtered), Map.of()))).isZero();
  }

  @Test
  void theStepOfARecursionKeepsItInPlace() throws Exception {
    assertKeepsAThousand(
        """
        (WITH RECURSIVE r(k, n) AS (SELECT k, 0 FROM $t UNION ALL
          SELECT k, 1 FROM (SELECT DISTINCT k FROM r WHERE n = 0) WHERE random() < 0.01)
        FROM r WHERE n = 1)\
        """);
  }

  static List<String> functions() throws Exception {
    return Rows.ofPlainDuckDb(
            "SELECT DISTINCT function_name FROM duckdb_functions() WHERE stability = 'VOLATILE'"
                + " AND parameters = [] AND return_type IN ('DOUBLE', 'UUID')")
        .values()
        .stream()
        .map(row -> String.valueOf(row.getFirst()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("functions")
  void thatHoldsForEveryFunctionOfChance(String function) throws Exception {
    assertKeepsAThousand("(SELECT DISTINCT k FROM $t) WHERE hash(" + function + "()) % 100 = 0");
  }

  @Test
  void viewsAndMacrosMayHaveIt() throws Exception {
    cluster.execute("CREATE MACRO lucky(share) AS random() < share");
    cluster.execute(
        inFiles("CREATE VIEW drawn AS FROM (SELECT DISTINCT k FROM $t) WHERE lucky(0.01)"));

    assertKeepsAThousand("drawn");
  }

  @Test
  void aMacroOfAUserStandsInFrontOfIt() throws Exception {
    cluster.execute("CREATE SCHEMA own");
    cluster.execute("CREATE MACRO own.uuid() AS 7");
    cluster.execute("CREATE MACRO uuidv7(n) AS n + 1");
    try {
      assertThat(count(cluster.rows("SELECT own.uuid() + uuidv7(1) WHERE random() < 2", Map.of())))
          .isEqualTo(9);
    } finally {
      cluster.execute("DROP MACRO uuidv7");
    }
  }

  @Test
  void callsKeepTheirNamesAndDiffer() throws Exception {
    Rows rows = cluster.rows("SELECT random() = random(), uuid() = uuid()", Map.of());

    rows.assertSameAs(Rows.ofPlainDuckDb("SELECT random() = random(), uuid() = uuid()"));
  }

  /** A limit by a subquery makes a statement run whole. */
  private static void assertKeepsAThousand(String rows) throws Exception {
    for (String mode : List.of("auto", "hash")) {
      assertThat(count(cluster.rows(counting(rows), Map.of("mangonel_join_mode", mode))))
          .as(mode)
          .isBetween(ROWS_MIN, ROWS_MAX);
    }
    assertThat(count(cluster.rows(counting(rows) + " LIMIT (SELECT 1)", Map.of())))
        .as("whole")
        .isBetween(ROWS_MIN, ROWS_MAX);
  }

  private static String counting(String rows) {
    return inFiles("SELECT count(*) FROM " + rows);
  }

  private static String inFiles(String sql) {
    return sql.replace("$t", "'" + data + "/*.parquet'");
  }

  private static long count(Rows rows) {
    return Long.parseLong(String.valueOf(rows.values().getFirst().getFirst()));
  }
}
