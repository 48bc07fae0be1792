package io.mangonel.planner.distribute;

import com.google.common.primitives.Longs;
import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A statement that asks for a page of unfiltered Parquet files by {@code OFFSET}. The footers tell
 * where its rows are, so one task reads them and none of those ahead.
 *
 * @param unlimited the statement without its limit and offset
 * @param slices exactly the rows of the page, in their order
 */
record TablePage(Relation unlimited, TableSource table, List<FileSlice> slices, long rows) {
  static Optional<TablePage> of(DistributeRequest request) {
    if (request.joinMode() != JoinMode.AUTO
        || request.hasRunOutOfMemory()
        || !(request.relation().unprojected() instanceof Relation.Limit limit)
        || limit.offset() == null
        || !limit.input().isWholeTable()) {
      return Optional.empty();
    }
    TableSource table = request.tables().sources().get(limit.scans().getFirst().table());
    Long first = Longs.tryParse(limit.offset());
    OptionalLong end = limit.limit() == null ? OptionalLong.of(Long.MAX_VALUE) : limit.needed();
    if (table == null || !hasKnownRows(table) || first == null || first <= 0 || end.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        between(
            Inputs.underProjections(request.relation(), limit.input()),
            table,
            first,
            end.getAsLong()));
  }

  /**
   * The footers of a snapshot's files do not know its deletes. A file whose footer only DuckDB can
   * parse counts as one row if it is empty.
   */
  static boolean hasKnownRows(TableSource table) {
    return table.function().equals(TaskSql.READ_PARQUET)
        && table.table() == null
        && ScanSplits.parts(table) > 1
        && table.files().stream()
            .map(TableSource.SourceFile::rowGroups)
            .noneMatch(groups -> groups.isEmpty() || groups.equals(List.of(1L)));
  }

  private static TablePage between(Relation unlimited, TableSource table, long first, long end) {
    List<FileSlice> slices = new ArrayList<>();
    long rows = 0;
    long ahead = 0;
    for (TableSource.SourceFile file : table.files()) {
      long inFile = file.rowGroups().stream().mapToLong(Long::longValue).sum();
      long from = Math.max(0, first - ahead);
      long to = Math.min(inFile, end - ahead);
      if (from < to) {
        slices.add(
            new FileSlice(file.path(), to - from == inFile ? null : new RowRange(from, to - 1)));
        rows += to - from;
      }
      ahead += inFile;
    }
    return new TablePage(unlimited, table, slices, rows);
  }

  /** Returns whether it is quick enough for a lane. */
  boolean isSmall() {
    double allNs =
        CostModel.scan(table, unlimited.scans().getFirst())
            + CostModel.fetch(table, ScanDemands.fetchedBytes(unlimited, table));
    return allNs * share() + (double) rows * CallCost.ofAll(unlimited)
        < CostModel.ONE_STAGE_BELOW_MS * 1e6;
  }

  /** Returns whether its task has no more to do than each of so many that divide the table. */
  boolean suitsOneOf(int tasks) {
    return isSmall() || share() * tasks <= 1;
  }

  private double share() {
    return (double) rows / Math.max(1, table.statistics().rows());
  }
}
