package io.mangonel.workbench.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.contest.CpuByThread.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Young servers are compared with the old ones of the same turn. */
@ExtendWith(QuickServers.class)
class AgeCommandTest {
  private static AgeReport.Round round(double ms) {
    return new AgeReport.Round(List.of(ms, 3 * ms), Map.of(Kind.TASKS, 8.0, Kind.C2, 2.0));
  }

  private static AgeReport.Run run(double youngMs, double oldMs) {
    return new AgeReport.Run(List.of(round(youngMs)), List.of(round(oldMs)), round(5));
  }

  @Test
  void aRatioIsTheMedianOfTheRunsRatios() {
    var report = new AgeReport(List.of(run(10, 8), run(20, 4), run(30, 30)), new Ageing(List.of()));
    assertThat(report.text().replaceAll(" +", " "))
        .contains("1 young 20.0 40.0 1.25 4.00 5.0 4.0 0.0 1.0 0.0 0.0");
  }

  @Test
  void theTurnsOfTheOldClusterAreComparedWithItsLast() {
    List<Ageing.Turn> turns = new ArrayList<>();
    for (double ms : List.of(15.0, 13.0, 12.0, 11.0, 10.0, 10.0)) {
      turns.add(new Ageing.Turn(1_000 * (turns.size() + 1), round(ms)));
    }
    assertThat(
            new Ageing(turns)
                .text()
                .lines()
                .skip(1)
                .map(line -> line.strip().replaceAll(" +", " ")))
        .containsExactly("0 1.0 1.50", "2 2.0 1.30", "4 3.0 1.15", "8 5.0 1.00");
  }

  @Test
  @Tag("long")
  void aSmallRunFindsTheServersThreads(@TempDir Path directory) throws IOException {
    Path json = directory.resolve("figures.json");
    int exit =
        new CommandLine(new AgeCommand())
            .execute(
                "--sf=0.01",
                "--young=1",
                "--old=1",
                "--runs=1",
                "--rounds=1",
                "--json=" + json,
                "--dir=" + directory);
    assertThat(exit).isZero();
    JsonNode young = new JsonMapper().readTree(json.toFile()).path(0);
    assertThat(List.of("tasks", "c1", "planning", "other"))
        .allMatch(kind -> young.path(kind + "_cpu_ms").asDouble() > 0);
  }
}
