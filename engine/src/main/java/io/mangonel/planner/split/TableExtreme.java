package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * The least or greatest value of a column, by the footers and partitions. It is only an estimate.
 *
 * @param value in the unit of {@link KeyBounds}
 * @param share of the table's bytes in the row groups that may have it
 */
public record TableExtreme(long value, double share) {
  private record Group(KeyBounds bounds, double bytes) {}

  /** Returns nothing unless all files have bounds, and some value. */
  public static Optional<TableExtreme> of(TableSource table, String column, boolean greatest) {
    List<Group> groups = new ArrayList<>();
    for (SourceFile file : table.files()) {
      int count = Math.max(1, file.rowGroups().size());
      for (int i = 0; i < count; i++) {
        KeyBounds bounds = file.boundsOf(column, i);
        if (bounds == null) {
          return Optional.empty();
        }
        groups.add(new Group(bounds, (double) file.bytes() / count));
      }
    }
    double all = groups.stream().mapToDouble(Group::bytes).sum();
    groups.removeIf(group -> group.bounds.isAllNull());
    LongSummaryStatistics ends =
        groups.stream().mapToLong(group -> end(group, greatest)).summaryStatistics();
    long value = greatest ? ends.getMax() : ends.getMin();
    double bytes =
        groups.stream()
            .filter(group -> end(group, greatest) == value)
            .mapToDouble(Group::bytes)
            .sum();
    return groups.isEmpty()
        ? Optional.empty()
        : Optional.of(new TableExtreme(value, bytes / Math.max(1, all)));
  }

  private static long end(Group group, boolean greatest) {
    return greatest ? group.bounds.largest() : group.bounds.smallest();
  }
}
