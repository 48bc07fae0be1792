package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.Sampled;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.cluster.Rows;
import io.mangonel.flightsql.AdminActions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.arrow.vector.BigIntVector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster on etcd goes from the previous release to this version and back, one process at a time,
 * while clients join, append and read large answers. The sample leaves out the way back.
 */
class RollingUpgradeTest {
  private static final String PREVIOUS_RELEASE = "0e47bae";
  private static final int SCHEDULERS = 2;
  private static final int EXECUTORS = 2;

  /** This version makes an answer of so many rows in parts, which the previous one cannot do. */
  private static final long ROWS = 600_000;

  private static final int APPENDED_ROWS = 100;
  private static final String LARGE = "SELECT i FROM numbers";
  private static final String JOIN =
      "SELECT a.i %% 5 AS k, sum(b.i)::BIGINT AS total FROM %1$s a JOIN %1$s b ON a.i = b.i + 7"
          + " WHERE a.i %% 7 = 0 AND b.i %% 7 = 0 GROUP BY k ORDER BY k";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  @Sampled
  void noJobIsLostOnTheWayUpOrOnTheWayBack() throws Exception {
    Build previous = Build.ofCommit(PREVIOUS_RELEASE);
    String file = writeNumbers();
    String expected = Rows.ofPlainDuckDb(JOIN.formatted(file)).values().toString();
    String join = JOIN.formatted("numbers");
    try (var cluster = new EtcdProcesses(directory, data(), SCHEDULERS, EXECUTORS, previous);
        var load = new UpgradeLoad(round -> connect(cluster, round))) {
      ask(cluster, "CREATE VIEW numbers AS FROM " + file);
      AtomicInteger joins =
          load.repeat(
              (client, _) -> assertThat(client.execute(join).readAll()).hasToString(expected));
      AtomicInteger appends = load.repeat(RollingUpgradeTest::append);
      load.repeat((client, _) -> assertAllNumbers(client.execute(LARGE)));
      load.awaitRound("before the upgrade");

      upgrade(cluster, load);
      assertThat(cluster.runs().finishedRerun()).as("finished tasks that ran again").isZero();
      ask(cluster, "CREATE VIEW appended AS FROM 'appended/*.parquet'");
      if (Sampled.Extent.either(false, true)) {
        downgrade(cluster, load, previous);
      }
      load.finish();

      int written = appends.get() * APPENDED_ROWS;
      assertThat(ask(cluster, "SELECT count(*), count(DISTINCT (round, i)) FROM appended"))
          .isEqualTo("[[%d, %d]]", written, written);
      assertThat(cluster.jobs(cluster.address(0), join)).hasSize(joins.get());
      assertThat(EtcdProcesses.ask(cluster.address(0), AdminActions.JOBS_LIST, ""))
          .noneMatch(job -> job.path("state").asText().equals("FAILED"));
      System.out.printf("upgrade and back: %s joins, %s appends%n", joins, appends);
    }
  }

  private Path data() {
    return directory.resolve("data");
  }

  private String writeNumbers() throws Exception {
    String file = "'" + Files.createDirectories(data()).resolve("numbers.parquet") + "'";
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duckDb.createStatement()) {
      statement.execute(
          "COPY (FROM range(%d) t(i)) TO %s (ROW_GROUP_SIZE 50000)".formatted(ROWS, file));
    }
    return file;
  }

  private MangonelClient connect(EtcdProcesses cluster, int first) {
    return MangonelClient.connect(
        cluster.addressesFrom(first),
        MangonelClient.Options.DEFAULTS.withDirectory(data()).with("mangonel_join_mode", "hash"));
  }

  private String ask(EtcdProcesses cluster, String sql) {
    try (MangonelClient client = connect(cluster, 0)) {
      return client.execute(sql).readAll().toString();
    }
  }

  private static void append(MangonelClient client, int round) {
    String rows =
        "SELECT %d AS round, i FROM numbers WHERE i %% %d = 0"
            .formatted(round, ROWS / APPENDED_ROWS);
    String sql = "COPY (" + rows + ") TO 'appended' (FORMAT parquet, PER_THREAD_OUTPUT, APPEND)";
    assertThat(client.execute(sql).readAll()).hasToString("[[%d]]", APPENDED_ROWS);
  }

  private static void assertAllNumbers(QueryResult result) {
    var seen = new BitSet();
    long rows = 0;
    while (result.next()) {
      var numbers = (BigIntVector) result.batch().getVector(0);
      for (int row = 0; row < numbers.getValueCount(); row++) {
        seen.set((int) numbers.get(row));
      }
      rows += numbers.getValueCount();
    }
    assertThat(rows).as("rows").isEqualTo(ROWS);
    assertThat(seen.nextClearBit(0)).as("the first missing number").isEqualTo(ROWS);
  }

  private void upgrade(EtcdProcesses cluster, UpgradeLoad load) throws Exception {
    for (int i = 0; i < SCHEDULERS; i++) {
      replaceScheduler(cluster, i, Build.current());
      load.awaitRound("scheduler " + i + " is upgraded");
    }
    // The old executors could not convert this file.
    Files.writeString(data().resolve("saved.csv"), "k,n\na,1\nb,n/a\nc,3\n");
    String count = "SELECT count(n) FROM 'saved.csv'";
    assertThat(ask(cluster, count)).isEqualTo("[[3]]");
    for (int i = 0; i < EXECUTORS; i++) {
      cluster.executor(i).terminate();
      cluster.executor(i).install(Build.current());
      cluster.startExecutorAgain(i);
      load.awaitRound("executor " + i + " is upgraded");
    }
    assertThat(ask(cluster, count)).isEqualTo("[[2]]");
  }

  /**
   * One scheduler goes first, because no new answer is made in parts while it is there. The other
   * processes follow when the answers that were begun earlier have been read.
   */
  private void downgrade(EtcdProcesses cluster, UpgradeLoad load, Build previous) throws Exception {
    replaceScheduler(cluster, 0, previous);
    load.awaitRound("scheduler 0 is downgraded");
    for (int i = 0; i < EXECUTORS; i++) {
      cluster.executor(i).terminate();
      cluster.executor(i).install(previous);
      cluster.startExecutorAgain(i);
      load.awaitRound("executor " + i + " is downgraded");
    }
    replaceScheduler(cluster, 1, previous);
    load.awaitRound("scheduler 1 is downgraded");
  }

  /** The scheduler is stopped between taking a statement and being asked for its rows. */
  private void replaceScheduler(EtcdProcesses cluster, int index, Build build) throws Exception {
    try (MangonelClient client = connect(cluster, index);
        QueryResult unread = client.execute(LARGE)) {
      cluster.scheduler(index).terminate();
      assertAllNumbers(unread);
    }
    cluster.scheduler(index).install(build);
    cluster.startSchedulerAgain(index);
  }
}
