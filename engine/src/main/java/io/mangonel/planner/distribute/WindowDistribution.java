package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Windows: with each partition in one task, with totals joined to the rows, or by ranges of their
 * order.
 */
final class WindowDistribution {
  /** Each step may shuffle all rows. */
  private static final int STEPS_MAX = 8;

  private final Distributor operators;
  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final LaterKeys later;
  private final JoinDistribution joins;
  private final AggregateDistribution aggregates;
  private final RangedWindows ranges;

  WindowDistribution(
      Distributor operators,
      Exchanges exchanges,
      Cardinality cardinality,
      LaterKeys later,
      JoinDistribution joins,
      AggregateDistribution aggregates,
      RangedWindows ranges) {
    this.operators = operators;
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.later = later;
    this.joins = joins;
    this.aggregates = aggregates;
    this.ranges = ranges;
  }

  /**
   * @param unordered whether nothing uses the order in which the window leaves its rows
   */
  Located window(Relation.Window window, Located input, boolean unordered) {
    return totals(window.calls(), input)
        .map(totals -> withTotals(totals, input, UnaryOperator.identity()))
        .or(() -> unordered ? byRanges(window.calls(), input) : Optional.empty())
        .or(() ->
            steps(window.calls(), input, unordered)
                .map(steps -> inSteps(window, steps, input, unordered)))
        .orElseGet(() -> partitioned(window, input));
  }

  /**
   * Returns some rows of a window of totals. They are picked ahead of the join, which would lose
   * the order of the files.
   */
  Located page(Relation.Window window, Located input, UnaryOperator<Located> picked) {
    return totals(window.calls(), input)
        .map(totals -> withTotals(totals, input, picked))
        .orElseGet(() -> picked.apply(operators.noted(partitioned(window, input))));
  }

  private Optional<Located> byRanges(List<WindowCall> calls, Located input) {
    return ranges.division(calls, input, false).map(division -> ranges.divided(division, input));
  }

  private Optional<WindowTotals> totals(List<WindowCall> calls, Located input) {
    return WindowTotals.of(new Relation.Window(input.relation(), calls))
        .filter(totals -> pays(totals, input));
  }

  /**
   * Sorts calls without a common key into steps that tasks can divide. Calls of the same partitions
   * and order stay in one step, so they agree on the order of ties.
   *
   * @return nothing if all rows go to one task anyway
   */
  private Optional<List<List<WindowCall>>> steps(
      List<WindowCall> calls, Located input, boolean unordered) {
    if (!commonPartition(calls).isEmpty() || !exchanges.movesMany(input, List.of())) {
      return Optional.empty();
    }
    List<List<WindowCall>> steps = new ArrayList<>();
    List<List<WindowCall>> ranged = new ArrayList<>();
    List<WindowCall> moving = new ArrayList<>();
    for (List<WindowCall> alike : grouped(calls, WindowCall::partitionBy)) {
      List<Expression> keys = List.copyOf(commonPartition(alike));
      if (!exchanges.movesMany(input, keys) || totals(alike, input).isPresent()) {
        steps.add(alike);
      } else if (keys.isEmpty()) {
        for (List<WindowCall> step : grouped(alike, WindowCall::orderBy)) {
          if (!unordered
              || (totals(step, input).isEmpty() && ranges.division(step, input, false).isEmpty())) {
            return Optional.empty();
          }
          ranged.add(step);
        }
      } else {
        moving.addAll(alike);
      }
    }
    steps.addAll(ranged);
    while (!moving.isEmpty()) {
      List<WindowCall> step = sharingKeyOfFirst(moving, input);
      steps.add(step);
      moving.removeAll(step);
    }
    return Optional.of(steps).filter(_ -> steps.size() <= STEPS_MAX);
  }

