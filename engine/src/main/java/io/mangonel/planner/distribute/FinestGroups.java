package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.HUGEINT;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes grouping sets from the groups of the finest one, so that each row is hashed once. DuckDB
 * does that itself, but not for aggregates that export their states.
 */
final class FinestGroups {
  private FinestGroups() {}

  /**
   * @param partial the first of {@link TwoPhases}
   */
  static Relation first(Aggregate partial) {
    int groups = partial.groups().size();
    if (partial.groupingSets().size() < 2
        || partial.groupingSets().stream().noneMatch(set -> Set.copyOf(set).size() == groups)
        || partial.aggregates().stream().noneMatch(AggregateCall::exportState)
        || !partial.aggregates().stream().allMatch(call -> combiner(call).isPresent())) {
      return partial;
    }
    var finest = Aggregate.plain(partial.input(), partial.groups(), partial.aggregates());
    List<Expression> columns = Columns.all(finest.types());
    List<DataType> types = new ArrayList<>(partial.types());
    List<Expression> results = new ArrayList<>(Columns.all(types));
    List<AggregateCall> calls = new ArrayList<>();
    for (AggregateCall call : partial.aggregates()) {
      int at = groups + calls.size();
      if (isCount(call)) {
        types.set(at, HUGEINT);
        // The empty set has its row even without any groups to add up.
        results.set(
            at,
            Formulas.coalesce(
                Formulas.cast(new Column(at, types.get(at)), call.type()), Formulas.number(0)));
      }
      calls.add(
          Formulas.aggregate(
              combiner(call).orElseThrow(), List.of(columns.get(at)), types.get(at)));
    }
    return new Relation.Project(
        new Aggregate(
            finest,
            columns.subList(0, groups),
            partial.groupingSets(),
            calls,
            partial.groupingFunctions(),
            types),
        results);
  }

  private static boolean isCount(AggregateCall call) {
    return !call.exportState() && Set.of("count", "count_star").contains(call.name());
  }

  /** Returns the aggregate that makes one value of a call's values. */
  private static Optional<String> combiner(AggregateCall call) {
    if (call.exportState()) {
      return Optional.of("combine_aggr");
    }
    return switch (call.name()) {
      case "count", "count_star", "count_if", "countif", "sum" -> Optional.of("sum");
      case "min", "max", "bool_and", "bool_or" ->
          Optional.of(call.name()).filter(_ -> call.arguments().size() == 1);
      default -> Optional.empty();
    };
  }
}
