package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a task's DuckDB from taking {@code min} and {@code max} of a partition's column from a
 * footer. It does that for a single file that stores a column of the same name, although the rows
 * have the directory's value, and fails if the two differ in type.
 */
final class PartitionExtremes {
  private static final Set<String> EXTREMES = Set.of("min", "max");

  private PartitionExtremes() {}

  /** Returns the same rows. */
  static Relation fromRows(Relation relation, Function<String, TableSource> tables) {
    if (!relation.has(PartitionExtremes::mayUseFooter)) {
      return relation;
    }
    return Inputs.replaced(
        relation,
        input -> mayUseFooter(relation) ? hidden(input, tables) : fromRows(input, tables));
  }

  private static boolean mayUseFooter(Relation operator) {
    return operator instanceof Relation.Aggregate aggregate
        && aggregate.groups().isEmpty()
        && aggregate.aggregates().stream().anyMatch(call -> EXTREMES.contains(call.name()))
        && aggregate.input().source() instanceof Relation.Scan;
  }

  /** Filters stay on the scan, where they leave out files. */
  private static Relation hidden(Relation rows, Function<String, TableSource> tables) {
    if (!(rows.unfiltered() instanceof Relation.Scan scan)) {
      return Inputs.replaced(rows, input -> hidden(input, tables));
    }
    List<Expression> columns = new ArrayList<>(Columns.all(scan.types()));
    for (int i = 0; i < columns.size(); i++) {
      if (isInPath(scan.columns().get(i), tables.apply(scan.table()))) {
        columns.set(i, throughList(columns.get(i)));
      }
    }
    return columns.equals(Columns.all(scan.types())) ? rows : new Relation.Project(rows, columns);
  }

  private static boolean isInPath(@Nullable String column, TableSource table) {
    return column != null
        && table.table() == null
        && !table.files().isEmpty()
        && table.files().getFirst().mayHaveInPath(column);
  }

  private static Expression throughList(Expression value) {
    var list =
        new Expression.Call(
            "list_value", List.of(value), List.of(), true, new DataType.ListOf(value.type()));
    return Formulas.element(list, 1);
  }
}
