package io.mangonel.planner.aggregate;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.VARCHAR;

import com.google.common.primitives.Doubles;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * An exact quantile, computed from how often each value occurs. Tasks can divide the counting, and
 * DuckDB can spill it, while its own quantiles hold all rows of a group in memory. Positions and
 * interpolation follow DuckDB's {@code QuantileInterpolator} to the last bit.
 *
 * @param fractions a negative one, or -0.0, counts from the largest value. With a BigDecimal,
 *     DuckDB finds a discrete position exactly
 * @param type of the result for one fraction
 */
public record CountedQuantile(Kind kind, List<Number> fractions, boolean isList, DataType type) {
  private static final DataType HUGEINT = new DataType.Simple("HUGEINT");
  private static final DataType FLOAT = new DataType.Simple("FLOAT");

  /** Groups, sorts and quantiles compare these alike, as they do decimals. */
  private static final Pattern TYPES =
      Pattern.compile(
          "U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)|FLOAT|DOUBLE|VARCHAR|DATE|TIME|TIMESTAMP.*");

  /** Each fraction is up to two aggregates over all values. */
  private static final int FRACTIONS_MAX = 20;

  /** Wider decimals are interpolated in another way. */
  private static final int DECIMAL_DIGITS_MAX = 18;

  /** A HUGEINT holds the product of such a fraction's digits and any number of rows. */
  private static final int FRACTION_DIGITS_MAX = 19;

  /** What is made of the two values around a position. */
  public enum Kind {
    DISCRETE,
    MEDIAN,
    CONTINUOUS
  }

  /**
   * The columns of a row for each different value of a group.
   *
   * @param upTo how many of the group's rows have this value or a smaller one
   * @param all how many have any value
   */
  public record Counts(Column value, Column upTo, Column all) {}

  public CountedQuantile {
    fractions = List.copyOf(fractions);
  }

  /** Returns nothing for any other aggregate, and for a quantile that is not fully understood. */
  public static Optional<CountedQuantile> of(AggregateCall call) {
    if (call.distinct()
        || call.exportState()
        || !call.order().isEmpty()
        || call.arguments().isEmpty()
        || !isKnown(call.arguments().getFirst().type())) {
      return Optional.empty();
    }
    return switch (call.name()) {
      case "median" ->
          Optional.of(new CountedQuantile(Kind.MEDIAN, List.of(0.5), false, call.type()));
      case "quantile", "quantile_disc" -> withFractions(Kind.DISCRETE, call);
      case "quantile_cont" ->
          withFractions(Kind.CONTINUOUS, call).filter(quantile -> interpolates(quantile.type));
      default -> Optional.empty();
    };
  }

  static boolean isKnown(DataType type) {
    return type instanceof DataType.Decimal
        || (type instanceof DataType.Simple(String name) && TYPES.matcher(name).matches());
  }

  private static boolean interpolates(DataType type) {
    return type instanceof DataType.Decimal(int width, int _)
        ? width <= DECIMAL_DIGITS_MAX
        : type.equals(DOUBLE) || type.equals(FLOAT);
  }

  private static Optional<CountedQuantile> withFractions(Kind kind, AggregateCall call) {
    if (call.arguments().size() != 2
        || !(call.arguments().getLast() instanceof Constant(String sql, DataType given))) {
      return Optional.empty();
    }
    boolean exact =
        kind == Kind.DISCRETE
            && element(given) instanceof DataType.Decimal(int _, int scale)
            && scale <= FRACTION_DIGITS_MAX;
    if (!exact && !element(given).equals(DOUBLE)) {
      return Optional.empty();
    }
    List<Number> fractions =
        Tokens.of(sql).stream()
            .filter(token -> token.kind() == Token.Kind.STRING)
            .map(token -> fraction(token.value(), exact))
            .toList();
    // In a list, one negative fraction would also turn a plain zero around.
    return fractions.size() <= FRACTIONS_MAX
            && fractions.stream().allMatch(fraction -> Math.abs(fraction.doubleValue()) <= 1)
            && fractions.stream().map(CountedQuantile::descends).distinct().count() == 1
        ? Optional.of(
            new CountedQuantile(
                kind, fractions, given instanceof DataType.ListOf, element(call.type())))
        : Optional.empty();
  }

  private static DataType element(DataType type) {
    return type instanceof DataType.ListOf(DataType element) ? element : type;
  }

  private static Number fraction(String text, boolean exact) {
    return exact
        ? new BigDecimal(text)
        : Objects.requireNonNullElse(Doubles.tryParse(text), Double.NaN);
  }

  private static boolean descends(Number fraction) {
    return Double.compare(fraction.doubleValue(), 0) < 0;
  }

