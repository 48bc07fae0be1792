package io.mangonel.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.mangonel.files.Disks;
import io.mangonel.memory.ProcessMemory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class ExecutorLimitsTest {
  @TempDir Path directory;

  @Test
  void aFirstStartMaySpillAsMuchAsALaterOne() {
    long later = ExecutorLimits.of(directory).spillBytesMax();

    assertThat(ExecutorLimits.of(directory.resolve("not/made/yet")).spillBytesMax())
        .isCloseTo(later, withinPercentage(25));
  }

  @Test
  void theOutputsOfAKilledRunCountAsRoom() throws IOException {
    long leftBytes = 100L << 30;
    ExecutorLimits clean = ExecutorLimits.of(directory);
    Path left = Files.createDirectories(directory.resolve("shuffle/job-1")).resolve("rows");
    try (var hole = new RandomAccessFile(left.toFile(), "rw")) {
      hole.setLength(leftBytes); // The file takes no room, so the limits grow by it.
    }

    assumeFalse(Disks.isMemory(directory), "the memory bounds a tmpfs");
    assertThat(ExecutorLimits.of(directory).spillBytesMax() - clean.spillBytesMax())
        .isCloseTo(leftBytes * 4 / 5, withinPercentage(10));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theCachesOnATmpfsAreBoundedByTheMemory() {
    ExecutorLimits limits = ExecutorLimits.of(Path.of("/dev/shm/mangonel-not-made"));

    assertThat(
            limits.spillBytesMax() + limits.fetchCacheBytesMax() + limits.task().copiesBytesMax())
        .isLessThan(ProcessMemory.allBytes() / 6);
  }
}
