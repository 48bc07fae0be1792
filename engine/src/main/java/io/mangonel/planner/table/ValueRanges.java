package io.mangonel.planner.table;

import io.mangonel.planner.stage.TableField;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Joins the bounds that a table's metadata has for each file. They serve only for estimates. */
public final class ValueRanges {
  private static final Set<String> COUNTABLE =
      Set.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "DATE");

  private final Map<String, LongSummaryStatistics> ranges = new HashMap<>();

  public ValueRanges(List<TableField> columns) {
    columns.forEach(column -> ranges.put(column.name(), new LongSummaryStatistics()));
  }

  /** Returns whether a column's bounds limit the number of its values. */
  public static boolean isCountable(TableField column) {
    return COUNTABLE.contains(column.type());
  }

  /** Adds a file that has values in a column. If it lacks a bound, the column has no range. */
  public void add(TableField column, @Nullable Object low, @Nullable Object high) {
    LongSummaryStatistics range = ranges.get(column.name());
    if (range != null && low instanceof Number smallest && high instanceof Number largest) {
      range.accept(smallest.longValue());
      range.accept(largest.longValue());
    } else {
      ranges.remove(column.name());
    }
  }

  /** Returns how many distinct values fit into the range of each column that has one. */
  public Map<String, Double> distinctMax() {
    Map<String, Double> counts = new HashMap<>();
    ranges.forEach(
        (column, range) ->
            counts.put(column, Math.max(1, (double) range.getMax() - (double) range.getMin() + 1)));
    return counts;
  }
}
