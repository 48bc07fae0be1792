package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A wrong flag of {@code bench tpch} is refused before any data is made. */
class TpchFlagsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {"--slots", "--executors", "--memory-gb", "--time-limit", "--runs", "--queries"})
  void zeroIsRefusedAtOnce(String flag) {
    var command = new TpchBenchCommand();
    new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(flag + "=0", "--sf=0.01", "--dir=" + directory);

    assertThatThrownBy(command::call).hasMessageContaining(flag + " must be from 1");
    assertThat(directory).isEmptyDirectory();
  }
}
