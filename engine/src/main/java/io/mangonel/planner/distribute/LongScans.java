package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.Cardinality.Trust;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.distribute.QueryDistributor.Distributed;
import io.mangonel.planner.distribute.StageWidths.Width;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScannedRows;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Cuts the tasks of a long scan into pieces, if that adds little work. A quick executor then takes
 * over from a slow one, other jobs get slots in between, and less is lost with a running task.
 */
record LongScans(DistributeRequest request, Distributed cut, StageWidths widths) {
  /** These are few, because each division of a table may get its own decoded tables. */
  private static final List<Integer> PIECES = List.of(64, 8);

  /** Pieces may add this share to a task, which is lost if all executors are equally quick. */
  private static final double ADDED_SHARE_MAX = 0.03;

  /** In a wider stage, the scheduler does not keep the pieces of a task on one executor. */
  private static final int TASKS_MAX = 1_024;

  /** The stored job names each file that a task writes, and each of a table that it reads whole. */
  private static final int NAMED_FILES_MAX = 5_000;

  /** DuckDB may compute these from the footers, if there are no groups. */
  private static final Set<String> FROM_FOOTERS = Set.of("min", "max", "count", "count_star");

  /**
   * Returns into how many pieces each task of a stage should be cut, or 1.
   *
   * @param earlier the stages ahead of it
   */
  int pieces(StageDraft draft, List<StagePlan> earlier) {
    Width width = widths.of(draft.id());
    StageShape stage = StageShape.of(draft, cut.exchanges(), cut.colocation());
    if (!trustsEstimates(draft) || width.tasks() < request.slots() || !isFreeScan(draft, stage)) {
      return 1;
    }
    List<Step> steps = steps(draft.rows());
    int readers = stage.writesByHash() ? width.partitions() : 1;
    int written = request.cost(readers).writesFileForEachPartition() ? readers : 1;
    int files = files(stage);
    int named = written + files - stage.divided().getFirst().fileCount();
    double taskNs = sureNs(stage, steps) / width.tasks();
    double pieceNs =
        request.cost(width.tasks()).furtherRound(files, written)
            + repeatedNs(stage, earlier)
            + steps.stream().mapToDouble(this::rebuiltNs).sum()
            + steps.stream().mapToDouble(Step::regrownNs).sum() / readers;
    return PIECES.stream()
        .filter(pieces -> pieces * width.tasks() <= Math.min(TASKS_MAX, NAMED_FILES_MAX / named))
        .filter(pieces -> (pieces - 1) * pieceNs <= taskNs * ADDED_SHARE_MAX)
        .findFirst()
        .orElse(1);
  }

  /** The rows of a join may be a mere bound, which would make a short stage seem long. */
  private boolean trustsEstimates(StageDraft draft) {
    boolean bounded = cut.work().trust() == Trust.BOUNDED && draft.rows().relation().joins() > 0;
    return !bounded
        && request.savesStages()
        && !request.hasRunOutOfMemory()
        && !cut.exchanges().hasUnboundedRows();
  }

  /**
   * Returns whether the stage divides one table, and nothing depends on the number of its tasks.
   * Each piece of a table with deletes would work them out again.
   */
  private static boolean isFreeScan(StageDraft draft, StageShape stage) {
    return draft.rows().isPartitioned()
        && !stage.needsUsualTasks()
        && stage.divided().size() == 1
        && !stage.divided().getFirst().mayHaveDeletes()
        && stage.inputs().stream().noneMatch(ReadOutput::isDivided)
        && draft.readings().stream().noneMatch(reading -> reading.kind() == EdgeKind.SAME);
  }

