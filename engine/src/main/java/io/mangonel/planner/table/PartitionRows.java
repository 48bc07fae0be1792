package io.mangonel.planner.table;

import io.mangonel.planner.stage.TableField;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a listing, with the rows that the table's metadata counts in each. Only the
 * listing adds to it.
 */
public final class PartitionRows {
  /** More than these count as one partition without values. */
  private static final int PARTITIONS_MAX = 20_000;

  /**
   * @param values of some columns, as texts
   */
  public record Partition(List<@Nullable String> values, long rows) {}

  private final Map<Map<Integer, @Nullable String>, Long> rows = new HashMap<>();
  private boolean merged;
  private boolean counted = true;

  /**
   * Adds a file.
   *
   * @param constants its partition values, by field id
   * @param live its rows that are not deleted; negative if the metadata does not tell
   */
  public void add(Map<Integer, @Nullable String> constants, long live) {
    counted &= live >= 0;
    rows.merge(merged ? Map.of() : constants, Math.max(0, live), Long::sum);
    if (rows.size() > PARTITIONS_MAX) {
      long all = rows.values().stream().mapToLong(Long::longValue).sum();
      rows.clear();
      rows.put(Map.of(), all);
      merged = true;
    }
  }

  /** Returns whether the numbers of rows are exact. */
  public boolean areCounted() {
    return counted;
  }

  public int size() {
    return rows.size();
  }

  /** Returns whether all files are partitioned by a column. */
  public boolean areBy(TableField column) {
    return rows.keySet().stream().allMatch(constants -> constants.containsKey(column.id()));
  }

  /** Returns the partitions by some columns in a fixed order, if all files are partitioned so. */
  public Optional<List<Partition>> by(List<TableField> columns) {
    if (!columns.stream().allMatch(this::areBy)) {
      return Optional.empty();
    }
    Map<List<@Nullable String>, Long> sums = new HashMap<>();
    rows.forEach((constants, count) -> {
      List<@Nullable String> values = new ArrayList<>();
      columns.forEach(column -> values.add(constants.get(column.id())));
      sums.merge(values, count, Long::sum);
    });
    return Optional.of(
        sums.entrySet().stream()
            .map(each -> new Partition(each.getKey(), each.getValue()))
            .sorted(Comparator.comparing(each -> each.values.toString()))
            .toList());
  }
}
