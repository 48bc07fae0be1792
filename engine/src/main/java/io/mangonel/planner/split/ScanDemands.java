package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds what a stage needs of a table, so that no more is fetched from an object store. */
public final class ScanDemands {
  /** The types whose bounds in a footer DuckDB uses, and prints so that they can be cast back. */
  private static final Pattern ORDERED =
      Pattern.compile(
          "U?(TINYINT|SMALLINT|INTEGER|BIGINT)|DECIMAL[^\\[]*|DATE|TIMESTAMP[^\\[]*|VARCHAR|DOUBLE");

  /** A longer condition would take more time to plan than it is likely to save. */
  private static final int CONDITION_CHARACTERS_MAX = 32 << 10;

  private final String table;
  private final SortedSet<String> columns = new TreeSet<>();
  private final List<String> skipped = new ArrayList<>();
  private boolean firstRows = true;

  private ScanDemands(String table) {
    this.table = table;
  }

  public static ScanDemand of(Relation stage, String table) {
    var found = new ScanDemands(table);
    found.collect(stage, List.of(), false);
    String condition = all(found.skipped.stream());
    return new ScanDemand(
        List.copyOf(found.columns),
        condition.length() > CONDITION_CHARACTERS_MAX ? "" : condition,
        found.firstRows,
        found.skipped.size() == 1 && !found.mayCopyScan(stage));
  }

  /** Estimates the bytes that a statement fetches of a table's Parquet objects. */
  public static double fetchedBytes(Relation statement, TableSource table) {
    if (!table.function().equals(TaskSql.READ_PARQUET)
        || table.files().stream().noneMatch(file -> file.pin().needsCopy())) {
      return 0;
    }
    ScanDemand demand = of(statement, table.name());
    if (demand.firstRows() && demand.skipped().isEmpty()) {
      return 0;
    }
    var filter = new RowGroupFilter(statement);
    double bytes = 0;
    for (TableSource.SourceFile file : table.files()) {
      bytes +=
          (double) file.bytes()
              * IntStream.range(0, file.rowGroups().size())
                  .map(group -> filter.reads(table.name(), file, group) ? 1 : 0)
                  .average()
                  .orElse(1);
    }
    return bytes * demand.columns().size() / table.columns().size();
  }

  /**
   * DuckDB inlines common table expressions, and turns some windows into joins of their input with
   * itself.
   */
  private boolean mayCopyScan(Relation relation) {
    return (relation instanceof Relation.Common common
            && common.definition().scans().stream().anyMatch(scan -> scan.table().equals(table)))
        || relation instanceof Relation.Window
        || relation.inputs().stream().anyMatch(this::mayCopyScan);
  }

  private void collect(Relation relation, List<Expression> above, boolean limited) {
    switch (relation) {
      case Relation.Filter filter ->
          collect(
              filter.input(),
              Stream.concat(above.stream(), filter.conditions().stream()).toList(),
              limited);
      case Relation.Project project -> collect(project.input(), List.of(), limited);
      case Relation.Limit limit -> collect(limit.input(), List.of(), limit.limit() != null);
      case Relation.Scan scan when scan.table().equals(table) -> {
        scan.columns().stream()
            .filter(Objects::nonNull)
            .forEach(name -> columns.add(name.toLowerCase(Locale.ROOT)));
        skipped.add(
            any(
                Stream.concat(above.stream(), scan.filters().stream())
                    .map(filter -> excludes(filter, scan))));
        firstRows &= limited;
      }
      case Relation other -> other.inputs().forEach(input -> collect(input, List.of(), false));
    }
  }

  /** Returns the condition under which a filter keeps no row of a row group, or an empty text. */
  private static String excludes(Expression filter, Relation.Scan scan) {
    return switch (filter) {
      case Expression.Conjunction(boolean and, var operands, var _) when and ->
          any(operands.stream().map(operand -> excludes(operand, scan)));
      case Expression.Between between ->
          any(
              Stream.of(
                  compares(
                      between.operand(),
                      between.lowerInclusive()
                          ? ComparisonOperator.GREATER_OR_EQUAL
                          : ComparisonOperator.GREATER,
                      between.lower(),
                      scan),
                  compares(
                      between.operand(),
                      between.upperInclusive()
                          ? ComparisonOperator.LESS_OR_EQUAL
                          : ComparisonOperator.LESS,
                      between.upper(),
                      scan)));
      case Expression.Comparison(var operator, var left, var right, var _) ->
          left instanceof Expression.Constant
              ? compares(right, RowGroupFilter.turned(operator), left, scan)
              : compares(left, operator, right, scan);
      case Expression.Operation(var operator, var operands, var _)
          when operator == Expression.Operator.IN ->
          all(
              operands.stream()
                  .skip(1)
                  .map(
                      value ->
                          compares(operands.getFirst(), ComparisonOperator.EQUAL, value, scan)));
      case Expression _ -> "";
    };
  }

  private static String compares(
      Expression left, ComparisonOperator operator, Expression right, Relation.Scan scan) {
    String name =
        left instanceof Expression.Column(int index, var _) ? scan.columns().get(index) : null;
    if (name == null
        || !(right instanceof Expression.Constant(String value, var _))
        || !ORDERED.matcher(left.type().sql()).matches()) {
      return "";
    }
    var column = new StageInput.Column(name, left.type().sql());
    return switch (operator) {
      case EQUAL ->
          any(
              Stream.of(
                  ScanDemand.smallest(column, "> " + value),
                  ScanDemand.largest(column, "< " + value)));
      case LESS -> ScanDemand.smallest(column, ">= " + value);
      case LESS_OR_EQUAL -> ScanDemand.smallest(column, "> " + value);
      case GREATER -> ScanDemand.largest(column, "<= " + value);
      case GREATER_OR_EQUAL -> ScanDemand.largest(column, "< " + value);
      case NOT_EQUAL, NOT_DISTINCT, DISTINCT -> "";
    };
  }

  private static String any(Stream<String> conditions) {
    String joined =
        conditions.filter(condition -> !condition.isEmpty()).collect(Collectors.joining(" OR "));
    return joined.isEmpty() ? "" : "(" + joined + ")";
  }

  private static String all(Stream<String> conditions) {
    List<String> all = conditions.toList();
    return all.contains("") ? "" : String.join(" AND ", all);
  }
}
