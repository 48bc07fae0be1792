package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.distribute.StageWidths.Width;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.stage.PartitionedWrite;
import java.util.stream.Stream;

/**
 * The stages that pass the rows of a table on to a shuffle, and hold few of them at a time. They
 * need none of the further tasks that {@link TaskRounds} gives a plan, each of which would add a
 * file for every partition.
 *
 * @param tasks the number for which the plan was cut
 */
record StreamingWriters(
    DistributeRequest request, Exchanges exchanges, Colocation colocation, int tasks) {
  /** This bounds the footers that a writer holds, and the work that is lost with it. */
  private static final int PARTITIONS_PER_WRITER_MAX = 8;

  /** Returns the tasks of all stages, the last one included. */
  StageWidths widths() {
    Stream<Integer> all =
        Stream.concat(exchanges.drafts().stream().map(this::of), Stream.of(tasks));
    return new StageWidths(tasks, all.map(writers -> new Width(writers, tasks)).toList());
  }

  /** Returns how many tasks a stage has. */
  int of(StageDraft stage) {
    if (!stage.rows().isPartitioned()) {
      return 1;
    }
    int slots = request.slots();
    if (tasks <= slots || !streams(stage)) {
      return tasks;
    }
    int needed =
        Math.max(
            Math.ceilDiv(tasks, PARTITIONS_PER_WRITER_MAX), QueryDistributor.tasksToFetch(request));
    return Math.min(tasks, slots * Math.ceilDiv(needed, slots));
  }

  /** Returns whether a stage is one of them, and what it holds fits into a task. */
  boolean streams(StageDraft stage) {
    CostModel cost = request.cost(tasks);
    Estimate output = stage.rows().estimate();
    double heldRows =
        (double)
            new PartitionedWrite(tasks).heldRows(request.taskMemoryBytes(), stage.rows().width());
    return stage.kind() == EdgeKind.HASH
        && stage.readings().stream().noneMatch(reading -> reading.kind() == EdgeKind.SAME)
        && cost.writesFileForEachPartition()
        && !request.hasRunOutOfMemory()
        && cost.holds(output.withRows(Math.min(output.rows(), heldRows)))
        && passesRowsOn(stage.rows().relation());
  }

  /** Behind a join, an executor of several threads may hold all rows. */
  private boolean passesRowsOn(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> isPlainPart(scan.table());
      case Relation.Filter _, Relation.Project _ -> passesRowsOn(relation.inputs().getFirst());
      default -> false;
    };
  }

  /** Deleted rows may be removed by a join. Ranges of a key are made for one number of tasks. */
  private boolean isPlainPart(String table) {
    TableSource source = request.tables().sources().get(table);
    return source != null && !source.mayHaveDeletes() && colocation.of(table).isEmpty();
  }
}
