package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Spares a task the sort of a large table for a window, by grouping a second scan of it. DuckDB has
 * optimizers for this, which give wrong rows and are turned off.
 */
final class ScannedWindows {
  /** Fewer rows are soon sorted. */
  private static final double ROWS_MIN = 200_000;

  /** The join costs more than it saves if a larger share of the rows is still ranked. */
  private static final double KEPT_SHARE_MAX = 0.125;

  /** A group holds this many keys at most, and cannot spill them. */
  private static final long RANKS_MAX = 100;

  /** For more rows, DuckDB may sort all anyway. */
  private static final long TOP_ROWS_MAX = 5_000;

  private static final Pattern EXACT =
      Pattern.compile(
          "U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|(DECIMAL|TIMESTAMP)[^\\[]*|DATE|VARCHAR|UUID|BOOLEAN");

  private final Function<String, TableSource> tables;

  private ScannedWindows(Function<String, TableSource> tables) {
    this.tables = tables;
  }

  /** Returns the same rows. */
  static Relation in(Relation stage, Function<String, TableSource> tables) {
    return stage.has(Relation.Window.class::isInstance)
        ? new ScannedWindows(tables).rewritten(stage)
        : stage;
  }

  /** Returns whether the number of partitions decides how a statement finds their first rows. */
  static boolean dependOnSamples(DistributeRequest request) {
    return request
        .relation()
        .has(
            each ->
                each instanceof Relation.Filter filter
                    && fromFirst(filter).isPresent()
                    && request.largestRows(filter) >= ROWS_MIN);
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    return switch (relation) {
      case Relation.Window window when mayBeJoined(window) ->
          WindowTotals.of(window).map(ScannedWindows::joined).orElse(relation);
      case Relation.Filter filter ->
          fromFirst(filter)
              .map(ranks -> new Relation.Window(candidates(ranks), ranks.window().calls()))
              .map(window -> Inputs.replaced(filter, rows -> Inputs.underProjections(rows, window)))
              .orElse(relation);
      case Relation _ -> relation;
    };
  }

  /** Later pages number all rows, so that they agree on the order of ties. */
  private static Optional<FirstRanks> fromFirst(Relation.Filter filter) {
    boolean upTo =
        filter.conditions().size() == 1
            && filter.conditions().getFirst() instanceof Expression.Comparison only
            && only.operator() != ComparisonOperator.EQUAL;
    return FirstRanks.of(filter).filter(ranks -> upTo || ranks.last() == 1);
  }

  private boolean isLarge(Relation rows) {
    return rows.scans().stream()
        .anyMatch(scan -> tables.apply(scan.table()).statistics().rows() >= ROWS_MIN);
  }

  private boolean mayBeJoined(Relation.Window window) {
    Relation rows = window.input();
    List<Expression> keys = window.calls().getFirst().partitionBy();
    return !keys.isEmpty()
        && keys.stream().allMatch(key -> isExact(key) && !Columns.read(key).isEmpty())
        && window.calls().stream().allMatch(call -> call.partitionBy().equals(keys))
        && rows.source() instanceof Relation.Scan scan
        && tables.apply(scan.table()).function().equals(TaskSql.READ_PARQUET)
        && isLarge(rows)
        && Determinism.isDeterministic(rows)
        && CallCost.isWorthRepeating(new Relation.Project(rows, keys));
  }

  private static boolean isExact(Expression key) {
    return EXACT.matcher(key.type().sql()).matches();
  }

  private static Relation joined(WindowTotals window) {
    Relation.Aggregate totals = window.totals().getFirst();
    return new Relation.Project(
        WindowTotals.join(totals.input(), totals.groups(), totals), window.results());
  }

  /** Returns rows of the window's input, among which are all that get the first ranks. */
  private Relation candidates(FirstRanks ranks) {
    Relation rows = ranks.window().input();
    WindowCall call = ranks.window().calls().getFirst();
    if (!call.name().equals(FirstRanks.ROW_NUMBER)
        || call.orderBy().isEmpty()
        || Columns.read(call.orderBy().getFirst().expression()).isEmpty()) {
      return rows;
    }
    if (call.partitionBy().isEmpty()) {
      return isLarge(rows) && ranks.last() <= TOP_ROWS_MAX
          ? new Relation.TopN(rows, NanKeys.safe(call.orderBy()), ranks.last(), 0)
          : rows;
    }
    SortKey key = call.orderBy().getFirst();
    boolean pays =
        mayBeJoined(ranks.window())
            && ranks.last() <= RANKS_MAX
            && !key.nullsFirst()
            && (isExact(key.expression()) || key.expression().type().equals(Formulas.DOUBLE))
            && CallCost.isWorthRepeating(new Relation.Project(rows, List.of(key.expression())))
            && valuesPerRow(rows, call.partitionBy()) * (double) ranks.last() <= KEPT_SHARE_MAX;
    return pays ? withinBounds(rows, call.partitionBy(), key, ranks.last()) : rows;
  }

  /**
   * Returns a lower estimate of the partitions for each row of the table, which is 0 without a
   * sample.
   */
  private double valuesPerRow(Relation rows, List<Expression> keys) {
    List<Integer> columns =
        List.copyOf(Columns.read(keys.stream().filter(Column.class::isInstance).toList()));
    if (rows.unfiltered() instanceof Relation.Project(var input, var outputs)) {
      return valuesPerRow(input, columns.stream().map(outputs::get).toList());
    }
    var scan = (Relation.Scan) rows.unfiltered();
    TableSource.TableStatistics known = tables.apply(scan.table()).statistics();
    return columns.stream()
        .map(scan.columns()::get)
        .filter(Objects::nonNull)
        .map(name -> known.columns().get(name))
        .filter(Objects::nonNull)
        .mapToDouble(values -> values.distinct() / known.rows())
        .max()
        .orElse(0);
  }

  /** A partition's bound is the key of its last wanted row. It is NULL if there are fewer keys. */
  private static Relation withinBounds(
      Relation rows, List<Expression> partition, SortKey key, long last) {
    Expression value = key.expression();
    List<Expression> arguments = last == 1 ? List.of(value) : List.of(value, Formulas.number(last));
    var first =
        Formulas.aggregate(
            key.descending() ? "max" : "min",
            arguments,
            last == 1 ? value.type() : new DataType.ListOf(value.type()));
    Relation groups = Relation.Aggregate.plain(rows, partition, List.of(first));
    List<Expression> bounds = new ArrayList<>(Columns.all(groups.types()));
    if (last > 1) {
      bounds.add(Formulas.element(bounds.removeLast(), last));
    }
    Relation both =
        WindowTotals.join(
            rows, Relation.JoinType.INNER, partition, new Relation.Project(groups, bounds));
    var bound = new Column(both.types().size() - 1, value.type());
    Expression wanted =
        Formulas.or(
            new Expression.Operation(Expression.Operator.IS_NULL, List.of(bound), Formulas.BOOLEAN),
            Formulas.compare(
                value,
                key.descending()
                    ? ComparisonOperator.GREATER_OR_EQUAL
                    : ComparisonOperator.LESS_OR_EQUAL,
                bound));
    return new Relation.Project(
        new Relation.Filter(both, List.of(wanted)), Columns.all(rows.types()));
  }
}
