package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.DOUBLE;

import com.google.common.primitives.Ints;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.table.RowFilters;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Short ways to write the expressions that the planner adds to a statement. */
final class Formulas {
  static final Expression RANDOM =
      new Expression.Call("random", List.of(), List.of(), false, DOUBLE);

  private Formulas() {}

  static Expression number(long value) {
    return new Expression.Constant("CAST('" + value + "' AS BIGINT)", BIGINT);
  }

  /** Returns the value of a constant that fits into an int. */
  static OptionalLong integer(@Nullable Expression value) {
    String text =
        value instanceof Expression.Constant(String sql, var _) ? RowFilters.literal(sql) : null;
    Integer number = text == null ? null : Ints.tryParse(text);
    return number == null ? OptionalLong.empty() : OptionalLong.of(number);
  }

  /** Applies an operator or function whose result has the type of its operands. */
  static Expression apply(Expression left, String operator, Expression right) {
    return new Expression.Call(operator, List.of(left, right), List.of(), true, left.type());
  }

  static Expression.AggregateCall aggregate(
      String name, List<Expression> arguments, DataType type) {
    List<DataType> types = arguments.stream().map(Expression::type).toList();
    return new Expression.AggregateCall(
        name, arguments, types, false, null, List.of(), false, type);
  }

  /** Returns an element of a list, counted from 1. It is NULL behind the list's end. */
  static Expression element(Expression list, long position) {
    DataType type = ((DataType.ListOf) list.type()).element();
    return new Expression.Call(
        "list_extract", List.of(list, number(position)), List.of(), true, type);
  }

  static Expression compare(Expression left, ComparisonOperator operator, Expression right) {
    return new Expression.Comparison(operator, left, right, BOOLEAN);
  }

  static Expression nullOf(DataType type) {
    return new Expression.Constant("CAST(NULL AS " + type.sql() + ")", type);
  }

  static Expression or(Expression left, Expression right) {
    return new Expression.Conjunction(false, List.of(left, right), BOOLEAN);
  }

  static Expression choose(Expression condition, Expression then, Expression otherwise) {
    return new Expression.Case(
        List.of(new Expression.When(condition, then)), otherwise, then.type());
  }

  static Expression coalesce(Expression... values) {
    return new Expression.Operation(
        Expression.Operator.COALESCE, List.of(values), values[0].type());
  }

  static Expression cast(Expression value, DataType type) {
    return value.type().equals(type) ? value : new Expression.Cast(value, false, type);
  }
}
