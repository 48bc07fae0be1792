package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A grouping as several that are joined by their groups, such as one for each argument of its
 * DISTINCT aggregates, and one for all others. Each can then divide the rows in its own way. They
 * must all get the same rows, so that they have the same groups.
 *
 * @param parts at least two, over the original's input
 */
record SeparateAggregates(Aggregate original, List<Aggregate> parts) {
  /** Each part has up to two stages. */
  private static final int PARTS_MAX = 16;

  /** Fewer bytes of a row are exchanged sooner than its groups are scanned and hashed again. */
  private static final int SPARED_BYTES_MIN = 24;

  /** Returns nothing unless there are several parts, and tasks can divide each. */
  static Optional<SeparateAggregates> of(Aggregate aggregate) {
    if (!isSeparable(aggregate)) {
      return Optional.empty();
    }
    Map<List<Expression>, List<AggregateCall>> byValues = new LinkedHashMap<>();
    for (AggregateCall call : aggregate.aggregates()) {
      boolean splits = AggregateSplit.of(call).isPresent();
      if (!splits && !DistinctAggregates.isOfSet(call)) {
        return Optional.empty();
      }
      List<Expression> values = splits ? List.of() : List.of(DistinctAggregates.argument(call));
      byValues.computeIfAbsent(values, _ -> new ArrayList<>()).add(call);
    }
    List<Aggregate> parts =
        byValues.values().stream()
            .map(calls -> Aggregate.plain(aggregate.input(), aggregate.groups(), calls))
            .toList();
    return parts.size() > 1 && parts.size() <= PARTS_MAX
        ? Optional.of(new SeparateAggregates(aggregate, parts))
        : Optional.empty();
  }

  /**
   * Returns one part for the aggregates that need all rows of their group, such as a median, and
   * one for the others. The result is empty unless that keeps many bytes of each row out of an
   * exchange.
   */
  static Optional<SeparateAggregates> byPhases(Aggregate aggregate, Estimate rows) {
    List<AggregateCall> whole =
        aggregate.aggregates().stream().filter(call -> AggregateSplit.of(call).isEmpty()).toList();
    List<AggregateCall> others =
        aggregate.aggregates().stream().filter(call -> !whole.contains(call)).toList();
    Set<Integer> spared = new TreeSet<>(Columns.read(others));
    spared.removeAll(Columns.read(whole));
    spared.removeAll(Columns.read(aggregate.groups()));
    double bytes = spared.stream().mapToDouble(column -> rows.columns().get(column).bytes()).sum();
    return whole.isEmpty() || bytes < SPARED_BYTES_MIN || !isSeparable(aggregate)
        ? Optional.empty()
        : Optional.of(
            new SeparateAggregates(
                aggregate,
                Stream.of(whole, others)
                    .map(calls -> Aggregate.plain(aggregate.input(), aggregate.groups(), calls))
                    .toList()));
  }

  private static boolean isSeparable(Aggregate aggregate) {
    return aggregate.isPlain()
        && Determinism.areStable(aggregate.groups())
        && Determinism.areStable(aggregate.aggregates());
  }

  /** Returns a part over a projection of only those columns of the rows that it reads. */
  static Aggregate narrowed(Aggregate part, Relation rows) {
    List<Integer> read = List.copyOf(Columns.read(Lists.concat(part.groups(), part.aggregates())));
    return Aggregate.plain(
        new Relation.Project(rows, read.stream().map(Columns.all(rows.types())::get).toList()),
        Columns.remap(part.groups(), read::indexOf),
        part.aggregates().stream().map(call -> Columns.remap(call, read::indexOf)).toList());
  }

  /** Returns the groups, with which each part and each join of parts begins. */
  List<Expression> groups() {
    return Columns.all(original.types().subList(0, original.groups().size()));
  }

  /**
   * Returns the original's columns, over the join of all parts in their order. Without barriers
   * DuckDB would test each condition of a HAVING in its own part, on groups that an earlier
   * condition drops.
   */
  List<Expression> results() {
    List<Expression> results = new ArrayList<>(groups());
    for (AggregateCall call : original.aggregates()) {
      int first = original.groups().size();
      for (Aggregate part : parts) {
        if (part.aggregates().contains(call)) {
          results.add(
              Barrier.over(new Column(first + part.aggregates().indexOf(call), call.type())));
        }
        first += part.types().size();
      }
    }
    return results;
  }
}
