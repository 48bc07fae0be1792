package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.stage.PositionFilters;
import io.mangonel.planner.stage.StageInput.RowGroups;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Names the row groups of the ranges that consist of whole ones. DuckDB tests a row's number for
 * each row, which doubles the time of a narrow scan. That of its row group takes half as long.
 */
public final class GroupRanges {
  private GroupRanges() {}

  /** Returns whether the ranges of a table can be read by their row groups. */
  static boolean arePossible(TableSource table) {
    return !table.hasStoredColumn(PositionFilters.GROUP_NUMBER);
  }

  /** Returns the same scan, whose ranges have their row groups. */
  public static Scan in(Scan scan, TableSource table) {
    if (!scan.hasRanges() || !arePossible(table)) {
      return scan;
    }
    Map<String, Map<Long, Integer>> numbers = new HashMap<>();
    for (SourceFile file : table.files()) {
      // A footer that only DuckDB understands counts as one row group, whatever it has.
      if (file.rowGroups().size() > 1) {
        numbers.put(file.path(), byFirstRow(file.rowGroups()));
      }
    }
    return scan.withRanges((path, range) -> named(range, numbers.getOrDefault(path, Map.of())));
  }

  private static RowRange named(RowRange range, Map<Long, Integer> byFirstRow) {
    Integer first = byFirstRow.get(range.first());
    Integer next =
        byFirstRow.get(range.last() == RowRange.NO_END ? RowRange.NO_END : range.last() + 1);
    return first == null || next == null || next <= first
        ? range
        : new RowRange(
            range.first(),
            range.last(),
            new RowGroups(first, next - 1, next.equals(byFirstRow.get(RowRange.NO_END))));
  }

  /** The end of the file begins a further group. */
  private static Map<Long, Integer> byFirstRow(List<Long> rowGroups) {
    Map<Long, Integer> numbers = new HashMap<>();
    long row = 0;
    for (int group = 0; group < rowGroups.size(); group++) {
      numbers.put(row, group);
      row += rowGroups.get(group);
    }
    numbers.put(row, rowGroups.size());
    numbers.put(RowRange.NO_END, rowGroups.size());
    return numbers;
  }
}
