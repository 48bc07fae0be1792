package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.TaskSql;
import java.util.List;
import java.util.Optional;

/**
 * Gives the files of a table to the tasks in turn. A filter on a clustered column keeps
 * neighbouring files, and without bounds nobody knows which. In runs of files, they would all be
 * one task's.
 */
public final class DealtFiles {
  /** With fewer, the usual division cuts files or is no less even. */
  private static final int FILES_PER_TASK_MIN = 4;

  private DealtFiles() {}

  /** Returns nothing unless the stage has such a filter. Its rows lose the order of the files. */
  public static Optional<List<List<FileSlice>>> of(TableSource table, Relation stage, int tasks) {
    // A snapshot lists only the files that its filters may need.
    if (tasks == 1
        || table.table() != null
        || !table.function().equals(TaskSql.READ_PARQUET)
        || ScanSplits.isIndivisible(table)
        || !stage.has(rows -> filtersWithoutBounds(rows, table))) {
      return Optional.empty();
    }
    double all = table.files().stream().mapToDouble(SourceFile::bytes).sum();
    return table.files().stream().allMatch(file -> file.bytes() <= all / tasks / FILES_PER_TASK_MIN)
        ? Optional.of(ScanSplits.dealt(table, tasks))
        : Optional.empty();
  }

  private static boolean filtersWithoutBounds(Relation rows, TableSource table) {
    if (!(rows.unfiltered() instanceof Relation.Scan scan) || !scan.table().equals(table.name())) {
      return false;
    }
    List<Expression> conditions =
        rows instanceof Relation.Filter filter ? filter.conditions() : scan.filters();
    return conditions.stream()
        .filter(condition -> !isBounded(condition, scan, table))
        .flatMap(condition -> Columns.read(condition).stream())
        .map(scan.columns()::get)
        .anyMatch(column -> column != null && table.isClusteredBy(column));
  }

  private static boolean isBounded(Expression condition, Relation.Scan scan, TableSource table) {
    return KeptKeys.of(condition, scan)
        .anyMatch(
            kept ->
                table.files().stream()
                    .anyMatch(
                        file ->
                            !file.rowGroups().isEmpty()
                                && file.boundsOf(kept.column(), 0) != null));
  }
}
