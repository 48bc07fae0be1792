package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Types;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.ValueSpan;
import io.mangonel.planner.stage.WantedValues;
import io.mangonel.planner.stage.WantedValues.Between;
import io.mangonel.planner.stage.WantedValues.Edge;
import io.mangonel.planner.table.RowFilters;
import io.mangonel.planner.table.TableValues;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what a stage needs of a table, so that no more is fetched from an object store. */
public final class ScanDemands {
  private static final Pattern NUMBER =
      Pattern.compile("U?(TINYINT|SMALLINT|INTEGER|BIGINT)|DECIMAL[^\\[]*");

  private static final Pattern INSTANT = Pattern.compile("DATE|TIMESTAMP[^\\[]*");

  /** The plan holds each value of an IN list, and each is compared with every row group. */
  static final int LIST_VALUES_MAX = 1_000;

  private final String table;
  private final boolean mayHideNan;
  private final SortedSet<String> columns = new TreeSet<>();
  private final List<List<WantedValues>> filters = new ArrayList<>();
  private boolean firstRows = true;

  private ScanDemands(String table, boolean mayHideNan) {
    this.table = table;
    this.mayHideNan = mayHideNan;
  }

  public static ScanDemand of(Relation stage, String table) {
    return of(stage, table, false);
  }

  /**
   * @param mayHideNan whether DuckDB reads every row group for a condition that keeps NaN
   */
  public static ScanDemand of(Relation stage, String table, boolean mayHideNan) {
    var found = new ScanDemands(table, mayHideNan);
    found.collect(stage, List.of(), false);

    return new ScanDemand(
        List.copyOf(found.columns),
        found.filters.isEmpty() || found.filters.contains(List.of())
            ? ScanDemand.UNFILTERED
            : found.filters,
        found.firstRows,
        found.filters.size() == 1 && !found.mayCopyScan(stage));
  }

  /**
   * Returns whether a statement that runs as it was written scans a table once. DuckDB may inline
   * its WITH queries.
   */
  public static boolean isScannedOnceAsWritten(Relation statement, String table) {
    var found = new ScanDemands(table, false);
    return of(statement, table).once()
        && !statement.has(each ->
            each instanceof Relation.Common common && found.isScannedIn(common.definition()));
  }

  /** Returns a demand's filters, extended by a task's range of keys. */
  public static List<List<WantedValues>> within(
      ScanDemand demand, StageInput.KeyCut cut, int task) {
    var wanted = new WantedValues(cut.column(), false, List.of(keys(cut, task)), task == 0);
    return demand.filters().stream()
        .map(scan -> Stream.concat(scan.stream(), Stream.of(wanted)).toList())
        .toList();
  }

  /** Returns a span that holds a task's range of keys. */
  public static ValueSpan spanOf(StageInput.KeyCut cut, int task) {
    Between keys = keys(cut, task);
    long least = keys.from() == null ? Long.MIN_VALUE : number(keys.from());
    long greatest = keys.to() == null ? Long.MAX_VALUE : number(keys.to()) - 1;
    return isByDates(cut) ? ValueSpan.ofSeconds(least, greatest) : ValueSpan.of(least, greatest);
  }

  private static Between keys(StageInput.KeyCut cut, int task) {
    List<String> boundaries = cut.ranges().boundaries();
    String type = isByDates(cut) ? "DATE" : "BIGINT";
    return new Between(
        task == 0 ? null : edge(type, boundaries.get(task - 1), true),
        task == boundaries.size() ? null : edge(type, boundaries.get(task), false));
  }

  private static boolean isByDates(StageInput.KeyCut cut) {
    return cut.ranges().boundaries().getFirst().contains("DATE");
  }

  private static long number(Edge edge) {
    return new BigDecimal(edge.value()).longValue();
  }

  /** Estimates the bytes that a statement fetches of a table's Parquet objects. */
  public static double fetchedBytes(Relation statement, TableSource table) {
    if (!table.function().equals(TaskSql.READ_PARQUET)
        || table.files().stream().noneMatch(file -> file.pin().needsCopy())) {
      return 0;
    }
    ScanDemand demand = of(statement, table.name());
    if (demand.firstRows() && demand.filters().equals(ScanDemand.UNFILTERED)) {
      return 0;
    }
    double bytes =
        table.files().stream().mapToDouble(TableSource.SourceFile::bytes).sum()
            * new RowGroupFilter(statement).share(table);
    return bytes * demand.columns().size() / table.columns().size();
  }

  /**
   * DuckDB may copy the input of a lateral join, and a recursion scans in every round. The common
   * relations of a stage are MATERIALIZED, which it never inlines.
   */
  private boolean mayCopyScan(Relation relation) {
    return ((relation instanceof Relation.Recursive
                || (relation instanceof Relation.Unnest unnest && unnest.isLateralJoin()))
            && isScannedIn(relation))
        || relation.inputs().stream().anyMatch(this::mayCopyScan);
  }

  private boolean isScannedIn(Relation relation) {
    return relation.scans().stream().anyMatch(scan -> scan.table().equals(table));
  }

