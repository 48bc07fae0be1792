package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.workbench.QuickServers;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Executors join, group and sort rows that fill their memory, and answer as plain DuckDB does. */
@ExtendWith(QuickServers.class)
@Tag("long")
class SpillCommandTest {
  @Test
  void aSmallRunHasEveryFigure(@TempDir Path directory) throws IOException {
    var out = new StringWriter();
    Path json = directory.resolve("figures.json");
    int exit =
        new CommandLine(new SpillCommand())
            .setOut(new PrintWriter(out))
            .execute("--memory-mb=140", "--times=1", "--json=" + json, "--dir=" + directory);
    assertThat(exit).isZero();
    assertThat(out.toString())
        .containsPattern("join +312,500 +0.13 +[\\d.]+ +1.00 +[\\d.]+ +1.00 ")
        .containsPattern("group +1,250,000 +0.50( +[\\d.]+){5}\n")
        .containsPattern("sort +2,500,000 +1.00( +[\\d.]+){5}\n");
    assertThat(new JsonMapper().readTree(json.toFile())).hasSize(12);
  }
}
