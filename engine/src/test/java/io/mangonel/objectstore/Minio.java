package io.mangonel.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.Programs;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.cli.demo.LocalMinio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A MinIO server on loopback. All tests of a JVM share it, and it ends with that JVM. */
public final class Minio {
  static final String REGION = "eu-test-1";
  private static final String PACKAGE = LocalMinio.PACKAGE;
  private static final Pattern ADDRESS = Pattern.compile("API: http://127\\.0\\.0\\.1:(\\d+)\\s");

  /** The shell's input closes however the JVM ends. */
  private static final String SCRIPT =
      """
      "$0" server "$1/data" --address "127.0.0.1:$2" --certs-dir "$1/certs" &
      read -r _; kill -9 $!; wait; rm -rf "$1"
      """;

  private static @Nullable Minio shared;

  private final Process process;
  private final Path directory = Files.createTempDirectory("minio");
  private final int port;

  private Minio() throws IOException, InterruptedException {
    String prefix = install();
    port = FreePorts.next();
    Path log = directory.resolve("log");
    var builder =
        new ProcessBuilder(
                "sh", "-c", SCRIPT, prefix + "/bin/minio", directory.toString(), "" + port)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "MINIO_ROOT_USER", TestBucket.KEYS.id(),
                "MINIO_ROOT_PASSWORD", TestBucket.KEYS.secret(),
                "MINIO_SITE_REGION", REGION,
                "MINIO_UPDATE", "off",
                "MINIO_CALLHOME_ENABLE", "off",
                "MINIO_BROWSER", "off",
                "MINIO_SCANNER_SPEED", "slowest",
                "MINIO_CI_CD", "on",
                "AWS_EC2_METADATA_DISABLED", "true",
                "HOME", directory.toString()));
    process = builder.start();
    await("MinIO starts")
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() -> assertThat(Files.readString(log)).containsPattern(ADDRESS));
  }

  /** Returns the port of the server, which the first call starts. */
  static synchronized int port() throws IOException, InterruptedException {
    if (shared == null) {
      shared = new Minio();
    }
    assertThat(shared.process.isAlive()).isTrue();
    return shared.port;
  }

  /** Installs MinIO once, and returns the directory that has its {@code bin}. */
  public static String install() throws IOException, InterruptedException {
    Programs.require("MinIO from conda-forge", "scripts/conda-package " + PACKAGE);
    return Programs.run(Programs.CHECKOUT, "scripts/conda-package", PACKAGE).strip();
  }
}