  private void collect(Relation relation, List<Expression> above, boolean limited) {
    switch (relation) {
      case Relation.Filter filter ->
          collect(filter.input(), Lists.concat(above, filter.conditions()), limited);
      case Relation.Project project -> collect(project.input(), List.of(), limited);
      case Relation.Limit limit -> collect(limit.input(), List.of(), limit.limit() != null);
      case Relation.Scan scan when scan.table().equals(table) -> {
        scan.columns().stream()
            .filter(Objects::nonNull)
            .forEach(name -> columns.add(name.toLowerCase(Locale.ROOT)));
        filters.add(
            Stream.concat(above.stream(), scan.filters().stream())
                .flatMap(filter -> wanted(filter, scan))
                .filter(wanted -> !mayHideNan || !keepsNan(wanted, scan))
                .toList());
        firstRows &= limited;
      }
      case Relation other -> other.inputs().forEach(input -> collect(input, List.of(), false));
    }
  }

  private static boolean keepsNan(WantedValues wanted, Relation.Scan scan) {
    return scan.types().get(scan.columns().indexOf(wanted.column())).equals(Types.DOUBLE)
        && wanted.intervals().stream().anyMatch(interval -> interval.to() == null);
  }

  /** Returns what a filter asks of single columns. What is not understood is left out. */
  private static Stream<WantedValues> wanted(Expression filter, Relation.Scan scan) {
    return switch (filter) {
      case Expression.Conjunction(boolean and, var operands, var _) when and ->
          operands.stream().flatMap(operand -> wanted(operand, scan));
      case Expression.Conjunction any when Columns.read(any).size() == 1 ->
          ofAny(any.operands(), scan);
      case Expression.Between range ->
          ofColumn(
              range.operand(),
              scan,
              Stream.of(
                  new Between(
                      edge(range.lower(), range.lowerInclusive()),
                      edge(range.upper(), range.upperInclusive()))));
      case Expression.Comparison either -> {
        Expression.Comparison comparison = either.constantLast();
        yield ofColumn(
            comparison.left(), scan, Stream.of(kept(comparison.operator(), comparison.right())));
      }
      case Expression.Operation(var operator, var operands, var _)
          when operator == Expression.Operator.IN && operands.size() <= LIST_VALUES_MAX ->
          ofColumn(
              operands.getFirst(),
              scan,
              operands.stream().skip(1).map(value -> kept(ComparisonOperator.EQUAL, value)));
      case Expression _ -> Stream.empty();
    };
  }

  private static Stream<WantedValues> ofAny(List<Expression> alternatives, Relation.Scan scan) {
    List<WantedValues> each =
        alternatives.stream()
            .flatMap(one -> wanted(one, scan).reduce(ScanDemands::both).stream())
            .toList();
    List<Between> intervals = each.stream().flatMap(one -> one.intervals().stream()).toList();
    if (each.size() < alternatives.size() || intervals.size() >= LIST_VALUES_MAX) {
      return Stream.empty();
    }
    // DuckDB reads each row group with a NULL, unless the alternatives are single comparisons.
    boolean nulls = !alternatives.stream().allMatch(Expression.Comparison.class::isInstance);
    return Stream.of(
        new WantedValues(each.getFirst().column(), each.getFirst().text(), intervals, nulls));
  }

  /** Returns the values that one filter keeps, whose open ends are closed by another. */
  private static WantedValues both(WantedValues one, WantedValues other) {
    if (other.intervals().size() > 1) {
      return one;
    }
    Between ends = other.intervals().getFirst();
    List<Between> closed =
        one.intervals().stream()
            .map(own ->
                new Between(
                    own.from() == null ? ends.from() : own.from(),
                    own.to() == null ? ends.to() : own.to()))
            .toList();
    return new WantedValues(one.column(), one.text(), closed, false);
  }

  private static Stream<WantedValues> ofColumn(
      Expression column, Relation.Scan scan, Stream<Between> kept) {
    String name =
        column instanceof Expression.Column(int index, var _) ? scan.columns().get(index) : null;
    List<Between> intervals = kept.toList();
    return name == null || intervals.contains(new Between(null, null))
        ? Stream.empty()
        : Stream.of(
            new WantedValues(name, column.type().sql().equals("VARCHAR"), intervals, false));
  }

  private static Between kept(ComparisonOperator operator, Expression value) {
    return switch (operator) {
      case EQUAL -> new Between(edge(value, true), edge(value, true));
      case LESS -> new Between(null, edge(value, false));
      case LESS_OR_EQUAL -> new Between(null, edge(value, true));
      case GREATER -> new Between(edge(value, false), null);
      case GREATER_OR_EQUAL -> new Between(edge(value, true), null);
      case NOT_EQUAL, NOT_DISTINCT, DISTINCT -> new Between(null, null);
    };
  }

  private static @Nullable Edge edge(Expression value, boolean included) {
    return value instanceof Expression.Constant(String sql, var type)
        ? edge(type.sql(), sql, included)
        : null;
  }

  /** Returns null unless DuckDB prunes by the type, and the constant is a finite literal. */
  private static @Nullable Edge edge(String type, String constant, boolean included) {
    String text = constant.startsWith("(DATE") ? null : RowFilters.literal(constant);
    if (text == null || type.equals("VARCHAR")) {
      return text == null ? null : new Edge(text, included);
    }
    try {
      if (INSTANT.matcher(type).matches()) {
        Instant at = TableValues.instant(text);
        return new Edge(
            BigDecimal.valueOf(at.getNano(), 9)
                .add(BigDecimal.valueOf(at.getEpochSecond()))
                .toString(),
            included);
      }
      return type.equals("DOUBLE") || NUMBER.matcher(type).matches()
          ? new Edge(new BigDecimal(text).toString(), included)
          : null;
    } catch (DateTimeException | NumberFormatException infinite) {
      return null;
    }
  }
}
