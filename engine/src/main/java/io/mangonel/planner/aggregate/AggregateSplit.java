package io.mangonel.planner.aggregate;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.HUGEINT;
import static io.mangonel.planner.ir.Types.INTEGER;
import static io.mangonel.planner.ir.Types.UBIGINT;
import static io.mangonel.planner.ir.Types.VARCHAR;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An aggregate in two phases: partial values per task, combined later.
 *
 * @param partials the calls of the first phase
 * @param carried the type each partial value travels as: that of the call, or its state's STRUCT
 * @param combine the calls of the second phase, over the partial values; the argument tells the
 *     column of each
 * @param finish the aggregate's value from the combined values; the argument tells the column of
 *     each
 */
public record AggregateSplit(
    List<AggregateCall> partials,
    List<DataType> carried,
    IntFunction<List<AggregateCall>> combine,
    IntFunction<Expression> finish) {
  /** DuckDB's {@code grouping} takes no more columns. */
  public static final int GROUPING_KEYS_MAX = 63;

  /** The opaque type of a state in DuckDB. Such a value never leaves its stage. */
  private static final DataType STATE = new DataType.Simple("AGGREGATE_STATE");

  /**
   * The aggregate of partial values of these is the aggregate of all values. Each must ignore NULL,
   * which a task without rows gives.
   */
  private static final Set<String> SELF_COMBINING =
      Set.of(
          "min",
          "max",
          "bool_and",
          "bool_or",
          "bit_and",
          "bit_or",
          "bit_xor",
          "product",
          "any_value");

  /** A value more or less of the same makes no difference to these. */
  private static final Set<String> DUPLICATE_FREE =
      Set.of("min", "max", "bool_and", "bool_or", "bit_and", "bit_or");

  private static final Set<String> INTEGERS =
      Set.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT");

  /** Returns nothing for an aggregate that needs all of its rows at once. */
  public static Optional<AggregateSplit> of(AggregateCall call) {
    // Each partial call would draw random arguments and filters of its own.
    return byName(call).filter(split -> split.partials.size() == 1 || call.isStable());
  }

  private static Optional<AggregateSplit> byName(AggregateCall call) {
    if (TopValues.count(call) > 0) {
      return Optional.of(TopValues.split(call));
    }
    if (!call.order().isEmpty()
        || (call.distinct() && !DUPLICATE_FREE.contains(call.name()))
        || (call.arguments().size() > 1 && SELF_COMBINING.contains(call.name()))) {
      return Optional.empty();
    }
    if (SELF_COMBINING.contains(call.name())) {
      return Optional.of(selfCombining(call));
    }
    return switch (call.name()) {
      case "count", "count_star" -> Optional.of(count(call));
      case "count_if", "countif" ->
          call.type().equals(HUGEINT) ? Optional.of(sum(call, call.name())) : Optional.empty();
      case "sum", "sum_no_overflow" ->
          isSummable(summed(call)) ? Optional.of(sum(call, "sum")) : Optional.empty();
      case "avg", "mean" ->
          average(call)
              .or(() ->
                  AggregateStates.ofAverage(call.argumentTypes().getFirst())
                      .map(state -> state(call, state)));
      case "first", "arbitrary", "last" -> Optional.of(atEnd(call));
      case "arg_max", "argmax", "max_by" -> atExtreme(call, "max", true);
      case "arg_min", "argmin", "min_by" -> atExtreme(call, "min", true);
      case "arg_max_null" -> atExtreme(call, "max", false);
      case "arg_min_null" -> atExtreme(call, "min", false);
      default ->
          AggregateStates.of(call.name(), call.argumentTypes())
              .filter(_ -> hasConstantQuantiles(call))
              .map(state -> state(call, state));
    };
  }

  /**
   * Returns how many values the call's sketch or list of top values has for each group, or 0 if it
   * has none.
   */
  public static int sketchValues(AggregateCall call) {
    return switch (call.name()) {
      case AggregateStates.SKETCHED -> AggregateStates.SKETCH_REGISTERS;
      case AggregateStates.DIGESTED -> AggregateStates.DIGEST_VALUES;
      default -> TopValues.count(call);
    };
  }

  private static boolean hasConstantQuantiles(AggregateCall call) {
    return !call.name().equals(AggregateStates.DIGESTED)
        || call.arguments().getLast() instanceof Constant;
  }

  /** The second phase of an average may be split again, and exports a sum of decimals. */
  private static DataType summed(AggregateCall sum) {
    return sum.exportState() && sum.argumentTypes().getFirst() instanceof DataType.Decimal decimal
        ? decimal
        : sum.type();
  }

  private static boolean isSummable(DataType type) {
    return type.equals(HUGEINT) || type.equals(DOUBLE) || type instanceof DataType.Decimal;
  }

  private static AggregateSplit selfCombining(AggregateCall call) {
    return new AggregateSplit(
        List.of(aggregate(call, call.name(), call.type(), false)),
        List.of(call.type()),
        at -> List.of(over(call.name(), new Column(at, call.type()), call.type())),
        at -> new Column(at, call.type()));
  }

  private static AggregateSplit count(AggregateCall call) {
    return new AggregateSplit(
        List.of(call),
        List.of(BIGINT),
        at -> List.of(over("sum", new Column(at, BIGINT), HUGEINT)),
        at -> new Cast(new Column(at, HUGEINT), false, call.type()));
  }

  private static AggregateSplit sum(AggregateCall call, String partial) {
    DataType total =
        summed(call) instanceof DataType.Decimal(var _, var scale)
            ? new DataType.Decimal(38, scale)
            : call.type();
    return new AggregateSplit(
        List.of(aggregate(call, partial, total, false)),
        List.of(total),
        at -> List.of(sumOf(new Column(at, total), call.exportState())),
        at ->
            total.equals(call.type()) || call.exportState()
                ? new Column(at, call.type())
                : new Cast(new Column(at, total), false, call.type()));
  }

  /** The state of a sum of decimals is its digits, which no function gives as quickly. */
  private static AggregateCall sumOf(Column values, boolean asState) {
    AggregateCall sum = over("sum", values, values.type());
    return asState ? aggregate(sum, "sum", STATE, true) : sum;
  }

  /** Splits an average into the sum and the count that DuckDB itself divides. */
  private static Optional<AggregateSplit> average(AggregateCall call) {
    DataType argument = call.argumentTypes().getFirst();
    DataType total =
        switch (argument) {
          case DataType.Simple(var name) when INTEGERS.contains(name) -> HUGEINT;
          case DataType.Simple(var name) when name.equals("DOUBLE") -> DOUBLE;
          case DataType.Decimal(var _, var scale) -> new DataType.Decimal(38, scale);
          default -> STATE;
        };
    if (total.equals(STATE) || !call.type().equals(DOUBLE)) {
      return Optional.empty();
    }
    boolean decimal = total instanceof DataType.Decimal;
    return Optional.of(
        new AggregateSplit(
            List.of(aggregate(call, "sum", total, false), aggregate(call, "count", BIGINT, false)),
            List.of(total, BIGINT),
            at ->
                List.of(
                    sumOf(new Column(at, total), decimal),
                    over("sum", new Column(at + 1, BIGINT), HUGEINT)),
            at ->
                quotient(
                    argument,
                    new Column(at, decimal ? STATE : total),
                    new Column(at + 1, HUGEINT))));
  }

  /**
   * DuckDB divides exact sums with more bits than a DOUBLE has, so it gets them as its own state. A
   * division in SQL would make the average of three times 0.10 less than 0.10.
   */
  private static Expression quotient(DataType argument, Column sum, Column count) {
    if (argument.equals(DOUBLE)) {
      return new Call("/", List.of(sum, new Cast(count, false, DOUBLE)), List.of(), true, DOUBLE);
    }
    var state =
        new Call(
            "struct_pack",
            List.of(new Cast(count, false, UBIGINT), new Cast(sum, false, HUGEINT)),
            List.of("count", "value"),
            true,
            new DataType.Struct(
                List.of(
                    new DataType.Field("count", UBIGINT), new DataType.Field("value", HUGEINT))));
    return new Call(
        "finalize",
        List.of(toState(state, signature("avg", List.of(argument)))),
        List.of(),
        true,
        DOUBLE);
  }

  private static List<Expression> signature(String aggregate, List<DataType> arguments) {
    String types =
        arguments.stream()
            .map(type -> Sql.literal(type.sql()))
            .collect(Collectors.joining(", ", "[", "]"));
    return List.of(
        new Constant(Sql.literal(aggregate), VARCHAR),
        new Constant(types, new DataType.ListOf(VARCHAR)));
  }

  private static Expression toState(Expression fields, List<Expression> signature) {
    return new Call(
        "to_aggregate_state",
        Stream.concat(Stream.of(fields), signature.stream()).toList(),
        List.of(),
        true,
        STATE);
  }

  /** Splits the first or last value, which may be NULL. So each task also tells if it had rows. */
  private static AggregateSplit atEnd(AggregateCall call) {

    var rows =
        new AggregateCall(
            "count_star", List.of(), List.of(), false, call.filter(), List.of(), false, BIGINT);
    return new AggregateSplit(
        List.of(call, rows),
        List.of(call.type(), BIGINT),
        at ->
            List.of(
                new AggregateCall(
                    call.name(),
                    List.of(new Column(at, call.type())),
                    List.of(call.type()),
                    false,
                    new Expression.Comparison(
                        Expression.ComparisonOperator.GREATER,
                        new Column(at + 1, BIGINT),
                        number(0),
                        BOOLEAN),
                    List.of(),
                    false,
                    call.type())),
        at -> new Column(at, call.type()));
  }

  /**
   * Splits the value at the largest or smallest key. Each task also gives that key.
   *
   * @param skipsNull whether rows whose value is NULL do not count
   */
  private static Optional<AggregateSplit> atExtreme(
      AggregateCall call, String extreme, boolean skipsNull) {
    if (call.arguments().size() != 2) {
      return Optional.empty();
    }
    Expression value = call.arguments().getFirst();
    Expression key = call.arguments().getLast();
    if (!key.type().isScalar()) {
      return Optional.empty();
    }
    Expression filter = call.filter();
    if (skipsNull) {
      var known = Expression.Operation.isNotNull(value);
      filter =
          filter == null
              ? known
              : new Expression.Conjunction(true, List.of(filter, known), BOOLEAN);
    }
    List<DataType> carried = List.of(call.type(), key.type());
    return Optional.of(
        new AggregateSplit(
            List.of(
                call,
                new AggregateCall(
                    extreme,
                    List.of(key),
                    List.of(key.type()),
                    false,
                    filter,
                    List.of(),
                    false,
                    key.type())),
            carried,
            at ->
                List.of(
                    new AggregateCall(
                        call.name(),
                        List.of(new Column(at, call.type()), new Column(at + 1, key.type())),
                        carried,
                        false,
                        null,
                        List.of(),
                        false,
                        call.type())),
            at -> new Column(at, call.type())));
  }

  private static AggregateSplit state(AggregateCall call, DataType state) {
    // A sketch holds only hashes, so it need not be told a type that has no short name.
    List<DataType> arguments =
        call.argumentTypes().getFirst().isScalar() ? call.argumentTypes() : List.of(BIGINT);
    List<Expression> signature = new ArrayList<>(signature(call.name(), arguments));
    if (call.name().equals(AggregateStates.DIGESTED)) {
      Expression quantiles = call.arguments().getLast();
      signature.add(
          new Call(
              "list_value",
              List.of(new Constant("NULL", quantiles.type()), quantiles),
              List.of(),
              true,
              new DataType.ListOf(quantiles.type())));
    }
    return new AggregateSplit(
        List.of(aggregate(call, call.name(), STATE, true)),
        List.of(state),
        at -> List.of(over("combine_aggr", toState(new Column(at, state), signature), STATE)),
        at ->
            call.exportState()
                ? new Column(at, STATE)
                : new Call(
                    "finalize", List.of(new Column(at, STATE)), List.of(), true, call.type()));
  }

  /** The same arguments and filter under another function. */
  private static AggregateCall aggregate(
      AggregateCall call, String name, DataType type, boolean exportState) {
    return new AggregateCall(
        name,
        call.arguments(),
        call.argumentTypes(),
        false,
        call.filter(),
        List.of(),
        exportState,
        type);
  }

  private static AggregateCall over(String name, Expression argument, DataType type) {
    return new AggregateCall(
        name, List.of(argument), List.of(argument.type()), false, null, List.of(), false, type);
  }

  /** Computes DuckDB's {@code grouping(...)}, which tells the keys of a row's grouping set. */
  public static Expression groupingFunction(Column groupingId, int groups, List<Integer> indexes) {
    Expression result = new Constant("0", BIGINT);
    for (int i = 0; i < indexes.size(); i++) {
      Expression bit =
          call("&", call(">>", groupingId, number(groups - 1 - indexes.get(i))), number(1));
      result = call("|", result, call("<<", bit, number(indexes.size() - 1 - i)));
    }
    return result;
  }

  private static Expression call(String name, Expression left, Expression right) {
    return new Call(name, List.of(left, right), List.of(), true, BIGINT);
  }

  private static Expression number(int value) {
    return new Cast(new Constant(Integer.toString(value), INTEGER), false, BIGINT);
  }

  /** Returns the indexes of all groups. */
  public static List<Integer> allGroups(int groups) {
    return IntStream.range(0, groups).boxed().toList();
  }
}
