package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Sql;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives a discrete quantile its decimal fractions back. DuckDB binds those, and finds the row with
 * integers. The argument in its plan is a DOUBLE, with which 0.55 of 100 rows is one row further.
 */
final class ExactFractions {
  private static final Set<String> DISCRETE = Set.of("quantile", "quantile_disc");

  private ExactFractions() {}

  /** Returns false for a constant that names another aggregate. */
  static boolean mayBeNamedBy(Expression name) {
    return !(name instanceof Constant constant)
        || DISCRETE.stream().map(Sql::literal).anyMatch(constant.sql()::equalsIgnoreCase);
  }

  /** Returns the arguments of an aggregate, or of a window function, as it was bound. */
  static List<Expression> in(String name, List<Expression> arguments, JsonObject call) {
    JsonNode bound = DISCRETE.contains(name) ? call.optional("function_data") : null;
    if (bound == null || arguments.size() != 2) {
      return arguments;
    }
    List<BigDecimal> fractions = new ArrayList<>();
    DataType type = arguments.getLast().type();
    boolean isList = type instanceof DataType.ListOf;
    for (JsonNode fraction : bound.path("quantiles")) {
      type = TypeReader.read(fraction.get("type"));
      if (!(type instanceof DataType.Decimal decimal)) {
        return arguments;
      }
      BigDecimal share = ConstantReader.decimal(fraction, decimal).abs();
      fractions.add(bound.path("desc").asBoolean() ? share.negate() : share);
    }
    // Only a DOUBLE has a zero that counts from the largest value.
    if (fractions.stream().allMatch(fraction -> fraction.signum() == 0)) {
      return arguments;
    }
    String texts =
        fractions.stream()
            .map(fraction -> Sql.literal(fraction.toPlainString()))
            .collect(Collectors.joining(", "));
    DataType whole = isList ? new DataType.ListOf(type) : type;
    return List.of(
        arguments.getFirst(),
        new Constant(ConstantReader.cast(isList ? "[" + texts + "]" : texts, whole), whole));
  }
}
