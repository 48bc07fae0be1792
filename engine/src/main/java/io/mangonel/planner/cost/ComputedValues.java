package io.mangonel.planner.cost;

import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.NestedFields;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Estimates how many different values an expression has. */
final class ComputedValues {
  /** These functions give about as many values as they get. */
  private static final Set<String> ONE_TO_ONE =
      Set.of(
          "+",
          "-",
          "*",
          "/",
          "||",
          "concat",
          "lower",
          "upper",
          "trim",
          "md5",
          "hash",
          "row",
          "struct_pack",
          Barrier.FUNCTION);

  private static final Set<String> WITH_UNIT = Set.of("date_trunc", "date_diff", "datediff");

  /** These name functions and units that are no finer than a day. */
  private static final Set<String> CALENDAR = Set.of("year", "quarter", "month", "week", "day");

  /** The days of 27 years. */
  private static final double DAYS_MAX = 10_000;

  private ComputedValues() {}

  static ColumnStatistics of(Expression expression, Estimate input) {
    if (expression instanceof Column(int index, var _)) {
      return input.columns().get(index);
    }
    double combinations = 1;
    for (int index : Columns.read(expression)) {
      combinations = Math.min(Math.max(1, input.rows()), combinations * input.distinct(index));
    }
    if (NestedFields.isField(expression) && mayBeLong(expression.type())) {
      double bytes = input.columns().get(Columns.read(expression).getFirst()).bytes();
      return new ColumnStatistics(combinations, bytes, null, true);
    }
    return keepsApart(expression, input)
        ? new ColumnStatistics(combinations, 8)
        : ColumnStatistics.upTo(Math.min(combinations, valuesMax(expression)));
  }

  /** A field of such a type may have most of its column's bytes. */
  private static boolean mayBeLong(DataType type) {
    return !type.isScalar() || List.of("VARCHAR", "BLOB", "JSON").contains(type.sql());
  }

  /**
   * Most other expressions are grouped by because they merge values, as a timestamp's hour does.
   */
  private static boolean keepsApart(Expression expression, Estimate input) {
    boolean apart =
        switch (expression) {
          case Column(int index, var _) -> !input.columns().get(index).atMost();
          case Expression.Constant _ -> true;
          case Expression.Cast cast -> !cuts(cast.operand().type(), cast.type());
          case Expression.Operation operation ->
              operation.operator() == Expression.Operator.COALESCE;
          case Expression.Call call -> ONE_TO_ONE.contains(call.name()) && !subtractsDates(call);
          default -> false;
        };
    return apart && Columns.children(expression).stream().allMatch(each -> keepsApart(each, input));
  }

  /** Returns whether a cast drops the time of day or the digits after the point. */
  private static boolean cuts(DataType from, DataType to) {
    boolean fraction = from instanceof DataType.Decimal || from.isFloat();
    return to.sql().equals("DATE") || (fraction && to.sql().contains("INT"));
  }

  private static double valuesMax(Expression expression) {
    return switch (expression) {
      case Expression.Constant _ -> 1;
      case Expression any when any.type().sql().equals("BOOLEAN") -> 3;
      case Expression any when any.type().sql().equals("DATE") -> DAYS_MAX;
      case Expression.Call call
          when CALENDAR.contains(calendarUnit(call)) || subtractsDates(call) ->
          DAYS_MAX;
      case Expression.Case(var whens, var otherwise, var _) ->
          valuesMax(otherwise) + whens.stream().mapToDouble(when -> valuesMax(when.result())).sum();
      case Expression.Cast cast -> valuesMax(cast.operand());
      default -> Double.POSITIVE_INFINITY;
    };
  }

  private static boolean subtractsDates(Expression.Call call) {
    return call.name().equals("-")
        && call.arguments().getLast().type().sql().equals("DATE")
        && call.type().sql().equals("BIGINT");
  }

  private static String calendarUnit(Expression.Call call) {
    return WITH_UNIT.contains(call.name())
            && call.arguments().getFirst() instanceof Expression.Constant(String sql, var _)
        ? sql.replace("'", "").toLowerCase(Locale.ROOT)
        : call.name();
  }
}
