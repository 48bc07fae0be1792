package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads a function that applies a lambda to each element of a list. Its arguments in the plan are
 * the list, the lambda, and the values that the lambda captures. The lambda's body refers to its
 * parameters, the last one first, and then to the captured values.
 */
final class LambdaReader {
  /** {@code list_reduce} is missing: it binds its lambda again to find the accumulator's type. */
  private static final Set<String> FUNCTIONS =
      Set.of(
          "list_transform",
          "array_transform",
          "list_apply",
          "array_apply",
          "apply",
          "list_filter",
          "array_filter",
          "filter");

  private static final DataType POSITION = new DataType.Simple("BIGINT");

  private final ExpressionReader expressions;
  private final FunctionStability stability;

  LambdaReader(ExpressionReader expressions, FunctionStability stability) {
    this.expressions = expressions;
    this.stability = stability;
  }

  static boolean isLambda(JsonNode json) {
    return ExpressionReader.expressionClass(json).equals("BOUND_LAMBDA");
  }

  Expression call(String name, List<JsonNode> children, DataType type) {
    if (!FUNCTIONS.contains(name) || children.size() < 2 || !isLambda(children.get(1))) {
      throw new UnsupportedPlan("lambda in " + name);
    }
    Expression list = expressions.read(children.getFirst());
    if (!(list.type() instanceof DataType.ListOf(DataType element))) {
      throw new UnsupportedPlan("lambda over " + list.type().sql());
    }
    List<Expression> captured = expressions.readAll(children.subList(2, children.size()));
    // They are printed inside the body. It is evaluated for each element, and hides a barrier from
    // DuckDB's optimizer.
    if (captured.stream().anyMatch(value -> !value.isStable() || Barrier.isIn(value))) {
      throw new UnsupportedPlan("lambda that captures a guarded or changing value");
    }
    Expression lambda = lambda(children.get(1), element, captured);
    return new Expression.Call(name, List.of(list, lambda), List.of(), true, type);
  }

  private Expression lambda(JsonNode json, DataType element, List<Expression> captured) {
    JsonObject fields = ExpressionReader.open(json);
    JsonNode body = fields.get("lambda_expr");
    long parameters = fields.number("parameter_count");
    fields.ignore("return_type", "parameter_names").empty("captures").end();
    if (!body.findValues("lambda_expr").isEmpty()) {
      throw new UnsupportedPlan("lambda in a lambda");
    }
    if (parameters < 1 || parameters > 2) {
      throw new UnsupportedPlan("lambda of " + parameters + " parameters");
    }
    List<Expression> references = new ArrayList<>();
    if (parameters == 2) {
      references.add(new Expression.Parameter(1, POSITION));
    }
    references.add(new Expression.Parameter(0, element));
    references.addAll(captured);
    var reader =
        new ExpressionReader(stability, references.stream().map(Expression::type).toList());
    return new Expression.Lambda(
        (int) parameters,
        Columns.replace(reader.read(body), reference -> references.get(reference.index())));
  }
}
