package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code mangonel bench age}. */
@Command(
    name = "age",
    mixinStandardHelpOptions = true,
    header = "Run the TPC-H queries on servers that have just started, and on old ones.",
    description = {
      "",
      "The old cluster plans and runs the queries for all of its time. Then young clusters are started"
          + " one after another, and take turns with it and with plain DuckDB. Each turn reads files"
          + " under new names, so the old cluster has no plan or sample of them. Nothing is decoded."
          + " The answers are compared.",
      ""
    })
final class AgeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--sf",
      paramLabel = "F",
      defaultValue = "1",
      description = "Scale factor. Default: ${DEFAULT-VALUE}.")
  private double scaleFactor;

  @Option(
      names = "--young",
      paramLabel = "S",
      defaultValue = "10",
      description =
          "Seconds from a young cluster's being ready to its first statement. Default: ${DEFAULT-VALUE}.")
  private int youngS;

  @Option(
      names = "--old",
      paramLabel = "S",
      defaultValue = "600",
      description = "Seconds for which the old cluster works first. Default: ${DEFAULT-VALUE}.")
  private int oldS;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "5",
      description = "Young clusters; the median counts. Default: ${DEFAULT-VALUE}.")
  private int runs;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Times the 22 queries are run in each turn. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Option(names = "--json", paramLabel = "FILE", description = "Where to write the figures, too.")
  private @Nullable Path json;

  @Override
  public Integer call() {
    var setup =
        new AgeBenchmark.Setup(
            Duration.ofSeconds(
                ClusterOptions.between("--young", youngS, BenchLimits.TIME_LIMIT_S_MAX)),
            Duration.ofSeconds(ClusterOptions.between("--old", oldS, BenchLimits.TIME_LIMIT_S_MAX)),
            ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX),
            ClusterOptions.between("--rounds", rounds, BenchLimits.RUNS_MAX));
    TpchData data =
        TpchData.at(cluster.root().resolve("tpch-sf" + scaleFactor), scaleFactor, System.out);
    PrintWriter out = spec.commandLine().getOut();
    try (Resources resources = Resources.in(cluster.root())) {
      AgeReport report = new AgeBenchmark(setup, cluster, data.directory(), resources).run(out);
      out.println(report.text());
      if (json != null) {
        JsonFile.write(json, report.json());
      }
      return 0;
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }
}
