package io.mangonel.planner.database;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.duckdb.DuckDBDriver;

/**
 * Names the DuckDB of this process. Schedulers and executors work together only if their names are
 * equal: two builds of the driver can have different code and report the same {@code version()}.
 */
public final class EngineBuild {
  /** Stored jobs and older servers know this build by DuckDB's version alone. */
  private static final String UNNAMED_DRIVER = "2.0.0.1";

  private EngineBuild() {}

  /**
   * @param version the answer of {@code version()}
   */
  public static String of(String version) {
    String driver = driver();
    return driver.equals(UNNAMED_DRIVER) ? version : version + " (driver " + driver + ")";
  }

  /** JDBC's own call for it answers 1.0 in every build; the jar's manifest has the real one. */
  private static String driver() {
    var location = DuckDBDriver.class.getProtectionDomain().getCodeSource().getLocation();
    try (var jar = new JarFile(Path.of(location.toURI()).toFile())) {
      return Optional.<Manifest>ofNullable(jar.getManifest())
          .map(manifest -> manifest.getMainAttributes().getValue("Bundle-Version"))
          .orElse("unknown");
    } catch (IOException | URISyntaxException noJar) {
      return "unknown";
    }
  }
}
