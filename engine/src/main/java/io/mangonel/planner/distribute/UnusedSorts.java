package io.mangonel.planner.distribute;

import com.google.common.collect.Comparators;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Removes the sorts inside a statement whose order nothing uses. A view that ends in {@code ORDER
 * BY} has one, and so has nearly every {@code DISTINCT ON}. Each would bring all its rows to one
 * task, and keep the operators above it there.
 */
final class UnusedSorts {
  /** What becomes of the order of a relation's rows, from least to most. */
  private enum Order {
    IGNORED,
    /** It is the answer's order, which distributed joins and groups do not keep. */
    SHOWN,
    /** It may decide rows or values. DuckDB keeps much of it through joins, so those do too. */
    DECISIVE;

    Order belowShuffle() {
      return this == DECISIVE ? DECISIVE : IGNORED;
    }

    Order onlyIf(boolean harmless) {
      return harmless ? this : DECISIVE;
    }
  }

  /** The most that any reader asks of each common relation. */
  private final Map<Integer, Order> commons = new HashMap<>();

  private final IdentityHashMap<Relation, Order> windows = new IdentityHashMap<>();

  private boolean changed;

  private UnusedSorts() {}

  /** Returns the statement without such sorts, or empty if it has none. */
  static Optional<Relation> removedFrom(Relation statement) {
    var sorts = new UnusedSorts();
    Relation unsorted = sorts.rewritten(statement, Order.SHOWN);
    return sorts.changed ? Optional.of(ColumnPruning.prune(unsorted)) : Optional.empty();
  }

  /** Returns the test whether a window of this statement may give its rows in any order. */
  static Predicate<Relation.Window> unorderedWindows(Relation statement) {
    var sorts = new UnusedSorts();
    var _ = sorts.rewritten(statement, Order.SHOWN);
    return window ->
        switch (sorts.windows.getOrDefault(window, Order.DECISIVE)) {
          case IGNORED -> true;
          case SHOWN -> !ShownWindow.hasOrder(window);
          case DECISIVE -> false;
        };
  }

  private Relation rewritten(Relation relation, Order order) {
    return switch (relation) {
      case Relation.Scan _, Relation.Input _, Relation.Values _, Relation.Series _ -> relation;
      case Relation.Sort sort
          when order == Order.IGNORED
              && sort.keys().stream().allMatch(key -> key.expression().isStable()) -> {
        changed = true;
        yield rewritten(sort.input(), order);
      }
      case Relation.Sort sort -> over(sort, belowSort(sort.keys(), sort.input()));
      case Relation.TopN top -> over(top, belowSort(top.keys(), top.input()));
      case Relation.Limit _, Relation.Sample _, Relation.Recursive _ ->
          over(relation, Order.DECISIVE);
      case Relation.Filter filter ->
          over(filter, order.onlyIf(Determinism.areStable(filter.conditions())));
      case Relation.Project project ->
          over(project, order.onlyIf(Determinism.areStable(project.expressions())));
      case Relation.Unnest unnest ->
          over(unnest, order.onlyIf(Determinism.areStable(unnest.calls())));
      case Relation.Aggregate aggregate -> over(aggregate, below(aggregate, order));
      case Relation.Distinct distinct ->
          over(distinct, order.belowShuffle().onlyIf(distinct.on().isEmpty()));
      case Relation.Window window -> {
        windows.merge(window, order, Comparators::max);
        yield over(
            window, order.onlyIf(window.calls().stream().allMatch(UnusedSorts::ignoresOrder)));
      }
      case Relation.SetOperation operation -> over(operation, order);
      case Relation.Join join -> join(join, order);
      case Relation.CommonReference reference -> {
        commons.merge(reference.id(), order, Comparators::max);
        yield reference;
      }
      case Relation.Common(int id, var definition, var input) -> {
        Relation readers = rewritten(input, order);
        yield new Relation.Common(
            id, rewritten(definition, commons.getOrDefault(id, Order.DECISIVE)), readers);
      }
    };
  }

  private Relation over(Relation operator, Order ofInputs) {
    return Inputs.replaced(operator, input -> rewritten(input, ofInputs));
  }

  /**
   * A join that has no keys, or only filters or marks its rows, was mostly written as a subquery.
   */
  private Relation join(Relation.Join join, Order order) {
    return switch (join.joinType()) {
      case INNER, LEFT, RIGHT, FULL ->
          over(join, JoinDistribution.keys(join).isEmpty() ? order : order.belowShuffle());
      case SEMI, ANTI, MARK ->
          join.over(rewritten(join.left(), order), rewritten(join.right(), Order.IGNORED));
      case RIGHT_SEMI, RIGHT_ANTI ->
          join.over(rewritten(join.left(), Order.IGNORED), rewritten(join.right(), order));
      case SINGLE, ASOF, ASOF_LEFT, POSITIONAL -> over(join, Order.DECISIVE);
    };
  }

  private static Order below(Relation.Aggregate aggregate, Order order) {
    return (aggregate.groups().isEmpty() ? Order.IGNORED : order.belowShuffle())
        .onlyIf(
            Determinism.areStable(aggregate.groups())
                && aggregate.aggregates().stream().allMatch(UnusedSorts::ignoresOrder));
  }

  private static boolean ignoresOrder(AggregateCall call) {
    return call.isStable() && Determinism.isCommutative(call.name());
  }

  /** Other calls see the order of ties, as in {@code ORDER BY (SELECT NULL)}. */
  private static boolean ignoresOrder(WindowCall call) {
    return call.isStable()
        && call.frame().unit().isEmpty()
        && (Determinism.isCommutative(call.name()) || Determinism.isTieFree(call.name()));
  }

  /** DuckDB's sorts tend to keep the order of ties if their input is sorted already. */
  private static Order belowSort(List<SortKey> keys, Relation input) {
    return isSortedByOthers(input, Columns.read(keys.getFirst().expression()))
        ? Order.IGNORED
        : Order.SHOWN;
  }

  private static boolean isSortedByOthers(Relation rows, Set<Integer> columns) {
    return switch (rows.unfiltered()) {
      case Relation.Project(var input, var outputs) ->
          isSortedByOthers(input, Columns.read(columns.stream().map(outputs::get).toList()));
      case Relation.Sort sort ->
          !columns.isEmpty()
              && Collections.disjoint(columns, Columns.read(sort.keys().getFirst().expression()));
      case Relation _ -> false;
    };
  }
}
