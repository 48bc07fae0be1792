package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobSummary;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job's second plan keeps the row filters of its first, whatever is dropped (rules D14, D18). */
class DroppedViewTest {
  private static final String ANN = "ann+staff";

  /** It runs out of memory four times, which takes seconds. */
  private static final String LARGE =
      "SELECT count(middle) FROM (" + SmallerTasksTest.MEDIANS.replace("FROM t", "FROM s.t") + ")";

  @TempDir Path directory;
  private GuardedCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new GuardedCluster(directory, StoreSettings.NONE);
    PlannerFiles.execute(
        "COPY (SELECT i, i %% 1000 AS k FROM range(101000) r(i)) TO '%s/t.parquet'"
            .formatted(cluster.data));
    cluster.admin(
        "CREATE ROLE small",
        "GRANT small TO GROUP staff",
        "ALTER ROLE small SET memory = '128MB'",
        "CREATE SCHEMA s",
        "GRANT SELECT ON SCHEMA s TO small",
        "CREATE VIEW s.other AS SELECT 1",
        "CREATE VIEW s.t AS FROM 't.parquet'",
        "CREATE POLICY most ON s.t TO small USING (k > 0)");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void theJobFailsIfItsViewIsDropped() {
    JobId job = cluster.start(ANN, LARGE);
    cluster.admin("DROP VIEW s.t");

    assertThat(cluster.result(ANN, job)).startsWith("!").contains("Out of Memory");
  }

  @Test
  void itFinishesIfAnotherViewIs() {
    JobId job = cluster.start(ANN, LARGE);
    cluster.admin("DROP VIEW s.other");

    assertThat(cluster.result(ANN, job)).isEqualTo("999");
  }

  @Test
  void noJobFindsTheValuesOfAPivotInADroppedView() {
    JobId job =
        cluster.start(ANN, "FROM (" + LARGE + "), (PIVOT (SELECT k FROM s.t WHERE k < 2) ON k)");
    cluster.admin("DROP VIEW s.t");

    assertThat(cluster.result(ANN, job)).contains("Out of Memory");
    assertThat(((Answer.Ok<List<JobSummary>>) cluster.as(ANN).jobs(10)).value())
        .filteredOn(other -> other.sql().contains("values of a PIVOT"))
        .map(other -> cluster.result(ANN, other.id()))
        .containsExactly("1");
  }
}
