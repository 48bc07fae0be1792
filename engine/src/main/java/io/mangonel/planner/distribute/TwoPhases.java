package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Partial values per task, combined by group. The rows of different grouping sets are kept apart by
 * a number, DuckDB's {@code grouping} of all groups.
 */
final class TwoPhases {

  private final Aggregate aggregate;
  private final List<AggregateSplit> splits;
  private final boolean plain;
  private final int groups;

  private TwoPhases(Aggregate aggregate, List<AggregateSplit> splits) {
    this.aggregate = aggregate;
    this.splits = splits;
    this.plain = aggregate.isPlain();
    this.groups = aggregate.groups().size();
  }

  /**
   * Splits the aggregates into partial and final steps. The result is empty if one needs all rows
   * at once, if a repeated grouping set would be lost, or if the sets cannot be numbered.
   */
  static Optional<TwoPhases> of(Aggregate aggregate) {
    if (!AggregateDistribution.hasDifferentSets(aggregate)
        || (!aggregate.isPlain() && aggregate.groups().size() > AggregateSplit.GROUPING_KEYS_MAX)) {
      return Optional.empty();
    }
    List<AggregateSplit> splits = new ArrayList<>();
    for (AggregateCall call : aggregate.aggregates()) {
      Optional<AggregateSplit> split = AggregateSplit.of(call);
      if (split.isEmpty()) {
        return Optional.empty();
      }
      splits.add(split.get());
    }
    return Optional.of(new TwoPhases(aggregate, splits));
  }

  Aggregate aggregate() {
    return aggregate;
  }

  /** Returns how many of the partial rows' first columns name their group. */
  int keyCount() {
    return plain ? groups : groups + 1;
  }

  /** Groups, the grouping number if there are sets, partial values as they travel. */
  Relation partial(Relation input) {
    List<AggregateCall> calls = new ArrayList<>();
    List<DataType> carried = new ArrayList<>();
    for (AggregateSplit split : splits) {
      calls.addAll(split.partials());
      carried.addAll(split.carried());
    }
    List<DataType> types = new ArrayList<>();
    aggregate.groups().forEach(group -> types.add(group.type()));
    calls.forEach(call -> types.add(call.type()));
    List<List<Integer>> functions = plain ? List.of() : List.of(AggregateSplit.allGroups(groups));
    functions.forEach(function -> types.add(BIGINT));
    Relation rows =
        FinestGroups.first(
            new Aggregate(
                input, aggregate.groups(), aggregate.groupingSets(), calls, functions, types));
    List<Expression> travelling = new ArrayList<>(Columns.all(types.subList(0, groups)));
    if (!plain) {
      travelling.add(new Column(groups + calls.size(), BIGINT));
    }
    boolean changed = !plain;
    for (int i = 0; i < calls.size(); i++) {
      Column value = new Column(groups + i, calls.get(i).type());
      boolean same = value.type().equals(carried.get(i));
      travelling.add(same ? value : new Cast(value, false, carried.get(i)));
      changed |= !same;
    }
    return changed ? new Relation.Project(rows, travelling) : rows;
  }

  Relation combined(Relation partial) {
    int keyCount = keyCount();
    List<Expression> keys = Columns.all(partial.types().subList(0, keyCount));
    List<AggregateCall> calls = new ArrayList<>();
    List<Expression> results = new ArrayList<>(keys.subList(0, groups));
    int from = keyCount;
    for (AggregateSplit split : splits) {
      results.add(split.finish().apply(keyCount + calls.size()));
      calls.addAll(split.combine().apply(from));
      from += split.carried().size();
    }
    for (List<Integer> function : aggregate.groupingFunctions()) {
      results.add(AggregateSplit.groupingFunction(new Column(groups, BIGINT), groups, function));
    }
    return new Relation.Project(Aggregate.plain(partial, keys, calls), results);
  }
}
