package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.DirectoryOptions;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mangonel bench spill}. */
@Command(
    name = "spill",
    mixinStandardHelpOptions = true,
    header = "Join, group and sort more rows than fit in memory.",
    description = {
      "",
      "Two executors of one thread take turns with plain DuckDB, which has their threads and memory."
          + " Each statement reads an eighth, a quarter, half and all of the rows. Growth is the time"
          + " for a row, relative to that of the smallest input. All answers are checked.",
      "",
      "The disk needs room for three times the largest input.",
      ""
    })
final class SpillCommand implements Callable<Integer> {
  private static final int MEMORY_MB_MAX = 1_000_000;
  private static final int TIMES_MAX = 100;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private DirectoryOptions directory = new DirectoryOptions();

  @Option(
      names = "--only",
      paramLabel = "KIND",
      split = ",",
      description = "Some of ${COMPLETION-CANDIDATES}. Default: all.")
  private Set<SpillBenchmark.Kind> kinds = EnumSet.noneOf(SpillBenchmark.Kind.class);

  @Option(
      names = "--memory-mb",
      paramLabel = "N",
      defaultValue = "256",
      description = "Memory of each executor. Default: ${DEFAULT-VALUE}.")
  private int memoryMb;

  @Option(
      names = "--times",
      paramLabel = "N",
      defaultValue = "10",
      description =
          "The largest input, as a multiple of both executors' memory. Default: ${DEFAULT-VALUE}.")
  private int times;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "1",
      description = "Times each statement is run; the median counts. Default: ${DEFAULT-VALUE}.")
  private int runs;

  @Option(
      names = "--time-limit",
      paramLabel = "S",
      defaultValue = "900",
      description = "Seconds after which a statement is given up. Default: ${DEFAULT-VALUE}.")
  private int timeLimitS;

  @Option(names = "--json", paramLabel = "FILE", description = "Where to write the figures, too.")
  private @Nullable Path json;

  @Override
  public Integer call() {
    var setup =
        new SpillBenchmark.Setup(
            ClusterOptions.between("--memory-mb", memoryMb, MEMORY_MB_MAX),
            ClusterOptions.between("--times", times, TIMES_MAX),
            ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX),
            Duration.ofSeconds(
                    ClusterOptions.between(
                        "--time-limit", timeLimitS, BenchLimits.TIME_LIMIT_S_MAX))
                .toMillis());
    try (Resources resources = Resources.in(directory.root().resolve("bench"))) {
      var figures =
          SpillBenchmark.start(setup, resources, spec.commandLine().getOut())
              .run(kinds.isEmpty() ? EnumSet.allOf(SpillBenchmark.Kind.class) : kinds);
      if (json != null) {
        JsonFile.write(json, figures);
      }
      return 0;
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }
}
