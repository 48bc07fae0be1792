package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.mangonel.Sampled;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The planner's rules meet each other in queries that nobody has written. Each seed has one, and
 * plans it for several clusters and made-up sizes of its tables.
 */
class ComposedQueriesTest {
  @RegisterExtension static final MadeTables FILES = new MadeTables(8, ComposedQueries.TABLES);

  @RegisterExtension
  static final MadeTables ROW_GROUPS = new MadeTables(8, ComposedQueries.TABLES).inRowGroups();

  private static final int ROWS_MAX = 5_000;
  private static final int PLANS = 4;

  static IntStream seeds() {
    return ComposedQueries.seeds(Sampled.Extent.either(80, 200));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Sampled
  void everyPlanGivesDuckDbsAnswer(int seed) throws SQLException, IOException {
    Random random = Random.from(new SplittableRandom(seed));
    MadeTables made = seed % 8 < 2 ? FILES : ROW_GROUPS;
    var queries = new ComposedQueries(random, rows -> isUsable(made, rows, random.nextInt(8) == 0));
    String select =
        anyOf(random, List.of("", "", "", "SELECT c ", "SELECT t, b ", "SELECT count(*) "));
    boolean sorted = !select.contains("count") && random.nextInt(3) == 0;
    int depth = 1 + random.nextInt(3);
    String sql =
        select
            + "FROM "
            + (seed % 2 == 0 ? queries.rows(depth) : queries.clauses(depth + 1))
            + (sorted ? queries.orderBy() : "");
    assertAnswers(made, sql, sorted, random);
  }

  @ParameterizedTest
  @MethodSource("io.mangonel.planner.distribute.ComposedQueries#pairs")
  @Sampled
  void everyPairOfClausesKeepsItsRowsWhenColumnsAreDropped(int pair) throws SQLException {
    Random random = Random.from(new SplittableRandom(pair));
    var queries = new ComposedQueries(random, rows -> isUsable(FILES, rows, false));
    String sql = "SELECT a FROM " + queries.pair(pair);

    for (boolean sorted : Sampled.Extent.either(List.of(pair % 5 < 2), List.of(false, true))) {
      assertAnswers(FILES, sorted ? sql + " ORDER BY b, c, t, a" : sql, sorted, random);
    }
  }

  private static void assertAnswers(MadeTables made, String sql, boolean sorted, Random random)
      throws SQLException {
    List<List<String>> expected = made.unoptimized(sql);
    Set<QueryPlan> tried = new HashSet<>();
    for (int i = 0; i < PLANS; i++) {
      // Only in one stage do all operators meet in the printer.
      DistributeOutcome outcome =
          QueryDistributor.distribute(
              i == 0 ? made.request(sql, JoinMode.AUTO, 1) : request(made, sql, random));
      if (outcome instanceof DistributeOutcome.Unsupported(String reason)) {
        assertThat(reason).startsWith("recursive query over");
        continue;
      }
      QueryPlan plan = ((DistributeOutcome.Stages) outcome).plan();
      if (tried.add(plan)) {
        assertThatCode(
                () -> {
                  var rows = made.run(plan, random.nextBoolean());
                  SameRows.as(expected).accept(rows);
                  if (sorted) {
                    assertThat(rows).isEqualTo(expected);
                  }
                })
            .as("%s%n%s", sql, plan.stages().stream().map(StagePlan::sql).toList())
            .doesNotThrowAnyException();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ASOF", "ASOF LEFT"})
  void aJoinMayBeAsOfAConstant(String join) throws SQLException, IOException {
    FILES.answerAsDuckDb(
        "FROM (SELECT b, 200 AS day FROM events) e "
            + join
            + " JOIN heads h ON e.b = h.b AND day >= a",
        1,
        2);
  }

  @Test
  void aRecursionIsOneTaskBesideDividedTables() throws SQLException, IOException {
    String sql =
        """
        WITH RECURSIVE up(a) AS (SELECT 7::BIGINT UNION SELECT b FROM up JOIN heads USING (a))
        SELECT c, count(*) FROM up JOIN lines USING (a) GROUP BY c\
        """;
    List<StagePlan> stages = FILES.answerAsIf(sql, 2, Map.of("lines", 1e8)).stages();
    assertThat(stages)
        .filteredOn(stage -> stage.sql().contains("RECURSIVE"))
        .map(StagePlan::tasks)
        .containsExactly(1);
    assertThat(stages).anyMatch(stage -> stage.tasks() > 1 && stage.sql().contains("lines"));
    DistributeRequest large = FILES.requestAsIf(sql, 2, Map.of("heads", 1e8));
    assertThat(QueryDistributor.distribute(large))
        .isEqualTo(new DistributeOutcome.Unsupported("recursive query over a large table"));
    // A pipe would be empty in the second round.
    assertThat(ScanDemands.isScannedOnceAsWritten(large.relation(), "heads")).isFalse();
    assertThat(ScanDemands.isScannedOnceAsWritten(large.relation(), "lines")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "w, unnest([b, c])",
        "w, unnest(string_split(t, '1')) u(x) WHERE c > 1 AND x > ''",
        "(FROM w WHERE b > 9) LEFT JOIN range(c) ON true",
        "w, LATERAL (VALUES (a), (b)) WHERE a < (SELECT avg(b) FROM w)"
      })
  void aQueryOfAWithClauseHasItsLateralJoinInPlace(String from) throws SQLException, IOException {
    FILES.answerAsDuckDb("WITH w AS (SELECT t, c, b, a FROM lines) FROM " + from, 3);
  }

  @Test
  void aLateralJoinPromisesNoOrder() throws SQLException {
    assertThat(
            Determinism.hasFixedOrder(
                FILES.request("FROM lines, range(c)", JoinMode.AUTO, 2).relation()))
        .isFalse();
  }

  /** A query that runs whole would test nothing here. */
  private static boolean isUsable(MadeTables made, String rows, boolean mayBeEmpty) {
    try {
      int count = made.plain("SELECT 1 FROM " + rows + " LIMIT " + ROWS_MAX).size();
      return (count > 0 || mayBeEmpty) && count < ROWS_MAX && made.isUnderstood("FROM " + rows);
    } catch (SQLException e) {
      throw new AssertionError(rows, e);
    }
  }

  private static DistributeRequest request(MadeTables made, String sql, Random random)
      throws SQLException {
    Map<String, Double> sizes = new TreeMap<>();
    new TreeSet<>(ComposedQueries.TABLES.keySet())
        .forEach(table -> sizes.put(table, anyOf(random, List.of(1e3, 1e5, 1e7, 1e8, 1e10))));
    DistributeRequest sized = made.requestAsIf(sql, anyOf(random, List.of(2, 2, 3, 6)), sizes);
    return new DistributeRequest(
        sized.relation(),
        sized.columnNames(),
        new Tables(
            sized.tables().sources(),
            made.tables().selectivity(),
            made.tables().hotKeys(),
            made.tables().keySpan(),
            made.tables().sampledValues()),
        List.of(),
        sized.slots(),
        random.nextInt(4) == 0
            ? anyOf(random, List.of(JoinMode.HASH, JoinMode.BROADCAST))
            : JoinMode.AUTO,
        anyOf(random, List.of(0.0, Double.MIN_VALUE, CostModel.ONE_STAGE_BELOW_MS)),
        sized.root(),
        anyOf(random, List.of(DistributeRequest.PARTS_FROM_ROWS, Double.POSITIVE_INFINITY)),
        random.nextInt(8) == 0 ? 0 : Double.POSITIVE_INFINITY);
  }

  private static <T> T anyOf(Random random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
