package io.mangonel.executor.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.scheduler.SchedulerClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The stages of the practice are not the planner's, so this notices when executors outgrow them.
 */
class PracticeExecutorTest {
  @TempDir Path directory;

  @Test
  void rowsPassThroughAllStagesAndJobsLeaveNoFiles() throws IOException {
    try (var executor = PracticeExecutor.start(directory, null)) {
      executor.prepare();
      for (int number = 0; number < 10; number++) {
        assertThat(executor.query(number)).isEqualTo(PracticeStages.ROWS);
        assertThat(executor.lookUp(number)).isEqualTo(1);
      }
      await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(this::outputs, List::isEmpty);
      assertThat(answerStrangers(executor)).containsExactly(true, true);
    }
  }

  @Test
  void aFailedTaskIsNoPractice() throws IOException {
    try (var executor = PracticeExecutor.start(directory, null)) {
      executor.prepare();
      Files.writeString(directory.resolve("data/table.parquet"), "This is not a Parquet file.");

      assertThatThrownBy(() -> executor.query(0))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("table.parquet");
    }
  }

  @Test
  void withTlsNeitherPortLetsAnybodyElseIn() throws IOException {
    Path certificates = directory.resolve("tls");
    var maker = new CertificateMaker(certificates, certificates.resolve("ca.key"));
    maker.createAuthority(Duration.ofDays(1));
    maker.createNode(List.of("127.0.0.1"), Duration.ofDays(1));
    try (var executor = PracticeExecutor.start(directory, new NodeTls(TlsFiles.in(certificates)))) {
      executor.prepare();

      assertThat(executor.query(0)).isEqualTo(PracticeStages.ROWS);
      assertThat(answerStrangers(executor)).containsExactly(false, false);
    }
  }

  private static List<Boolean> answerStrangers(PracticeExecutor executor) {
    List<HostPort> ports = executor.addresses();
    try (var channels = new Channels()) {
      return List.of(
          new ExecutorClient(channels).describeShuffle(ports.getFirst()) instanceof Reply.Answered,
          new SchedulerClient(channels).describe(ports.getLast()) instanceof Reply.Answered);
    }
  }

  private List<Path> outputs() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("work"))) {
      return files.filter(file -> file.toString().endsWith(".parquet")).toList();
    }
  }
}
