package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mangonel bench tables}. */
@Command(
    name = "tables",
    mixinStandardHelpOptions = true,
    header = "Plan statements over an Iceberg or Delta table of many files.",
    description = {
      "",
      "Each statement is planned first by a planner that has not seen the table, and then again"
          + " with another constant. CPU is that of the whole process, with its compiler and"
          + " collector. Heap is the most that was in use after a collection.",
      ""
    })
final class TablesBenchCommand implements Callable<Integer> {
  private static final int FILES_MAX = 10_000_000;
  private static final int COLUMNS_MAX = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--files",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Data files of the table. Default: ${DEFAULT-VALUE}.")
  private int files;

  @Option(
      names = "--columns",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "Columns with statistics, beside the partition column. Default: ${DEFAULT-VALUE}.")
  private int columns;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "15",
      description =
          "Times each statement is planned; the median of the later half counts. Default:"
              + " ${DEFAULT-VALUE}.")
  private int runs;

  @Option(names = "--delta", description = "Make a Delta table instead of an Iceberg table.")
  private boolean delta;

  @Option(names = "--read", description = "Also read all files on a cluster, and check the answer.")
  private boolean read;

  @Override
  public Integer call() {
    ClusterOptions.between("--files", files, FILES_MAX);
    ClusterOptions.between("--columns", columns, COLUMNS_MAX);
    ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX);
    try (Resources resources = Resources.in(cluster.root())) {
      Path directory = resources.directory().resolve("table").toAbsolutePath();
      var table = new LinkedTable(directory, files, columns + 1);
      table.writeFiles();
      String scan = delta ? table.writeDelta() : table.writeIceberg();
      new PlanningBenchmark(table, scan, cluster.executors())
          .run(runs, spec.commandLine().getOut());
      if (read) {
        readAll(directory, scan, resources);
      }
      return 0;
    } catch (IOException | SQLException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }

  private void readAll(Path directory, String scan, Resources resources) {
    int executors = cluster.executors();
    var setup =
        new ContestCluster.Setup(
                "tables",
                resources.directory(),
                directory,
                executors,
                1,
                cluster.memoryMb() / executors)
            .withDecoding(false);
    var client = resources.add(ContestCluster.start(setup, resources).connect("tables", Map.of()));
    Outcome.Answered answered =
        Outcome.expectAnswer(
            client, "SELECT count(*), sum(c0 + c1)::BIGINT FROM " + scan, cluster.timeLimitMs());
    long rows = LinkedTable.FILE_ROWS;
    long sum = 0;
    for (int file = 0; file < files; file++) {
      sum += rows * (file / LinkedTable.PARTITION_FILES) + rows * (rows - 1) / 2;
    }
    String found = answered.answer().rows().getFirst().toString();
    String right = List.of(files * rows, sum).toString();
    if (!found.equals(right)) {
      throw CommandFailure.failed("the answer is " + found + " instead of " + right);
    }
    spec.commandLine()
        .getOut()
        .printf(Locale.ROOT, "reading all files took %.1f s%n", answered.ms() / 1e3);
  }
}
