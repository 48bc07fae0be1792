package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.QuickServers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The benchmark makes tables of both formats, and its statements prune what they are meant to. */
@ExtendWith(QuickServers.class)
@Tag("long")
class TablesBenchCommandTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSmallRunHasEveryFigure(boolean delta, @TempDir Path directory) {
    var out = new StringWriter();
    int exit =
        new CommandLine(new TablesBenchCommand())
            .setOut(new PrintWriter(out))
            .execute(
                "--files=1010",
                "--columns=2",
                "--runs=1",
                "--delta=" + delta,
                "--dir=" + directory);
    assertThat(exit).isZero();
    assertThat(
            out.toString()
                .lines()
                .skip(1)
                .map(line -> line.replaceFirst(" +(\\d+)( +\\d+){6}", " $1")))
        .containsExactly(
            "scan 1010", "partition 1000", "bounds 1000", "filter 1010", "group 1010", "join 1010");
  }
}
