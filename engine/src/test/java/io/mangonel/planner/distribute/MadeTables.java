package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.read.ReadOutcome;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Tables of several Parquet files, over which distributed answers are compared with DuckDB's. */
final class MadeTables implements BeforeAllCallback, AfterAllCallback {
  private final int files;
  private final Map<String, String> tables;
  private boolean inRowGroups;
  private Path directory;
  private Database executor;
  private Planning planning;

  /**
   * @param tables the query for each table's rows, in which {@code {f}} is the number of the file
   */
  @SuppressWarnings("NullAway.Init") // JUnit calls beforeAll.
  MadeTables(int files, Map<String, String> tables) {
    this.files = files;
    this.tables = tables;
  }

  /** Gives each table one file, with a row group in place of each file of up to 2,048 rows. */
  MadeTables inRowGroups() {
    inRowGroups = true;
    return this;
  }

  private Path merged(String table) throws SQLException {
    Path file = directory.resolve(table + ".parquet");
    executor.execute(
        "COPY (FROM '%s?.parquet') TO '%s' (ROW_GROUP_SIZE 1)"
            .formatted(directory.resolve(table), file));
    assertThat(
            executor.column("SELECT DISTINCT row_group_id FROM parquet_metadata('" + file + "')"))
        .hasSize(files);
    return file;
  }

  @Override
  public void beforeAll(ExtensionContext context) throws SQLException, IOException {
    directory = Files.createTempDirectory("tables");
    executor = new Database();
    Map<String, List<Path>> written = new TreeMap<>();
    for (var table : tables.entrySet()) {
      List<Path> paths = new ArrayList<>();
      for (int file = 0; file < files; file++) {
        paths.add(directory.resolve(table.getKey() + file + ".parquet"));
        String rows = table.getValue().replace("{f}", Integer.toString(file));
        executor.execute("COPY (" + rows + ") TO '" + paths.getLast() + "'");
      }
      written.put(table.getKey(), inRowGroups ? List.of(merged(table.getKey())) : paths);
    }
    planning = new Planning(written);
  }

  DistributeRequest request(String sql, JoinMode mode, int tasks) throws SQLException {
    return Planning.request(relation(sql), planning.tables(), tasks, mode);
  }

  Tables tables() {
    return planning.tables();
  }

  boolean isUnderstood(String sql) throws SQLException {
    return planning.read(sql) instanceof ReadOutcome.Plan;
  }

  private Relation relation(String sql) throws SQLException {
    return ((ReadOutcome.Plan) planning.read(sql)).relation();
  }

  /** Runs the statement in every join mode, with shared files or a file for each partition. */
  void answerAsDuckDb(String sql, int... taskCounts) throws SQLException, IOException {
    List<List<String>> expected = planning.plain(sql);
    assertThat(expected).isNotEmpty();
    for (int tasks : taskCounts) {
      // Several modes often give the same plan.
      Set<QueryPlan> tried = new HashSet<>();
      for (JoinMode mode : JoinMode.values()) {
        QueryPlan plan = plan(request(sql, mode, tasks));
        if (tried.add(plan)) {
          assertThat(run(plan, tasks > 2))
              .as("%s in %s tasks", mode, tasks)
              .satisfies(SameRows.as(expected));
        }
      }
    }
  }

  /**
   * Runs a statement in two tasks as a cluster would, with cheap work in the stage that reads it.
   */
  QueryPlan answerInFewStages(String sql) throws SQLException, IOException {
    return answered(sql, plan(Planning.frugal(relation(sql), planning.tables(), 2)));
  }

  /** Runs a statement as a cluster of so many slots would, if its tables had so many rows. */
  QueryPlan answerAsIf(String sql, int slots, Map<String, Double> rows)
      throws SQLException, IOException {
    return answered(sql, plan(requestAsIf(sql, slots, rows)));
  }

  DistributeRequest requestAsIf(String sql, int slots, Map<String, Double> rows)
      throws SQLException {
    Tables resized =
        planning.resized(table -> rows.getOrDefault(table.name(), table.statistics().rows()));
    return Planning.frugal(relation(sql), resized, slots);
  }

  private QueryPlan answered(String sql, QueryPlan plan) throws SQLException, IOException {
    assertThat(run(plan, true)).isNotEmpty().satisfies(SameRows.as(planning.plain(sql)));
    return plan;
  }

  /** Returns a plan whose answer is in parts, however small it is. */
  QueryPlan planInParts(String sql, JoinMode mode, int tasks) throws SQLException {
    return plan(Planning.request(relation(sql), planning.tables(), tasks, mode, true));
  }

  List<List<String>> plain(String sql) throws SQLException {
    return planning.plain(sql);
  }

  List<List<String>> unoptimized(String sql) throws SQLException {
    return planning.unoptimized(sql);
  }

  /** Returns the plan for as many tasks as a table has files. */
  QueryPlan plan(String sql) throws SQLException {
    return plan(request(sql, JoinMode.AUTO, files));
  }

  List<List<String>> answer(QueryPlan plan) throws SQLException, IOException {
    return run(plan, false);
  }

  static QueryPlan plan(DistributeRequest request) {
    return ((DistributeOutcome.Stages) QueryDistributor.distribute(request)).plan();
  }

  List<List<String>> run(QueryPlan plan, boolean partitionBy) throws SQLException, IOException {
    return new StageRunner(executor, Files.createTempDirectory(directory, "work"), partitionBy)
        .run(plan);
  }

  /** Runs a plan, and returns a column of what all tasks of a stage have written. */
  List<String> column(QueryPlan plan, int stage, String column) throws SQLException, IOException {
    Path work = Files.createTempDirectory(directory, "work");
    var _ = new StageRunner(executor, work, false).run(plan);
    return executor.column(
        "SELECT " + column + " FROM '" + work.resolve("s" + stage + "_t*") + ".parquet'");
  }

  @Override
  public void afterAll(ExtensionContext context) throws SQLException, IOException {
    planning.close();
    executor.close();
    ShuffleDirectory.delete(directory);
  }
}
