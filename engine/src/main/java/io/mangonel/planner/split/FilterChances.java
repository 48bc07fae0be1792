package io.mangonel.planner.split;

import io.mangonel.input.FilePin;
import io.mangonel.input.RemoteNames;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Types;
import io.mangonel.planner.split.KeyLimits.Bound;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.RowPlaces;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.ValueSpan.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Tells which {@link KeyLimits} of a table may save more than the query of a dynamic filter costs.
 *
 * @param unopened whether its files are too many for the planner to read their footers
 */
public record FilterChances(TableSource table, boolean unopened) {
  /** A filter's query takes about as long as fetching one file or row group. */
  private static final int FETCHED_PIECES_MIN = 8;

  /** It also takes about as long as opening so many local files, or those of no wanted rows. */
  private static final int OPENED_FILES_MIN = 32;

  /** Local rows are left out only if a small part remains, which takes many pieces. */
  private static final int LOCAL_PIECES_MIN = 32;

  /** A sample has at most a few such rows, so there may be far fewer. */
  private static final double RARE_SHARE = 5e-5;

  /** The columns that tell the matching rows have at most this share of a scan's bytes ... */
  private static final double MATCHED_SHARE_MAX = 0.6;

  /** ... and a task's other columns take at least as long to fetch as a query takes. */
  private static final double SPARED_BYTES_MIN = 1 << 20;

  private static final Set<String> SEARCHES =
      Set.of("contains", "list_contains", "prefix", "suffix", "~~", "~~*", "regexp_matches");

  /** Returns whether a task spends time on the table's files before DuckDB can skip any. */
  public static boolean costsAhead(TableSource table) {
    return table.files().stream().anyMatch(file -> file.pin().needsCopy())
        ? new KnownSpans(table).pieces() >= FETCHED_PIECES_MIN
        : table.table() != null && table.fileCount() >= OPENED_FILES_MIN;
  }

  /** Returns whether any filter may pay in a stage of so many tasks. */
  public static boolean exist(TableSource table, Relation stage, String scanned, int tasks) {
    if (costsAhead(table)) {
      return true;
    }
    if (!table.isLocalParquet() || new KnownSpans(table).pieces() < LOCAL_PIECES_MIN) {
      return false;
    }
    double share = new RowGroupFilter(stage).share(scanned, table);
    return stage.scans().stream()
        .filter(scan -> scan.table().equals(scanned))
        .anyMatch(
            scan -> CostModel.isWorthDynamicFilter(CostModel.scan(table, scan) * share / tasks));
  }

  /**
   * Returns the time of a scan, without the row groups that constants rule out.
   *
   * @param above some operators over the scan, which may be filters
   */
  public static double scanNs(TableSource table, Relation.Scan scan, Relation above) {
    return CostModel.scan(table, scan) * new RowGroupFilter(above).share(scan.table(), table);
  }

  /** The sample of a table with partitions is of one file, and tells nothing of the others. */
  public boolean ofJoin(KeyLimits.Joined join) {
    ScanKey key = join.key();
    if (!costsAhead(table)) {
      return !isPassedToScan(join.bounds()) && areApart(key);
    }
    return areApart(key)
        || table.slices() != null
        || (areInUnreadFooters(key)
            && (!table.statistics().columns().containsKey(key.column())
                || table.files().getFirst().path().contains("=")
                || table.isClusteredBy(key.column())));
  }

  /**
   * DuckDB skips row groups by the least and greatest partner of a column, and by a few equal ones.
   * It does not for a converted time, nor between several intervals.
   */
  private static boolean isPassedToScan(List<Bound> bounds) {
    return bounds.stream().noneMatch(FilterChances::convertsTime)
        && (bounds.size() == 1
            || bounds.stream().anyMatch(bound -> bound.operator() == ComparisonOperator.EQUAL));
  }

  private static boolean convertsTime(Bound bound) {
    return !(bound.key().value() instanceof Expression.Column)
        && Kind.of(bound.key().type().sql()).orElseThrow() == Kind.TIME;
  }

  /** DuckDB skips by the first rows that a sort has seen, which pays if it wants the earliest. */
  public boolean ofEnd(KeyLimits.End end) {
    ScanKey key = end.key();
    return costsAhead(table)
        ? table.slices() != null || areInUnreadFooters(key) || new KnownSpans(table).differ(key)
        : (end.order().descending() || !end.ofSort()) && areApart(key);
  }

