package io.mangonel.planner.cost;

import static io.mangonel.planner.cost.CostModel.TASK_NS;
import static io.mangonel.planner.cost.CostModel.columns;

/**
 * The part of the {@link CostModel} that tells how long a sort or an ordered window takes in each
 * {@link SortWay}. The time of one task counts for less, because a division that is in doubt takes
 * more CPU.
 *
 * @param texts how many columns of the rows are texts
 * @param rowsNs the CPU time to compute the rows
 */
public record SortCost(
    CostModel cost, Estimate rows, long texts, double rowsNs, double oneStageBelowMs) {
  /** Sorting one value, and writing it to the answer or to a file. */
  private static final double SORT_VALUE_NS = 40;

  /** What that takes more for a text. */
  private static final double SORT_TEXT_NS = 200;

  /** Drawing a row's lot, or telling its range of a sort. */
  private static final double SORT_PLACE_NS = 20;

  /** The sample of a sort reads about this many columns. */
  private static final double SAMPLED_COLUMNS = 3;

  /** A sort of more values has gigabytes, which one executor should not have to spill. */
  private static final double SORTED_ALONE_VALUES_MAX = 500e6;

  /** Putting a row into the order of a window, without its values. */
  private static final double WINDOW_ROW_NS = 70;

  /** A rank or a neighbour takes about 10 ns, and an aggregate over a frame 80. */
  private static final double WINDOW_CALL_NS = 40;

  /** Other work in one task is taken to use half of its executor's threads. A window uses most. */
  private static final double WINDOW_THREADS_FACTOR = 1.5;

  /** Rows that are written behind a window also have their range, their number and a mark. */
  private static final int WINDOW_COLUMNS = 3;

  /** Returns the time to compute, sort and deliver a statement's rows. */
  public double sort(SortWay way) {
    return way == SortWay.ALONE
        ? alone(sortNs(), 1, oneStageBelowMs)
        : divided(way, rowsNs, sortNs());
  }

  /**
   * Returns the time to compute the rows and a window over them. Spilling is left out, because
   * ranges write as much.
   *
   * @param partitions so many tasks can share the work without ranges
   * @param ordered whether the rows must come in the window's order, which ranges have to restore
   */
  public double window(SortWay way, int calls, double partitions, boolean ordered) {
    double windowNs = sortNs() + rows.rows() * (WINDOW_ROW_NS + calls * WINDOW_CALL_NS);

    if (way == SortWay.ALONE) {
      return alone(
          windowNs,
          partitions,
          WINDOW_THREADS_FACTOR * Math.max(oneStageBelowMs, CostModel.ONE_STAGE_BELOW_MS));
    }
    Estimate written = rows.append(Cardinality.unknown(1, calls + WINDOW_COLUMNS).columns());
    double correctionNs = CostModel.write(written) + CostModel.findPartition(written);
    return divided(way, rowsNs, windowNs + correctionNs + (ordered ? sortNs() : 0))
        + 2 * (TASK_NS + CostModel.openOutputs(cost.tasks()));
  }

  private double values() {
    return rows.rows() * columns(rows);
  }

  private double sortNs() {
    return values() * SORT_VALUE_NS + rows.rows() * (double) texts * SORT_TEXT_NS;
  }

  private double alone(double workNs, double partitions, double belowMs) {
    if (values() / partitions > SORTED_ALONE_VALUES_MAX) {
      return CostModel.PROHIBITIVE_NS;
    }
    double inputNs =
        Math.min(rowsNs, cost.elapsed(rowsNs, rows, true) + CostModel.read(rows) / partitions);
    return (inputNs + workNs / partitions * CostModel.ONE_STAGE_BELOW_MS / belowMs)
        * CostModel.DIVIDED_SHARE_MAX;
  }

  private double divided(SortWay way, double ns, double workNs) {
    double placeNs = rows.rows() * SORT_PLACE_NS;
    double shuffleNs = (values() + rows.rows()) * (cost.partitionedNs() + CostModel.READ_NS);
    double passes = 1 + Math.min(1, SAMPLED_COLUMNS / columns(rows));
    return switch (way) {
      case ALONE -> throw new IllegalArgumentException("one task has no ranges");
      case WRITTEN ->
          cost.elapsed(ns, rows, true) + divided(SortWay.SHUFFLED, CostModel.read(rows), workNs);
      case SHUFFLED ->
          3 * TASK_NS + (passes * ns + 2 * placeNs + shuffleNs + workNs) / cost.tasks();
      case FILTERED ->
          2 * TASK_NS + ns + placeNs + ((passes - 1) * ns + placeNs + workNs) / cost.tasks();
    };
  }
}
