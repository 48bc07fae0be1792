package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.MangonelProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import org.duckdb.DuckDBDriver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An executor whose driver is another build of the same DuckDB version does not join. */
class DriverBuildTest {
  @TempDir Path directory;

  @Test
  void itIsRefusedAndToldBothVersions() throws Exception {
    try (var cluster = new ClientCluster(directory)) {
      List<String> command =
          MangonelProcess.command(
              List.of(),
              "io.mangonel.cli.Main",
              List.of(
                  "executor",
                  "--schedulers=127.0.0.1:" + cluster.port(),
                  "--dir=" + directory.resolve("other")));
      int classPath = command.indexOf("-cp") + 1;
      command.set(
          classPath, driverOfVersion("2.0.0.99") + File.pathSeparator + command.get(classPath));
      try (var executor = MangonelProcess.startCommand(directory, directory, command)) {
        await()
            .atMost(Duration.ofMinutes(2))
            .untilAsserted(() ->
                assertThat(executor.errors())
                    .contains("(driver 2.0.0.99), but this scheduler plans with DuckDB v2.0.0:"));
      }
      assertThat(ClientCluster.value(cluster.queries().executors())).hasSize(2);
    }
  }

  /** A jar with the driver's main class; the rest comes from the real one. */
  private Path driverOfVersion(String version) throws Exception {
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
    return other;
  }
}
