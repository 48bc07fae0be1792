package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.graph.ExecutionGraph.Exhaustion;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each plan that runs out of memory costs four attempts, so none is made without a prospect. */
class SmallerTasksStepsTest {
  private static final int SLOTS = 2;
  private static final int SCAN = 0;
  private static final int GROUPS = 1;
  private static final int GATHER = 2;

  @TempDir Path directory;

  private QueryPlan inTasks(Planner planner, String sql, int tasks) {
    return plan(
        planner, sql, Map.of(SessionSettings.TASK_MEMORY, "0", SessionSettings.DIVIDED, ""), tasks);
  }

  private QueryPlan plan(Planner planner, String sql, Map<String, String> settings, int tasks) {
    var request =
        new PlanRequest(
            sql, new TreeMap<>(settings), List.of(), directory.toString(), SLOTS, tasks);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  private static Optional<SmallerTasks> after(QueryPlan plan, int stage) {
    return SmallerTasks.after(new Exhaustion(stage, "Out of Memory Error"), plan, SLOTS);
  }

  @Test
  void onlyATaskThatWouldGetFewerRowsIsWorthANewPlan() throws SQLException {
    PlannerFiles.execute(
        "COPY (SELECT i, i // 2 AS k FROM range(99) r(i)) TO '%s/t.csv'".formatted(directory));
    try (Planner planner = Planner.open(List.of(directory))) {
      String sql = "SELECT mad(m) FROM (SELECT mad(i) AS m FROM 't.csv' GROUP BY k)";
      QueryPlan old = inTasks(planner, sql, 16);
      QueryPlan most = inTasks(planner, sql, 128);

      assertThat(after(old, GROUPS).filter(smaller -> smaller.help(most)).map(SmallerTasks::tasks))
          .contains(128);
      assertThat(after(most, GROUPS)).isEmpty();
      assertThat(after(old, SCAN)).isEmpty();
      assertThat(after(old, GATHER).map(smaller -> smaller.help(most))).contains(false);
      assertThat(SmallerTasks.after(new Exhaustion(GROUPS, "No space left on device"), old, SLOTS))
          .isEmpty();
    }
  }

  @Test
  void thePiecesOfALongScanDoNotUseUpTheSteps() throws SQLException {
    PlannerFiles.execute(
        """
        COPY (SELECT i %% 999 AS k, 'x' || i %% 2 AS t FROM range(8000000) r(i))
          TO '%1$s/t.parquet' (ROW_GROUP_SIZE 20000);
        COPY (SELECT k, k %% 5 AS g FROM range(999) r(k)) TO '%1$s/d.parquet'
        """
            .formatted(directory));
    String sql =
        "SELECT g, sum(damerau_levenshtein(t, g::VARCHAR)) FROM 't.parquet' JOIN 'd.parquet' USING (k)"
            + " GROUP BY g";
    try (Planner planner = Planner.open(List.of(directory))) {
      QueryPlan pieces = plan(planner, sql, Map.of(), SLOTS);
      assertThat(pieces.stages()).extracting(StagePlan::tasks).containsExactly(128, 1);

      SmallerTasks ofGather = after(pieces, 1).orElseThrow();
      assertThat(ofGather.tasks()).isEqualTo(16);
      assertThat(ofGather.help(inTasks(planner, sql, 16))).isTrue();

      SmallerTasks ofScan = after(pieces, SCAN).orElseThrow();
      var shuffling = Map.of(SessionSettings.JOIN_MODE, "hash");
      assertThat(ofScan.help(plan(planner, sql, shuffling, 64))).isTrue();
      assertThat(ofScan.help(plan(planner, sql, Map.of(), SLOTS))).isFalse();
    }
  }
}
