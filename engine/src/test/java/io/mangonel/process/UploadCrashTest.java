package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.Programs;
import io.mangonel.objectstore.Relay;
import io.mangonel.objectstore.Relay.Request;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes are killed with -9 at each step of a COPY to a store (rule T17). Every row is there
 * once, and nothing else.
 */
class UploadCrashTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int FILES = 30;
  private static final int ROWS = 600;

  @TempDir Path directory;

  @Test
  void everyRowIsThereOnce() throws Exception {
    Path data = Files.createDirectories(directory.resolve("data"));
    try (var bucket = new TestBucket();
        var cluster =
            new ProcessCluster(
                directory, data, new ProcessCluster.Setup(1, 1, "push", bucket.flags()))) {
      IntStream.range(0, FILES).forEach(i -> bucket.put("t/old" + i, "-1"));
      Relay relay = bucket.relay();
      String sql =
          ("COPY (SELECT i, i %% %d AS g FROM range(%d) t(i)) TO '%s'"
                  + " (FORMAT csv, HEADER false, PARTITION_BY (g), OVERWRITE)")
              .formatted(FILES, ROWS, bucket.url("t"));
      var answer =
          new FutureTask<>(() ->
              new RetryingClient(cluster.address(), data, WAIT.multipliedBy(3))
                  .answer(sql, Map.of()));
      List<Predicate<Request>> moments =
          List.of(
              Request::beginsUpload,
              Request::sendsPart,
              request -> request.method().equals("DELETE") && request.target().contains("/old"),
              Request::completesUpload);
      for (int i = 0; i < moments.size(); i++) {
        // The store acts on these requests, and the executor dies without their answers.
        relay.heal();
        var stalled = relay.disturb(1_000, moments.get(i), new Relay.Stall(0));
        if (i == 0) {
          Thread.startVirtualThread(answer);
        } else {
          cluster.startExecutorAgain(0);
        }
        await().atMost(WAIT).until(() -> stalled.get() > 2 || answer.isDone());
        assertThat(answer).isNotDone();
        cluster.executor(0).kill();
        if (i < 3) {
          assertThat(bucket.keys()).noneMatch(key -> key.startsWith("t/g="));
        }
        if (i == 1) {
          // This machine's disk is lost too, so only the store knows of its uploads.
          ShuffleDirectory.delete(cluster.workDirectory(0).resolve("shuffle"));
        }
      }
      cluster.scheduler().kill();
      assertThat(bucket.openUploads()).isNotEmpty();
      relay.heal();
      cluster.startExecutorAgain(0);
      cluster.startSchedulerAgain();

      assertThat(answer.get().values()).containsExactly(List.of((long) ROWS));
      assertThat(bucket.keys()).hasSize(FILES);
      assertThat(
              bucket.keys().stream()
                  .flatMap(key -> bucket.text(key).lines())
                  .map(Integer::valueOf)
                  .sorted())
          .containsExactlyElementsOf(IntStream.range(0, ROWS).boxed().toList());
      assertThat(bucket.openUploads()).isEmpty();
      assertThat(cluster.bugs()).isEmpty();
      assertNoFileHasAKey();
    }
  }

  /** Searches the logs, the scheduler's state and the work directory. */
  private void assertNoFileHasAKey() throws IOException, InterruptedException {
    assertThat(
            Programs.attempt(
                    directory,
                    "grep",
                    "-rl",
                    "-e",
                    TestBucket.KEYS.id(),
                    "-e",
                    TestBucket.KEYS.secret(),
                    ".")
                .output())
        .isEmpty();
  }

  @Test
  void anInterruptedCommandAbortsItsUploads() throws Exception {
    try (var bucket = new TestBucket()) {
      var stalled = bucket.relay().disturb(100, Request::sendsPart, new Relay.Stall(0));
      var arguments =
          List.of(
              "sql",
              "--s3-endpoint",
              bucket.relay().endpoint(),
              "-c",
              "COPY (SELECT 1) TO '" + bucket.url("x.csv") + "'");
      try (var sql = MangonelProcess.start(directory, directory, arguments)) {
        await().atMost(WAIT).until(() -> stalled.get() > 0);
        bucket.relay().delay(100);
        Programs.run(directory, "kill", "-INT", "" + sql.process().pid());
        assertThat(sql.process().waitFor(WAIT)).isTrue();
      }
      assertThat(bucket.openUploads()).isEmpty();
      assertThat(bucket.keys()).isEmpty();
    }
  }

  @Test
  void aCommandThatGetsASignalCompletesItsPublishing() throws Exception {
    try (var bucket = new TestBucket()) {
      bucket.put("d/old.csv", "n\n0\n");
      var release = new CountDownLatch(1);
      var held =
          bucket
              .relay()
              .disturb(
                  1,
                  request -> request.method().equals("DELETE") && request.target().contains("old"),
                  new Relay.Hold(release));
      String copy = "COPY (SELECT 1 AS n) TO '" + bucket.url("d/") + "' (OVERWRITE)";
      var arguments = List.of("sql", "--s3-endpoint", bucket.relay().endpoint(), "-c", copy);
      try (var sql = MangonelProcess.start(directory, directory, arguments)) {
        await().atMost(WAIT).until(() -> held.get() > 0);
        sql.process().toHandle().destroy();
        await().atMost(WAIT).until(() -> sql.errors().contains("is completed first"));
        release.countDown();
        assertThat(sql.process().waitFor(WAIT)).isTrue();
      }
      assertThat(bucket.openUploads()).isEmpty();
      assertThat(bucket.keys()).singleElement().extracting(bucket::text).isEqualTo("n\n1\n");
    }
  }
}
