package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.PartitionedWrite;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.TaskSql.LocalFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a plan stage by stage, task by task, as executors do. */
final class StageRunner {
  private final Database executor;
  private final Path directory;
  private final boolean partitionBy;

  /** By stage and task: its files by partition, or under {@link #MIXED}. */
  private final Map<Integer, List<Map<Integer, List<String>>>> outputs = new HashMap<>();

  private static final int MIXED = -1;

  /**
   * @param directory empty
   * @param partitionBy whether a task writes a file per partition, or one file that readers filter
   */
  StageRunner(Database executor, Path directory, boolean partitionBy) {
    this.executor = executor;
    this.directory = directory;
    this.partitionBy = partitionBy;
  }

  /** Returns the rows of the answer. The database has its own optimizers again afterwards. */
  List<List<String>> run(QueryPlan plan) throws SQLException, IOException {
    String own = executor.column("SELECT current_setting('disabled_optimizers')").getFirst();
    executor.execute(EngineSettings.optimizers());
    try {
      return runStages(plan);
    } finally {
      executor.execute("SET disabled_optimizers = '" + own + "'");
    }
  }

  private List<List<String>> runStages(QueryPlan plan) throws SQLException, IOException {
    QueryPlan received = StagePlanCodec.decodeQuery(StagePlanCodec.encode(plan));
    List<List<String>> answer = new ArrayList<>();
    var copies =
        new Copies(new CopyCache(directory.resolve("copies"), Long.MAX_VALUE, ObjectStores.none()));
    for (StagePlan stage : received.stages()) {
      for (String statement : stage.prelude()) {
        executor.execute(statement);
      }
      checkWidths(received, stage);
      for (int task = 0; task < stage.tasks(); task++) {
        String select =
            TaskSql.select(
                stage,
                task,
                inputs(stage, task),
                FilePlaces.IN_PLACE.withLeading(stage, task, copies));
        if (task == 0) {
          checkTypes(received, stage, select);
        }
        switch (stage.output()) {
          case StageOutput.Result _ -> answer.addAll(executor.rows(select));
          case StageOutput.Shuffle shuffle -> write(stage, task, shuffle, select);
          case StageOutput.Write _, StageOutput.Publish _ ->
              throw new IllegalArgumentException("it writes: " + stage);
        }
      }
    }
    return answer;
  }

  /** Few rows may give the right answer although two stages divide them differently. */
  static void checkWidths(QueryPlan plan, StagePlan stage) {
    for (StageInput input : stage.inputs()) {
      if (input instanceof StageInput.Scan scan) {
        assertThat(scan.splits()).hasSize(stage.tasks());
      } else if (input instanceof StageInput.Exchange exchange) {
        StagePlan producer = plan.stages().get(exchange.stage());
        if (exchange.kind() == EdgeKind.SAME) {
          assertThat(producer.tasks()).isEqualTo(stage.tasks());
        } else if (producer.output()
            instanceof StageOutput.Shuffle(var _, Partitioning.ByExpression by)) {
          assertThat(by.partitions()).isEqualTo(stage.tasks());
          assertThat(by.expression()).isEqualTo(exchange.partition());
        }
      }
    }
  }

  /** Equal values of other types look the same, but have other hashes, and clients refuse them. */
  private void checkTypes(QueryPlan plan, StagePlan stage, String select) throws SQLException {
    List<String> planned =
        plan.stages().stream()
            .flatMap(reader -> reader.inputs().stream())
            .flatMap(input ->
                input instanceof StageInput.Exchange exchange && exchange.stage() == stage.id()
                    ? Stream.of(exchange.types())
                    : Stream.empty())
            .findFirst()
            .orElse(plan.columns().stream().map(ResultColumn::clientType).toList());
    String nulls =
        planned.stream()
            .map(type -> type.equals("NULL") ? type : "NULL::" + type)
            .collect(Collectors.joining(", ", "SELECT ", ""));
    assertThat(types(select)).as(select).isEqualTo(types(nulls));
  }

  private List<String> types(String select) throws SQLException {
    return executor.rows("DESCRIBE " + select).stream().map(column -> column.get(1)).toList();
  }

  private Map<Integer, List<LocalFile>> inputs(StagePlan stage, int task) {
    Map<Integer, List<LocalFile>> inputs = new HashMap<>();
    for (StageInput input : stage.inputs()) {
      if (input instanceof StageInput.Exchange exchange) {
        List<LocalFile> files = new ArrayList<>();
        List<Map<Integer, List<String>>> produced =
            outputs.getOrDefault(exchange.stage(), List.of());
        for (int producer = 0; producer < produced.size(); producer++) {
          if (exchange.kind() == EdgeKind.SAME && producer != task) {
            continue;
          }
          produced
              .get(producer)
              .forEach((partition, paths) -> {
                boolean wanted =
                    exchange.kind() != EdgeKind.HASH || partition == MIXED || partition == task;
                if (wanted) {
                  paths.forEach(path -> files.add(new LocalFile(path, partition == MIXED)));
                }
              });
        }
        inputs.put(exchange.stage(), files);
      }
    }
    return inputs;
  }

  private void write(StagePlan stage, int task, StageOutput.Shuffle shuffle, String select)
      throws SQLException, IOException {
    Path target = directory.resolve("s" + stage.id() + "_t" + task);
    Map<Integer, List<String>> files = new HashMap<>();
    if (partitionBy && shuffle.partitioning() instanceof Partitioning.ByExpression expression) {
      executor.execute(TaskSql.copyPartitioned(shuffle, expression, select, target.toString()));
      var write = new PartitionedWrite(expression.partitions());
      IntStream.range(0, write.partitions()).forEach(partition -> files.put(partition, List.of()));
      for (String below : Files.isDirectory(target) ? list(target) : List.<String>of()) {
        List<String> written = list(Path.of(below));
        files.put(write.partitionOf(Path.of(written.getFirst())), written);
      }
    } else {
      Path file = target.resolveSibling(target.getFileName() + ".parquet");
      executor.execute(TaskSql.copyToFile(shuffle, select, file.toString()));
      files.put(MIXED, List.of(file.toString()));
    }
    outputs.computeIfAbsent(stage.id(), _ -> new ArrayList<>(Collections.emptyList())).add(files);
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.map(Path::toString).sorted().toList();
    }
  }
}
