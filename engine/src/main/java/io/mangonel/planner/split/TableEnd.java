package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The row groups in which the footers expect the largest keys. It is only an estimate.
 *
 * @param bound those keys should be at least this one, in the unit of {@link KeyBounds}
 * @param rows of all row groups that may have such keys
 * @param allRows of all row groups that the scan's filters leave
 */
public record TableEnd(long bound, double rows, double allRows) {
  private record Group(KeyBounds keys, long rows) {}

  /**
   * Returns nothing unless all files are sorted by the column, or nearly.
   *
   * @param scan the table's scan, with its filters
   */
  public static Optional<TableEnd> of(
      TableSource table, Relation scan, String column, long needed) {
    var filter = new RowGroupFilter(scan);
    List<Group> groups = new ArrayList<>();
    for (SourceFile file : table.files()) {
      List<KeyBounds> keys = file.keys().get(column);
      if (keys == null) {
        return Optional.empty();
      }
      for (int i = 0; i < keys.size(); i++) {
        if (!keys.get(i).isAllNull() && filter.reads(table.name(), file, i)) {
          groups.add(new Group(keys.get(i), file.rowGroups().get(i)));
        }
      }
    }
    groups.sort(Comparator.comparingLong((Group group) -> group.keys.smallest()).reversed());
    long found = 0;
    // A filter may leave any part of the first row group.
    for (int i = scan.isWholeTable() ? 0 : 1; i < groups.size(); i++) {
      found += groups.get(i).rows - groups.get(i).keys.nulls();
      if (found >= needed) {
        return Optional.of(from(groups.get(i).keys.smallest(), groups));
      }
    }
    return Optional.empty();
  }

  private static TableEnd from(long bound, List<Group> groups) {
    return new TableEnd(
        bound,
        groups.stream()
            .filter(group -> group.keys.largest() >= bound)
            .mapToDouble(Group::rows)
            .sum(),
        groups.stream().mapToDouble(Group::rows).sum());
  }
}
