package io.mangonel.planner.table;

import io.mangonel.planner.stage.TableField;
import java.util.List;

/**
 * A condition that all rows meet which a statement uses of a table. It only ever excludes files.
 */
public sealed interface RowFilter {
  static RowFilter everything() {
    return new All(List.of());
  }

  /** Returns the number of its comparisons. */
  default long checks() {
    return switch (this) {
      case All(var filters) -> filters.stream().mapToLong(RowFilter::checks).sum();
      case Any(var filters) -> filters.stream().mapToLong(RowFilter::checks).sum();
      case Check _ -> 1;
    };
  }

  /** All of these hold. */
  record All(List<RowFilter> filters) implements RowFilter {}

  /** At least one of these holds. */
  record Any(List<RowFilter> filters) implements RowFilter {}

  /**
   * @param path the column, and the fields in it that lead to the value
   * @param value as {@link TableValues#parse} gives it; tests for NULL ignore it
   */
  record Check(List<TableField> path, Kind kind, Object value) implements RowFilter {}

  /** How a column is compared with a value. */
  enum Kind {
    EQUAL,
    NOT_EQUAL,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST,
    PREFIX,
    NULL,
    NOT_NULL
  }
}
