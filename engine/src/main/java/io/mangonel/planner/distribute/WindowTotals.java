package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A window whose functions aggregate whole partitions, such as {@code sum(x) OVER ()}, as a join of
 * its rows with their totals. The rows stay in their tasks, however few the partitions are.
 *
 * @param totals a grouping of the window's input for each way in which it is partitioned
 */
record WindowTotals(Relation.Window window, List<Aggregate> totals) {
  /** Each grouping is a stage that reads all rows. */
  private static final int GROUPINGS_MAX = 4;

  /** Their value depends on the order of the rows, which a window keeps. */
  private static final Set<String> ORDERED = Set.of("first", "arbitrary", "last", "any_value");

  /** Returns nothing unless all functions are totals that tasks can divide. */
  static Optional<WindowTotals> of(Relation.Window window) {
    if (!window.calls().stream().allMatch(WindowTotals::isTotal)) {
      return Optional.empty();
    }
    List<Aggregate> totals =
        window.calls().stream()
            .map(WindowCall::partitionBy)
            .distinct()
            .map(keys -> grouping(window, keys))
            .toList();
    return totals.size() <= GROUPINGS_MAX && totals.stream().allMatch(WindowTotals::isDivisible)
        ? Optional.of(new WindowTotals(window, totals))
        : Optional.empty();
  }

  static boolean areOfAllRows(Relation.Window window) {
    return window.calls().stream().allMatch(call -> call.partitionBy().isEmpty())
        && of(window).isPresent();
  }

  /** Without ORDER BY all rows are peers, so the default frame has all of them. */
  static boolean isTotal(WindowCall call) {
    Expression.WindowFrame frame = call.frame();
    boolean unbounded =
        frame.start().keyword().equals("UNBOUNDED PRECEDING")
            && frame.end().keyword().equals("UNBOUNDED FOLLOWING")
            && frame.exclude().isEmpty();
    return call.orderBy().isEmpty()
        && (frame.unit().isEmpty() || unbounded)
        && call.argumentOrder().isEmpty()
        && !call.ignoreNulls()
        && !ORDERED.contains(call.name())
        && call.isStable();
  }

  /** Functions that are no aggregates, such as {@code rank}, have no split either. */
  private static boolean isDivisible(Aggregate grouping) {
    return DistinctAggregates.of(grouping).filter(twice -> !twice.hasQuantiles()).isPresent()
        || grouping.aggregates().stream().allMatch(call -> AggregateSplit.of(call).isPresent());
  }

  private static Aggregate grouping(Relation.Window window, List<Expression> keys) {
    List<AggregateCall> calls =
        window.calls().stream()
            .filter(call -> call.partitionBy().equals(keys))
            .map(WindowTotals::aggregate)
            .distinct()
            .toList();
    return Aggregate.plain(window.input(), keys, calls);
  }

  static AggregateCall aggregate(WindowCall call) {
    return new AggregateCall(
        call.name().equals("count") && call.arguments().isEmpty() ? "count_star" : call.name(),
        call.arguments(),
        call.arguments().stream().map(Expression::type).toList(),
        call.distinct(),
        call.filter(),
        List.of(),
        false,
        call.type());
  }

  /** Joins each row to the one row of the totals whose groups are its keys. */
  static Relation.Join join(Relation rows, List<Expression> keys, Aggregate totals) {
    return join(rows, Relation.JoinType.INNER, keys, totals);
  }

  /** Joins each row to those whose first columns are its keys. NULL is a value like any other. */
  static Relation.Join join(
      Relation rows, Relation.JoinType type, List<Expression> keys, Relation totals) {
    List<Relation.JoinCondition> conditions =
        IntStream.range(0, keys.size())
            .mapToObj(key ->
                new Relation.JoinCondition(
                    Expression.ComparisonOperator.NOT_DISTINCT,
                    keys.get(key),
                    new Column(key, totals.types().get(key))))
            .toList();
    return new Relation.Join(
        rows, totals, type, conditions, 0, null, Lists.concat(rows.types(), totals.types()));
  }

  /** Returns the window's columns, over its input joined to all totals in their order. */
  List<Expression> results() {
    List<Expression> results = new ArrayList<>(Columns.all(window.input().types()));
    if (window.calls().stream().anyMatch(call -> call.type().isFloat())) {
      // A comparison with a total becomes a condition of the join, by which its scan skips row
      // groups.
      results.replaceAll(column -> column.type().isFloat() ? NanKeys.computed(column) : column);
    }
    for (WindowCall call : window.calls()) {
      int first = window.input().types().size();
      for (Aggregate grouping : totals) {
        if (grouping.groups().equals(call.partitionBy())) {
          int index = grouping.groups().size() + grouping.aggregates().indexOf(aggregate(call));
          results.add(new Column(first + index, call.type()));
        }
        first += grouping.types().size();
      }
    }
    return results;
  }
}
