package io.mangonel.planner.table;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TableSlices;
import io.mangonel.planner.stage.ValueSpan;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One version of a table, as one statement may read it. Its methods throw {@link TableException}.
 */
public interface TableSnapshot {
  /**
   * @param rows of the files, with the deleted ones
   * @param pruned whether the table has more files
   * @param distinctMax see {@link ValueRanges#distinctMax}
   * @param spans see {@link ValueRanges#spans}
   * @param sliced if it is not null, {@code files} is only a sample
   */
  record Listing(
      List<FilePin> files,
      double rows,
      boolean pruned,
      TableRead read,
      Map<String, Double> distinctMax,
      Map<String, Map<String, ValueSpan>> spans,
      PartitionRows partitions,
      @Nullable Sliced sliced) {
    public Map<String, ValueSpan> spansOf(FilePin file) {
      return spans.getOrDefault(file.path(), Map.of());
    }
  }

  /** The slices of manifests, and a pin for each with the size of its data files. */
  record Sliced(List<FilePin> pins, TableSlices slices) {}

  /** Returns a text that is equal only for snapshots with the same columns and files. */
  String identity();

  List<TableField> fields();

  /** Returns the number of rows that the metadata tells, with the deleted ones. */
  double rows();

  /**
   * Lists the files that may have rows for a filter, and stops at {@code filesMax}. It opens none.
   *
   * @param ranged the columns whose ranges are wanted
   */
  Listing list(RowFilter filter, List<TableField> ranged, int filesMax);

  /** As {@link #list}, but gives slices in place of many files, if the format has manifests. */
  default Listing listOrSlice(
      RowFilter filter, List<TableField> ranged, int filesMax, TableCache cache) {
    return list(filter, ranged, filesMax);
  }

  TableStorage storage();
}
