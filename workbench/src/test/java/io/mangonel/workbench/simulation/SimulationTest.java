package io.mangonel.workbench.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.Workbench;
import io.mangonel.workbench.simulation.world.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SimulationTest {
  private static final int FIXED_SEEDS = 1_000;
  private static final int NEW_SEEDS = 200;

  @TempDir Path directory;

  @Test
  void theSameSeedsHoldAndEveryKindOfFaultHappened() throws Exception {
    String summary = simulate(0, FIXED_SEEDS);

    assertThat(Fault.values())
        .as(summary)
        .allMatch(fault -> summary.matches("(?s).*\\b" + fault + "=[1-9].*"));
  }

  @Test
  @Tag("long")
  void asManySeedsAgainHold() throws Exception {
    simulate(FIXED_SEEDS, FIXED_SEEDS);
  }

  @Test
  void seedsThatAreNewWithEachChangeHold() throws Exception {
    simulate(checksumOfSources(), NEW_SEEDS);
  }

  /** Gives each version of the product other seeds, and the same ones on every machine. */
  private static long checksumOfSources() throws IOException {
    var checksum = new CRC32();
    try (Stream<Path> files = Files.walk(Path.of("../engine/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        checksum.update(Files.readAllBytes(file));
      }
    }
    return checksum.getValue();
  }

  /**
   * Uses a JVM of its own, because seeds take three times as long without the optimizing compiler.
   */
  private String simulate(long first, long seeds) throws IOException, InterruptedException {
    Path log = directory.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                Workbench.class.getName(),
                "simulate",
                "--first=" + first,
                "--seeds=" + seeds,
                "--jobs=2")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      int exit = process.waitFor();
      String printed = Files.readString(log);
      System.out.println(printed);
      assertThat(printed).contains(seeds + " seeds from " + first + ": 0 failed");
      assertThat(exit).isZero();
      return printed;
    } finally {
      process.destroyForcibly();
    }
  }
}
