package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.TaskSql;

/**
 * Estimates the rows that DuckDB reads of a statement's tables. It skips the row groups that a
 * filter excludes, stops when a LIMIT has its rows, and counts rows by the footers.
 */
public final class ScannedRows {
  /** A task that needs many first rows of objects ends up fetching all. */
  private static final double FETCHED_ROWS_MAX = 100_000;

  private final RowGroupFilter filter;
  private final double firstRows;
  private final boolean onlyCounts;

  public ScannedRows(Relation statement) {
    this.filter = new RowGroupFilter(statement);
    this.firstRows = firstRows(statement);
    this.onlyCounts = onlyCounts(statement);
  }

  /** Returns the rows of the scan that reads most of this table. */
  public double of(TableSource table) {
    // A task finds the deleted rows of all its files before it reads any.
    if (table.mayHaveDeletes()) {
      return table.statistics().rows();
    }
    boolean local = table.files().stream().noneMatch(file -> file.pin().needsCopy());
    boolean parquet = table.function().equals(TaskSql.READ_PARQUET);
    if (onlyCounts && local && parquet) {
      return 0;
    }
    double rows = table.statistics().rows() * filter.share(table);
    // A text file in an object store is fetched whole.
    boolean stopsEarly = local || (parquet && firstRows <= FETCHED_ROWS_MAX);
    return stopsEarly ? Math.min(rows, firstRows) : rows;
  }

  /** Returns infinity unless the statement asks for the first rows of an unfiltered table. */
  private static double firstRows(Relation statement) {
    return statement.unprojected() instanceof Relation.Limit limit
            && limit.needed().isPresent()
            && limit.input().isWholeTable()
        ? (double) limit.needed().getAsLong()
        : Double.POSITIVE_INFINITY;
  }

  private static boolean onlyCounts(Relation statement) {
    return statement.unprojected() instanceof Relation.Aggregate aggregate
        && aggregate.groups().isEmpty()
        && aggregate.aggregates().stream()
            .allMatch(call -> call.name().equals("count_star") && call.filter() == null)
        && aggregate.input().isWholeTable();
  }
}
