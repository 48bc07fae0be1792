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
 * values, and the second aggregates what is left of them. Tasks can divide the first, however few
 * the groups are.
 *
 * @param rows the groups, the distinct values, and the columns that the other aggregates read
 * @param values a row for each group and distinct value, with partial values of the other
 *     aggregates. Several distinct arguments have a grouping set each, and are NULL in the others
 * @param totals a row for each group. The original's grouping sets are told apart by their number
 * @param results the columns of the original grouping
 */
record DistinctAggregates(
    Relation.Project rows, Aggregate values, Aggregate totals, Relation.Project results) {
  private static final Set<String> IGNORING_NULL =
      Set.of("count", "sum", "avg", "mean", "string_agg", "listagg", "group_concat");

  private static final Set<String> KEEPING_NULL = Set.of("list", "array_agg");

  /** Each grouping set of the values repeats the input's rows. */
  private static final int SETS_MAX = 32;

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
            || aggregate.groupingSets().size() * (arguments.size() + 1) > SETS_MAX
            || aggregate.groups().size() + arguments.size() > KEYS_MAX
            || !AggregateDistribution.hasDifferentSets(aggregate)
            || !Determinism.areStable(aggregate.groups())
            || !Determinism.areStable(arguments)
            || !aggregate.aggregates().stream().allMatch(call -> isOfValues(call) || hasParts(call))
        ? Optional.empty()
        : Optional.of(rewritten(aggregate, arguments));
  }

  /** Returns whether the call depends only on the set of its first argument's values. */
  private static boolean isOfValues(AggregateCall call) {
    return call.distinct()
        && (IGNORING_NULL.contains(call.name())
            || (KEEPING_NULL.contains(call.name()) && call.filter() == null))
        && call.arguments().stream().skip(1).allMatch(Constant.class::isInstance)
        && call.order().stream()
            .allMatch(key -> key.expression().equals(call.arguments().getFirst()))
        && !call.exportState();
  }

  /**
   * Returns whether partial values can be combined twice, in any order. An exported state cannot,
   * nor can the first row of a group, whose combination has a filter.
   */
  private static boolean hasParts(AggregateCall call) {
    return !call.exportState()
        && AggregateSplit.of(call)
            .filter(split -> split.partials().stream().noneMatch(AggregateCall::exportState))
            .filter(split -> split.combine().apply(0).stream().allMatch(c -> c.filter() == null))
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
    var sets = new Sets(aggregate, arguments.size(), keys + partials.size());
    Aggregate values = sets.values(rows, partials);

    List<Expression> totalKeys = new ArrayList<>(Columns.all(values.types().subList(0, groups)));
    List<Expression> results = new ArrayList<>(totalKeys);
    if (!sets.isPlain()) {
      totalKeys.add(sets.original());
    }
    List<AggregateCall> calls = new ArrayList<>();
    int partial = keys;
    for (AggregateCall call : aggregate.aggregates()) {
      int at = totalKeys.size() + calls.size();
      if (isOfValues(call)) {
        results.add(new Column(at, call.type()));
        int own = arguments.indexOf(argument(call));
        var value = new Column(groups + own, arguments.get(own).type());
        calls.add(
            overValues(call, value, KEEPING_NULL.contains(call.name()) ? sets.of(own) : null));
      } else {
        AggregateSplit split = split(call);
        results.add(alsoWithoutRows(call, split.finish().apply(at)));
        split.combine().apply(partial).forEach(each -> calls.add(only(each, sets.ofPartials())));
        partial += split.partials().size();
      }
    }
    for (List<Integer> function : aggregate.groupingFunctions()) {
      results.add(AggregateSplit.groupingFunction(new Column(groups, BIGINT), groups, function));
    }
    var totals =
        new Aggregate(
            values,
            totalKeys,
            List.of(AggregateSplit.allGroups(totalKeys.size())),
            calls,
            List.of(),
            types(totalKeys, calls));
    return new DistinctAggregates(rows, values, totals, new Relation.Project(totals, results));
  }

  /**
   * The grouping sets of the values: each set of the original with each argument. If the original
   * is not plain, its sets are there alone, too, because the empty one has a row even without
   * input.
   *
   * @param firstNumber the column of the first number that tells the sets apart
   */
  private record Sets(Aggregate aggregate, int arguments, int firstNumber) {
    boolean isPlain() {
      return AggregateDistribution.isPlain(aggregate);
    }

    private boolean areSeveral() {
      return arguments > 1 || !isPlain();
    }

    Aggregate values(Relation rows, List<AggregateCall> partials) {
      int groups = aggregate.groups().size();
      List<Integer> added = IntStream.range(groups, groups + arguments).boxed().toList();
      List<List<Integer>> sets = new ArrayList<>();
      for (List<Integer> set : aggregate.groupingSets()) {
        added.forEach(
            own -> sets.add(Stream.concat(set.stream().sorted(), Stream.of(own)).toList()));
      }
      List<List<Integer>> numbers = new ArrayList<>(areSeveral() ? List.of(added) : List.of());
      if (!isPlain()) {
        sets.addAll(aggregate.groupingSets());
        numbers.add(AggregateSplit.allGroups(groups));
      }
      List<Expression> keys = Columns.all(rows.types().subList(0, groups + arguments));
      List<DataType> types = new ArrayList<>(types(keys, partials));
      numbers.forEach(_ -> types.add(BIGINT));
      return new Aggregate(rows, keys, sets, partials, numbers, types);
    }

    /** Returns the number of the original's set, unless that is plain. */
    Column original() {
      return new Column(firstNumber + 1, BIGINT);
    }

    /** Returns the condition for the rows of one argument, or null if there are no others. */
    @Nullable Expression of(int argument) {
      return areSeveral()
          ? hasNumber(withoutArguments() - (1 << (arguments - 1 - argument)))
          : null;
    }

    /** Every set has partial values of all rows, so only those of one kind count. */
    @Nullable Expression ofPartials() {
      return isPlain() ? of(0) : hasNumber(withoutArguments());
    }

    /** A set's number has a bit for each argument that it lacks, the first one highest. */
    private int withoutArguments() {
      return (1 << arguments) - 1;
    }

    private Expression hasNumber(int number) {
      return new Expression.Comparison(
          Expression.ComparisonOperator.EQUAL,
          new Column(firstNumber, BIGINT),
          new Constant("CAST(" + number + " AS BIGINT)", BIGINT),
          new DataType.Simple("BOOLEAN"));
    }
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

  private static AggregateCall overValues(
      AggregateCall call, Column value, @Nullable Expression filter) {
    return new AggregateCall(
        call.name(),
        Stream.concat(Stream.of(value), call.arguments().stream().skip(1)).toList(),
        call.argumentTypes(),
        false,
        filter,
        call.order().stream()
            .map(key -> new Expression.SortKey(value, key.descending(), key.nullsFirst()))
            .toList(),
        false,
        call.type());
  }

  private static AggregateCall only(AggregateCall call, @Nullable Expression filter) {
    return new AggregateCall(
        call.name(),
        call.arguments(),
        call.argumentTypes(),
        false,
        filter,
        List.of(),
        false,
        call.type());
  }

  private static List<DataType> types(List<Expression> groups, List<AggregateCall> calls) {
    return Stream.concat(groups.stream(), calls.stream()).map(Expression::type).toList();
  }
}
