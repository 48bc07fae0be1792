package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class FileThreadsTest {
  private static final long PATIENCE_MS = 2_000;

  @Test
  void workThatGetsFurtherMayOutlastThePatience() throws Exception {
    FileThreads.Work<String> slow =
        progress -> {
          await().during(Duration.ofMillis(PATIENCE_MS + 500)).untilAsserted(progress::run);
          return "done";
        };

    assertThat(new FileThreads().call(slow, PATIENCE_MS, new TaskStop())).isEqualTo("done");
  }
}
