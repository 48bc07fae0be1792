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
    expressions.forEach(expression -> count(expression, uses));
    return expressions.stream().noneMatch(expression -> bindsConstant(expression, false, block))
        && uses.entrySet().stream()
            .allMatch(
                use -> {
                  Kind kind = block.outputs.get(use.getKey()).kind();
                  // A barrier in a join's condition would turn it into a nested loop.
                  boolean barred = block.outputs.get(use.getKey()).sql().contains(Barrier.FUNCTION);
                  return kind.compareTo(Kind.CONSTANT) <= 0
                      || (kind.compareTo(most) <= 0 && use.getValue() == 1 && !barred);
                });
  }

  /**
   * Whether inlining would give a function a constant in place of a column. That changes the result
   * type of some, such as {@code date_part} and {@code json_extract}.
   */
  private static boolean bindsConstant(Expression expression, boolean argument, Block block) {
    if (expression instanceof Column column) {
      return argument && block.outputs.get(column.index()).kind() == Kind.CONSTANT;
    }
    boolean function =
        argument || (expression instanceof Call call && !ExpressionPrinter.isOperator(call));
    return Columns.children(expression).stream()
        .anyMatch(child -> bindsConstant(child, function, block));
  }

  private static void count(Expression expression, Map<Integer, Integer> uses) {
    if (expression instanceof Column column) {
      uses.merge(column.index(), 1, Integer::sum);
    }
    Columns.children(expression).forEach(child -> count(child, uses));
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

  /** A column made of nothing but constants and calls. */
  static Output output(Expression expression, ExpressionPrinter printer) {
    Kind kind =
        expression instanceof Constant
            ? Kind.CONSTANT
            : isStable(expression) ? Kind.COMPUTED : Kind.VOLATILE;
    return new Output(printer.operand(expression), kind);
  }

  static boolean isStable(Expression expression) {
    return !(expression instanceof Call call && !call.stable())
        && Columns.children(expression).stream().allMatch(Inline::isStable);
  }
}
