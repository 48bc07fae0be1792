package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.TaskSql;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;

/**
 * Estimates the rows that DuckDB reads of a statement's tables. It skips the row groups that a
 * filter excludes, stops when a LIMIT has its rows, and takes counts and some extremes from the
 * footers.
 */
public final class ScannedRows {
  /** A task that needs many first rows of objects ends up fetching all. */
  private static final double FETCHED_ROWS_MAX = 100_000;

  /** Should a bound be missing, as for NaN or a long text, rule D17 divides the scan. */
  private static final Pattern BOUNDED =
      Pattern.compile(
          "U?(TINYINT|SMALLINT|INTEGER|BIGINT)|FLOAT|DOUBLE|DECIMAL.*|DATE|TIMESTAMP.*|VARCHAR");

  private static final List<String> FLOATS = List.of("FLOAT", "DOUBLE");

  private final RowGroupFilter filter;
  private final double firstRows;
  private final boolean onlyCounts;
  private final boolean onlyCountsAndExtremes;
  private final boolean hasFloats;

  /** By table, because each estimate tests all row groups against the filters of all scans. */
  private final IdentityHashMap<TableSource, Double> rows = new IdentityHashMap<>();

  public ScannedRows(Relation statement) {
    this.filter = new RowGroupFilter(statement);
    this.firstRows = firstRows(statement);
    this.onlyCounts = onlyTotals(statement, (call, _) -> isCount(call));
    this.onlyCountsAndExtremes = onlyCountsAndExtremes(statement);
    this.hasFloats =
        onlyCountsAndExtremes
            && statement.unprojected().types().stream()
                .anyMatch(type -> FLOATS.contains(type.sql()));
  }

  /** Returns whether it only counts a whole table, and asks for extremes of its columns. */
  public static boolean onlyCountsAndExtremes(Relation statement) {
    return onlyTotals(statement, (call, rows) -> isCount(call) || isExtreme(call, rows));
  }

  /** Returns the rows of the scan that reads most of this table. */
  public double of(TableSource table) {
    return rows.computeIfAbsent(table, this::estimate);
  }

  private double estimate(TableSource table) {
    // A task finds the deleted rows of all its files before it reads any.
    if (table.mayHaveDeletes()) {
      return table.statistics().rows();
    }
    boolean local = table.files().stream().noneMatch(file -> file.pin().needsCopy());
    boolean parquet = table.function().equals(TaskSql.READ_PARQUET);
    boolean extremes = table.statistics().extremesInFooter() && !(hasFloats && table.mayHideNan());
    boolean inFooters = extremes ? onlyCountsAndExtremes : onlyCounts;
    if (inFooters && local && parquet) {
      return 0;
    }
    double read = table.statistics().rows() * filter.share(table);
    // A text file in an object store is fetched whole.
    boolean stopsEarly = local || (parquet && firstRows <= FETCHED_ROWS_MAX);
    return stopsEarly ? Math.min(read, firstRows) : read;
  }

  /** Returns infinity unless the statement asks for the first rows of an unfiltered table. */
  private static double firstRows(Relation statement) {
    return statement.unprojected() instanceof Relation.Limit limit
            && limit.needed().isPresent()
            && limit.input().isWholeTable()
        ? (double) limit.needed().getAsLong()
        : Double.POSITIVE_INFINITY;
  }

  private static boolean onlyTotals(
      Relation statement, BiPredicate<AggregateCall, Relation> known) {
    return statement.unprojected() instanceof Relation.Aggregate aggregate
        && aggregate.groups().isEmpty()
        && aggregate.aggregates().stream()
            .allMatch(call -> known.test(call, aggregate.input()) && call.filter() == null)
        && aggregate.input().isWholeTable();
  }

  private static boolean isCount(AggregateCall call) {
    return call.name().equals("count_star");
  }

  private static boolean isExtreme(AggregateCall call, Relation rows) {
    return List.of("min", "max").contains(call.name())
        && call.type().isScalar()
        && BOUNDED.matcher(call.type().sql()).matches()
        && isStored(call.arguments().getFirst(), rows);
  }

  private static boolean isStored(Expression value, Relation rows) {
    return value instanceof Expression.Column(int index, var _)
        && (!(rows instanceof Relation.Project project)
            || isStored(project.expressions().get(index), project.input()));
  }
}
