package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Keeps a task's DuckDB from reading the other columns of its first rows in a second scan, if the
 * rows are filtered by a struct's field. DuckDB 2.0.0.1 gives that scan the filter with the type of
 * the whole struct, and the error ends all tasks of its instance.
 */
final class FieldFilters {
  private static final Expression ONCE =
      new Expression.UnnestCall(
          new Expression.Constant("[true]", new DataType.ListOf(BOOLEAN)), BOOLEAN);

  private FieldFilters() {}

  /** Returns the same rows in the same order. */
  static Relation inOneScan(Relation relation) {
    return relation.has(FieldFilters::filtersByField) && !givesWholeStructs(relation)
        ? rewritten(relation)
        : relation;
  }

  /** A struct that is read whole, as by {@code SELECT *}, does no harm. */
  private static boolean givesWholeStructs(Relation relation) {
    Set<Integer> given = Columns.read(Columns.all(relation.types()));
    Relation rows = relation;
    while (rows instanceof Relation.Project
        || rows instanceof Relation.Filter
        || mayScanTwice(rows)) {
      if (rows instanceof Relation.Project(var _, var outputs)) {
        given =
            Columns.read(
                given.stream()
                    .map(outputs::get)
                    .filter(Expression.Column.class::isInstance)
                    .toList());
      }
      rows = rows.inputs().getFirst();
    }
    List<DataType> types = rows.types();
    return rows instanceof Relation.Scan
        && IntStream.range(0, types.size())
            .filter(i -> types.get(i) instanceof DataType.Struct)
            .allMatch(given::contains);
  }

  private static Relation rewritten(Relation relation) {
    return Inputs.replaced(
        relation,
        input ->
            mayScanTwice(relation) && isExposed(input)
                ? shielded(rewritten(input))
                : rewritten(input));
  }

  private static boolean mayScanTwice(Relation operator) {
    return switch (operator) {
      case Relation.TopN _, Relation.Sample _ -> true;
      case Relation.Limit limit -> limit.offset() != null && !isSorted(limit.input());
      // DuckDB makes a top-N of it under a limit.
      case Relation.Sort _ -> true;
      case Relation _ -> false;
    };
  }

  private static boolean isSorted(Relation rows) {
    return rows.unprojected() instanceof Relation.Sort;
  }

  private static boolean isExposed(Relation rows) {
    return !(rows instanceof Relation.Aggregate)
        && (filtersByField(rows) || rows.inputs().stream().anyMatch(FieldFilters::isExposed));
  }

  /** DuckDB derives filters from joins, and moves them below the projection that takes a field. */
  private static boolean filtersByField(Relation operator) {
    return switch (operator) {
      case Relation.Scan scan -> haveField(scan.filters());
      case Relation.Filter(var input, var conditions) ->
          haveField(conditions) || projectsField(input);
      case Relation.Join join ->
          join.conditions().stream().anyMatch(each -> haveField(List.of(each.left(), each.right())))
              || (join.residual() != null && haveField(List.of(join.residual())))
              || projectsField(join);
      case Relation _ -> false;
    };
  }

  private static boolean projectsField(Relation rows) {
    return rows.has(
        each -> each instanceof Relation.Project project && haveField(project.expressions()));
  }

  private static boolean haveField(List<Expression> expressions) {
    return expressions.stream()
        .anyMatch(each ->
            (each instanceof Expression.Call call
                    && call.name().contains("_extract")
                    && call.arguments().getFirst().type() instanceof DataType.Struct)
                || haveField(Columns.children(each)));
  }

  /** The filters and the bound of a top-N still reach the scan through an unnest. */
  private static Relation shielded(Relation rows) {
    return new Relation.Project(
        new Relation.Unnest(rows, List.of(ONCE)), Columns.all(rows.types()));
  }
}
