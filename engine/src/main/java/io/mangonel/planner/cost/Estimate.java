package io.mangonel.planner.cost;

import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * What is guessed of a relation.
 *
 * @param rows of all tasks together
 * @param columns one per column, in order
 */
public record Estimate(double rows, List<ColumnStatistics> columns) {
  /** For a column of which nothing is known. */
  static final ColumnStatistics UNKNOWN = new ColumnStatistics(1_000, 8);

  public Estimate {
    columns = List.copyOf(columns);
  }

  public double distinct(int column) {
    return Math.max(1, Math.min(columns.get(column).distinct(), rows));
  }

  public Estimate withRows(double newRows) {
    return new Estimate(newRows, columns);
  }

  /** Returns the estimate of a set operation, in which the rows of other scans join these. */
  public Estimate withOthers(double allRows) {
    return new Estimate(allRows, columns.stream().map(column -> column.from(null)).toList());
  }

  /** Returns the same rows, whose columns have at least as many values as those of some others. */
  public Estimate withValuesOf(Estimate others) {
    List<ColumnStatistics> united = new ArrayList<>(columns);
    for (int i = 0; i < united.size(); i++) {
      if (others.distinct(i) > columns.get(i).distinct()) {
        united.set(
            i,
            new ColumnStatistics(
                others.distinct(i), columns.get(i).bytes(), null, others.columns.get(i).atMost()));
      }
    }
    return new Estimate(rows, united);
  }

  public Estimate append(List<ColumnStatistics> further) {
    List<ColumnStatistics> all = new ArrayList<>(columns);
    all.addAll(further);
    return new Estimate(rows, all);
  }

  /**
   * Returns the columns with no more values than rows, which still holds when a join repeats the
   * rows.
   */
  List<ColumnStatistics> bounded() {
    return IntStream.range(0, columns.size())
        .mapToObj(i -> columns.get(i).withDistinct(distinct(i)))
        .toList();
  }
}
