package io.mangonel.files.look;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The frame of a table whose rows show it. It decides for the files beside it that have the same
 * header but too few values to tell, such as the export of a day without rows.
 *
 * @param units the row of units, or null
 */
record TableModel(
    TableTop top, List<String> header, @Nullable List<String> units, List<List<String>> footer) {
  /** Returns the top of another file's rows, or {@code own} if they lack this header. */
  TableTop topOf(List<List<String>> rows, TableTop own) {
    int start = rows.get(own.start()).equals(header) ? own.start() : top.start();
    if (start >= rows.size() || !rows.get(start).equals(header)) {
      return own;
    }
    boolean sameUnits = start + 1 < rows.size() && rows.get(start + 1).equals(units);
    return new TableTop(start, top.names(), sameUnits || (start == own.start() && own.units()));
  }

  /** Returns whether all rows below a header are no more than this table's footer. */
  boolean isFooter(List<List<String>> rows) {
    return !rows.isEmpty()
        && rows.size() <= footer.size()
        && rows.stream().allMatch(row -> footer.stream().anyMatch(own -> isLike(own, row)));
  }

  private static boolean isLike(List<String> own, List<String> row) {
    return texts(own).equals(texts(row)) || (TableBottom.isNote(own) && TableBottom.isNote(row));
  }

  /** Returns the words of a row in their places, without its numbers. */
  private static List<String> texts(List<String> row) {
    return row.stream().map(cell -> CellKind.of(cell) == CellKind.TEXT ? cell : "").toList();
  }
}
