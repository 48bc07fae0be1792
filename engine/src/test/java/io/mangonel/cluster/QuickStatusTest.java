package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.agent.AgentLimits;
import io.mangonel.executor.ExecutorServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status of a small query comes in the response to its launch. */
class QuickStatusTest {
  private static final int QUERIES = 20;

  private final AtomicInteger asked = new AtomicInteger();
  private TestCluster cluster;
  private ExecutorServer executor;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    cluster =
        new TestCluster(directory, Files.createDirectory(directory.resolve("data")), "memory", 0);
    executor = cluster.addExecutor("e");
  }

  @AfterEach
  void stop() {
    cluster.close();
    assertThat(cluster.fatal()).isNull();
  }

  private Duration askSeveral() throws IOException {
    long startNs = System.nanoTime();
    for (int i = 0; i < QUERIES; i++) {
      int number = asked.incrementAndGet();
      assertThat(cluster.rows("SELECT " + number, Map.of()).values())
          .containsExactly(List.of(number));
    }
    return Duration.ofNanos(System.nanoTime() - startNs);
  }

  @Test
  void answersDoNotWaitForRepeatedStatuses() {
    var repeated = Duration.ofMillis(AgentLimits.STATUS_RETRY_MS).multipliedBy(QUERIES / 2);

    await()
        .atMost(Duration.ofMillis(TestCluster.ANSWER_WAIT_MS))
        .until(this::askSeveral, took -> took.compareTo(repeated) < 0);
  }

  @Test
  void aSchedulerThatStopsLeavesNoStatusForWhichItsExecutorWouldWait() throws IOException {
    askSeveral();

    cluster.restartSchedulerAfter(() -> {
      long startNs = System.nanoTime();
      executor.drain();
      assertThat(Duration.ofNanos(System.nanoTime() - startNs))
          .isLessThan(Duration.ofMillis(AgentLimits.DEFAULTS.drainMs()));
    });
  }
}
