package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.Sampled;
import io.mangonel.cluster.Rows;
import io.mangonel.objectstore.Relay;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.tpch.GenerationResult;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.tpch.TpchQueries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TPC-H queries read from a store while executors are killed with -9 and the store has trouble. */
class LakeTpchTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  @Sampled
  void everyAnswerIsPlainDuckDbs() throws Exception {
    Path data = directory.resolve("data");
    assertThat(TpchGenerator.generate(0.01, data, 4))
        .isInstanceOf(GenerationResult.Generated.class);
    List<String> views = TpchGenerator.createViews(data);
    Path empty = Files.createDirectory(directory.resolve("empty"));
    try (var bucket = new TestBucket();
        var cluster =
            new ProcessCluster(
                directory, empty, new ProcessCluster.Setup(2, 1, "push", bucket.flags()))) {
      String url = bucket.put("tpch", data);
      var client = new RetryingClient(cluster.address(), empty, WAIT);
      for (String view : views) {
        client.answer(view.replace(data.toString(), url), Map.of());
      }
      List<Integer> all = IntStream.rangeClosed(1, TpchQueries.COUNT).boxed().toList();
      for (int query : Sampled.Extent.either(List.of(1, 2, 3, 4, 5, 6), all)) {
        String sql = TpchQueries.text(query);
        Callable<Rows> ask = () -> client.answer(sql, Map.of("mangonel_join_mode", "hash"));
        var answer = new FutureTask<>(ask);
        if (query == 3 || query == 14) {
          // Once the scheduler has its samples of new objects, only executors fetch ranges.
          String part =
              bucket.keys().stream()
                  .filter(key -> key.startsWith("tpch/lineitem/"))
                  .findFirst()
                  .orElseThrow();
          bucket.put(part.replace(".parquet", "x.parquet"), bucket.bytes(part));
          bucket.delete(part);
          client.answer("EXPLAIN " + sql, Map.of());
          var stalled =
              bucket.relay().disturb(100, Relay.Request::readsRange, new Relay.Stall(1_000));
          Thread.startVirtualThread(answer);
          await().atMost(WAIT).until(() -> stalled.get() > 0);
          cluster.executor(0).kill();
          cluster.executor(1).kill();
          assertThat(answer).isNotDone();
          bucket.relay().heal();
          cluster.startExecutorAgain(0);
          cluster.startExecutorAgain(1);
        } else {
          bucket
              .relay()
              .disturb(
                  1,
                  Relay.Request::readsRange,
                  query % 2 == 0 ? new Relay.Cut(1_000) : new Relay.Refuse(503, "SlowDown"));
          answer.run();
        }
        answer.get().assertSameAs(Rows.ofPlainDuckDb(String.join(";", views), sql));
      }
      assertThat(cluster.bugs()).isEmpty();
    }
  }
}
