package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.MangonelClient;
import io.mangonel.flightsql.AdminActions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster gets another build of DuckDB while clients join and append (rule D20). */
class OtherDuckDbTest {
  private static final int SERVERS = 2;
  private static final String LATE = "SELECT count(*) FROM 'numbers.parquet' WHERE i < 7";
  private static final String JOIN =
      "SELECT count(*) FROM 'numbers.parquet' a JOIN 'numbers.parquet' b ON a.i = b.i + 7";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  @Tag("long")
  void noJobIsLostAndNoWriteIsRepeated() throws Exception {
    Path data = writeNumbers();
    try (var cluster = new EtcdProcesses(directory, data, SERVERS, SERVERS);
        var load = new UpgradeLoad(round -> connect(cluster, round, data))) {
      load.repeat(
          (client, _) -> assertThat(client.execute(JOIN).readAll()).hasToString("[[199993]]"));
      AtomicInteger appends = load.repeat(OtherDuckDbTest::append);
      load.awaitRound("before the upgrade");

      Build other = Build.current().withDriver("2.0.0.99", directory);
      replaceSchedulers(cluster, other);
      for (int i = 0; i < SERVERS; i++) {
        cluster.executor(i).terminate();
        startExecutor(cluster, i, other);
      }
      load.awaitRound("in the manual's order");

      // No task of the third client's job can run, so it is certain to need a new plan.
      for (int i = 0; i < SERVERS; i++) {
        cluster.executor(i).pause();
      }
      load.repeat((client, _) -> assertThat(client.execute(LATE).readAll()).hasToString("[[7]]"));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !cluster.jobs(cluster.address(0), LATE).isEmpty());
      for (int i = 0; i < SERVERS; i++) {
        cluster.executor(i).kill();
      }
      replaceSchedulers(cluster, Build.current());
      for (int i = 0; i < SERVERS; i++) {
        startExecutor(cluster, i, Build.current());
      }
      load.awaitRound("on the way back");
      load.finish();

      assertThat(cluster.scheduler(0).errors() + cluster.scheduler(1).errors())
          .containsPattern("gives up its plan, .* \\(driver 2.0.0.99\\)");
      try (MangonelClient client = connect(cluster, 0, data)) {
        String count = "SELECT count(*), count(DISTINCT (round, i)) FROM 'appended/*.parquet'";
        assertThat(client.execute(count).readAll())
            .hasToString("[[%1$d, %1$d]]", appends.get() * 100);
      }
      assertThat(EtcdProcesses.ask(cluster.address(0), AdminActions.JOBS_LIST, ""))
          .noneMatch(job -> job.path("state").asText().equals("FAILED"));
    }
  }

  private static void append(MangonelClient client, int round) {
    String rows = "SELECT " + round + " AS round, i FROM 'numbers.parquet' WHERE i % 2000 = 0";
    String sql = "COPY (" + rows + ") TO 'appended' (FORMAT parquet, PER_THREAD_OUTPUT, APPEND)";
    assertThat(client.execute(sql).readAll()).hasToString("[[100]]");
  }

  private Path writeNumbers() throws Exception {
    Path data = Files.createDirectories(directory.resolve("data"));
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duckDb.createStatement()) {
      statement.execute(
          "COPY (FROM range(200000) t(i)) TO '%s' (ROW_GROUP_SIZE 50000)"
              .formatted(data.resolve("numbers.parquet")));
    }
    return data;
  }

  private static MangonelClient connect(EtcdProcesses cluster, int first, Path data) {
    return MangonelClient.connect(
        cluster.addressesFrom(first),
        MangonelClient.Options.DEFAULTS.withDirectory(data).with("mangonel_join_mode", "hash"));
  }

  private static void replaceSchedulers(EtcdProcesses cluster, Build build) throws Exception {
    for (int i = 0; i < SERVERS; i++) {
      cluster.scheduler(i).terminate();
      cluster.scheduler(i).install(build);
      cluster.launchSchedulerAgain(i);
    }
  }

  private static void startExecutor(EtcdProcesses cluster, int index, Build build)
      throws Exception {
    cluster.executor(index).install(build);
    cluster.launchExecutorAgain(index);
  }
}
