package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.ExchangeOptions;
import io.mangonel.cli.options.StoreOptions;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.tpch.TpchQueries;
import io.mangonel.workbench.contest.Resources;
import io.mangonel.workbench.verify.Suite;
import io.mangonel.workbench.verify.TpcdsSuite;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mangonel bench tpch}. */
@Command(
    name = "tpch",
    mixinStandardHelpOptions = true,
    header = "Run the TPC-H queries on plain DuckDB, on one executor and on several, in turn.",
    description = {
      "",
      "Plain DuckDB is in this process; schedulers and executors are processes of their own, asked"
          + " through Flight SQL. Each gets the same threads and memory in sum. Before, one query"
          + " over all tables is run by each. The answers are compared.",
      "",
      "Executors decode the files that they read again, and plain DuckDB does not. The next run waits"
          + " for that, and the line 'all' has its processor time.",
      "",
      "The line '1st' has the first run of each query, which is planned and has its tables sampled.",
      "",
      "The first query waits for the servers' warm-up. MANGONEL_QUERY_WARM_UP=off measures without one.",
      ""
    })
final class TpchBenchCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private ExchangeOptions exchange = new ExchangeOptions();
  @Mixin private StoreOptions store = new StoreOptions();

  @Option(
      names = "--sf",
      paramLabel = "F",
      description = "Scale factor. Default: that of the data, or 1.")
  private @Nullable Double scaleFactor;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Data as 'mangonel tpch generate' makes it; made when missing. Default: below --dir.")
  private @Nullable Path data;

  @Option(
      names = "--runs",
      paramLabel = "N",
      defaultValue = "3",
      description = "Times each query is run; the median counts. Default: ${DEFAULT-VALUE}.")
  private int runs;

  @Option(
      names = "--queries",
      split = ",",
      paramLabel = "N",
      description = "Numbers of queries, from 1. TPC-H has 22, and TPC-DS 99. Default: all.")
  private List<Integer> queries = List.of();

  @Option(
      names = "--join-mode",
      paramLabel = "MODE",
      defaultValue = "auto",
      description = "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private JoinMode joinMode = JoinMode.AUTO;

  @Option(names = "--json", paramLabel = "FILE", description = "Where to write the figures, too.")
  private @Nullable Path json;

  @Option(
      names = "--why",
      description =
          "Show each query's plan with its times, of plain DuckDB and of several executors.")
  private boolean why;

  @Option(names = "--tpcds", description = "Run TPC-DS in place of TPC-H.")
  private boolean tpcds;

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Run the queries of this file over the benchmark's tables, in place of its own.")
  private @Nullable Path file;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      defaultValue = "parquet",
      description = "The tables' files: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private TableFormat format = TableFormat.PARQUET;

  @Option(names = "--no-decoding", description = "Executors read the files in every run.")
  private boolean noDecoding;

  @Option(
      names = "--slots",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Slots of each of the several executors. More slots than cores show the processor time"
              + " that a wide cluster would need, but not its speed. Default: ${DEFAULT-VALUE}.")
  private int slots;

  /** Made by picocli. */
  TpchBenchCommand() {}

  @Override
  public Integer call() {
    PrintStream out = System.out;
    Optional<List<String>> own = Optional.ofNullable(file).map(QueryFile::read);
    int count = own.map(List::size).orElse(tpcds ? TpcdsSuite.QUERIES : TpchQueries.COUNT);
    List<Integer> chosen =
        queries.isEmpty() ? IntStream.rangeClosed(1, count).boxed().toList() : queries;
    chosen.forEach(query -> ClusterOptions.between("--queries", query, count));
    int times = ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX);
    ClusterOptions.between("--slots", slots, BenchLimits.SLOTS_MAX);
    StoreSettings stores = exchange.addTo(store.settings(List.of()));
    double scale = scaleFactor == null ? 1 : scaleFactor;
    Path directory =
        data == null ? cluster.root().resolve((tpcds ? "tpcds-sf" : "tpch-sf") + scale) : data;
    Suite suite;
    if (tpcds) {
      suite = TpcdsSuite.make(directory.toAbsolutePath(), scale);
    } else {
      TpchData found = TpchData.at(directory, scaleFactor, out);
      scale = found.scaleFactor();
      suite =
          new Suite(
              found.directory(),
              TpchGenerator.createViews(found.directory()),
              IntStream.rangeClosed(1, TpchQueries.COUNT).mapToObj(TpchQueries::text).toList());
    }
    suite = new Suite(suite.data(), suite.views(), own.orElse(suite.statements()));
    var setup =
        new TpchReport.Setup(
            (file == null ? "" : file + " over ")
                + (tpcds ? "TPC-DS" : "TPC-H")
                + (format == TableFormat.PARQUET ? "" : " as " + format),
            scale,
            cluster.executors(),
            cluster.memoryMb(),
            times,
            joinMode.name(),
            stores.exchange() != null,
            !noDecoding,
            slots);
    TpchReport report;
    try (Resources resources = Resources.in(cluster.root())) {
      List<String> flags =
          setup.exchange() ? resources.add(new BenchExchange(stores)).flags() : List.of();
      suite = format.of(suite, resources.directory().resolve("tables").toAbsolutePath());
      var benchmark = new TpchBenchmark(setup, suite, cluster.timeLimitMs(), resources, flags);
      report = benchmark.run(chosen, why, out);
    }
    if (json != null) {
      JsonFile.write(json, report.json());
      out.println("figures in " + json);
    }
    if (!report.isAllRight()) {
      throw CommandFailure.failed("not every query was answered as by plain DuckDB");
    }
    return 0;
  }
}
