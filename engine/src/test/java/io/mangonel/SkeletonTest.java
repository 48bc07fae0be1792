package io.mangonel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class SkeletonTest {
  @Test
  void runsOnJava25() {
    assertThat(Runtime.version().feature()).isGreaterThanOrEqualTo(25);
  }

  @Test
  void aWaitIgnoresTheExceptionsOfOtherThreads() {
    await()
        .untilAsserted(() ->
            assertThat(String.valueOf(Thread.getDefaultUncaughtExceptionHandler()))
                .doesNotContain("awaitility"));
  }
}
