package io.mangonel.planner.ir;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.HUGEINT;

import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Repeats a rewrite of DuckDB's that changes the last bit of an average of integers or decimals.
 * Without groups, or beside a sum or count of the same values, it divides sum and count as doubles.
 * The planning database lacks that optimizer, and tasks see only parts of an average.
 */
public final class DividedAverages {

  private DividedAverages() {}

  public static Relation in(Relation plan) {
    Relation operator = Inputs.replaced(plan, DividedAverages::in);
    // A step is no input.
    if (operator instanceof Relation.Recursive(boolean all, var step, var inputs)) {
      return new Relation.Recursive(all, in(step), inputs);
    }
    return operator instanceof Aggregate aggregate
            && aggregate.aggregates().stream().anyMatch(call -> isDivided(call, aggregate))
        ? divided(aggregate)
        : operator;
  }

  /** Returns whether DuckDB would rewrite this call. */
  public static boolean isDivided(AggregateCall call, Aggregate all) {
    return call.equals(plain("avg", call, DOUBLE))
        && call.isStable()
        && all.groupingFunctions().isEmpty()
        && !call.argumentTypes().contains(DOUBLE)
        && (all.groups().isEmpty()
            || all.aggregates().stream()
                .anyMatch(other -> isSame(other, sum(call)) || isSame(other, count(call))));
  }

  private static Relation divided(Aggregate aggregate) {
    List<DataType> types = new ArrayList<>(aggregate.types().subList(0, aggregate.groups().size()));
    List<Expression> results = new ArrayList<>(Columns.all(types));
    List<AggregateCall> calls = new ArrayList<>();
    Map<AggregateCall, Integer> places = new HashMap<>();
    Function<AggregateCall, Expression> added =
        call -> {
          if (!call.isStable() || !places.containsKey(call)) {
            places.put(call, types.size());
            calls.add(call);
            types.add(call.type());
          }
          return new Column(Objects.requireNonNull(places.get(call)), call.type());
        };
    for (AggregateCall call : aggregate.aggregates()) {
      results.add(
          isDivided(call, aggregate)
              ? quotient(added.apply(sum(call)), added.apply(count(call)))
              : added.apply(call));
    }
    return new Relation.Project(
        new Aggregate(
            aggregate.input(),
            aggregate.groups(),
            aggregate.groupingSets(),
            List.copyOf(calls),
            List.of(),
            List.copyOf(types)),
        List.copyOf(results));
  }

  private static Expression quotient(Expression sum, Expression count) {
    return new Call(
        "/",
        List.of(new Cast(sum, false, DOUBLE), new Cast(count, false, DOUBLE)),
        List.of(),
        true,
        DOUBLE);
  }

  /** A count declares no type for its argument. */
  private static boolean isSame(AggregateCall call, AggregateCall wanted) {
    return call.equals(plain(wanted.name(), call, wanted.type()))
        && call.arguments().equals(wanted.arguments());
  }

  private static AggregateCall sum(AggregateCall average) {
    return plain(
        "sum",
        average,
        average.argumentTypes().getFirst() instanceof DataType.Decimal(int _, int scale)
            ? new DataType.Decimal(38, scale)
            : HUGEINT);
  }

  private static AggregateCall count(AggregateCall average) {
    return plain("count", average, BIGINT);
  }

  private static AggregateCall plain(String name, AggregateCall of, DataType type) {
    return new AggregateCall(
        name, of.arguments(), of.argumentTypes(), false, null, List.of(), false, type);
  }
}
