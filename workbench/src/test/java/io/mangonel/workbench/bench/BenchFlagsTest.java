package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** A wrong flag of a benchmark is refused before any data is made. */
class BenchFlagsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "tpch, --slots --runs --queries --executors --memory-gb --time-limit",
    "lake, --runs --queries --executors --memory-gb --time-limit",
    "latency, --queries --warm-up --executors --memory-gb --time-limit",
    "files, --glob-files --series-files --large-rows --runs --executors --memory-gb --time-limit",
    "tables, --files --columns --runs --executors --memory-gb --time-limit",
    "age, --young --old --runs --rounds",
    "spill, --memory-mb --times --runs --time-limit"
  })
  void zeroIsRefusedAtOnce(String benchmark, String flags) {
    for (String flag : flags.split(" ", -1)) {
      assertRefused(flag + " must be from 1", benchmark, flag + "=0");
    }
  }

  @Test
  void aFileOfQueriesIsCheckedAtOnce(@TempDir Path other) throws IOException {
    Path file = other.resolve("q.sql");
    assertRefused("cannot read --file", "tpch", "--file=" + file);
    assertRefused("cannot read --file", "lake", "--file=" + file);
    Files.writeString(file, "-- nothing\n");
    assertRefused("has no query", "tpch", "--file=" + file);
    Files.writeString(file, "SELECT ';'; SELECT 2");
    assertRefused("--queries must be from 1 to 2,", "tpch", "--file=" + file, "--queries=3");
  }

  private void assertRefused(String message, String... arguments) {
    var command = new CommandLine(new BenchCommand()).setCaseInsensitiveEnumValuesAllowed(true);
    String[] all =
        Stream.concat(Stream.of(arguments), Stream.of("--dir=" + directory)).toArray(String[]::new);

    assertThatThrownBy(() -> new CommandLine.RunLast().execute(command.parseArgs(all)))
        .hasMessageContaining(message);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void defaultsReachTheSetters() {
    var options = CommandLine.populateCommand(new ClusterOptions());

    assertThat(options.executors()).isEqualTo(2);
    assertThat(options.memoryMb()).isEqualTo(12_000);
    assertThat(options.timeLimitMs()).isEqualTo(300_000);
  }
}
