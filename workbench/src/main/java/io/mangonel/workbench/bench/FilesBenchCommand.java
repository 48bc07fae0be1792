package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mangonel bench files}. */
@Command(
    name = "files",
    mixinStandardHelpOptions = true,
    header = "Look at saved files, ask globs of many files, and ask one file after the other.",
    description = {
      "",
      "look: the time to plan a statement over a new CSV file, with the look and without it.",
      "glob: a sum over a new directory, and the same again, beside plain DuckDB.",
      "series: the scheduler's memory while each statement reads another file.",
      "large: a sum over one large CSV or JSON file, beside plain DuckDB.",
      ""
    })
final class FilesBenchCommand implements Callable<Integer> {
  private static final int FILES_MAX = 100_000;
  private static final int ROWS_MAX = 100_000_000;

  /** The names are those of the option. */
  @SuppressWarnings("IdentifierName")
  private enum Part {
    look,
    glob,
    series,
    large
  }

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--only",
      paramLabel = "PART",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES}. Default: all.")
  private Set<Part> parts = EnumSet.noneOf(Part.class);

  @Option(
      names = "--glob-files",
      paramLabel = "N",
      defaultValue = "50000",
      description = "Files of a glob. Default: ${DEFAULT-VALUE}.")
  private int globFiles;

  @Option(
      names = "--series-files",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Files that are asked one after the other. Default: ${DEFAULT-VALUE}.")
  private int seriesFiles;

  @Option(
      names = "--large-rows",
      paramLabel = "N",
      defaultValue = "10000000",
      description = "Rows of a large file, of about 100 bytes each. Default: ${DEFAULT-VALUE}.")
  private int largeRows;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Runs for each format; each look has five times as many. Default: 3.")
  private int runs;

  @Override
  public Integer call() {
    ClusterOptions.between("--glob-files", globFiles, FILES_MAX);
    ClusterOptions.between("--series-files", seriesFiles, FILES_MAX);
    ClusterOptions.between("--large-rows", largeRows, ROWS_MAX);
    ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX);
    Set<Part> chosen = parts.isEmpty() ? EnumSet.allOf(Part.class) : parts;
    try (Resources resources = Resources.in(cluster.root())) {
      var benchmark = new FilesBenchmark(cluster, resources, spec.commandLine().getOut());
      for (Part part : chosen) {
        switch (part) {
          case look -> benchmark.look(5 * runs);
          case glob -> benchmark.glob(globFiles, runs);
          case series -> benchmark.series(seriesFiles);
          case large -> benchmark.large(largeRows, runs);
        }
      }
      return 0;
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }
}
