package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.DOUBLE;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.NestedFields;
import java.util.Set;

/** What is certain of types and expressions whatever their values. Anything else gets a no. */
final class Arithmetic {
  private static final Set<String> EXACT =
      Set.of(
          "BOOLEAN",
          "TINYINT",
          "SMALLINT",
          "INTEGER",
          "BIGINT",
          "UTINYINT",
          "USMALLINT",
          "UINTEGER",
          "UBIGINT",
          "DATE",
          "TIMESTAMP",
          "UUID");

  /** DuckDB widens a decimal result until nothing can overflow, but not beyond these digits. */
  private static final int DECIMAL_DIGITS_MAX = 18;

  /** These take any value. LIKE has no escape character unless it names one. */
  private static final Set<String> TOTAL_FUNCTIONS =
      Set.of(
          "contains",
          "prefix",
          "suffix",
          "starts_with",
          "~~",
          "!~~",
          "~~*",
          "lower",
          "upper",
          "length",
          "year",
          "month");

  private Arithmetic() {}

  /**
   * Returns whether equal values of a type cannot be told apart, so that one may stand for all.
   * That is not so for 0.0 and -0.0, for a month and 30 days, or for texts under a collation.
   */
  static boolean isExact(DataType type) {
    return type instanceof DataType.Decimal || EXACT.contains(type.sql());
  }

  /** Returns whether a type has so few digits that no sum of its values overflows. */
  static boolean isNarrow(DataType type) {
    return type instanceof DataType.Decimal(int width, int _)
        ? width <= DECIMAL_DIGITS_MAX
        : isExact(type) || type.equals(DOUBLE);
  }

  static boolean neverFails(Expression expression) {
    return switch (expression) {
      case Expression.Column _, Expression.Constant _ -> true;
      case Expression.Cast cast ->
          holds(cast.type(), cast.operand().type()) && neverFails(cast.operand());
      case Expression.Call call ->
          NestedFields.isField(call)
              || (isTotal(call) && call.arguments().stream().allMatch(Arithmetic::neverFails));
      default -> false;
    };
  }

  private static boolean holds(DataType to, DataType from) {
    return from instanceof DataType.Decimal(int width, int scale)
        && (to.equals(DOUBLE)
            || (to instanceof DataType.Decimal(int toWidth, int toScale)
                && toScale >= scale
                && toWidth - toScale >= width - scale));
  }

  private static boolean isTotal(Expression.Call call) {
    return switch (call.name()) {
      case "+", "-", "*" ->
          call.type().equals(DOUBLE)
              || (call.type() instanceof DataType.Decimal(int width, int _)
                  && width < DECIMAL_DIGITS_MAX);
      case "/" ->
          call.type().equals(DOUBLE)
              && call.arguments().getLast() instanceof Expression.Constant(String sql, DataType _)
              && sql.chars().anyMatch(digit -> digit >= '1' && digit <= '9');
      default -> false;
    };
  }

  /**
   * Returns whether a condition may be tested on any row, and any number of times. That of a float
   * would lose NaN in a scan, because pyarrow's statistics leave it out.
   */
  static boolean isHarmless(Expression value) {
    if (value instanceof Expression.Column) {
      return !value.type().isFloat();
    }
    boolean total =
        switch (value) {
          case Expression.Comparison _,
              Expression.Between _,
              Expression.Conjunction _,
              Expression.Operation _ ->
              true;
          case Expression.Call call -> TOTAL_FUNCTIONS.contains(call.name());
          default -> false;
        };
    return total
        ? Columns.children(value).stream().allMatch(Arithmetic::isHarmless)
        : neverFails(value);
  }
}
