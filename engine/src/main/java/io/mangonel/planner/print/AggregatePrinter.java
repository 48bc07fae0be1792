package io.mangonel.planner.print;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DividedAverages;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.print.Block.Kind;
import io.mangonel.planner.print.Block.Output;
import io.mangonel.planner.print.Block.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Prints GROUP BY. */
final class AggregatePrinter {
  private AggregatePrinter() {}

  static Block print(SqlPrinter printer, Relation.Aggregate aggregate) {
    if (!aggregate.groups().stream().allMatch(Expression::isStable)
        || hasSetsOfEqualGroups(aggregate)) {
      return print(printer, withGroupsAhead(aggregate));
    }
    List<Expression> expressions = new ArrayList<>(aggregate.groups());
    expressions.addAll(aggregate.aggregates());
    Block input = printer.block(aggregate.input(), expressions);
    boolean constants =
        aggregate.groups().stream()
            .flatMap(group -> Columns.read(group).stream())
            .anyMatch(index -> input.outputs.get(index).kind() == Kind.CONSTANT);
    boolean isPlain =
        aggregate
            .groupingSets()
            .equals(List.of(IntStream.range(0, aggregate.groups().size()).boxed().toList()));
    boolean fits =
        input.phase == Phase.ROWS
            && !constants
            && (isPlain || areApart(aggregate.groups(), input, printer.over(input)))
            && Inline.fits(input, expressions, Kind.COMPUTED);
    Block block = fits ? input : printer.nest(input);
    ExpressionPrinter expression = printer.over(block);
    List<String> groups =
        aggregate.groups().stream().map(group -> Inline.key(group, block, expression)).toList();
    List<Output> outputs = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      Kind kind = Inline.output(aggregate.groups().get(i), block, expression).kind();
      outputs.add(new Output(groups.get(i), kind == Kind.COLUMN ? kind : Kind.COMPUTED));
    }
    for (Expression.AggregateCall call : aggregate.aggregates()) {
      // Such an average was a window or had DISTINCT, so a task's DuckDB must not rewrite it.
      String sql =
          DividedAverages.isDivided(call, aggregate)
              ? "finalize(" + expression.print(call) + " EXPORT_STATE)"
              : expression.operand(call);
      outputs.add(new Output(sql, call.isStable() ? Kind.COMPUTED : Kind.VOLATILE, true));
    }
    for (List<Integer> function : aggregate.groupingFunctions()) {
      outputs.add(new Output("grouping(" + pick(groups, function) + ")", Kind.COMPUTED));
    }
    block.outputs = List.copyOf(outputs);
    if (!isPlain) {
      block.groupBy =
          "GROUPING SETS ("
              + String.join(
                  ", ",
                  aggregate.groupingSets().stream()
                      .map(set -> "(" + pick(groups, set) + ")")
                      .toList())
              + ")";
      block.phase = Phase.CLOSED;
      return block;
    }
    block.groupBy = Layout.list(groups.stream().map(Layout::open).toList());
    block.phase = Phase.GROUPED;
    return block;
  }

  /** Different keys may have been simplified to the same, such as {@code g} and {@code g + 0}. */
  private static boolean hasSetsOfEqualGroups(Relation.Aggregate aggregate) {
    var printer = new ExpressionPrinter(index -> "c" + index, (_, _) -> {});
    return aggregate.groupingSets().size() > 1
        && aggregate.groups().stream().map(printer::print).distinct().count()
            < aggregate.groups().size();
  }

  /** DuckDB would take any other expression with a group's text for that group. */
  private static Relation.Aggregate withGroupsAhead(Relation.Aggregate aggregate) {
    List<Expression> columns = new ArrayList<>(Columns.all(aggregate.input().types()));
    int width = columns.size();
    columns.addAll(aggregate.groups());
    var rows = new Relation.Project(aggregate.input(), columns);
    return new Relation.Aggregate(
        rows,
        Columns.all(rows.types()).subList(width, columns.size()),
        aggregate.groupingSets(),
        aggregate.aggregates(),
        aggregate.groupingFunctions(),
        aggregate.types());
  }

  /**
   * Returns whether grouping sets can name the input's outputs in place. DuckDB takes groups of the
   * same text for one, and a group {@code row(a, b)} for two.
   */
  private static boolean areApart(List<Expression> groups, Block input, ExpressionPrinter printer) {
    return Columns.read(groups).stream()
            .allMatch(index -> input.outputs.get(index).kind() == Kind.COLUMN)
        && groups.stream().map(group -> Inline.key(group, input, printer)).distinct().count()
            == groups.size();
  }

  private static String pick(List<String> groups, List<Integer> indexes) {
    return String.join(", ", indexes.stream().map(groups::get).toList());
  }
}
