package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.PlannerFiles;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pieces of a long scan count each row once, also across a restart of the scheduler. */
class LongScanTest {
  private static final long ROWS = 2_000_000;
  private static final int FILES = 32;

  @TempDir Path data;
  @TempDir Path directory;

  private static JobDetail.Stage scanOf(TestCluster cluster, JobId job) {
    return ((Answer.Ok<JobDetail>) cluster.queries().job(job)).value().stages().getFirst();
  }

  /**
   * The planner prices an edit distance for far longer texts than these. Each piece of the CSV
   * files would sniff a third of them.
   */
  @ParameterizedTest
  @CsvSource({"csv, 4", "json, 32", "parquet, 32"})
  void tasksSharePartitions(String format, int tasks) throws Exception {
    PlannerFiles.execute(
        "COPY (SELECT 1000000 + i AS i, 'x' AS t, i %% %s AS p FROM range(%s) r(i)) TO '%s/t'"
                .formatted(FILES, ROWS, data)
            + " (FORMAT %s, PARTITION_BY p)".formatted(format));
    String sql =
        "SELECT sum(damerau_levenshtein(t, 'y'))::BIGINT, sum(i - 1000000)::BIGINT, sum(p)::BIGINT"
            + " FROM 't/*/*.%s'".formatted(format);
    try (var cluster =
        new TestCluster(
            directory.resolve("work"), data, "rocksdb:" + directory.resolve("state"), 2)) {
      JobId job = cluster.submit(sql, Map.of());
      assertThat(scanOf(cluster, job).tasks()).isEqualTo(tasks);
      await().atMost(Duration.ofMinutes(1)).until(() -> scanOf(cluster, job).done() > 0);
      cluster.restartScheduler();

      assertThat(cluster.rows(job).values())
          .containsExactly(List.of(ROWS, ROWS * (ROWS - 1) / 2, ROWS * (FILES - 1) / 2));
    }
  }
}
