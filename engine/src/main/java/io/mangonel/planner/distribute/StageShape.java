package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What the number of a stage's tasks depends on.
 *
 * @param divided the tables of which each task reads a part
 * @param byRanges whether one of them is divided by the ranges of a key
 */
record StageShape(
    Located rows,
    boolean writesByHash,
    List<ReadOutput> inputs,
    List<TableSource> divided,
    boolean byRanges,
    StageWork.Effort effort) {
  StageShape {
    inputs = List.copyOf(inputs);
    divided = List.copyOf(divided);
  }

  /** Returns the shapes of a plan's stages, in their order. */
  static List<StageShape> all(Exchanges exchanges, Located answer, Colocation colocation) {
    List<StageShape> shapes = new ArrayList<>();
    for (StageDraft draft : exchanges.drafts()) {
      shapes.add(of(draft, exchanges, colocation));
    }
    shapes.add(of(answer, false, exchanges, colocation));
    return List.copyOf(shapes);
  }

  static StageShape of(StageDraft draft, Exchanges exchanges, Colocation colocation) {
    return of(draft.rows(), draft.kind() == EdgeKind.HASH, exchanges, colocation);
  }

  private static StageShape of(
      Located rows, boolean writesByHash, Exchanges exchanges, Colocation colocation) {
    List<String> tables = ReplicatedScans.others(rows.relation());
    return new StageShape(
        rows,
        writesByHash,
        ReadOutput.in(rows.relation(), exchanges.drafts()),
        tables.stream().map(exchanges.tables().sources()::get).filter(Objects::nonNull).toList(),
        tables.stream().anyMatch(table -> colocation.of(table).isPresent()),
        exchanges.effort(rows));
  }

  /** Returns whether it is right only for the number of tasks that the plan was cut for. */
  boolean needsUsualTasks() {
    return byRanges || inputs.stream().anyMatch(ReadOutput::namesTasks);
  }

  /** Returns how many tasks can have rows. */
  int parts() {
    return byRanges || inputs.stream().anyMatch(ReadOutput::isDivided)
        ? Integer.MAX_VALUE
        : divided.stream()
            .mapToInt(table -> Math.max(1, ScanSplits.parts(table)))
            .max()
            .orElse(Integer.MAX_VALUE);
  }

  /** Returns whether its time is known. That of text files and unlisted manifests is a guess. */
  boolean isEstimated() {
    return divided.stream()
        .allMatch(table -> table.function().equals(TaskSql.READ_PARQUET) && table.slices() == null);
  }

  /** Returns the work that each task does in full, however many there are. */
  double repeatedNs() {
    return effort.repeatedNs()
        + divided.stream()
            .mapToDouble(table -> CostModel.footers(table) / Math.max(1, table.fileCount()))
            .sum()
        + inputs.stream()
            .filter(input -> !input.isDivided() && rows.isPartitioned())
            .mapToDouble(input -> CostModel.takeAll(input.estimate()))
            .sum();
  }

  /** Returns the work that its tasks share out. */
  double dividedNs() {
    return effort.ns()
        - effort.repeatedNs()
        + divided.stream()
            .mapToDouble(
                table -> CostModel.fetch(table, ScanDemands.fetchedBytes(rows.relation(), table)))
            .sum()
        + inputs.stream()
            .filter(ReadOutput::isDivided)
            .mapToDouble(input -> CostModel.takeShuffled(input.estimate()))
            .sum();
  }

  /** Returns the memory for the rows that its tasks share out. */
  double heldBytes() {
    return (writesByHash ? CostModel.heldBytes(rows.estimate()) : 0)
        + inputs.stream()
            .filter(ReadOutput::isDivided)
            .mapToDouble(input -> CostModel.heldBytes(input.estimate()))
            .sum();
  }
}
