package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.stage.StageOutput;
import java.util.List;

/**
 * A bound, pruned statement and where it is to run.
 *
 * @param columnNames the names of the result's columns, whose types are the relation's
 * @param prelude statements that every task's connection runs first: session settings
 * @param slots task slots of all executors together, at least 1
 * @param oneStageBelowMs a statement whose scans are estimated below this much CPU time runs as one
 *     stage in mode {@link JoinMode#AUTO}; 0 distributes all
 * @param root the output of the last stage, a {@link StageOutput.Result} or a {@link
 *     StageOutput.Write}
 * @param partsFromRows an answer estimated at this many rows is made in several parts; infinite for
 *     none
 * @param taskMemoryBytes what a task can hold before it spills; with 0, each stage gets as many
 *     tasks as there are slots, even if the tables have fewer parts
 */
public record DistributeRequest(
    Relation relation,
    List<String> columnNames,
    Tables tables,
    List<String> prelude,
    int slots,
    JoinMode joinMode,
    double oneStageBelowMs,
    StageOutput root,
    double partsFromRows,
    double taskMemoryBytes) {
  /** A smaller answer is there soon enough as a whole. */
  public static final double PARTS_FROM_ROWS = 400_000;

  /** A row with more bytes counts as several rows. */
  private static final double ROW_BYTES = 84;

  /** A statement whose rows are its answer. */
  public DistributeRequest(
      Relation relation,
      List<String> columnNames,
      Tables tables,
      List<String> prelude,
      int slots,
      JoinMode joinMode,
      double oneStageBelowMs) {
    this(
        relation,
        columnNames,
        tables,
        prelude,
        slots,
        joinMode,
        oneStageBelowMs,
        new StageOutput.Result(),
        PARTS_FROM_ROWS,
        Double.POSITIVE_INFINITY);
  }

  /** Returns the request for another form of its statement. */
  DistributeRequest of(Relation other) {
    return with(other, joinMode, oneStageBelowMs, taskMemoryBytes);
  }

  DistributeRequest in(JoinMode mode) {
    return with(relation, mode, oneStageBelowMs, taskMemoryBytes);
  }

  /**
   * Returns the request by which one task with the memory of all slots is estimated. It saves no
   * stages, because work that moves to its reader loses the estimates of its operators.
   */
  DistributeRequest withAllMemory() {
    return with(relation, joinMode, 0, taskMemoryBytes * slots);
  }

  /** Returns the request for a part of the cluster. */
  DistributeRequest onSlots(int fewer) {
    return new DistributeRequest(
        relation,
        columnNames,
        tables,
        prelude,
        fewer,
        joinMode,
        oneStageBelowMs,
        root,
        partsFromRows,
        taskMemoryBytes);
  }

  private DistributeRequest with(Relation rows, JoinMode mode, double belowMs, double memoryBytes) {
    return new DistributeRequest(
        rows, columnNames, tables, prelude, slots, mode, belowMs, root, partsFromRows, memoryBytes);
  }

  /**
   * Returns whether an earlier plan has run out of memory, so that no estimate is trusted to fit.
   */
  boolean hasRunOutOfMemory() {
    return taskMemoryBytes == 0;
  }

  /** Returns whether stages would bring no further threads, however large the scans are. */
  boolean hasOneExecutor() {
    return Double.isInfinite(oneStageBelowMs);
  }

  /** Returns into how many parts the largest table can be divided. */
  int largestParts() {
    int parts = 1;
    for (Relation.Scan scan : relation.scans()) {
      TableSource source = tables.sources().get(scan.table());
      if (source != null) {
        parts = Math.max(parts, ScanSplits.parts(source));
      }
    }
    return parts;
  }

  /** Returns the rows of the largest table that a part of the statement reads. */
  double largestRows(Relation part) {
    return part.scans().stream()
        .map(scan -> tables.sources().get(scan.table()))
        .mapToDouble(source -> source == null ? 0 : source.statistics().rows())
        .max()
        .orElse(0);
  }

  /** Returns whether a sample has shown the values of all columns that the statement reads. */
  boolean isSampled() {
    return relation.scans().stream()
        .allMatch(scan -> {
          TableSource source = tables.sources().get(scan.table());
          return source != null
              && scan.columns().stream()
                  .allMatch(
                      name -> name == null || source.statistics().columns().containsKey(name));
        });
  }

  CostModel cost(int tasks) {
    return new CostModel(tasks, taskMemoryBytes);
  }

  /** Whether cheap work stays in the stage that reads it. */
  boolean savesStages() {
    return joinMode == JoinMode.AUTO && oneStageBelowMs > 0;
  }

  /** Whether an answer of this many rows is to be made in parts. */
  boolean wantsParts(double rows, double rowBytes) {
    return root instanceof StageOutput.Result
        && Double.isFinite(partsFromRows)
        && rows * Math.max(1, rowBytes / ROW_BYTES) >= partsFromRows;
  }

  /** Whether each task may keep the rows it has, as files of a directory or as a part. */
  boolean mayStayApart(Estimate rows, int tasks) {
    double rowBytes =
        rows.columns().stream().mapToDouble(TableSource.ColumnStatistics::bytes).sum();
    return (root instanceof StageOutput.Write write && write.target().directory())
        || (wantsParts(rows.rows(), rowBytes) && tasks <= AnswerCut.PARTS_MAX);
  }

  public DistributeRequest {
    columnNames = List.copyOf(columnNames);
    prelude = List.copyOf(prelude);
    if (slots < 1) {
      throw new IllegalArgumentException("no slots");
    }
    if (columnNames.size() != relation.types().size()) {
      throw new IllegalArgumentException(
          columnNames.size() + " names for " + relation.types().size() + " columns");
    }
  }
}
