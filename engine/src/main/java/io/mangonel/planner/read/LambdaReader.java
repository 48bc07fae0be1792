package io.mangonel.planner.read;

import static io.mangonel.planner.ir.Types.BIGINT;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads a function that applies a lambda to each element of a list. Its arguments in the plan are
 * the list, the lambda, any initial value, and the values that the lambda captures. The lambda's
 * body refers to its parameters, the last one first, and then to the captured values.
 */
final class LambdaReader {
  private static final Set<String> REDUCING = Set.of("list_reduce", "array_reduce", "reduce");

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

  private static final DataType POSITION = BIGINT;

  private final ExpressionReader expressions;
  private final FunctionStability stability;

  LambdaReader(ExpressionReader expressions, FunctionStability stability) {
    this.expressions = expressions;
    this.stability = stability;
  }

  static boolean isLambda(JsonNode json) {
    return ExpressionReader.expressionClass(json).equals("BOUND_LAMBDA");
  }

  Expression call(String name, List<JsonNode> children, boolean hasInitial, DataType type) {
    int written = hasInitial ? 3 : 2;
    boolean reduces = REDUCING.contains(name);
    if (!(reduces || FUNCTIONS.contains(name))
        || children.size() < written
        || !isLambda(children.get(1))) {
      throw new UnsupportedPlan("lambda in " + name);
    }
    Expression list = expressions.read(children.getFirst());
    if (!(list.type() instanceof DataType.ListOf(DataType element))) {
      throw new UnsupportedPlan("lambda over " + list.type().sql());
    }
    List<Expression> captured = expressions.readAll(children.subList(written, children.size()));
    // They are printed inside the body. It is evaluated for each element, and hides a barrier from
    // DuckDB's optimizer.
    if (captured.stream().anyMatch(value -> !value.isStable() || Barrier.isIn(value))) {
      throw new UnsupportedPlan("lambda that captures a guarded or changing value");
    }
    Expression lambda =
        lambda(
            children.get(1),
            reduces ? List.of(type, element, POSITION) : List.of(element, POSITION),
            captured);
    List<Expression> initial = expressions.readAll(children.subList(2, written));
    // DuckDB binds the lambda again until the accumulator's type is stable. A task must start with
    // that type.
    DataType start = initial.isEmpty() ? element : initial.getFirst().type();
    if (reduces && !(start.equals(type) && lambda.type().equals(type))) {
      throw new UnsupportedPlan("lambda in " + name + " that changes the type of its first value");
    }
    return new Expression.Call(
        name,
        Stream.concat(Stream.of(list, lambda), initial.stream()).toList(),
        List.of(),
        true,
        type);
  }

  /**
   * @param types those of the parameters, of which the last one may be left out
   */
  private Expression lambda(JsonNode json, List<DataType> types, List<Expression> captured) {
    JsonObject fields = ExpressionReader.open(json);
    JsonNode written = fields.get("lambda_expr");
    int count = (int) fields.number("parameter_count");
    fields.ignore("return_type", "parameter_names").empty("captures").end();
    if (count < types.size() - 1 || count > types.size()) {
      throw new UnsupportedPlan("lambda of " + count + " parameters");
    }
    List<DataType> references = new ArrayList<>(types.subList(0, count).reversed());
    captured.forEach(value -> references.add(value.type()));
    Expression body = new ExpressionReader(stability, references).read(written);
    int first = firstFreeNumber(body);
    return new Expression.Lambda(
        first,
        count,
        Columns.replace(
            body,
            reference ->
                reference.index() < count
                    ? new Expression.Parameter(
                        first + count - 1 - reference.index(), reference.type())
                    : captured.get(reference.index() - count)));
  }

  private static int firstFreeNumber(Expression expression) {
    return Columns.children(expression).stream()
        .mapToInt(LambdaReader::firstFreeNumber)
        .reduce(
            expression instanceof Expression.Lambda inner ? inner.first() + inner.parameters() : 0,
            Math::max);
  }
}
