package io.mangonel.planner.table;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import java.util.List;

/**
 * One version of a table, as one statement may read it. Its methods throw {@link TableException}.
 */
public interface TableSnapshot {
  /**
   * @param rows of the files, with the deleted ones
   * @param pruned whether the table has more files
   */
  record Listing(List<FilePin> files, double rows, boolean pruned, TableRead read) {}

  /** Returns a text that is equal only for snapshots with the same columns and files. */
  String identity();

  List<TableField> fields();

  /** Returns the number of rows that the metadata tells, with the deleted ones. */
  double rows();

  /**
   * Lists the files that may have rows for a filter, and stops at {@code filesMax}. It opens none.
   */
  Listing list(RowFilter filter, int filesMax);

  TableStorage storage();
}
