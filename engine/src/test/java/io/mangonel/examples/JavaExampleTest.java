package io.mangonel.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cli.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The installed client works in a Maven project that knows nothing of our build. */
class JavaExampleTest {
  private static final long BYTES_MAX = 15_000_000;

  @TempDir private Path directory;

  @Test
  @Tag("long")
  void theClientIsSmallAndWorksAlone() throws Exception {
    try (var site = new ExampleSite(directory);
        var refusing = new Socket()) {
      Path example = site.example("java");
      String repository = "-Dmaven.repo.local=" + privateRepository();
      Programs.run(
          directory,
          "mvn",
          "-B",
          "-q",
          repository,
          "-Dfast",
          "-P!spotless",
          "-pl",
          "client",
          "-am",
          "install");
      Programs.run(
          example, "mvn", "-B", "-q", repository, "compile", "dependency:copy-dependencies");
      // JUnit would warn about each link that it deletes.
      Programs.run(directory, "rm", "-r", "repository");

      List<Path> jars = list(example.resolve("target/dependency"));
      assertThat(jars)
          .map(jar -> jar.getFileName().toString())
          .noneMatch(name -> name.matches("(duckdb|rocksdb|logback|grpc|netty).*"));
      long bytes = jars.stream().mapToLong(jar -> jar.toFile().length()).sum();
      System.out.printf(
          "the client with its dependencies: %d jars, %d bytes%n", jars.size(), bytes);
      assertThat(bytes).isLessThan(BYTES_MAX);

      // The first address refuses connections, so the classes for a failover are used too.
      refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String schedulers =
          "localhost:"
              + refusing.getLocalPort()
              + ","
              + ExampleSite.address(site.serve("standalone"), "grpc");
      var ended =
          Programs.attempt(
              example,
              System.getProperty("java.home") + "/bin/java",
              "@jvm.options",
              "-cp",
              "target/classes:target/dependency/*",
              "Sales",
              schedulers);
      assertThat(ended.errors()).isEmpty();
      assertThat(ended.output())
          .startsWith("north: 24500000\nsouth: 25000000\ntotal: 49500000\n")
          .contains("ends as FAILED", "\"price\" not found");
      assertThat(ended.code()).isZero();
    }
  }

  /** Links to all of the user's repository except our group, so the test installs nothing there. */
  private Path privateRepository() throws IOException {
    Path repository = directory.resolve("repository");
    linkAllExcept("io", Programs.mavenRepository(), repository);
    linkAllExcept("mangonel", Programs.mavenRepository().resolve("io"), repository.resolve("io"));
    return repository;
  }

  private static void linkAllExcept(String name, Path source, Path links) throws IOException {
    Files.createDirectories(links);
    for (Path entry : list(source)) {
      if (!entry.endsWith(name)) {
        Files.createSymbolicLink(links.resolve(entry.getFileName()), entry);
      }
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (var entries = Files.list(folder)) {
      return entries.toList();
    }
  }
}
