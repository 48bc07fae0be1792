package io.mangonel.planner.read;

import static io.mangonel.planner.ir.Types.BOOLEAN;
import static io.mangonel.planner.ir.Types.DOUBLE;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Between;
import io.mangonel.planner.ir.Expression.Call;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** Reads scalar functions, and the casts and comparisons that a plan writes as functions. */
final class FunctionReader {
  /**
   * The bound data of these functions follows from their arguments, so the printed call binds the
   * same way.
   */
  private static final Set<String> BINDS_FROM_ARGUMENTS =
      Set.of(
          "+",
          "-",
          "*",
          "row",
          "struct_pack",
          "struct_insert",
          "struct_update",
          "union_value",
          "list_sort",
          "list_reverse_sort",
          "array_sort",
          "array_reverse_sort",
          "list_grade_up",
          "array_grade_up",
          "grade_up",
          "date_part",
          "datepart",
          "list_aggr",
          "list_aggregate",
          "array_aggr",
          "array_aggregate",
          "aggregate");

  /** These read the names of their arguments, which a stage's SQL does not keep. */
  private static final Set<String> READS_NAMES =
      Set.of("alias", "json_serialize_plan", "json_serialize_sql", "make_type", "write_log");

  private final ExpressionReader expressions;
  private final FunctionStability stability;

  FunctionReader(ExpressionReader expressions, FunctionStability stability) {
    this.expressions = expressions;
    this.stability = stability;
  }

  Expression read(String kind, JsonObject fields) {
    String name = name(fields);
    DataType type = TypeReader.read(fields.get("return_type"));
    List<JsonNode> children = fields.elements("children");
    fields.ignore("arguments", "has_serialize", "is_operator");
    return switch (kind) {
      case "OPERATOR_CAST" -> cast(fields, children, type);
      case "BOUND_FUNCTION" -> call(name, fields, children, type);
      case "COMPARE_BETWEEN" -> between(fields, expressions.readAll(children));
      default -> {
        fields.empty("function_data");
        if (children.size() != 2) {
          throw new UnsupportedPlan("function " + kind + " " + name);
        }
        yield ExpressionReader.compare(
            ExpressionReader.comparison(kind),
            expressions.compared(children.get(0)),
            expressions.compared(children.get(1)));
      }
    };
  }

  /**
   * Returns the unqualified name. A user's own function is refused, because executors may not have
   * it.
   */
  static String name(JsonObject fields) {
    JsonObject qualified = new JsonObject("function name", fields.get("qname"));
    List<String> path = qualified.map("path", JsonNode::asText);
    qualified.end();
    if (path.isEmpty() || (path.size() > 1 && !path.getFirst().equals("system"))) {
      throw new UnsupportedPlan("function " + String.join(".", path));
    }
    return path.getLast();
  }

  private Expression cast(JsonObject fields, List<JsonNode> children, DataType type) {
    JsonObject data = new JsonObject("cast", fields.get("function_data"));
    boolean tryCast = data.bool("try_cast");
    data.ignore("is_default_cast").end();
    if (children.size() != 1) {
      throw new UnsupportedPlan("cast of " + children.size());
    }
    return ExpressionReader.cast(expressions.read(children.getFirst()), tryCast, type);
  }

  private static Expression between(JsonObject fields, List<Expression> operands) {
    JsonObject data = new JsonObject("between", fields.get("function_data"));
    boolean lowerInclusive = data.bool("lower_inclusive");
    boolean upperInclusive = data.bool("upper_inclusive");
    data.end();
    // SQL writes an exclusive bound as a comparison of its own, which evaluates the operand again.
    boolean once = lowerInclusive && upperInclusive;
    if (operands.size() != 3 || !(once || operands.getFirst().isStable())) {
      throw new UnsupportedPlan("between of " + operands.size());
    }
    return new Between(
        operands.get(0), operands.get(1), lowerInclusive, operands.get(2), upperInclusive, BOOLEAN);
  }

  private Expression call(String name, JsonObject fields, List<JsonNode> children, DataType type) {
    if (children.stream().anyMatch(LambdaReader::isLambda)) {
      fields.ignore("function_data", "positional_arguments").empty("named_arguments");
      return new LambdaReader(expressions, stability)
          .call(name, children, fields.get("function_data").path("has_initial").asBoolean(), type);
    }
    if (READS_NAMES.contains(name)) {
      throw new UnsupportedPlan("function " + name + ", which reads the names of its arguments");
    }
    if (name.equals("decimal_division")) {
      throw new UnsupportedPlan(
          "decimal_division, whose scale depends on types that the plan has widened");
    }
    if (BINDS_FROM_ARGUMENTS.contains(name)) {
      fields.ignore("function_data");
    } else {
      fields.empty("function_data");
    }
    List<Expression> arguments = expressions.readAll(children);
    List<String> names = names(fields, arguments.size());
    // It has kept a condition in its place. Stages get barriers of their own.
    if (name.equals(Barrier.FUNCTION) && isDraw(arguments.getFirst())) {
      return arguments.getFirst();
    }
    if (DecimalArithmetic.applies(name, type)) {
      return DecimalArithmetic.rebind(name, arguments, children, (DataType.Decimal) type);
    }
    return asFirstBound(new Call(name, arguments, names, isStable(name, arguments), type));
  }

  /** Some functions bind by their arguments as those were written, which the plan does not show. */
  private static Expression asFirstBound(Call call) {
    List<Expression> arguments = call.arguments();
    return switch (call.name()) {
      // Its type is that of the maximum ahead of its cast.
      case "equi_width_bins" -> withType(call, new DataType.ListOf(arguments.get(1).type()));
      // A part that the optimizer has made a constant would give a whole number.
      case "date_part", "datepart" ->
          call.type().equals(DOUBLE) && arguments.getFirst() instanceof Expression.Constant
              ? new Expression.Cast(call, false, DOUBLE)
              : call;
      case "list_aggr", "list_aggregate", "array_aggr", "array_aggregate", "aggregate" -> {
        if (arguments.size() > 2 && ExactFractions.mayBeNamedBy(arguments.get(1))) {
          throw new UnsupportedPlan(
              "discrete quantile of a list, whose fraction the plan has rounded");
        }
        yield call;
      }
      default -> DecimalArithmetic.withItsType(call);
    };
  }

  private static Expression withType(Call call, DataType bound) {
    return bound.equals(call.type())
        ? call
        : new Expression.Cast(
            new Call(call.name(), call.arguments(), call.argumentNames(), call.stable(), bound),
            false,
            call.type());
  }

  private static boolean isDraw(Expression value) {
    return value instanceof Call call && !call.stable() && call.arguments().isEmpty();
  }

  /**
   * Where it can, planning has already replaced calls that have one value per statement with
   * constants.
   */
  private boolean isStable(String name, List<Expression> arguments) {
    return switch (stability.of(name, arguments)) {
      case CONSISTENT -> true;
      case VOLATILE -> false;
      case PER_STATEMENT ->
          throw new UnsupportedPlan("function " + name + ", which reads the time or the session");
    };
  }

  /** Returns the names of the arguments. The positional ones come first and have empty names. */
  private static List<String> names(JsonObject fields, int count) {
    List<String> named = fields.map("named_arguments", JsonNode::asText);
    fields.ignore("positional_arguments");
    if (named.isEmpty()) {
      return List.of();
    }
    if (named.size() > count) {
      throw new UnsupportedPlan("more names than arguments");
    }
    List<String> names = new ArrayList<>(Collections.nCopies(count - named.size(), ""));
    names.addAll(named);
    return Collections.unmodifiableList(names);
  }
}