  /**
   * Returns the quantile of a group.
   *
   * @param aggregated adds an aggregate over the group's counts, and returns its column
   */
  public Expression from(Counts counts, Function<AggregateCall, Column> aggregated) {
    Expression hasValue = Operation.isNotNull(counts.value);
    Column all =
        aggregated.apply(AggregateCall.least(new Cast(counts.all, false, BIGINT), hasValue));
    List<Expression> quantiles = new ArrayList<>();
    for (Number fraction : fractions) {
      Function<Expression, Column> at =
          index -> aggregated.apply(valueAt(index, descends(fraction), counts));
      Expression share = number(Math.abs(fraction.doubleValue()));
      quantiles.add(
          kind == Kind.DISCRETE
              ? at.apply(discreteIndex(counts.all, fraction))
              : between(
                  at.apply(call("floor", position(counts.all, share))),
                  at.apply(call("ceil", position(counts.all, share))),
                  call("%", position(all, share), number(1))));
    }
    return isList
        ? Expression.Case.orNull(Operation.isNotNull(all), list(quantiles))
        : quantiles.getFirst();
  }

  /** Returns the value that has an index in the sorted rows, counted from 0. */
  private static AggregateCall valueAt(Expression index, boolean descending, Counts counts) {
    Expression ascending = descending ? call("-", lastIndex(counts.all), index) : index;
    return AggregateCall.least(counts.value, greater(real(counts.upTo), ascending));
  }

  private static Expression lastIndex(Column all) {
    return call("-", real(all), number(1));
  }

  private static Expression position(Column all, Expression share) {
    return call("*", lastIndex(all), share);
  }

  private static Expression rowsBehind(Column all, BigDecimal fraction) {
    BigDecimal rest = BigDecimal.ONE.subtract(fraction.abs());
    Expression parts = constant(rest.unscaledValue().toString(), HUGEINT);
    Expression whole = constant(BigInteger.TEN.pow(rest.scale()).toString(), HUGEINT);
    Expression scaled =
        new Call("*", List.of(new Cast(all, false, HUGEINT), parts), List.of(), true, HUGEINT);
    return real(new Call("//", List.of(scaled, whole), List.of(), true, HUGEINT));
  }

  private static Expression discreteIndex(Column all, Number fraction) {
    Expression share = number(Math.abs(fraction.doubleValue()));
    Expression behind =
        fraction instanceof BigDecimal exact
            ? rowsBehind(all, exact)
            : call("floor", call("-", real(all), call("*", real(all), share)));
    return call("greatest", number(0), call("-", lastIndex(all), behind));
  }

  /**
   * @param way how far the quantile lies from the first value to the second, from 0 to below 1
   */
  private Expression between(Column first, Column second, Expression way) {
    Expression apart = greater(way, number(0));
    if (kind == Kind.MEDIAN) {
      var median = new Constant("'median'", VARCHAR);
      return new Call(
          "list_aggregate",
          List.of(list(List.of(first, Expression.Case.orNull(apart, second))), median),
          List.of(),
          true,
          type);
    }
    return new Expression.Case(
        List.of(new Expression.When(apart, interpolated(first, second, way))),
        new Cast(first, false, type),
        type);
  }

  private Expression interpolated(Column first, Column second, Expression way) {
    if (type.equals(DOUBLE)) {
      return call(
          "+", call("*", real(first), call("-", number(1), way)), call("*", real(second), way));
    }
    if (!(type instanceof DataType.Decimal(int _, int scale))) {
      return new Cast(along(real(first), real(second), way), false, type);
    }
    UnaryOperator<Expression> digits =
        value -> real(new Cast(shifted(value, scale, scale), false, BIGINT));
    Expression cut = call("trunc", along(digits.apply(first), digits.apply(second), way));
    return new Cast(shifted(new Cast(cut, false, BIGINT), 0, -scale), false, type);
  }

  private static Expression along(Expression first, Expression second, Expression way) {
    return call("+", first, call("*", call("-", second, first), way));
  }

  /** Multiplies a number with so many digits after its point by a power of ten, exactly. */
  private static Expression shifted(Expression value, int scale, int exponent) {
    int digits = DECIMAL_DIGITS_MAX + 1;
    int further = Math.max(0, -exponent);
    Expression factor =
        constant(
            BigDecimal.ONE.movePointRight(exponent).toPlainString(),
            new DataType.Decimal(digits, further));
    Expression wide = new Cast(value, false, new DataType.Decimal(digits, scale));
    return new Call(
        "*",
        List.of(wide, factor),
        List.of(),
        true,
        new DataType.Decimal(2 * digits, scale + further));
  }

  private static Expression greater(Expression left, Expression right) {
    return new Expression.Comparison(Expression.ComparisonOperator.GREATER, left, right, BOOLEAN);
  }

  private static Expression list(List<Expression> values) {
    return new Call(
        "list_value", values, List.of(), true, new DataType.ListOf(values.getFirst().type()));
  }

  private static Expression call(String name, Expression... reals) {
    return new Call(name, List.of(reals), List.of(), true, DOUBLE);
  }

  private static Expression real(Expression value) {
    return new Cast(value, false, DOUBLE);
  }

  private static Expression number(double value) {
    return constant(Double.toString(value), DOUBLE);
  }

  private static Expression constant(String number, DataType type) {
    return new Constant("CAST('" + number + "' AS " + type.sql() + ")", type);
  }
}