  /**
   * Returns whether bounds on a column may rule out files or row groups. Those of a snapshot are
   * not listed yet, and partitions are ruled out by any condition.
   */
  public boolean ofConstants(String column, DataType type) {
    if (table.files().isEmpty()) {
      return true;
    }
    if (!table.function().equals(TaskSql.READ_PARQUET) || table.partitions().contains(column)) {
      return false;
    }
    var spans = new KnownSpans(table);
    return unopened
        || !table.partitions().isEmpty()
        || (spans.pieces() >= FETCHED_PIECES_MIN && spans.areApart(column, type));
  }

  public boolean ofHead() {
    return costsAhead(table) && table.fileCount() >= OPENED_FILES_MIN;
  }

  /**
   * Returns how many rows may match for most files and row groups to have none, or 0 if a task
   * could not use that. DuckDB itself reads the other columns of local files only for the rows that
   * match.
   */
  public double matchesMax(Relation stage, String scanned) {
    boolean ownPath =
        RowPlaces.PATH.equals(FilePlaces.nameColumn(table.options(), table.columns()));
    if (!table.function().equals(TaskSql.READ_PARQUET)
        || !table.pins().stream().allMatch(FilterChances::isCopiedByPath)
        || RowPlaces.NAMES.stream()
            .anyMatch(
                name -> table.hasStoredColumn(name) && !(ownPath && name.equals(RowPlaces.PATH)))) {
      return 0;
    }
    double share = new RowGroupFilter(stage).share(scanned, table);
    double pieces = new KnownSpans(table).pieces() * share;
    return pieces < FETCHED_PIECES_MIN
        ? 0
        : Math.max(pieces, table.statistics().rows() * share * RARE_SHARE);
  }

  /** The name of a copy lacks a URL's query and fragment, so its rows could not be found again. */
  private static boolean isCopiedByPath(FilePin file) {
    return file.needsCopy() && RemoteNames.withoutQuery(file.path()).equals(file.path());
  }

  /**
   * Returns whether rows have a filter that looks like a search, and that no sample has judged.
   *
   * @param estimated the rows that they are taken to have
   */
  public boolean areSearched(Relation rows, double estimated) {
    if (estimated < table.statistics().rows()
        || !(rows.unfiltered() instanceof Relation.Scan scan)) {
      return false;
    }
    List<Expression> conditions = new ArrayList<>(scan.filters());
    for (Relation at = rows; at instanceof Relation.Filter filter; at = filter.input()) {
      conditions.addAll(filter.conditions());
    }
    return conditions.stream()
        .filter(FilterChances::searches)
        .flatMap(condition -> Columns.read(condition).stream())
        .map(scan.columns()::get)
        .anyMatch(column ->
            column != null
                && !table.statistics().fewValues().containsKey(column)
                && !isPartition(column));
  }

  private boolean isPartition(String column) {
    SourceFile first = table.files().getFirst();
    TableRead snapshot = table.table();
    return snapshot == null
        ? first.mayHaveInPath(column)
        : snapshot.fields().stream()
            .filter(field -> field.name().equals(column))
            .anyMatch(field -> snapshot.rulesOf(first.pin()).constants().containsKey(field.id()));
  }

  private static boolean searches(Expression condition) {
    return switch (condition) {
      case Expression.Comparison comparison -> comparison.operator() == ComparisonOperator.EQUAL;
      case Expression.Operation operation -> operation.operator() == Expression.Operator.IN;
      case Expression.Conjunction(boolean and, var operands, var _) ->
          and
              ? operands.stream().anyMatch(FilterChances::searches)
              : operands.stream().allMatch(FilterChances::searches);
      case Expression.Call call -> SEARCHES.contains(call.name());
      default -> false;
    };
  }

  /**
   * Returns whether it pays to read some columns of a scan first.
   *
   * @param first how many first rows of a sort they find in each task, or 0
   */
  public boolean ofMatches(Relation.Scan scan, Relation.Scan narrow, long first, int tasks) {
    double rowBytes = table.rowBytes(scan);
    double spared = rowBytes - table.rowBytes(narrow);
    return spared >= rowBytes * (1 - MATCHED_SHARE_MAX)
        && spared * table.statistics().rows() / tasks >= SPARED_BYTES_MIN
        && (double) first * tasks <= new KnownSpans(table).pieces() / 2.0;
  }

  private boolean areApart(ScanKey key) {
    return new KnownSpans(table).areApart(key.column(), key.type());
  }

  private boolean areInUnreadFooters(ScanKey key) {
    return unopened && !key.type().equals(Types.VARCHAR);
  }
}
