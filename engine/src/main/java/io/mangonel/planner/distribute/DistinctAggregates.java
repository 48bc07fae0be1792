package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.HUGEINT;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.aggregate.CountedQuantile;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A grouping with DISTINCT aggregates or {@linkplain CountedQuantile quantiles}, as two without.
 * The first also groups by the distinct values, and the second aggregates what is left of them.
 * Tasks can divide the first, however few the groups are.
 *
 * @param rows the groups, the distinct values, and the columns that the other aggregates read
 * @param values a row for each group and distinct value, with partial values of the other
 *     aggregates. Several distinct arguments have a grouping set each, and are NULL in the others
 * @param carried the same, with the types in which partial values travel
 * @param counts for quantiles, the calls of a window over those rows
 * @param totals a row for each group. The original's grouping sets are told apart by their number
 * @param results the columns of the original grouping
 */
record DistinctAggregates(
    Relation.Project rows,
    Aggregate values,
    Relation.Project carried,
    List<WindowCall> counts,
    Aggregate totals,
    Relation.Project results) {
  private static final Set<String> IGNORING_NULL =
      Set.of("count", "sum", "avg", "mean", "string_agg", "listagg", "group_concat");

  private static final Set<String> KEEPING_NULL = Set.of("list", "array_agg");

  /** Each grouping set of the values repeats the input's rows. */
  private static final int SETS_MAX = 32;

  private static final int ARGUMENTS_MAX = 8;

  private static final AggregateCall COUNT =
      new AggregateCall("count_star", List.of(), List.of(), false, null, List.of(), false, BIGINT);
  private static final Constant ZERO = new Constant("CAST(0 AS BIGINT)", BIGINT);

  /** Returns nothing unless some aggregates are DISTINCT or quantiles, and all are understood. */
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
            || aggregate.groups().size() + arguments.size() > AggregateSplit.GROUPING_KEYS_MAX
            || !AggregateDistribution.hasDifferentSets(aggregate)
            || !Determinism.areStable(aggregate.groups())
            || !Determinism.areStable(arguments)
            || !aggregate.aggregates().stream().allMatch(call -> isOfValues(call) || hasParts(call))
        ? Optional.empty()
        : Optional.of(rewritten(aggregate, arguments));
  }

  /** Returns whether each value has the state of an aggregate, which may be larger than a row. */
  boolean hasStates() {
    return !carried.types().equals(values.types());
  }

  boolean hasQuantiles() {
    return !counts.isEmpty();
  }

  private static boolean isOfValues(AggregateCall call) {
    return isOfSet(call) || CountedQuantile.of(call).isPresent();
  }

  /** Returns whether the call depends only on the set of its first argument's values. */
  static boolean isOfSet(AggregateCall call) {
    return call.distinct()
        && (IGNORING_NULL.contains(call.name())
            || (KEEPING_NULL.contains(call.name()) && call.filter() == null))
        && call.arguments().stream().skip(1).allMatch(Constant.class::isInstance)
        && call.order().stream()
            .allMatch(key -> key.expression().equals(call.arguments().getFirst()))
        && !call.exportState();
  }

  /**
   * Returns whether partial values can be combined twice, in any order. The first row of a group
   * cannot, whose combination has a filter. A sketch for each value would be too large.
   */
  private static boolean hasParts(AggregateCall call) {
    return !call.exportState()
        && AggregateSplit.sketchValues(call) == 0
        && AggregateSplit.of(call)
            .filter(split -> split.combine().apply(0).stream().allMatch(c -> c.filter() == null))
            .isPresent();
  }

  /** A row that the call's filter drops has NULL. */
  static Expression argument(AggregateCall call) {
    Expression value = call.arguments().getFirst();
    Expression filter = call.filter();
    return filter == null ? value : Expression.Case.orNull(filter, value);
  }

  private static DistinctAggregates rewritten(Aggregate aggregate, List<Expression> arguments) {
    int groups = aggregate.groups().size();
    List<Expression> columns = new ArrayList<>(aggregate.groups());
    columns.addAll(arguments);
    int keys = columns.size();
    List<AggregateCall> others = new ArrayList<>(aggregate.aggregates());
    others.removeIf(DistinctAggregates::isOfValues);
    boolean counted =
        aggregate.aggregates().stream().anyMatch(call -> CountedQuantile.of(call).isPresent());
    if (counted) {
      others.add(COUNT);
    }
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
    Relation.Project carried = carried(values, others);
    List<WindowCall> counts = counted ? sets.counts(Columns.all(carried.types())) : List.of();
    Relation summed = counted ? new Relation.Window(carried, counts) : carried;

    List<Expression> totalKeys = new ArrayList<>(Columns.all(values.types().subList(0, groups)));
    List<Expression> results = new ArrayList<>(totalKeys);
    if (!sets.isPlain()) {
      totalKeys.add(sets.original());
    }
    List<AggregateCall> calls = new ArrayList<>();
    Function<AggregateCall, Column> added =
        call -> {
          calls.add(call);
          return new Column(totalKeys.size() + calls.size() - 1, call.type());
        };
    int partial = keys;
    for (AggregateCall call : aggregate.aggregates()) {
      int at = totalKeys.size() + calls.size();
      if (isOfValues(call)) {
        int own = arguments.indexOf(argument(call));
        var value = new Column(groups + own, arguments.get(own).type());
        Expression filter = KEEPING_NULL.contains(call.name()) ? sets.of(own) : null;
        int width = carried.types().size();
        var ofValue =
            new CountedQuantile.Counts(
                value, new Column(width, HUGEINT), new Column(width + 1, HUGEINT));
        results.add(
            CountedQuantile.of(call)
                .map(quantile -> quantile.from(ofValue, added))
                .orElseGet(() -> added.apply(overValues(call, value, filter))));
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
    var totals = Aggregate.plain(summed, totalKeys, calls);
    return new DistinctAggregates(
        rows, values, carried, counts, totals, new Relation.Project(totals, results));
  }

  private static Relation.Project carried(Aggregate values, List<AggregateCall> others) {
    List<Expression> columns = new ArrayList<>(Columns.all(values.types()));
    int at = values.groups().size();
    for (DataType type : others.stream().flatMap(call -> split(call).carried().stream()).toList()) {
      if (!columns.get(at).type().equals(type)) {
        columns.set(at, new Expression.Cast(columns.get(at), false, type));
      }
      at++;
    }
    return new Relation.Project(values, columns);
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
      return aggregate.isPlain();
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

    /**
     * Returns the running and the whole sum of the rows with a value, in each set and group. A set
     * has one argument, and its last partial value is the number of rows.
     */
    List<WindowCall> counts(List<Expression> columns) {
      int groups = aggregate.groups().size();
      List<Expression> partition = new ArrayList<>(columns.subList(0, groups));
      partition.addAll(columns.subList(firstNumber, columns.size()));
      List<Expression> values = columns.subList(groups, groups + arguments);
      Expression rows =
          new Expression.Case(
              values.stream()
                  .map(value ->
                      new Expression.When(
                          Expression.Operation.isNotNull(value), columns.get(firstNumber - 1)))
                  .toList(),
              ZERO,
              BIGINT);
      List<SortKey> order = values.stream().map(value -> new SortKey(value, false, false)).toList();
      return Stream.of(order, List.<SortKey>of())
          .map(by ->
              new WindowCall(
                  "sum",
                  List.of(rows),
                  false,
                  false,
                  null,
                  List.of(),
                  partition,
                  by,
                  Expression.WindowFrame.DEFAULT,
                  HUGEINT))
          .toList();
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
          BOOLEAN);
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
        call.exportState(),
        call.type());
  }

  private static List<DataType> types(List<Expression> groups, List<AggregateCall> calls) {
    return Stream.concat(groups.stream(), calls.stream()).map(Expression::type).toList();
  }
}
