package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.print.ExpressionPrinter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the condition that a statement puts on the partition columns of a table. */
public final class PartitionFilter {
  private PartitionFilter() {}

  /**
   * Returns SQL that every row meets which the statement uses, or an empty text if there is none.
   */
  public static String of(Relation statement, TableSource table) {
    List<String> scans = new ArrayList<>();
    collect(statement, List.of(), table, scans);
    return scans.contains("") ? "" : String.join(" OR ", scans);
  }

  private static void collect(
      Relation relation, List<Expression> above, TableSource table, List<String> scans) {
    switch (relation) {
      case Relation.Filter filter ->
          collect(filter.input(), Lists.concat(above, filter.conditions()), table, scans);
      case Relation.Scan scan when scan.table().equals(table.name()) -> {
        IntFunction<String> names =
            index -> Objects.requireNonNullElse(scan.columns().get(index), "");
        var printer = new ExpressionPrinter(index -> Sql.identifier(names.apply(index)));
        scans.add(
            Stream.concat(above.stream(), scan.filters().stream())
                .filter(condition -> Determinism.isStable(condition) && !Barrier.isIn(condition))
                .filter(condition ->
                    Columns.read(condition).stream()
                        .map(names::apply)
                        .allMatch(table.partitions()::contains))
                .map(condition -> "(" + printer.print(condition) + ")")
                .collect(Collectors.joining(" AND ")));
      }
      case Relation other ->
          other.inputs().forEach(input -> collect(input, List.of(), table, scans));
    }
  }
}
