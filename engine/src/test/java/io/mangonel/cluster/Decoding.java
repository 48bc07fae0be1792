package io.mangonel.cluster;

import static org.awaitility.Awaitility.await;

import io.mangonel.executor.ExecutorServer;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/** Makes the executors of a test read decoded tables. */
record Decoding(List<ExecutorServer> executors) {
  private static final Duration WAIT = Duration.ofMillis(TestCluster.ANSWER_WAIT_MS);

  /** Repeats a check until it has passed over a decoded table. It must pass each time. */
  void repeatUntilDecoded(ThrowingRunnable check) {
    await()
        .atMost(WAIT)
        .until(() -> {
          await().atMost(WAIT).until(() -> sum("mangonel_decoded_pending") == 0);
          return readsDecoded(check);
        });
  }

  /** Runs a check, and returns whether a task of it read a decoded table. */
  boolean readsDecoded(ThrowingRunnable check) {
    double reads = sum("mangonel_decoded_reads_total");
    try {
      check.run();
    } catch (Throwable failed) {
      throw new AssertionError(failed);
    }
    return sum("mangonel_decoded_reads_total") > reads;
  }

  private double sum(String metric) {
    return executors.stream()
        .flatMap(executor -> executor.metrics().lines())
        .filter(line -> line.startsWith(metric + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(metric.length())))
        .sum();
  }
}
