package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The least and greatest values of a large table are looked for where its footers expect them. */
class ExtremesFirstTest {
  private static final int FILES = 4;
  private static final int FILE_IDS = 3_000;

  @TempDir static Path directory;
  private static Database duckDb;
  private static Planner planner;

  @BeforeAll
  static void write() throws SQLException, IOException {
    duckDb = new Database();
    duckDb.execute("SET file_search_path = '" + directory + "'");
    for (int file = 0; file < FILES; file++) {
      Path path = Files.createDirectories(directory.resolve("log/n=" + file)).resolve("0.parquet");
      duckDb.execute(
          """
          COPY (SELECT * EXCLUDE (copy) FROM (SELECT *, unnest(range(700)) AS copy FROM (
            SELECT id, TIMESTAMP '2026-01-01 00:00:00.5' + to_minutes(id) AS ts, ts::TIMESTAMPTZ AS tz,
              ts::DATE AS day, if(id < 9000, -id, NULL) AS ended, id %% 7 AS kind, NULL::INT AS nothing,
              if(id = 5, 'infinity', day) AS due, id / 2 AS half
            FROM range(%s, %s) r(id)))) TO '%s'
          """
              .formatted(file * FILE_IDS, (file + 1) * FILE_IDS, path));
      Files.copy(path, directory.resolve("wide" + file + ".parquet"));
    }
    duckDb.execute(
        "COPY (SELECT day, kind FROM 'wide?.parquet') TO '%s/one.parquet'".formatted(directory));
    // The format allows bounds that no value reaches.
    Footers.change(
        directory.resolve("wide0.parquet"),
        footer ->
            firstStatistics(Footers.groups(footer).getLast())
                .setMin_value(bytes(-77))
                .setMin(bytes(-77)));
    Footers.change(
        directory.resolve("wide1.parquet"),
        footer ->
            firstStatistics(Footers.groups(footer).getFirst())
                .setMax_value(bytes(77_777))
                .setMax(bytes(77_777)));
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  static void close() throws SQLException {
    planner.close();
    duckDb.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "max(id)",
        "min(ts)",
        "min(ts), max(ts), count(*), max(day)",
        "max(tz) - min(tz)",
        "min(ended), max(ended)",
        "min(due), max(due)"
      })
  void theyAreOneSmallTask(String totals) throws SQLException, IOException {
    QueryPlan plan = answered("SELECT " + totals + " FROM 'log/*/*.parquet'", 2);

    assertThat(plan.stages()).map(StagePlan::tasks).containsExactly(1);
    assertThat(plan.small()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void otherRowsAreNotRead(int executors) throws SQLException, IOException {
    StagePlan stage =
        answered("SELECT min(ts), max(id) FROM 'log/*/*.parquet'", executors).stages().getFirst();

    // Each thread begins a row group before it sees that it has no partners.
    duckDb.execute("SET threads = 1");
    String profile =
        duckDb
            .rows("EXPLAIN (ANALYZE, FORMAT json) " + TaskSql.select(stage, 0, Map.of()))
            .toString();
    duckDb.execute("RESET threads");
    assertThat(Pattern.compile("\"row_groups_scanned\": (\\d+)").matcher(profile).results())
        .map(scan -> Integer.parseInt(scan.group(1)))
        .hasSizeGreaterThanOrEqualTo(2)
        .allMatch(groups -> groups <= 4);
  }

  @Test
  void boundsThatNoValueReachesChangeNoAnswer() throws SQLException, IOException {
    QueryPlan plan = plan("SELECT min(id), max(id) FROM 'wide?.parquet'", 2);

    assertThat(plan.stages().getFirst().sql()).contains("'-77'", "'77777'");
    assertThat(run(plan)).containsExactly(List.of("0", "11999"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT sum(kind) FROM 'log/*/*.parquet' WHERE day = (SELECT max(day) FROM 'log/*/*.parquet')",
        "SELECT sum(kind) FROM 'log/*/*.parquet'"
            + " WHERE ts > (SELECT max(ts) - INTERVAL 2 DAY FROM 'log/*/*.parquet')",
        "SELECT sum(kind * id) FROM 'log/*/*.parquet',"
            + " (SELECT min(id) a, max(id) b FROM 'log/*/*.parquet') WHERE id IN (a, b)",
        "SELECT sum(kind) FROM 'one.parquet' WHERE day = (SELECT max(day) FROM 'one.parquet')"
      })
  void aSubqueryNeedsNoDividedScan(String sql) throws SQLException, IOException {
    assertThat(answered(sql, 2).stages()).filteredOn(stage -> stage.tasks() > 1).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT max(id), max(kind) FROM 'log/*/*.parquet'",
        "SELECT max(id), max(nothing) FROM 'log/*/*.parquet'",
        "SELECT max(id), max(half) FROM 'log/*/*.parquet'",
        "SELECT max(id), max(ts) FILTER (kind = 1) FROM 'log/*/*.parquet'",
        "SELECT max(id), count(ended) FROM 'log/*/*.parquet'",
        "SELECT max(id), max(-ended) FROM 'log/*/*.parquet'",
        "SELECT max(id), max(ended, 2) FROM 'log/*/*.parquet'",
        "SELECT max(id) FROM 'log/*/*.parquet' WHERE kind = 3"
      })
  void otherTotalsAreDivided(String sql) throws SQLException, IOException {
    assertThat(answered(sql, 2).stages().getFirst().tasks()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT min(n), max(n), count(*) FROM 'log/*/*.parquet'",
        "SELECT count(*), sum(kind) FROM 'log/*/*.parquet' WHERE n = (SELECT max(n) FROM 'log/*/*.parquet')",
        "SELECT max(id), grouping(kind) FROM 'log/*/*.parquet' GROUP BY ROLLUP (kind)",
        "SELECT max(id) FROM 'log/*/*.parquet' GROUP BY GROUPING SETS ((), ())",
        "SELECT max(id) FROM 'log/*/*.parquet' HAVING min(day) > DATE '2030-01-01'",
        "SELECT max(id) FROM 'log/*/*.parquet' UNION ALL SELECT min(id) FROM 'log/*/*.parquet'",
        "WITH e AS MATERIALIZED (SELECT min(id) a, max(ts) b FROM 'log/*/*.parquet') FROM e, e AS f",
        "SELECT i, (SELECT max(id) + i FROM 'log/*/*.parquet') FROM range(3) r(i)"
      })
  void theyMayStandAnywhere(String sql) throws SQLException, IOException {
    answered(sql, 1);
    answered(sql, 2);
  }

  @Test
  void aPartitionMayHideAColumnOfAnotherType() throws SQLException, IOException {
    for (int day = 1; day <= FILES; day++) {
      Path folder = Files.createDirectories(directory.resolve("days/day=2026-01-0" + day));
      duckDb.execute(
          "COPY (SELECT 17e17::BIGINT + %s AS day FROM range(3000000)) TO '%s/0.parquet'"
              .formatted(day, folder));
    }

    answered("SELECT max(day) FROM 'days/*/*.parquet'", 2);
    answered("SELECT max(day) FROM read_parquet('days/*/*.parquet', hive_partitioning = true)", 2);
    answered("FROM 'days/*/*.parquet' WHERE day > '2026-01-01' ORDER BY day DESC LIMIT 1", 2);
  }

  private static QueryPlan answered(String sql, int executors) throws SQLException, IOException {
    QueryPlan plan = plan(sql, executors);
    assertThat(plan.fallback()).isNull();
    assertThat(run(plan)).satisfies(SameRows.as(duckDb.rows(sql)));
    return plan;
  }

  private static QueryPlan plan(String sql, int executors) {
    var request =
        new PlanRequest(sql, new TreeMap<>(), List.of(), directory.toString(), 2, executors);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  private static List<List<String>> run(QueryPlan plan) throws SQLException, IOException {
    return new StageRunner(duckDb, Files.createTempDirectory(directory, "job"), false).run(plan);
  }

  private static Statistics firstStatistics(RowGroup group) {
    return Footers.statistics(Footers.chunks(group).getFirst());
  }

  private static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(value).array();
  }
}
