package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduler plans for the memory that its executors have registered with. */
class LittleMemoryTest {
  private static final long ROWS = 1_000_000;
  private static final String JOIN =
      "SELECT count(*) FILTER (a.text = b.text) FROM 'a.parquet' a JOIN 'b.parquet' b USING (i)";

  @TempDir Path directory;

  @Test
  void theSmallestExecutorDecidesHowManyTasksAJoinGets() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    write(data);
    try (var cluster = new TestCluster(directory.resolve("large"), data, "memory", 2)) {
      assertThat(tasksOfJoin(cluster)).isEqualTo(4);
    }
    try (var cluster = new TestCluster(directory.resolve("mixed"), data, "memory", 1)) {
      cluster.addExecutor("small", 96L << 20);
      assertThat(tasksOfJoin(cluster)).isGreaterThan(4);
    }
  }

  @Test
  void soDoesTheLimitOfAUser() throws Exception {
    try (var cluster = new GuardedCluster(directory, StoreSettings.NONE)) {
      write(cluster.data);
      cluster.admin(
          "CREATE ROLE small",
          "GRANT small TO GROUP staff",
          "GRANT READ ON PATH 'a.parquet', 'b.parquet' TO small",
          "ALTER ROLE small SET memory = '128MB'");
      assertThat(cluster.run(GuardedCluster.ADMIN, "EXPLAIN " + JOIN)).contains("1 stage, 1 task");
      assertThat(cluster.run("ann+staff", "EXPLAIN " + JOIN))
          .containsPattern("2 stages, \\d\\d tasks");
      assertThat(cluster.run("ann+staff", JOIN)).isEqualTo(Long.toString(ROWS));
    }
  }

  private static void write(Path data) throws IOException, SQLException {
    PlannerFiles.execute(
        ("COPY (SELECT i, lpad(i::VARCHAR, 200, 'x') AS text FROM range(%s) r(i))"
                + " TO '%s/a.parquet' (ROW_GROUP_SIZE 8192)")
            .formatted(ROWS, data));
    Files.copy(data.resolve("a.parquet"), data.resolve("b.parquet"));
  }

  private static int tasksOfJoin(TestCluster cluster) throws IOException {
    JobId job = cluster.submit(JOIN, Map.of());
    assertThat(cluster.rows(job).values()).containsExactly(List.of(ROWS));
    return ((Answer.Ok<JobDetail>) cluster.queries().job(job)).value().stages().getFirst().tasks();
  }
}
