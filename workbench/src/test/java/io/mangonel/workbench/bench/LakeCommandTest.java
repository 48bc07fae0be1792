package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.Workbench;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both forms of the benchmark run, find their answers right, and report their figures. */
@ExtendWith(QuickServers.class)
@Tag("long")
class LakeCommandTest {
  @TempDir static Path directory;

  @ParameterizedTest
  @CsvSource({"false, HTTPFS_MS", "true, DELETED_MS"})
  void aSmallRunHasEveryFigure(boolean iceberg, String figure) throws Exception {

    Path json = directory.resolve(figure);
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-Dmangonel.home=" + Path.of("..").toRealPath(),
                "-cp",
                System.getProperty("java.class.path"),
                Workbench.class.getName(),
                "bench",
                "lake",
                "--iceberg=" + iceberg,
                "--sf=0.01",
                "--queries=6",
                "--runs=1",
                "--executors=1",
                "--dir=" + directory,
                "--json=" + json)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      process.destroy();
    }
    JsonNode figures = new ObjectMapper().readTree(json.toFile()).path("q6");
    assertThat(figures.has(figure)).isTrue();
    assertThat(figures).allMatch(value -> value.asDouble() > 0);
  }
}
