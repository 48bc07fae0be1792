package io.mangonel.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.Programs;
import io.mangonel.process.Build;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A copy of the examples, a launcher for the classes under test, and the servers that a test
 * starts.
 */
final class ExampleSite implements AutoCloseable {
  static final Duration BOUND = Duration.ofMinutes(2);

  private final Path directory;
  private final List<MangonelProcess> processes = new ArrayList<>();

  ExampleSite(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    Programs.run(
        Programs.CHECKOUT,
        "sh",
        "-c",
        "tar -c --exclude=target --exclude=.venv -f - examples client pom.xml */pom.xml | tar -xf -"
            + " -C \"$0\"",
        directory.toString());
    String java =
        Build.current().command(List.of()).stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path launcher =
        Files.writeString(directory.resolve("mangonel"), "#!/bin/sh\nexec " + java + " \"$@\"\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
  }

  Path example(String name) {
    return directory.resolve("examples").resolve(name);
  }

  /** Starts a program that runs until this site is closed. */
  MangonelProcess start(List<String> command) throws IOException {
    processes.add(
        MangonelProcess.startCommand(
            directory, Files.createTempDirectory(directory, "output"), command));
    return processes.getLast();
  }

  /** Starts a server on free ports and waits until it is ready. */
  MangonelProcess serve(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(
        List.of(
            "--port=0", "--http-port=0", "--data-dirs=.", "--dir=server", "--exit-with-parent"));
    MangonelProcess server = start(Build.current().command(all));
    await()
        .atMost(BOUND)
        .until(() -> server.output().endsWith("\n") || !server.process().isAlive());
    assertThat(server.output()).as(server.errors()).startsWith("ready ");
    return server;
  }

  /** The host and port that a server's ready line has for a scheme. */
  static String address(MangonelProcess server, String scheme) {
    var address = Pattern.compile(scheme + "://([\\d.]+:\\d+)").matcher(server.output());
    assertThat(address.find()).as(server.output()).isTrue();
    return address.group(1);
  }

  @Override
  public void close() {
    for (MangonelProcess process : processes) {
      process.close();
      process.process().onExit().join();
    }
  }
}
