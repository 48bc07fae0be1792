package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Of a plan that gets more tasks to save memory, the scans ahead of its shuffles get few. */
class StreamingWritersTest {
  private static final double MEMORY = 256e6;
  private static final String JOIN =
      "SELECT count(*), sum(hash(a.text, b.text)) FROM %s a JOIN b ON a.k = b.k";

  /** Only {@code id} is sorted. */
  private static final String ROWS =
      "SELECT {f} * 10 + i AS id, i * 128 + {f} AS k, repeat('x', 90) || k AS text FROM range(10) r(i)";

  @RegisterExtension
  static final MadeTables TABLES = new MadeTables(128, Map.of("a", ROWS, "b", ROWS));

  private static QueryPlan plan(String sql, int slots, double rows, double memoryBytes)
      throws SQLException {
    DistributeRequest usual = TABLES.requestAsIf(sql, slots, Map.of("a", rows, "b", rows));
    var sources = new TreeMap<>(usual.tables().sources());
    sources.replaceAll((_, table) -> withLongTexts(table));
    return MadeTables.plan(
        new DistributeRequest(
            usual.relation(),
            usual.columnNames(),
            new Tables(sources, usual.tables().selectivity()),
            List.of(),
            slots,
            JoinMode.AUTO,
            usual.oneStageBelowMs(),
            usual.root(),
            usual.partsFromRows(),
            memoryBytes));
  }

  private static TableSource withLongTexts(TableSource table) {
    double rows = table.statistics().rows();
    var columns = new TreeMap<>(table.statistics().columns());
    columns.put("text", new TableSource.ColumnStatistics(rows, 96));
    return new TableSource(
        table.name(),
        table.function(),
        table.options(),
        table.columns(),
        table.files(),
        new TableSource.TableStatistics(rows, columns));
  }

  private static List<Integer> tasks(QueryPlan plan) {
    return plan.stages().stream().map(StagePlan::tasks).toList();
  }

  private static List<Integer> tasksOfAnswered(String sql, int slots, double rows)
      throws SQLException, IOException {
    QueryPlan plan = plan(sql, slots, rows, MEMORY);
    assertThat(TABLES.run(plan, true)).satisfies(SameRows.as(TABLES.plain(sql)));
    return tasks(plan);
  }

  @Test
  void eachSlotGetsAsManyWriters() throws SQLException, IOException {
    assertThat(tasksOfAnswered(JOIN.formatted("a"), 2, 6e6)).containsExactly(2, 2, 8, 1);
    assertThat(tasksOfAnswered(JOIN.formatted("a"), 3, 4e7)).containsExactly(6, 6, 48, 1);
  }

  /** With a writer for each reader, these would be too many files. */
  @Test
  void aWideClusterGetsSeveralTasksForEachSlot() throws SQLException {
    assertThat(tasks(plan(JOIN.formatted("a"), 32, 1e9, 8 * MEMORY)))
        .containsExactly(32, 32, 128, 1);
  }

  @Test
  void joinsAndTablesThatAreDividedByAKeyKeepTheirTasks() throws SQLException, IOException {
    String sql = JOIN.formatted("(SELECT a.k, c.text FROM a JOIN %s c USING (id))");
    assertThat(tasksOfAnswered(sql.formatted("a"), 2, 2e7)).containsExactly(32, 4, 32, 1);
    assertThat(tasksOfAnswered(sql.formatted("b"), 2, 2e7)).containsExactly(32, 32, 32, 1);
  }

  @Test
  void afterALackOfMemoryAllStagesKeepTheirTasks() throws SQLException {
    assertThat(tasks(plan(JOIN.formatted("a"), 64, 6e6, 0))).containsExactly(64, 64, 64, 1);
  }
}
