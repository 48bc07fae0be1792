package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.QuickServers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The benchmark compares every answer with plain DuckDB's. */
@ExtendWith(QuickServers.class)
@Tag("long")
class FilesBenchCommandTest {
  @Test
  void aSmallRunHasEveryFigure(@TempDir Path directory) {
    var out = new StringWriter();
    int exit =
        new CommandLine(new FilesBenchCommand())
            .setOut(new PrintWriter(out))
            .execute(
                "--glob-files=30",
                "--series-files=2",
                "--large-rows=100",
                "--runs=1",
                "--dir=" + directory);
    assertThat(exit).isZero();
    assertThat(out.toString())
        .containsPattern("German, CP1252( +\\d+){4}\n")
        .containsPattern("30 parquet( +\\d+){3}\n30 csv( +\\d+){3}\n")
        .containsPattern("\ncsv( +\\d+){4}\njson( +\\d+){4}\n")
        .containsPattern("after 2 files of [\\d.]+ ms each, the scheduler has [\\d.]+ MB");
  }
}
