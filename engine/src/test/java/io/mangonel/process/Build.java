package io.mangonel.process;

import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.Programs;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.duckdb.DuckDBDriver;
import org.jspecify.annotations.Nullable;

/** A compiled version of Mangonel with its own libraries. */
public record Build(String classPath, List<String> jvmOptions) {
  private static @Nullable Build current;

  /**
   * Returns this version. Tests start hundreds of its servers, so it is prepared to start quickly.
   */
  public static synchronized Build current() throws IOException {
    if (current == null) {
      current =
          QuickStart.prepare(
              System.getProperty(
                  "surefire.test.class.path", System.getProperty("java.class.path")));
    }
    return current;
  }

  /** Compiles the engine of a commit, unless an earlier run has left it below {@code target}. */
  static Build ofCommit(String commit) throws IOException, InterruptedException {
    Path sources = Path.of("target", "releases", commit).toAbsolutePath();
    Path libraries = sources.resolve("engine/target/classpath.txt");
    // Maven writes this file last.
    if (!Files.exists(libraries)) {
      Programs.require(
          "commit " + commit + " in the history (git fetch --unshallow)",
          "git cat-file -e " + commit);
      String tar = Files.createDirectories(sources).resolve("sources.tar").toString();
      Programs.run(Programs.CHECKOUT, "git", "archive", "-o", tar, commit);
      Programs.run(sources, "tar", "-xf", tar);
      Programs.run(
          sources,
          "mvn",
          "-B",
          "-q",
          "-Dfast",
          "-P!spotless",
          "-Dmaven.gitcommitid.skip",
          "-Dgit.commit.id.abbrev=" + commit,
          "-Dmaven.repo.local=" + Programs.mavenRepository(),
          "--projects=engine",
          "process-classes");
    }
    return QuickStart.prepare(
        sources.resolve("engine/target/classes")
            + File.pathSeparator
            + Files.readString(libraries).strip());
  }

  /** Returns this build with one more option of the JVM. */
  public Build with(String jvmOption) {
    return new Build(classPath, Stream.concat(jvmOptions.stream(), Stream.of(jvmOption)).toList());
  }

  /** Returns this build with a DuckDB driver that has the same code under another version. */
  public Build withDriver(String version, Path directory) throws IOException, URISyntaxException {
    var location = DuckDBDriver.class.getProtectionDomain().getCodeSource().getLocation();
    Path other = directory.resolve("driver.jar");
    try (var real = new JarFile(Path.of(location.toURI()).toFile())) {
      var manifest = real.getManifest();
      manifest.getMainAttributes().putValue("Bundle-Version", version);
      try (var jar = new JarOutputStream(Files.newOutputStream(other), manifest)) {
        var entry = new JarEntry("org/duckdb/DuckDBDriver.class");
        jar.putNextEntry(entry);
        real.getInputStream(entry).transferTo(jar);
      }
    }
    return new Build(other + File.pathSeparator + classPath, jvmOptions);
  }

  /** The command that runs {@code mangonel} of this build. */
  public List<String> command(List<String> arguments) {
    List<String> command =
        new ArrayList<>(MangonelProcess.command(jvmOptions, "io.mangonel.cli.Main", arguments));
    command.set(command.indexOf("-cp") + 1, classPath);
    return command;
  }
}
