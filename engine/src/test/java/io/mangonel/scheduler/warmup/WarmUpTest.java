package io.mangonel.scheduler.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("It looks at all threads of the JVM.")
final class WarmUpTest {
  @Test
  void takesJobsOverAndLeavesNoThread() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();

    assertThat(WarmUp.run(60_000)).isEmpty();

    await().untilAsserted(() -> assertThat(schedulersWithout(before)).isEmpty());
  }

  private static List<String> schedulersWithout(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !before.contains(thread) && thread.getName().startsWith("scheduler-"))
        .map(Thread::getName)
        .collect(Collectors.toList());
  }

  @Test
  void whoIsInterruptedStartsCold() {
    Thread.currentThread().interrupt();
    try {
      assertThat(WarmUp.run()).isPresent();
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }
}
