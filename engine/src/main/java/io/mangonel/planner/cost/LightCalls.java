package io.mangonel.planner.cost;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import java.util.Map;
import java.util.Set;

/**
 * What functions take that are several times as slow as reading a value, in nanoseconds for a row.
 * They add up over millions of rows, but none is a reason to move an expression, as those of {@link
 * CallCost} are. The figures are rounded from runs of DuckDB 2.0 on a Xeon at 2.0 GHz.
 */
final class LightCalls {
  static final Map<String, Double> FUNCTIONS_NS =
      CallCost.byName(
          Map.of(
              15.0,
              "sin cos tan cot asin acos atan sinh cosh tanh exp ln log log2 log10",
              30.0,
              "atan2 pow power ** ^ cbrt round week weekofyear yearweek isoyear date_trunc"
                  + " datetrunc date_diff datediff last_day make_date monthname dayname",
              50.0,
              "gamma lgamma upper ucase lower lcase reverse strip_accents nfc_normalize || concat"
                  + " concat_ws substring substr left hex bin repeat list_transform list_reduce",
              100.0,
              "age date_sub datesub time_bucket gcd lcm right list_filter list_concat range"
                  + " generate_series"));

  static final Map<String, Double> AGGREGATES_NS =
      CallCost.byName(
          Map.of(
              15.0,
              "stddev stddev_samp stddev_pop variance var_samp var_pop covar_samp covar_pop corr"
                  + " regr_slope regr_intercept regr_r2 kurtosis skewness"));

  private static final double INTERVAL_ARITHMETIC_NS = 30;

  /** DuckDB divides numbers of 128 bits in software. */
  private static final double WIDE_DIVISION_NS = 100;

  /**
   * A LIKE with an underscore is tried at each place of the text, where others search for parts.
   */
  private static final double PATTERN_NS = 200;

  private static final Set<String> DIVIDING = Set.of("%", "//", "round");
  private static final Set<String> LIKES = Set.of("~~", "!~~");
  private static final int NARROW_DIGITS_MAX = 18;

  private LightCalls() {}

  /** Returns the time of an expression without that of its operands. */
  static double own(Expression expression) {
    return switch (expression) {
      case Expression.Call call -> ofCall(call);
      case Expression.AggregateCall call -> AGGREGATES_NS.getOrDefault(call.name(), 0.0);
      default -> 0;
    };
  }

  private static double ofCall(Expression.Call call) {
    if (DIVIDING.contains(call.name()) && isWide(call.type())) {
      return WIDE_DIVISION_NS;
    }
    if (LIKES.contains(call.name()) && isSlowPattern(call.arguments().getLast())) {
      return PATTERN_NS;
    }
    boolean shifts =
        (call.name().equals("+") || call.name().equals("-"))
            && call.arguments().stream().anyMatch(each -> each.type().sql().equals("INTERVAL"));
    return shifts ? INTERVAL_ARITHMETIC_NS : FUNCTIONS_NS.getOrDefault(call.name(), 0.0);
  }

  private static boolean isSlowPattern(Expression pattern) {
    return pattern instanceof Expression.Constant(String sql, var _)
        && sql.startsWith("'%")
        && sql.contains("_");
  }

  private static boolean isWide(DataType type) {
    return type instanceof DataType.Decimal decimal
        ? decimal.width() > NARROW_DIGITS_MAX
        : type instanceof DataType.Simple(String name) && name.endsWith("HUGEINT");
  }
}
