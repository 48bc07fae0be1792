package io.mangonel.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExecutorLimitsTest {
  @TempDir Path directory;

  @Test
  void aFirstStartMaySpillAsMuchAsALaterOne() {
    long later = ExecutorLimits.of(directory).spillBytesMax();

    assertThat(ExecutorLimits.of(directory.resolve("not/made/yet")).spillBytesMax())
        .isCloseTo(later, withinPercentage(25));
  }
}