  private static Collection<List<WindowCall>> grouped(
      List<WindowCall> calls, Function<WindowCall, ?> key) {
    return calls.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  /** Returns the most calls that one shuffle serves, by a key with many values if there is one. */
  private List<WindowCall> sharingKeyOfFirst(List<WindowCall> calls, Located input) {
    Function<Expression, List<WindowCall>> having =
        key -> calls.stream().filter(call -> call.partitionBy().contains(key)).toList();
    return having.apply(
        Collections.max(
            commonPartition(calls.subList(0, 1)),
            Comparator.<Expression, Boolean>comparing(
                    key -> aggregates.dividesEvenly(List.of(key), input))
                .thenComparingInt(key -> having.apply(key).size())));
  }

  /** Each step adds its columns behind the others, so all calls find theirs in the same places. */
  private Located inSteps(
      Relation.Window window, List<List<WindowCall>> steps, Located input, boolean unordered) {
    Located rows = input;
    for (List<WindowCall> step : steps) {
      rows = operators.noted(window(new Relation.Window(rows.relation(), step), rows, unordered));
    }
    // Equal calls of random() have different values, so they are told apart by identity.
    IdentityHashMap<WindowCall, Column> columns = new IdentityHashMap<>();
    int next = input.width();
    for (WindowCall call : steps.stream().flatMap(List::stream).toList()) {
      columns.put(call, new Column(next++, call.type()));
    }
    List<Expression> results = new ArrayList<>(Columns.all(input.types()));
    window.calls().forEach(call -> results.add(Objects.requireNonNull(columns.get(call))));
    return operators.project(new Relation.Project(rows.relation(), results), rows);
  }

  /** Rows that are costly to make are written once anyway, which may as well be by partition. */
  private boolean pays(WindowTotals window, Located input) {
    List<Expression> common = List.copyOf(commonPartition(window.window().calls()));
    return exchanges.movesMany(input, common)
        && (exchanges.areScannedCheaply(input) || !aggregates.dividesEvenly(common, input))
        && window.totals().stream()
            .map(totals -> cardinality.aggregate(totals.groups(), 0, input.estimate()))
            .allMatch(totals ->
                CostModel.isSmall(totals) && CostModel.isReduced(input.estimate(), totals));
  }

  private Located withTotals(WindowTotals window, Located input, UnaryOperator<Located> picked) {
    Located rows = exchanges.scanAgainOrShare(input);
    if (!rows.isPartitioned()) {
      return picked.apply(partitioned(window.window(), rows));
    }
    Located joined = picked.apply(rows);
    for (Relation.Aggregate grouping : window.totals()) {
      Located totals =
          exchanges.broadcast(operators.noted(operators.grouped(grouping, rows, List.of())));
      Located both =
          joins.inPlace(
              WindowTotals.join(joined.relation(), grouping.groups(), grouping), joined, totals);
      joined = operators.noted(both.withRows(joined.estimate().rows()));
    }
    return operators.project(new Relation.Project(joined.relation(), window.results()), joined);
  }

  /** Brings the rows of each partition to one task. */
  Located partitioned(Relation.Window window, Located input) {
    Located together = input;
    if (input.isPartitioned()) {
      Set<Expression> common = commonPartition(window.calls());
      Set<Integer> columns = Set.copyOf(LaterKeys.indexes(common));
      if (common.isEmpty()) {
        together = exchanges.gather(input);
      } else if (!input.distribution().isTogether(columns)) {
        List<Integer> advised =
            later.advisedFor(window).stream().filter(columns::contains).toList();
        together =
            exchanges.together(
                input, exchanges.advisedKeys(input, advised).orElse(List.copyOf(common)));
      }
    }
    double rows = together.estimate().rows();
    return new Located(
        new Relation.Window(together.relation(), window.calls()),
        together.distribution(),
        together
            .estimate()
            .append(window.calls().stream().map(call -> values(call, rows)).toList()));
  }

  private static ColumnStatistics values(WindowCall call, double rows) {
    return call.name().equals("ntile")
        ? ColumnStatistics.upTo(rows)
        : new ColumnStatistics(rows, 8);
  }

  static Set<Expression> commonPartition(List<WindowCall> calls) {
    Set<Expression> common = new LinkedHashSet<>(calls.getFirst().partitionBy());
    calls.forEach(call -> common.retainAll(call.partitionBy()));
    common.removeIf(key -> !Determinism.isStable(key));
    return common;
  }
}
