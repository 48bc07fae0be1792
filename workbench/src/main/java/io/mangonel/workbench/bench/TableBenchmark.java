package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.ir.Sql;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.workbench.bench.LakeBenchmark.Measure;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.ContestCluster;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.contest.Resources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Runs a query over Parquet files, over Iceberg tables of these files, and over those tables with
 * deletes.
 */
final class TableBenchmark {
  private final long limitMs;
  private final PlainDuckDb plain;
  private final Map<Measure, ClusterClient> clients = new EnumMap<>(Measure.class);
  private final Map<List<String>, ContestAnswer> expected = new HashMap<>();

  /** The order changes with each run, so that none always finds the processor's caches filled. */
  private final List<Measure> order =
      new ArrayList<>(List.of(Measure.LOCAL_MS, Measure.ICEBERG_MS, Measure.DELETED_MS));

  TableBenchmark(TpchData data, ClusterOptions options, Resources resources) throws IOException {
    limitMs = options.timeLimitMs();
    Path work = resources.directory();
    Path tables = Files.createDirectories(work.resolve("iceberg")).toAbsolutePath();
    int executors = options.executors();
    plain = resources.add(PlainDuckDb.open(executors, options.memoryMb(), work.resolve("spill")));
    var cluster =
        ContestCluster.start(
            new ContestCluster.Setup(
                    "tables", work, tables, executors, 1, options.memoryMb() / executors)
                .withDecoding(false),
            resources);
    for (Measure measure : order) {
      clients.put(measure, resources.add(cluster.connect(measure.name(), Map.of())));
    }
    plain.execute("CREATE SCHEMA remaining");
    for (String table : TpchGenerator.TABLES) {
      Path directory = tables.resolve(table);
      IcebergTpch.write(table, data.directory().resolve(table), directory);
      String files = Sql.literal(directory + "/data/*.parquet");
      plain.execute("CREATE VIEW %s AS FROM %s".formatted(table, files));
      plain.execute(
          "CREATE VIEW remaining.%s AS FROM %s WHERE NOT (%s)"
              .formatted(table, files, IcebergTpch.isDeleted(table)));
      String view = "CREATE TEMP VIEW " + table + " AS FROM ";
      String scan = "iceberg_scan(" + Sql.literal(directory.toString());
      answer(Measure.LOCAL_MS, view + files);
      answer(Measure.ICEBERG_MS, view + scan + ", ref = 'whole')");
      answer(Measure.DELETED_MS, view + scan + ")");
    }
  }

  /** Runs the query once in every way, and compares the answers with plain DuckDB's. */
  Map<Measure, Double> run(String sql) {
    Map<Measure, Double> figures = new EnumMap<>(Measure.class);
    Collections.rotate(order, 1);
    for (Measure measure : order) {
      String schema = measure == Measure.DELETED_MS ? "remaining" : "main";
      ContestAnswer right =
          expected.computeIfAbsent(
              List.of(schema, sql),
              _ -> {
                plain.execute("USE " + schema);
                return Outcome.expectAnswer(plain, sql, limitMs).answer();
              });
      Outcome.Answered answered = answer(measure, sql);
      Optional<String> difference = answered.answer().differenceTo(right);
      if (difference.isPresent()) {
        throw CommandFailure.failed("the answer is wrong: " + difference.get());
      }
      figures.put(measure, answered.ms());
    }
    return figures;
  }

  private Outcome.Answered answer(Measure measure, String sql) {
    return Outcome.expectAnswer(Objects.requireNonNull(clients.get(measure)), sql, limitMs);
  }
}
