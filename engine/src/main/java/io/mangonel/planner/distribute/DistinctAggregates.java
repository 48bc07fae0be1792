package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A grouping with DISTINCT aggregates, as two without. The first also groups by the distinct
 * values, and the second counts or sums what is left of them. Tasks can divide each of the two,
 * however few the groups are.
 *
 * @param rows the groups, the distinct values, and the columns that the other aggregates read
 * @param values a row for each group and distinct value, with partial values of the other
 *     aggregates. Several distinct arguments have a grouping set each, and are NULL in the others
 * @param totals a row for each group
 * @param results the columns of the original grouping
 */
record DistinctAggregates(
    Relation.Project rows, Aggregate values, Aggregate totals, Relation.Project results) {
  /** These ignore NULL, and need no order. */
  private static final Set<String> FUNCTIONS = Set.of("count", "sum", "avg", "mean");

  /** Each argument repeats the input's rows. */
  private static final int ARGUMENTS_MAX = 8;

  /** DuckDB's {@code grouping} takes no more columns. */
  private static final int KEYS_MAX = 63;

  private static final DataType BIGINT = new DataType.Simple("BIGINT");
  private static final Constant ZERO = new Constant("CAST(0 AS BIGINT)", BIGINT);

  /** Returns nothing unless some aggregates are DISTINCT, and all are understood. */
  static Optional<DistinctAggregates> of(Aggregate aggregate) {
    List<Expression> arguments =
        aggregate.aggregates().stream()
            .filter(DistinctAggregates::isOfValues)
            .map(DistinctAggregates::argument)
            .distinct()
            .toList();
    return arguments.isEmpty()
            || arguments.size() > ARGUMENTS_MAX
            || aggregate.groups().size() + arguments.size() > KEYS_MAX
            || !AggregateDistribution.isPlain(aggregate)
            || !Determinism.areStable(aggregate.groups())
            || !Determinism.areStable(arguments)
            || !aggregate.aggregates().stream().allMatch(call -> isOfValues(call) || hasParts(call))
        ? Optional.empty()
        : Optional.of(rewritten(aggregate, arguments));
  }

  private static boolean isOfValues(AggregateCall call) {
    return call.distinct()
        && FUNCTIONS.contains(call.name())
        && call.arguments().size() == 1
        && call.order().isEmpty()
        && !call.exportState();
  }

  /** Returns whether partial values can be combined twice. An exported state cannot. */
  private static boolean hasParts(AggregateCall call) {
    return !call.exportState()
        && AggregateDistribution.canRepeat(call)
        && AggregateSplit.of(call)
            .filter(split -> split.partials().stream().noneMatch(AggregateCall::exportState))
            .isPresent();
  }

  /** A row that the call's filter drops has NULL. */
  private static Expression argument(AggregateCall call) {
    Expression value = call.arguments().getFirst();
    Expression filter = call.filter();
    return filter == null
        ? value
        : new Expression.Case(
            List.of(new Expression.When(filter, value)),
            new Constant("CAST(NULL AS " + value.type().sql() + ")", value.type()),
            value.type());
  }

  private static DistinctAggregates rewritten(Aggregate aggregate, List<Expression> arguments) {
    int groups = aggregate.groups().size();
    List<Expression> columns = new ArrayList<>(aggregate.groups());
    columns.addAll(arguments);
    int keys = columns.size();
    List<AggregateCall> others =
        aggregate.aggregates().stream().filter(call -> !isOfValues(call)).toList();
    List<Integer> read = List.copyOf(Columns.read(others));
    read.forEach(index -> columns.add(new Column(index, aggregate.input().types().get(index))));
    var rows = new Relation.Project(aggregate.input(), columns);

    List<AggregateCall> partials =
        others.stream()
            .flatMap(call -> split(call).partials().stream())
            .map(call -> Columns.remap(call, index -> keys + read.indexOf(index)))
            .toList();
    Aggregate values = values(rows, groups, arguments.size(), partials);
    // Every grouping set has partial values of all rows, so only those of the first set count.
    Expression inFirstSet =
        arguments.size() == 1
            ? null
            : new Expression.Comparison(
                Expression.ComparisonOperator.EQUAL,
                new Column(keys + partials.size(), BIGINT),
                ZERO,
                new DataType.Simple("BOOLEAN"));

    List<Expression> groupColumns = Columns.all(values.types().subList(0, groups));
    List<AggregateCall> calls = new ArrayList<>();
    List<Expression> results = new ArrayList<>(groupColumns);
    int partial = keys;
    for (AggregateCall call : aggregate.aggregates()) {
      if (isOfValues(call)) {
        results.add(new Column(groups + calls.size(), call.type()));
        Expression argument = argument(call);
        var value = new Column(groups + arguments.indexOf(argument), argument.type());
        calls.add(over(call, List.of(value), null));
      } else {
        AggregateSplit split = split(call);
        results.add(alsoWithoutRows(call, split.finish().apply(groups + calls.size())));
        split
            .combine()
            .apply(partial)
            .forEach(each -> calls.add(over(each, each.arguments(), inFirstSet)));
        partial += split.partials().size();
      }
    }
    var totals =
        new Aggregate(
            values,
            groupColumns,
            List.of(AggregateSplit.allGroups(groups)),
            calls,
            List.of(),
            types(groupColumns, calls));
    return new DistinctAggregates(rows, values, totals, new Relation.Project(totals, results));
  }

  private static Aggregate values(
      Relation rows, int groups, int arguments, List<AggregateCall> partials) {
    List<Expression> keys = Columns.all(rows.types().subList(0, groups + arguments));
    List<List<Integer>> sets =
        IntStream.range(groups, keys.size())
            .mapToObj(
                own -> IntStream.concat(IntStream.range(0, groups), IntStream.of(own)).boxed())
            .map(Stream::toList)
            .toList();
    List<List<Integer>> functions = arguments == 1 ? List.of() : List.of(List.of(groups));
    List<DataType> types = new ArrayList<>(types(keys, partials));
    functions.forEach(_ -> types.add(BIGINT));
    return new Aggregate(rows, keys, sets, partials, functions, types);
  }

  /** An empty input has no values, so the sum of its partial counts is NULL. */
  private static Expression alsoWithoutRows(AggregateCall call, Expression result) {
    return call.name().equals("count") || call.name().equals("count_star")
        ? new Expression.Operation(Expression.Operator.COALESCE, List.of(result, ZERO), BIGINT)
        : result;
  }

  private static AggregateSplit split(AggregateCall call) {
    return AggregateSplit.of(call).orElseThrow();
  }

  private static AggregateCall over(
      AggregateCall call, List<Expression> arguments, @Nullable Expression filter) {
    return new AggregateCall(
        call.name(), arguments, call.argumentTypes(), false, filter, List.of(), false, call.type());
  }

  private static List<DataType> types(List<Expression> groups, List<AggregateCall> calls) {
    return Stream.concat(groups.stream(), calls.stream()).map(Expression::type).toList();
  }
}
