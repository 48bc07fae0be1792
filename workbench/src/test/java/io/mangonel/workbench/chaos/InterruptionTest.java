package io.mangonel.workbench.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.Workbench;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuickServers.class)
final class InterruptionTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  /** Three members of etcd, and the first servers. */
  private static final int STARTED = 5;

  private static final int BY_SIGTERM = 128 + 15;

  @TempDir Path directory;

  @Test
  void aSignalEndsAllThatARunStartedAndIsNoFinding() throws Exception {
    Assumptions.assumeTrue(LocalEtcd.executable().isPresent(), "etcd is not on the PATH");
    Path said = directory.resolve("said.txt");
    Process run =
        new ProcessBuilder(command())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      await().atMost(BOUND).until(() -> run.descendants().count() >= STARTED);
      List<ProcessHandle> started = run.descendants().toList();

      run.destroy();

      assertThat(run.waitFor(BOUND.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(run.exitValue()).isEqualTo(BY_SIGTERM);
      await().atMost(BOUND).until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
      assertThat(Files.readString(said))
          .contains("interrupted: ", "no finding until then")
          .doesNotContain("FINDING", "error: ");
      try (var runs = Files.newDirectoryStream(directory.resolve("chaos"), "run-*")) {
        assertThat(runs).as("logs that nobody wants").isEmpty();
      }
    } finally {
      run.destroyForcibly();
    }
  }

  private List<String> command() {
    return QuickServers.command(
        Workbench.class, "chaos", "--loopback", "--seed", "1", "--dir", directory.toString());
  }
}
