package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.DOUBLE;

import com.google.common.primitives.Longs;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.FirstGroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/** Operators that keep some of their rows: each task keeps its candidates, and one task chooses. */
final class LimitDistribution {

  /** DuckDB moves the projections below a limit of fewer rows above it. */
  private static final long PAGE_ROWS = 8_192;

  /** DuckDB keeps up to so many first rows without sorting the others. */
  private static final long SHORT_SORT_ROWS_MAX = 5_000;

  private final Exchanges exchanges;
  private final CostModel cost;
  private final int tasks;

  LimitDistribution(Exchanges exchanges, CostModel cost) {
    this.exchanges = exchanges;
    this.cost = cost;
    this.tasks = cost.tasks();
  }

  Located topN(Relation.TopN top, Located input) {
    boolean huge = top.limit() > Long.MAX_VALUE - top.offset();
    Located all =
        exchanges.gather(
            input.isPartitioned() && !huge
                ? topOfEachTask(top.keys(), top.limit() + top.offset(), input)
                : input);
    return new Located(
        new Relation.TopN(all.relation(), top.keys(), top.limit(), top.offset()),
        all.distribution(),
        atMost(input, (double) top.limit()));
  }

  private Located topOfEachTask(List<SortKey> keys, long needed, Located input) {
    return new Located(
        new Relation.TopN(input.relation(), keys, needed, 0),
        new Distribution.Random(),
        atMost(input, (double) needed * tasks));
  }

  /**
   * Returns whether tasks should send only their first groups. A short sort costs so little that it
   * need not rely on an estimate.
   *
   * @param own the groups of all tasks together
   */
  boolean paysToCut(FirstGroups first, Estimate own) {
    return first.needed() <= SHORT_SORT_ROWS_MAX
        || CostModel.isReduced(own, own.withRows((double) first.needed() * tasks));
  }

  /**
   * Keeps the first groups of each task. They are sorted ahead of any projection, where {@link
   * Determinism} sees that no two of them tie.
   */
  Located ofEachTask(FirstGroups first, Located groups) {
    Located own = groups.below(groups.relation().unprojected());
    Located kept = topOfEachTask(first.order(), first.needed(), own);
    return kept.below(Inputs.underProjections(groups.relation(), kept.relation()));
  }

  /**
   * Sorts the rows in one task. DuckDB plans a sort below a limit of more than 5,000 rows, because
   * the planner's tables are only samples.
   *
   * @param needed how many of the first rows are read
   */
  Located sort(Relation.Sort sort, OptionalLong needed, Located input) {
    Located rows = input;
    if (needed.isPresent()
        && input.isPartitioned()
        && sort.keys().stream().allMatch(key -> key.expression().isStable())
        && areFewer(needed.getAsLong(), input)) {
      rows = topOfEachTask(sort.keys(), needed.getAsLong(), input);
    }
    Located all = exchanges.gather(rows);
    return all.below(new Relation.Sort(all.relation(), sort.keys()));
  }

  Located limit(Relation.Limit limit, Located input) {
    Located rows = input;
    if (input.isPartitioned() && limit.needed().isPresent()) {
      long needed = limit.needed().getAsLong();
      rows =
          isQuickerAlone(needed, input)
              ? exchanges.inEachTask(input)
              : firstOfEachTask(needed, input);
    }
    Located all = exchanges.gather(rows);
    return new Located(
        new Relation.Limit(all.relation(), limit.limit(), limit.offset()),
        all.distribution(),
        atMost(all, (double) limit.needed().orElse(Long.MAX_VALUE)));
  }

  /**
   * Returns whether the projections below a limit are to see only the rows that it keeps, as in
   * DuckDB. They would take time for the rows that it skips, and might fail on those or on the
   * first rows of a later task.
   */
  static boolean computesOnlyItsPage(Relation.Limit limit) {
    return limit.needed().isPresent()
        && Long.parseLong(Objects.requireNonNull(limit.limit())) < PAGE_ROWS
        && mayFail(limit.input());
  }

  private static boolean mayFail(Relation rows) {
    return rows instanceof Relation.Project(var input, var expressions)
        && (!expressions.stream().allMatch(Arithmetic::neverFails) || mayFail(input));
  }

  private Located firstOfEachTask(long needed, Located input) {
    return new Located(
        new Relation.Limit(input.relation(), Long.toString(needed), null),
        new Distribution.Random(),
        atMost(input, (double) needed * tasks));
  }

  /** For a deep page, each task would write as many rows as lie ahead of it. */
  private boolean isQuickerAlone(long needed, Located input) {
    if (!exchanges.mayBeScannedWhole(input) || areFewInAllTasks(needed, input.width())) {
      return false;
    }
    double share = Math.min(1, (double) needed / input.estimate().rows());
    // All rows that a filter keeps may be in the last files.
    double shareMax = input.relation().isWholeTable() ? share : 1;
    return cost.stopsSoonerAlone(
        exchanges.effort(input).ns(), share, shareMax, atMost(input, (double) needed * tasks));
  }

  /** Returns whether one task can take so many rows from each. */
  boolean areFewInAllTasks(long inEachTask, int columns) {
    return CostModel.isSmall(Cardinality.unknown((double) inEachTask * tasks, columns));
  }

  /**
   * Returns at least so many different rows, if there are as many. DuckDB stops a task that has
   * found them, and a task that finds fewer sends all of its own.
   */
  Located someDistinct(long needed, Located input) {
    Located all = input.isPartitioned() ? firstOfEachTask(needed, distinct(input)) : input;
    return distinct(exchanges.gather(all));
  }

  private static Located distinct(Located rows) {
    return rows.below(Distributor.withoutDuplicates(rows.relation()));
  }

  /** A seed promises the same rows each time, which only one task gives. */
  Located sample(Relation.Draw draw, Located input) {
    if (input.isPartitioned() && draw.seed().isEmpty()) {
      boolean reservoir = draw.method().equals("reservoir");
      if (draw.percentage() && !reservoir) {
        double kept = input.estimate().rows() * Double.parseDouble(draw.amount()) / 100;
        return new Located(
            new Relation.Sample(input.relation(), draw), input.distribution(), atMost(input, kept));
      }
      Long count = draw.percentage() ? null : Longs.tryParse(draw.amount());
      if (reservoir && count != null && areFewer(count, input)) {
        return drawnByLot(count, input);
      }
    }
    Located all = exchanges.gather(input);
    return all.below(new Relation.Sample(all.relation(), draw));
  }

  /**
   * Keeps the rows with the lowest random numbers. A sample of the tasks' samples would favour the
   * rows of small tasks.
   */
  private Located drawnByLot(long count, Located input) {
    List<Expression> columns = new ArrayList<>(Columns.all(input.types()));
    columns.add(Formulas.RANDOM);
    var lots =
        new Located(
            new Relation.Project(input.relation(), columns),
            input.distribution(),
            input.estimate().append(List.of(new ColumnStatistics(input.estimate().rows(), 8))));
    var byLot = new SortKey(new Expression.Column(input.width(), DOUBLE), false, false);
    Located drawn = topN(new Relation.TopN(lots.relation(), List.of(byLot), count, 0), lots);
    return new Located(
        new Relation.Project(drawn.relation(), Columns.all(input.types())),
        drawn.distribution(),
        atMost(input, (double) count));
  }

  boolean areFewer(long inEachTask, Located input) {
    return CostModel.isReduced(input.estimate(), atMost(input, (double) inEachTask * tasks));
  }

  private static Estimate atMost(Located input, double rows) {
    return input.estimate().withRows(Math.min(input.estimate().rows(), rows));
  }
}
