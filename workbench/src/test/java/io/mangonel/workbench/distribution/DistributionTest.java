package io.mangonel.workbench.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mangonel.cli.options.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two archives, unpacked elsewhere and run from another directory. */
class DistributionTest {
  private static final long MAX_S = 400;

  @TempDir Path directory;
  private final Map<String, String> environment = new HashMap<>();

  /** The archive of this build: none of its classes is newer. */
  static Optional<Path> archive() throws IOException {
    return archive("");
  }

  private static Optional<Path> archive(String suffix) throws IOException {
    String name =
        Pattern.quote("mangonel-" + BuildVersion.read().version()) + suffix + "\\.tar\\.gz";
    Path target = Path.of("").toAbsolutePath().resolveSibling("engine").resolve("target");
    Path classes = target.resolve("classes");
    if (!Files.isDirectory(classes)) {
      return Optional.empty();
    }
    FileTime compiled = newest(classes, ".*\\.class").orElseThrow();
    try (Stream<Path> files = Files.list(target)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches(name)
            && Files.getLastModifiedTime(file).compareTo(compiled) >= 0) {
          return Optional.of(file);
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<FileTime> newest(Path tree, String name) throws IOException {
    Optional<FileTime> newest = Optional.empty();
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.filter(f -> f.getFileName().toString().matches(name)).toList()) {
        FileTime time = Files.getLastModifiedTime(file);
        if (newest.isEmpty() || newest.get().compareTo(time) < 0) {
          newest = Optional.of(time);
        }
      }
    }
    return newest;
  }

  private Process start(String name, List<String> command) throws IOException {
    Path elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(elsewhere.toFile())
            .redirectOutput(directory.resolve(name + ".out").toFile())
            .redirectError(directory.resolve(name + ".err").toFile());
    builder.environment().keySet().removeIf(variable -> variable.startsWith("MANGONEL_"));
    builder.environment().putAll(environment);
    builder.environment().put("XDG_CACHE_HOME", directory.resolve("cache").toString());
    builder.environment().put("MANGONEL_CONFIG", "none");
    return builder.start();
  }

  private String run(String name, List<String> command) throws Exception {
    Process process = start(name, command);
    try {
      assertThat(process.waitFor(MAX_S, TimeUnit.SECONDS)).as(name).isTrue();
      assertThat(process.exitValue())
          .as(Files.readString(directory.resolve(name + ".err")))
          .isZero();
      return Files.readString(directory.resolve(name + ".out"));
    } finally {
      process.destroyForcibly();
    }
  }

  private static Set<Path> files(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files.collect(Collectors.toCollection(TreeSet::new));
    }
  }

  @Test
  void thePortableArchiveRunsOnTheMachinesJava() throws Exception {
    Path home = unpack(archive());
    assertThat(home.resolve("runtime")).doesNotExist();
    String readme = Files.readString(home.resolve("README.md"));
    assertThat(readme).contains("bin/mangonel demo").doesNotContain("./mangonel", "mvn ");
    assertThat(Pattern.compile("]\\((.+?)\\)").matcher(readme).results())
        .isNotEmpty()
        .allSatisfy(link -> assertThat(home.resolve(link.group(1))).exists());
    environment.put("MANGONEL_JAVA_HOME", System.getProperty("java.home"));
    environment.put("MANGONEL_ARCHIVE", "off");
    assertRunsAndWritesNothingInto(home);
  }

  @Test
  @Tag("long")
  void theOtherRunsOnItsOwnJavaWithAStartUpArchive() throws Exception {
    Path home = unpack(archive("-(linux|osx)-\\w+"));
    String program = home.resolve("bin/mangonel").toString();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    assertThat(run("java", List.of(program, "--java-home")))
        .isEqualTo(home.resolve("runtime").toRealPath() + "\n");
    assertThat(home.resolve("runtime/lib/jspawnhelper")).isExecutable();
    Set<Path> shipped = files(home);
    run("prepare", List.of(program, "prepare"));
    assertThat(files(home)).isEqualTo(shipped);

    Set<Path> cached = files(directory.resolve("cache"));
    environment.put("TZ", "Asia/Tokyo");
    environment.put("MANGONEL_JAVA_OPTS", "-Xlog:class+load:file=loaded.txt");
    assertRunsAndWritesNothingInto(home);
    assertThat(Files.readAllLines(directory.resolve("elsewhere/loaded.txt")))
        .filteredOn(line -> line.contains(" io.mangonel.cli.Main source"))
        .singleElement()
        .asString()
        .endsWith("shared objects file");
    assertThat(files(directory.resolve("cache"))).isEqualTo(cached);
  }

  private Path unpack(Optional<Path> archive) throws Exception {
    if (!"all".equals(System.getProperty("mangonel.require"))) {
      assumeTrue(archive.isPresent(), "no archive of this build: it is made by 'mvn package'");
    }
    Path installed = Files.createDirectory(directory.resolve("installed"));
    run("tar", List.of("tar", "xzf", archive.orElseThrow().toString(), "-C", installed.toString()));
    try (Stream<Path> roots = Files.list(installed)) {
      return roots.findFirst().orElseThrow();
    }
  }

  private void assertRunsAndWritesNothingInto(Path home) throws Exception {
    assertThat(home.resolve("LICENSE")).exists();
    assertThat(home.resolve("docs/operations.md")).exists();
    Set<Path> before = files(home);
    String program = home.resolve("bin/mangonel").toString();
    assertThat(run("version", List.of(program, "--version")))
        .startsWith(String.join("\n", List.of(BuildVersion.read().lines()).subList(0, 2)))
        .containsPattern("DuckDB \\d")
        .containsPattern("Java \\d");
    assertThat(run("sql", List.of(program, "sql", "--format", "csv", "-c", "SELECT 42 AS answer")))
        .isEqualTo("answer\n42\n");
    List<String> command = new ArrayList<>(List.of(program, "standalone", "--port", "0"));
    command.addAll(List.of("--http-port", "0", "--dir", directory.resolve("state").toString()));
    Process server = start("server", command);
    try {
      await()
          .atMost(Duration.ofSeconds(MAX_S))
          .until(() -> Files.readString(directory.resolve("server.out")).startsWith("ready "));
    } finally {
      server.destroy();
      assertThat(server.waitFor(MAX_S, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(files(home)).isEqualTo(before);
  }
}
