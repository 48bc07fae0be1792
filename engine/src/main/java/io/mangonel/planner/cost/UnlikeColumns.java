package io.mangonel.planner.cost;

import java.util.Set;

/**
 * The columns that some Parquet files of a table lack, or have with another type. DuckDB reads them
 * by the first file, so in general only a task that has all files reads them right.
 *
 * @param united those of them that any subset of the files gives right under {@code union_by_name}
 */
public record UnlikeColumns(Set<String> all, Set<String> united) {
  public static final UnlikeColumns NONE = new UnlikeColumns(Set.of(), Set.of());

  public UnlikeColumns {
    all = Set.copyOf(all);
    united = Set.copyOf(united);
  }

  /** A later file may spell a column otherwise that the reader adds, such as {@code filename}. */
  public boolean contains(String column) {
    return all.contains(column) || all.stream().anyMatch(column::equalsIgnoreCase);
  }
}
