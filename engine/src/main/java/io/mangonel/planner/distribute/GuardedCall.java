package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Case;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.When;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An aggregate call apart from the condition that selects its rows, as a pivot has it: {@code
 * sum(v) FILTER (c)} or {@code sum(CASE WHEN c THEN v END)}. It is for aggregates that ignore NULL.
 *
 * @param plain the call over all rows
 * @param guard the condition, or null if the call has none
 * @param elseZero whether it is a sum to which the other rows add 0, so that it is not NULL
 */
record GuardedCall(AggregateCall plain, @Nullable Expression guard, boolean elseZero) {
  private static final Pattern NULL = Pattern.compile("CAST\\(NULL AS [^']*\\)");
  private static final Pattern ZERO = Pattern.compile("0|CAST\\('0(\\.0+)?' AS [^']*\\)");

  static GuardedCall of(AggregateCall call) {
    if (call.filter() != null) {
      return new GuardedCall(over(call, call.arguments()), call.filter(), false);
    }
    if (call.arguments().size() == 1
        && call.arguments().getFirst() instanceof Case(var whens, Constant otherwise, var type)
        && whens.size() == 1
        && whens.getFirst().result().type().equals(type)) {
      boolean zero = call.name().equals("sum") && ZERO.matcher(otherwise.sql()).matches();
      if (zero || NULL.matcher(otherwise.sql()).matches()) {
        When only = whens.getFirst();
        return new GuardedCall(over(call, List.of(only.result())), only.condition(), zero);
      }
    }
    return new GuardedCall(call, null, false);
  }

  private static AggregateCall over(AggregateCall call, List<Expression> arguments) {
    return new AggregateCall(
        call.name(),
        arguments,
        call.argumentTypes(),
        call.distinct(),
        null,
        call.order(),
        call.exportState(),
        call.type());
  }

  /**
   * Returns a partial value of the plain call as it counts for the guarded one.
   *
   * @param condition the guard, which must be the same for all rows of the partial value
   */
  Expression selected(Expression partial, Expression condition) {
    String otherwise = "CAST(" + (elseZero ? "'0'" : "NULL") + " AS " + partial.type().sql() + ")";
    return new Case(
        List.of(new When(condition, partial)),
        new Constant(otherwise, partial.type()),
        partial.type());
  }
}
