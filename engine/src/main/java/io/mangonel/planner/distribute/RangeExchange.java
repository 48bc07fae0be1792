package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.SortCost;
import io.mangonel.planner.cost.SortWay;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleBiFunction;

/** Brings each row to the task that has its one of some {@link SortRanges}. */
final class RangeExchange {
  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final CostModel cost;
  private final LimitDistribution limits;

  RangeExchange(DistributeRequest request, Exchanges exchanges, CostModel cost) {
    this.request = request;
    this.exchanges = exchanges;
    this.cost = cost;
    this.limits = new LimitDistribution(exchanges, cost);
  }

  /** Returns the way that takes the least time, among those that suit the rows. */
  SortWay quickest(Located rows, boolean mayBeAlone, ToDoubleBiFunction<SortCost, SortWay> time) {
    Set<SortWay> ways = EnumSet.of(SortWay.WRITTEN);
    if (mayBeAlone) {
      ways.add(SortWay.ALONE);
    }
    if (exchanges.areScannedCheaply(rows)) {
      ways.add(SortWay.SHUFFLED);
      if (request.joinMode() != JoinMode.HASH) {
        ways.add(SortWay.FILTERED);
      }
    }
    long texts = rows.types().stream().filter(type -> type.sql().equals("VARCHAR")).count();
    var times =
        new SortCost(
            cost, rows.estimate(), texts, exchanges.effort(rows).ns(), request.oneStageBelowMs());
    return Collections.min(ways, Comparator.comparingDouble(way -> time.applyAsDouble(times, way)));
  }

  /** Returns the rows with one more column, the number of their range and task. */
  Located divided(SortRanges ranges, SortWay way, Located rows) {
    Relation own =
        switch (way) {
          case ALONE -> throw new IllegalArgumentException("one task has no ranges");
          case WRITTEN -> shuffled(ranges, exchanges.written(rows));
          case SHUFFLED -> shuffled(ranges, rows);
          case FILTERED -> filtered(ranges, rows);
        };
    return withTask(own, rows);
  }

  private Located withTask(Relation relation, Located rows) {
    return new Located(
        relation,
        new Distribution.Random(),
        rows.estimate().append(List.of(new ColumnStatistics(cost.tasks(), 1))));
  }

  private Located bounds(SortRanges ranges, Located rows) {
    Relation.TopN lowest = ranges.sample(rows.relation(), rows.estimate().rows());
    Estimate lots = Cardinality.unknown(rows.estimate().rows(), lowest.types().size());
    Located sample = limits.topN(lowest, new Located(lowest.input(), rows.distribution(), lots));
    Relation bounds = ranges.bounds(sample.relation());
    return new Located(
        bounds, sample.distribution(), Cardinality.unknown(1, bounds.types().size()));
  }

  /** Sends each row to the task of its range. */
  private Relation shuffled(SortRanges ranges, Located rows) {
    Located bounds = bounds(ranges, rows);
    Relation both = placed(ranges, rows.relation(), exchanges.broadcast(bounds).relation());
    var addressed = new Relation.Project(both, columnsAnd(rows.types(), ranges.task(rows.width())));
    return toNamedTasks(withTask(addressed, rows)).relation();
  }

  /**
   * Lets each task read all rows, and keep those of its range. It gets its number with the bounds.
   */
  private Relation filtered(SortRanges ranges, Located rows) {
    Located bounds = bounds(ranges, rows);
    var numbers =
        new Expression.Constant(
            "CAST(range(" + cost.tasks() + ") AS INTEGER[])", new DataType.ListOf(SortRanges.TASK));
    var copies =
        new Relation.Unnest(
            bounds.relation(), List.of(new Expression.UnnestCall(numbers, SortRanges.TASK)));
    Located own =
        toNamedTasks(
            new Located(
                copies,
                bounds.distribution(),
                Cardinality.unknown(cost.tasks(), copies.types().size())));
    Relation both = placed(ranges, exchanges.inEachTask(rows).relation(), own.relation());
    Expression task = Columns.all(both.types()).getLast();
    Expression isOwn = Formulas.compare(ranges.task(rows.width()), ComparisonOperator.EQUAL, task);
    return new Relation.Project(
        new Relation.Filter(both, List.of(isOwn)), columnsAnd(rows.types(), task));
  }

  /** Brings each row to the task that its last column names. */
  private Located toNamedTasks(Located rows) {
    var task = new Column(rows.width() - 1, SortRanges.TASK);
    return exchanges.partition(rows, new PartitionFunction.NamedTask(), List.of(task));
  }

  /** Returns each row with its place and the one row of the bounds. */
  private static Relation placed(SortRanges ranges, Relation rows, Relation bounds) {
    var left = new Relation.Project(rows, columnsAnd(rows.types(), ranges.place()));
    List<DataType> types = Lists.concat(left.types(), bounds.types());
    return new Relation.Join(left, bounds, Relation.JoinType.INNER, List.of(), 0, null, types);
  }

  private static List<Expression> columnsAnd(List<DataType> types, Expression further) {
    List<Expression> columns = new ArrayList<>(Columns.all(types));
    columns.add(further);
    return columns;
  }
}