  /**
   * An operator that the rows of the divided table pass.
   *
   * @param rows what it gives in all tasks together, if that is known
   */
  private record Step(Relation operator, Optional<Estimate> rows) {
    /** Returns the time for the rows that it gives once more if each task has a further piece. */
    double regrownNs() {
      double ns = rows.map(CostModel::sendAgain).orElse(Double.POSITIVE_INFINITY);
      return switch (operator) {
        case Relation.Scan _, Relation.Filter _, Relation.Project _, Relation.Join _ -> 0;
        case Relation.TopN _ -> ns;
        // No estimate knows the size of a histogram.
        case Relation.Aggregate groups
            when groups.types().stream().noneMatch(DataType.MapOf.class::isInstance) ->
            ns * (1 + groups.aggregates().stream().mapToInt(AggregateSplit::sketchValues).sum());
        default -> Double.POSITIVE_INFINITY;
      };
    }

    /** Returns how many rows of a Parquet table it needs. DuckDB may skip the others. */
    double neededRows() {
      if (operator instanceof Relation.Aggregate aggregate) {
        boolean fromFooters =
            aggregate.groups().isEmpty()
                && aggregate.aggregates().stream()
                    .allMatch(call -> FROM_FOOTERS.contains(call.name()));
        return fromFooters ? 0 : Double.POSITIVE_INFINITY;
      }
      return rows.map(Estimate::rows).orElse(Double.POSITIVE_INFINITY);
    }
  }

  /** Returns the operators from the scan of the divided table to the top of its stage. */
  private List<Step> steps(Located stage) {
    List<Step> steps =
        new ArrayList<>(List.of(new Step(stage.relation(), Optional.of(stage.estimate()))));
    while (!(steps.getLast().operator instanceof Relation.Scan)) {
      Step above = steps.getLast();
      Relation input =
          above.operator.inputs().stream().filter(LongScans::readsPart).findFirst().orElseThrow();
      steps.add(
          new Step(
              input,
              above
                  .rows
                  .filter(_ -> above.operator instanceof Relation.Project)
                  .or(() -> cut.exchanges().located(input).map(Located::estimate))));
    }
    return steps.reversed();
  }

  private static boolean readsPart(Relation relation) {
    return !ReplicatedScans.others(relation).isEmpty();
  }

  /** Returns the work that the tasks share out even if DuckDB skips all that it can. */
  private static double sureNs(StageShape stage, List<Step> steps) {
    TableSource table = stage.divided().getFirst();
    double ns = stage.effort().ns() - stage.effort().repeatedNs();
    if (!table.function().equals(TaskSql.READ_PARQUET)) {
      return ns;
    }
    double all = Math.max(1, table.statistics().rows());
    double rows = new ScannedRows(stage.rows().relation()).of(table);
    for (Step step : steps) {
      rows = Math.min(rows, step.neededRows());
      if (step.operator instanceof Relation.Aggregate) {
        break;
      }
    }
    return ns - stage.effort().scansNs() * (1 - rows / all);
  }

  /** Returns what each piece reads again. */
  private static double repeatedNs(StageShape stage, List<StagePlan> earlier) {
    TableSource table = stage.divided().getFirst();
    double bytes = table.files().stream().mapToDouble(TableSource.SourceFile::bytes).sum();
    int writers =
        stage.inputs().stream().mapToInt(input -> earlier.get(input.producer().id()).tasks()).sum();
    return stage.repeatedNs()
        + CostModel.openOutputs(writers)
        + stage.effort().scansNs() * table.leadingWeight() / Math.max(1, bytes);
  }

  /** Returns the time for the hash table of a join's side that each piece scans itself. */
  private double rebuiltNs(Step step) {
    return step.operator.inputs().stream()
        .filter(side -> !readsPart(side) && !side.scans().isEmpty())
        .mapToDouble(side ->
            cut.exchanges()
                .located(side)
                .map(rows -> CostModel.takeAll(rows.estimate()))
                .orElse(Double.POSITIVE_INFINITY))
        .sum();
  }

  private int files(StageShape stage) {
    return stage.rows().relation().scans().stream()
        .map(scan -> request.tables().sources().get(ReplicatedScans.table(scan.table())))
        .filter(Objects::nonNull)
        .mapToInt(TableSource::fileCount)
        .sum();
  }
}
