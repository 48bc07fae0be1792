package io.mangonel.planner.split;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Types;
import io.mangonel.planner.split.KeyLimits.Bound;
import io.mangonel.planner.stage.ValueSpan.Kind;
import java.util.List;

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
    return table.isLocalParquet()
        && new KnownSpans(table).pieces() >= LOCAL_PIECES_MIN
        && stage.scans().stream()
            .filter(scan -> scan.table().equals(scanned))
            .anyMatch(scan -> CostModel.isWorthDynamicFilter(scanNs(table, scan, stage) / tasks));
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

  public boolean ofHead() {
    return costsAhead(table) && table.fileCount() >= OPENED_FILES_MIN;
  }

  private boolean areApart(ScanKey key) {
    return new KnownSpans(table).areApart(key.column(), key.type());
  }

  private boolean areInUnreadFooters(ScanKey key) {
    return unopened && !key.type().equals(Types.VARCHAR);
  }
}
