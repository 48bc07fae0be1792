package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.read.ReadOutcome;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is quicker on one executor is one stage, and only when nobody asks for a way to join. */
class SmallStatementsTest {
  private static final int SLOTS = 3;

  @TempDir Path directory;

  @Test
  void aStatementThatReadsLittleIsOneStage() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(stages(planning, JoinMode.AUTO, CostModel.ONE_STAGE_BELOW_MS)).isEqualTo(1);
      assertThat(stages(planning, JoinMode.AUTO, 0)).isGreaterThan(1);
      assertThat(stages(planning, JoinMode.HASH, CostModel.ONE_STAGE_BELOW_MS)).isGreaterThan(1);
    }
  }

  @Test
  void cheapScansAreDividedOnlyUnderALargeJoin() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, "SELECT sum(k) FROM facts", 1e7, 0, 2)).containsExactly(1);
      assertThat(tasks(planning, "SELECT count(*) FROM facts JOIN dims ON g = id", 1e7, 0, 2))
          .containsExactly(2, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT max(md5(k::VARCHAR)) FROM facts",
        "SELECT count(*) FROM facts WHERE regexp_matches(k::VARCHAR, '(1|2)+3')",
        "SELECT count(*) FROM facts WHERE k::VARCHAR ILIKE '%a%b%'",
        "SELECT max(to_json({a: k}) ->> 'a') FROM facts",
        "SELECT max(date_trunc('week', to_timestamp(k))) FROM facts",
        "SELECT max(list_transform([k], lambda x: sha1(x::VARCHAR))) FROM facts"
      })
  void cheapScansAreDividedForCostlyFunctions(String sql) throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, sql, 2e6, 0, 2)).containsExactly(2, 1);
      assertThat(tasks(planning, sql, 2e4, 0, 2)).containsExactly(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT max(acos(sin(k) * cos(k))) FROM facts",
        "SELECT max(round(k / 7, 2)) FROM facts",
        "SELECT max(make_timestamp(k) + INTERVAL 1 MONTH) FROM facts",
        "SELECT max(k::HUGEINT * k % 1000003) FROM facts",
        "SELECT stddev(k) + kurtosis(k) FROM facts",
        "SELECT count(*) FROM facts WHERE v LIKE '%a_b%'"
      })
  void lightFunctionsAddUpOverMillionsOfRows(String sql) throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, sql, 6e6, 0, 2)).containsExactly(2, 1);
      assertThat(tasks(planning, sql, 2e5, 0, 2)).containsExactly(1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT k AS n FROM facts EXCEPT ALL SELECT h FROM facts",
        "SELECT k AS n FROM facts INTERSECT ALL SELECT h FROM facts",
        "SELECT median(h) OVER (PARTITION BY k ORDER BY h ROWS 9 PRECEDING) AS n FROM facts",
        "SELECT length(string_agg(v ORDER BY h)) AS n FROM facts GROUP BY k",
        "SELECT count(DISTINCT h) OVER (PARTITION BY k ORDER BY h) AS n FROM facts",
        "SELECT sum(h) OVER (PARTITION BY k ORDER BY h RANGE 9 PRECEDING) AS n FROM facts",
        "SELECT lag(h) OVER (PARTITION BY k ORDER BY h) + lag(h) OVER (PARTITION BY k ORDER BY g) AS n"
            + " FROM facts"
      })
  void soDoTheSortsAndSearchesWithinAnOperator(String rows) throws Exception {
    String sql = "SELECT sum(n) FROM (" + rows + ")";
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, sql, 1.5e6, 0, 2)).contains(2);
      assertThat(tasks(planning, sql, 2e4, 0, 2)).containsExactly(1);
    }
  }

  @Test
  void onlyQuantilesOfManyGroupsAreWorthAShuffle() throws Exception {
    String sql = "SELECT sum(n) FROM (SELECT %s(f) AS n FROM facts GROUP BY %s)";
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, sql.formatted("mad", "k, h, g"), 7e5, 0, 2)).contains(2);
      assertThat(tasks(planning, sql.formatted("max", "k, h, g"), 7e5, 0, 2)).containsExactly(1);
      assertThat(tasks(planning, sql.formatted("mad", "g"), 7e5, 0, 2)).containsExactly(1);
    }
  }

  @Test
  void oneSortOfAWindowTakesNoLongerThanItsShuffle() throws Exception {
    String sql =
        "SELECT sum(n) FROM (SELECT lag(h) OVER (PARTITION BY k ORDER BY h) AS n FROM facts)";
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, sql, 1.5e6, 0, 2)).containsExactly(1);
    }
  }

  @Test
  void aCostlyFunctionOfFewRowsNeedsNoStages() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, "SELECT md5(sum(k)::VARCHAR) FROM facts", 2e6, 0, 2))
          .containsExactly(1);
      assertThat(
              tasks(
                  planning, "SELECT max(md5(k::VARCHAR)) FROM facts WHERE h = 2", 2e6, 0, 2, 1e-4))
          .containsExactly(1);
    }
  }

  @Test
  void aLookUpWithACostlyFilterIsOneStage() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql = "SELECT count(*) FROM facts WHERE levenshtein(k::VARCHAR, 'abc') < 2";
      assertThat(tasks(planning, sql, 1e6, 0, 2, 1e-6)).containsExactly(2, 1);
      assertThat(tasks(planning, sql + " AND h = 2", 1e6, 0, 2, 1e-6)).containsExactly(1);
    }
  }

  @Test
  void shortJoinsOfLocalFilesDoNotPayForManyStages() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql =
          "SELECT count(*) FROM (FROM facts WHERE k = 1 AND h = 2) a FULL JOIN (FROM facts WHERE k"
              + " = 3 AND h = 4) b USING (v)";
      assertThat(tasks(planning, sql, 3e6, 0, 2, 1e-5)).containsExactly(1);
      assertThat(tasks(planning, sql, 3e6, 1L << 20, 2, 1e-5)).hasSizeGreaterThan(1);
      assertThat(tasks(planning, sql, 8e6, 0, 2, 1e-5)).hasSizeGreaterThan(1);
    }
  }

  @Test
  void eachJoinOfAShortStatementCountsAgainstItsStages() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String one = "SELECT count(*) FROM facts JOIN dims d ON g = d.id AND d.name = 'a'";
      var many = new StringBuilder(one);
      for (int i = 0; i < 8; i++) {
        many.append(" LEFT JOIN dims d%d ON k = d%d.id".formatted(i, i));
      }
      assertThat(tasks(planning, one + " WHERE k > 0", 1.2e7, 0, 2, 0.02)).containsExactly(2, 1);
      assertThat(tasks(planning, many + " WHERE k > 0", 1.2e7, 0, 2, 0.02)).containsExactly(1);
      assertThat(tasks(planning, many + " WHERE k > 0", 1e8, 0, 2, 0.02)).containsExactly(2, 1);
    }
  }

  @Test
  void aJoinThatSkipsMostRowGroupsIsOneStage() throws Exception {
    Path facts = directory.resolve("facts.parquet");
    Path days = directory.resolve("days.parquet");
    try (var writer = new Database()) {
      writer.execute(
          "COPY (SELECT i // 100 AS day, i AS v FROM range(100000) r(i)) TO '%s' (ROW_GROUP_SIZE 2048)"
              .formatted(facts));
      writer.execute(
          "COPY (SELECT i AS day, i // 20 AS month, i %% 7 AS weekday FROM range(1000) r(i)) TO '%s'"
              .formatted(days));
    }
    try (var planning = new Planning(Map.of("facts", List.of(facts), "days", List.of(days)))) {
      String sql = "SELECT sum(v) FROM facts JOIN days USING (day) WHERE ";
      assertThat(tasks(planning, sql + "month = 25", 2e7, 0, 2, 0.02)).containsExactly(1);
      assertThat(tasks(planning, sql + "weekday = 1", 2e7, 0, 2, 0.02)).containsExactly(2, 1);
      assertThat(tasks(planning, sql + "month = 25", 1e8, 0, 2, 0.02)).containsExactly(2, 1);
    }
  }

  @Test
  void aJoinOfSmallTablesNeedsNoStageOfItsOwn() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql =
          "WITH d AS MATERIALIZED (SELECT a.id FROM dims a JOIN dims b USING (name)) SELECT"
              + " count(*) FROM facts WHERE g IN (FROM d) OR k IN (FROM d)";
      assertThat(tasks(planning, sql, 1e9, 0, 2)).containsExactly(2, 1);
    }
  }

  @Test
  void theFirstOfManyDistinctValuesNeedNoShuffleAndAreWorthDividing() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql = "SELECT DISTINCT v FROM facts ORDER BY v LIMIT 9";
      assertThat(tasks(planning, sql, 2.5e6, 0, 2)).containsExactly(2, 1);
      assertThat(tasks(planning, sql, 2e5, 0, 2)).containsExactly(1);
    }
  }

  @Test
  void fewDistinctRowsMeetInOneTask() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql =
          "SELECT count(*) FROM (SELECT DISTINCT g FROM facts JOIN (SELECT max(id) id FROM dims) ON k = id)";
      assertThat(tasks(planning, sql, 1e8, 0, 2)).containsExactly(2, 1);
    }
  }

  @Test
  void fewRowsOfBothSidesAreJoinedInOneTask() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql =
          "SELECT count(*) FROM (FROM facts WHERE k = 1 AND h = 2) a FULL JOIN (FROM facts WHERE k"
              + " = 3 AND h = 4) b USING (v)";
      assertThat(tasks(planning, sql, 1e8, 0, 2, 1e-5)).containsExactly(2, 2, 1);
      assertThat(tasks(planning, sql, 1e8, 0, 2, 1)).containsExactly(2, 2, 2, 1);
    }
  }

  @Test
  void onlyCheapTotalsShareAStage() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql = "SELECT (SELECT max(k) FROM facts WHERE g = 1) + (SELECT min(h) FROM facts)";
      assertThat(tasks(planning, sql, 2e7, 0, 2)).containsExactly(2, 1);
      assertThat(tasks(planning, sql, 1e9, 0, 2)).containsExactly(2, 2, 1);
      assertThat(tasks(planning, sql, 2e7, 1L << 20, 2)).containsExactly(2, 2, 1);
    }
  }

  @Test
  void randomValuesOverASharedRelationAreMadeOnce() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      String sql =
          "WITH d AS MATERIALIZED (SELECT id FROM dims) SELECT min(token) FROM facts JOIN (SELECT"
              + " id, uuid() token FROM d) ON g = id WHERE k IN (FROM d)";
      assertThat(tasks(planning, sql, 1e9, 0, 2)).containsExactly(1, 2, 1);
    }
  }

  @Test
  void objectsThatWouldFillADiskAreReadByMoreTasksThanSlots() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, "SELECT sum(k) FROM facts", 1e9, 1L << 20, 1)).containsExactly(1);
      assertThat(tasks(planning, "SELECT sum(k) FROM facts", 1e9, 1L << 40, 1).getFirst())
          .isGreaterThan(2);
      assertThat(tasks(planning, "SELECT k FROM facts LIMIT 1", 1e9, 1L << 40, 1))
          .containsExactly(1);
    }
  }

  @Test
  void onlyFewFirstRowsOfObjectsAreCheap() throws Exception {
    try (Planning planning = SmallTables.in(directory)) {
      assertThat(tasks(planning, "SELECT k FROM facts LIMIT 10", 1e9, 1L << 30, 2))
          .containsExactly(1);
      assertThat(tasks(planning, "SELECT k FROM facts LIMIT 200000", 1e9, 1L << 30, 2))
          .containsExactly(2, 1);
    }
  }

  private static List<Integer> tasks(
      Planning planning, String sql, double rows, long objectBytes, int executors)
      throws SQLException {
    return tasks(planning, sql, rows, objectBytes, executors, 1);
  }

  /**
   * Returns the tasks of each stage if the facts had this size.
   *
   * @param objectBytes of each of their files; 0 leaves them local
   * @param kept the share of the rows that a filter keeps
   */
  private static List<Integer> tasks(
      Planning planning, String sql, double rows, long objectBytes, int executors, double kept)
      throws SQLException {
    var sources = new TreeMap<>(planning.tables().sources());
    sources.computeIfPresent(
        "facts",
        (name, old) ->
            new TableSource(
                name,
                old.function(),
                old.options(),
                old.columns(),
                objectBytes == 0
                    ? old.files()
                    : old.files().stream()
                        .map(file ->
                            new TableSource.SourceFile(
                                new FilePin.Remote("s3:/" + file.path(), objectBytes, "1", 0),
                                file.rowGroups()))
                        .toList(),
                new TableSource.TableStatistics(rows, old.statistics().columns())));
    var request =
        new DistributeRequest(
            ColumnPruning.prune(((ReadOutcome.Plan) planning.read(sql)).relation()),
            List.of("n"),
            new Tables(
                sources, _ -> kept, (_, _) -> List.of(), planning.tables().keySpan(), _ -> 0),
            List.of(),
            executors,
            JoinMode.AUTO,
            CostModel.oneStageBelowMs(executors, executors));
    return ((DistributeOutcome.Stages) QueryDistributor.distribute(request))
        .plan().stages().stream().map(StagePlan::tasks).toList();
  }

  private static int stages(Planning planning, JoinMode mode, double oneStageBelowMs)
      throws SQLException {
    String sql = "SELECT name, count(*) FROM facts JOIN dims ON g = id GROUP BY name";
    assertThat(planning.read(sql)).isInstanceOf(ReadOutcome.Plan.class);
    Relation relation = ((ReadOutcome.Plan) planning.read(sql)).relation();
    var request =
        new DistributeRequest(
            relation,
            List.of("name", "n"),
            planning.tables(),
            List.of(),
            SLOTS,
            mode,
            oneStageBelowMs);
    DistributeOutcome outcome = QueryDistributor.distribute(request);
    assertThat(outcome).isInstanceOf(DistributeOutcome.Stages.class);
    return ((DistributeOutcome.Stages) outcome).plan().stages().size();
  }
}
