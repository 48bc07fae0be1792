package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.client.MangonelClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What processes leave in the temporary directory when they are killed. */
@EnabledOnOs(OS.LINUX)
class TemporaryFilesTest {
  private static final Duration BOUND = Duration.ofMinutes(2);

  @TempDir private Path directory;
  @TempDir private Path temporary;

  private MangonelProcess start(String arguments) throws IOException {
    Path files = Files.createTempDirectory(directory, "process");
    List<String> command =
        new ArrayList<>(
            MangonelProcess.command(
                List.of(), "io.mangonel.cli.Main", List.of(arguments.split(" "))));
    command.add(command.indexOf("-cp"), "-Djava.io.tmpdir=" + temporary);
    return MangonelProcess.startCommand(files, files, command);
  }

  private static String address(MangonelProcess server) {
    await()
        .atMost(BOUND)
        .untilAsserted(() -> assertThat(server.output()).as(server.errors()).endsWith("\n"));
    return server.output().replaceAll("(?s).*grpc://(\\S+) .*", "$1");
  }

  private List<Path> left() throws IOException {
    try (Stream<Path> files = Files.list(temporary)) {
      return files.toList();
    }
  }

  private void assertNothingStays(String address, MangonelProcess... servers) throws Exception {
    try (MangonelClient client = MangonelClient.connect(address)) {
      assertThat(client.execute("SELECT [i] AS l, {'a': i} AS s FROM range(3) t(i)").readAll())
          .hasSize(3);
    }
    await().atMost(BOUND).untilAsserted(() -> assertThat(left()).isEmpty());
    for (MangonelProcess server : servers) {
      server.process().destroyForcibly().waitFor();
    }
    assertThat(left()).isEmpty();
  }

  @Test
  void aSchedulerOnEtcdAndItsExecutorLeaveNothing() throws Exception {
    try (LocalEtcd etcd = LocalEtcd.start(EtcdProcesses.executable(), directory.resolve("etcd"));
        MangonelProcess scheduler =
            start("scheduler --dir . --port 0 --http-port 0 --state etcd:" + etcd.endpoint());
        MangonelProcess executor =
            start("executor --dir . --memory 256MB --schedulers " + address(scheduler))) {
      assertNothingStays(address(scheduler), scheduler, executor);
    }
  }

  /** Lets a command that reads its standard input run one statement. */
  private static void ask(MangonelProcess sql, String word) throws IOException {
    sql.process()
        .getOutputStream()
        .write(("SELECT '" + word + "';\n").getBytes(StandardCharsets.UTF_8));
    sql.process().getOutputStream().flush();
    await()
        .atMost(BOUND)
        .untilAsserted(() -> assertThat(sql.output()).as(sql.errors()).contains(word));
  }

  @Test
  void theNextStartSweepsWhatAKilledCommandLeftAndNothingElse() throws Exception {
    Path foreign = Files.createDirectory(temporary.resolve("mangonel-notes"));
    try (MangonelProcess killed = start("sql")) {
      ask(killed, "first");
      await().atMost(BOUND).untilAsserted(() -> assertThat(left()).hasSize(2));
      List<Path> inUse = left();
      try (MangonelProcess other = start("sql -c SELECT(1)")) {
        assertThat(other.process().waitFor(BOUND)).isTrue();
        assertThat(other.process().exitValue()).isZero();
      }
      killed.process().destroyForcibly().waitFor();
      assertThat(left()).hasSameElementsAs(inUse).contains(foreign);
    }
    Files.delete(foreign);
    try (MangonelProcess standalone =
        start("standalone --dir . --port 0 --http-port 0 --executors 1")) {
      assertNothingStays(address(standalone), standalone);
    }
  }
}
