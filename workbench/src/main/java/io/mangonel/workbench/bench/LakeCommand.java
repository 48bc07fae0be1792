package io.mangonel.workbench.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.tpch.TpchQueries;
import io.mangonel.workbench.bench.LakeBenchmark.Measure;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mangonel bench lake}. */
@Command(
    name = "lake",
    mixinStandardHelpOptions = true,
    header = "Run TPC-H queries over an object store, beside DuckDB's httpfs.",
    description = {
      "",
      "MinIO and DuckDB "
          + HttpfsShell.VERSION
          + " are installed from conda-forge and run on loopback. Cold runs read objects that"
          + " nobody has cached; in far runs each request also takes "
          + LakeBenchmark.FAR_DELAY_MS
          + " ms longer. One round comes first and does not count.",
      ""
    })
final class LakeCommand implements Callable<Integer> {
  @Mixin private ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--sf",
      paramLabel = "F",
      defaultValue = "1",
      description = "Scale factor. Default: ${DEFAULT-VALUE}.")
  private double scaleFactor;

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
      description = "Numbers from 1 to 22, or within --file. Default: 1,3,6, or all of --file.")
  private List<Integer> queries = List.of();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Run the queries of this file over TPC-H's tables. They must name their columns.")
  private @Nullable Path file;

  @Option(names = "--json", paramLabel = "FILE", description = "Where to write the figures, too.")
  private @Nullable Path json;

  @Option(
      names = "--iceberg",
      description =
          "Compare local Parquet files with Iceberg tables of them instead, whole and with one row"
              + " in 20 deleted.")
  private boolean iceberg;

  /** Runs a query once in each of the ways that are compared. */
  private interface Round {
    Map<Measure, Double> run(String sql) throws IOException;
  }

  @Override
  public Integer call() {
    List<String> texts =
        file == null
            ? numbers(TpchQueries.COUNT).stream().map(TpchQueries::text).toList()
            : QueryFile.read(file);
    List<Integer> usual = file == null ? List.of(1, 3, 6) : numbers(texts.size());
    List<Integer> chosen = queries.isEmpty() ? usual : queries;
    chosen.forEach(query -> ClusterOptions.between("--queries", query, texts.size()));
    ClusterOptions.between("--runs", runs, BenchLimits.RUNS_MAX);
    TpchData data =
        TpchData.at(cluster.root().resolve("tpch-sf" + scaleFactor), scaleFactor, System.out);
    Map<String, Map<Measure, Double>> table = new LinkedHashMap<>();
    try (Resources resources = Resources.in(cluster.root())) {
      Round benchmark =
          iceberg
              ? new TableBenchmark(data, cluster, resources)::run
              : new LakeBenchmark(data, cluster, resources)::run;
      for (int query : chosen) {
        benchmark.run(texts.get(query - 1));
      }
      print("", measure -> measure.name().replace('_', ' '));
      for (int query : chosen) {
        Map<Measure, Double> medians = medians(benchmark, texts.get(query - 1));
        table.put("q" + query, medians);
        print("q" + query, measure -> String.format(Locale.ROOT, "%.1f", medians.get(measure)));
      }
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
    Function<Measure, Double> sum =
        measure ->
            table.values().stream().mapToDouble(line -> line.getOrDefault(measure, 0.0)).sum();
    print("sum", measure -> String.format(Locale.ROOT, "%.1f", sum.apply(measure)));
    if (iceberg) {
      System.out.printf(
          Locale.ROOT,
          "iceberg / local %.2f, deleted / local %.2f%n",
          sum.apply(Measure.ICEBERG_MS) / sum.apply(Measure.LOCAL_MS),
          sum.apply(Measure.DELETED_MS) / sum.apply(Measure.LOCAL_MS));
    } else {
      System.out.printf(
          Locale.ROOT,
          "cached / local %.2f, cold / httpfs %.2f, far / httpfs %.2f, read / needed %.2f%n",
          sum.apply(Measure.CACHED_MS) / sum.apply(Measure.LOCAL_MS),
          sum.apply(Measure.COLD_MS) / sum.apply(Measure.HTTPFS_MS),
          sum.apply(Measure.FAR_MS) / sum.apply(Measure.FAR_HTTPFS_MS),
          sum.apply(Measure.READ_MB) / sum.apply(Measure.NEEDED_MB));
    }
    if (json != null) {
      JsonFile.write(json, new ObjectMapper().valueToTree(table));
    }
    return 0;
  }

  private static List<Integer> numbers(int count) {
    return IntStream.rangeClosed(1, count).boxed().toList();
  }

  private Map<Measure, Double> medians(Round benchmark, String sql) throws IOException {
    Map<Measure, List<Double>> all = new EnumMap<>(Measure.class);
    for (int run = 0; run < runs; run++) {
      benchmark
          .run(sql)
          .forEach(
              (measure, value) -> all.computeIfAbsent(measure, _ -> new ArrayList<>()).add(value));
    }
    Map<Measure, Double> medians = new EnumMap<>(Measure.class);
    all.forEach((measure, values) -> medians.put(measure, Figures.median(values)));
    return medians;
  }

  private void print(String title, Function<Measure, String> cell) {
    System.out.printf("%-4s", title);
    for (Measure measure :
        iceberg
            ? EnumSet.of(Measure.LOCAL_MS, Measure.ICEBERG_MS, Measure.DELETED_MS)
            : EnumSet.range(Measure.LOCAL_MS, Measure.HTTPFS_MB)) {
      System.out.printf("%" + (measure.name().length() + 2) + "s", cell.apply(measure));
    }
    System.out.println();
  }
}
