package io.mangonel.planner.aggregate;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.VARCHAR;

import com.google.common.primitives.Ints;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.table.RowFilters;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Splits {@code max(x, n)}, {@code arg_max(value, x, n)} and their like. The first n of all rows
 * are among the first n of each task.
 */
final class TopValues {
  private static final Set<String> OF_KEYS = Set.of("min", "max");
  private static final Set<String> OF_VALUES =
      Set.of("arg_min", "argmin", "min_by", "arg_max", "argmax", "max_by");

  /** The lists of all tasks are sorted as one, which cannot spill. */
  private static final int COUNT_MAX = 10_000;

  private TopValues() {}

  /** Returns n, or 0 for any call that is not fully understood. */
  static int count(AggregateCall call) {
    int arguments = call.arguments().size();
    if (!((arguments == 2 && OF_KEYS.contains(call.name()))
            || (arguments == 3 && OF_VALUES.contains(call.name())))
        || call.distinct()
        || call.exportState()
        || !call.order().isEmpty()
        || !CountedQuantile.isKnown(key(call).type())
        || !(call.arguments().getLast() instanceof Constant(String sql, var _))) {
      return 0;
    }
    Integer count = Ints.tryParse(Objects.requireNonNullElse(RowFilters.literal(sql), ""));
    return count != null && count > 0 && count <= COUNT_MAX ? count : 0;
  }

  private static Expression key(AggregateCall call) {
    return call.arguments().get(call.arguments().size() - 2);
  }

  static AggregateSplit split(AggregateCall call) {
    boolean largest = call.name().contains("max");
    List<AggregateCall> partials =
        OF_KEYS.contains(call.name()) ? List.of(call) : List.of(call, keys(call, largest));
    List<DataType> lists = partials.stream().map(AggregateCall::type).toList();
    return new AggregateSplit(
        partials,
        lists,
        at ->
            IntStream.range(0, lists.size())
                .mapToObj(i -> collected(new Column(at + i, lists.get(i))))
                .toList(),
        at -> {
          var positions = new DataType.ListOf(BIGINT);
          var direction = new Constant(largest ? "'DESC'" : "'ASC'", VARCHAR);
          Expression order =
              call(
                  "list_grade_up",
                  positions,
                  flat(at + lists.size() - 1, lists.getLast()),
                  direction);
          Expression first =
              call(
                  "list_slice",
                  positions,
                  order,
                  new Constant("CAST(1 AS BIGINT)", BIGINT),
                  call.arguments().getLast());
          return call("list_select", call.type(), flat(at, call.type()), first);
        });
  }

  /** Returns the keys of a task's values, in their order. Rows whose value is NULL do not count. */
  private static AggregateCall keys(AggregateCall call, boolean largest) {
    Expression known = Expression.Operation.isNotNull(call.arguments().getFirst());
    Expression filter = call.filter();
    List<Expression> arguments = call.arguments().subList(1, 3);
    return new AggregateCall(
        largest ? "max" : "min",
        arguments,
        arguments.stream().map(Expression::type).toList(),
        false,
        filter == null
            ? known
            : new Expression.Conjunction(true, List.of(filter, known), known.type()),
        List.of(),
        false,
        new DataType.ListOf(key(call).type()));
  }

  /** A task without rows gives NULL, and so must all tasks together. */
  private static AggregateCall collected(Column list) {
    return new AggregateCall(
        "list",
        List.of(list),
        List.of(list.type()),
        false,
        Expression.Operation.isNotNull(list),
        List.of(),
        false,
        new DataType.ListOf(list.type()));
  }

  private static Expression flat(int column, DataType list) {
    return call("flatten", list, new Column(column, new DataType.ListOf(list)));
  }

  private static Expression call(String name, DataType type, Expression... arguments) {
    return new Expression.Call(name, List.of(arguments), List.of(), true, type);
  }
}
