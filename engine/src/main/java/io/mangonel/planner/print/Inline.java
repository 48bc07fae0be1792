package io.mangonel.planner.print;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.print.Block.Kind;
import io.mangonel.planner.print.Block.Output;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Substitutes the SQL of a block's columns into the expressions that read them. */
final class Inline {
  private Inline() {}

  /**
   * Whether the columns can be inlined without repeating work or moving a kind beyond {@code most}.
   */
  static boolean fits(Block block, List<? extends Expression> expressions, Kind most) {
    Map<Integer, Integer> uses = new HashMap<>();
    expressions.forEach(expression -> count(expression, 1, uses));
    return expressions.stream().noneMatch(expression -> bindsConstant(expression, false, block))
        && uses.entrySet().stream()
            .allMatch(use -> {
              Kind kind = block.outputs.get(use.getKey()).kind();
              // A barrier in a join's condition would turn it into a nested loop.
              boolean barred = block.outputs.get(use.getKey()).sql().contains(Barrier.FUNCTION);
              return kind.compareTo(Kind.CONSTANT) <= 0
                  || (kind.compareTo(most) <= 0 && use.getValue() == 1 && !barred);
            });
  }

  /**
   * Whether inlining would give a function a constant in place of a column. That changes the result
   * type of some, such as {@code date_part} and {@code json_extract}, and an aggregate refuses a
   * bare constant as a sort key.
   */
  private static boolean bindsConstant(Expression expression, boolean argument, Block block) {
    if (expression instanceof Column column) {
      return argument && block.outputs.get(column.index()).kind() == Kind.CONSTANT;
    }
    boolean function =
        argument
            || (expression instanceof Call call && !ExpressionPrinter.isOperator(call))
            || (expression instanceof Expression.AggregateCall sorted && !sorted.order().isEmpty());
    return Columns.children(expression).stream()
        .anyMatch(child -> bindsConstant(child, function, block));
  }

  /**
   * Whether a constant would go into a computed column, which DuckDB might fold inside a later
   * call.
   */
  static boolean computesOfConstant(Block block, List<Expression> expressions) {
    return expressions.stream()
        .anyMatch(each -> !(each instanceof Column) && bindsConstant(each, true, block));
  }

  /**
   * Whether a random column would go into a computed one. DuckDB rewrites some expressions into
   * forms that repeat their operand, such as IN into OR, and would draw it again each time.
   */
  static boolean computesOfRandom(Block block, List<Expression> expressions) {
    return Columns.read(expressions.stream().filter(each -> !(each instanceof Column)).toList())
        .stream()
        .anyMatch(column -> block.outputs.get(column).kind() == Kind.VOLATILE);
  }

  private static void count(Expression expression, int times, Map<Integer, Integer> uses) {
    if (expression instanceof Column column) {
      uses.merge(column.index(), times, Integer::sum);
    }
    int inner = takesOnlyValues(expression) ? 2 : times;
    Columns.children(expression).forEach(child -> count(child, inner, uses));
  }

  /**
   * A lambda, a short list and an exclusive bound read a column several times. TRY would hide the
   * column's own errors, and refuses aggregates, windows, subqueries and random values.
   */
  private static boolean takesOnlyValues(Expression expression) {
    return switch (expression) {
      case Expression.Lambda _ -> true;
      case Expression.Between between -> !between.lowerInclusive() || !between.upperInclusive();
      case Expression.Operation operation ->
          operation.operator() == Expression.Operator.TRY || ListForm.COMPARED.compares(operation);
      case Expression _ -> false;
    };
  }

  /** A column made of a block's columns. */
  static Output output(Expression expression, Block block, ExpressionPrinter printer) {
    if (expression instanceof Column column) {
      return block.outputs.get(column.index());
    }
    Kind kind = output(expression, printer).kind();
    boolean aggregated = false;
    for (int index : Columns.read(expression)) {
      Output inner = block.outputs.get(index);
      kind = inner.kind().compareTo(kind) > 0 ? inner.kind() : kind;
      aggregated |= inner.aggregated();
    }
    return new Output(printer.operand(expression), kind, aggregated);
  }

  /**
   * Prints a key of GROUP BY or DISTINCT ON. A bare number would mean a column's position, and
   * DuckDB refuses other bare constants. It would take a bare {@code row(a, b)} for two keys.
   */
  static String key(Expression key, Block block, ExpressionPrinter printer) {
    Output output = output(key, block, printer);
    if (output.sql().startsWith("\"row\"(")) {
      return "COALESCE(" + output.sql() + ")";
    }
    return output.kind() == Kind.CONSTANT
        ? "CAST(" + output.sql() + " AS " + key.type().sql() + ")"
        : output.sql();
  }

  /** A column made of nothing but constants and calls. */
  static Output output(Expression expression, ExpressionPrinter printer) {
    Kind kind =
        expression instanceof Constant
            ? Kind.CONSTANT
            : expression.isStable() ? Kind.COMPUTED : Kind.VOLATILE;
    return new Output(printer.operand(expression), kind);
  }
}
