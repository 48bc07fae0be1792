package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.scheduler.query.JobState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One executor has other data directories and wrong keys, and fails no job (rule T19). */
class MisconfiguredExecutorTest {
  @TempDir static Path directory;
  private static TestBucket bucket;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    bucket = new TestBucket();
    bucket.put("a.csv", Files.writeString(data.resolve("a.csv"), "n\n1\n"));
    cluster = TestCluster.withoutDecoding(directory.resolve("cluster"), data, 1, bucket.settings());
    StoreSettings right = bucket.settings();
    var wrong =
        new StoreSettings(
            right.prefixes(),
            right.endpoint(),
            right.region(),
            null,
            null,
            new StoreSettings.AccessKeys("nobody", "nothing-at-all"),
            right.patience());
    cluster.addExecutor("wrong", Files.createDirectory(directory.resolve("other")), wrong);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    bucket.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM 'a.csv'",
        "SELECT count(*) FROM glob('a.*')",
        "SELECT count(*) FROM '{s3}a.csv'",
        "COPY (SELECT 1 AS n) TO 'out.csv'",
        "COPY (SELECT 1 AS n) TO '{s3}out.csv'"
      })
  void anotherExecutorDoesItsWork(String statement) {
    await()
        .until(() -> {
          // One after the other, the jobs would all go to the same executor.
          List<JobId> jobs =
              IntStream.range(0, 8)
                  .mapToObj(n ->
                      statement.replace("{s3}", bucket.url("")).replace("out.", "out" + n + "."))
                  .map(sql -> cluster.submit(sql, Map.of()))
                  .toList();
          int failed = 0;
          for (JobId job : jobs) {
            assertThat(cluster.rows(job).values()).containsExactly(List.of(1L));
            var detail = TestCluster.awaitState(cluster.queries(), job, JobState.COMPLETED);
            failed += detail.stages().getFirst().failedAttempts();
          }
          return failed > 0;
        });
  }

  @Test
  void whatNoExecutorFindsIsTheUsersError() {
    JobId job = cluster.submit("COPY (SELECT 1 AS n) TO 'none/out.csv'", Map.of());
    assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains("UserFault", "/none")
        .doesNotContain("attempts");
  }
}
