package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.SortWay;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Divides the last sort of a statement, so that each task sorts one of its {@link SortRanges}. */
final class SortDistribution {
  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final CostModel cost;
  private final LimitDistribution limits;

  SortDistribution(DistributeRequest request, Exchanges exchanges, CostModel cost) {
    this.request = request;
    this.exchanges = exchanges;
    this.cost = cost;
    this.limits = new LimitDistribution(exchanges, cost);
  }

  Located sort(Relation.Sort sort, Located input) {
    SortWay way =
        input.isPartitioned()
                && request.mayStayApart(input.estimate().rows(), cost.tasks())
                && !request.root().writesPartitions()
                && SortRanges.canDivide(sort)
            ? quickest(input)
            : SortWay.ALONE;
    Supplier<SortRanges> ranges = () -> SortRanges.of(sort, input.estimate(), cost.tasks());
    return switch (way) {
      case ALONE -> limits.sort(sort, OptionalLong.empty(), input);
      case WRITTEN -> sorted(sort, shuffled(ranges.get(), exchanges.written(input)));
      case SHUFFLED -> sorted(sort, shuffled(ranges.get(), input));
      case FILTERED -> sorted(sort, filtered(ranges.get(), input));
    };
  }

  private SortWay quickest(Located input) {
    Set<SortWay> ways = EnumSet.of(SortWay.WRITTEN);
    if (request.savesStages()) {
      ways.add(SortWay.ALONE);
    }
    if (exchanges.areScannedCheaply(input)) {
      ways.add(SortWay.SHUFFLED);
      if (request.joinMode() != JoinMode.HASH) {
        ways.add(SortWay.FILTERED);
      }
    }
    double ns = exchanges.effort(input).ns();
    long texts = input.types().stream().filter(type -> type.sql().equals("VARCHAR")).count();
    return Collections.min(
        ways,
        Comparator.comparingDouble(
            way -> cost.sort(way, ns, input.estimate(), texts, request.oneStageBelowMs())));
  }

  private Located sorted(Relation.Sort sort, Located ranges) {
    var _ = exchanges.effort(ranges);
    return new Located(
        new Relation.Sort(ranges.relation(), sort.keys()),
        new Distribution.Ordered(),
        ranges.estimate());
  }

  private Located bounds(SortRanges ranges, Located rows) {
    Relation.TopN lowest = ranges.sample(rows.relation());
    Estimate lots = Cardinality.unknown(rows.estimate().rows(), lowest.types().size());
    Located sample = limits.topN(lowest, new Located(lowest.input(), rows.distribution(), lots));
    Relation bounds = ranges.bounds(sample.relation());
    return new Located(
        bounds, sample.distribution(), Cardinality.unknown(1, bounds.types().size()));
  }

  /** Sends each row to the task of its range. */
  private Located shuffled(SortRanges ranges, Located rows) {
    Located bounds = bounds(ranges, rows);
    Relation both = placed(ranges, rows.relation(), exchanges.broadcast(bounds).relation());
    var addressed =
        new Located(
            new Relation.Project(both, columnsAnd(rows.types(), ranges.task(rows.width()))),
            new Distribution.Random(),
            rows.estimate().append(List.of(new ColumnStatistics(cost.tasks(), 1))));
    Located sent = toNamedTasks(addressed);
    return new Located(
        new Relation.Project(sent.relation(), Columns.all(rows.types())),
        new Distribution.Random(),
        rows.estimate());
  }

  /**
   * Lets each task read all rows, and keep those of its range. It gets its number with the bounds.
   */
  private Located filtered(SortRanges ranges, Located rows) {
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
    var isOwn =
        new Expression.Comparison(
            Expression.ComparisonOperator.EQUAL,
            ranges.task(rows.width()),
            Columns.all(both.types()).getLast(),
            new DataType.Simple("BOOLEAN"));
    return new Located(
        new Relation.Project(new Relation.Filter(both, List.of(isOwn)), Columns.all(rows.types())),
        new Distribution.Random(),
        rows.estimate());
  }

  /** Brings each row to the task that its last column names. */
  private Located toNamedTasks(Located rows) {
    var task = new Column(rows.width() - 1, SortRanges.TASK);
    return exchanges.partition(rows, new PartitionFunction.NamedTask(), List.of(task));
  }

  /** Returns each row with its place and the one row of the bounds. */
  private static Relation placed(SortRanges ranges, Relation rows, Relation bounds) {
    var left = new Relation.Project(rows, columnsAnd(rows.types(), ranges.place()));
    List<DataType> types = Stream.concat(left.types().stream(), bounds.types().stream()).toList();
    return new Relation.Join(left, bounds, Relation.JoinType.INNER, List.of(), 0, null, types);
  }

  private static List<Expression> columnsAnd(List<DataType> types, Expression further) {
    List<Expression> columns = new ArrayList<>(Columns.all(types));
    columns.add(further);
    return columns;
  }
}
