package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.ScannedRows;
import java.util.function.ToDoubleFunction;

/**
 * The estimated CPU time of a statement's scans, which decides whether it is worth dividing.
 *
 * @param ms by the number of values that DuckDB reads
 * @param unskippedMs the same if DuckDB skipped no row group
 * @param withTextsMs like {@code ms}, with regard to the length of texts
 * @param largestRows the rows that the largest scan reads
 * @param callsMs the time for the statement's costly functions, if each gets that many rows
 */
record ScanTimes(
    double ms, double unskippedMs, double withTextsMs, double largestRows, double callsMs) {
  private static final double NS_PER_MS = 1e6;

  /**
   * Scans below this share of those that are always divided are not worth an estimate of the
   * operators.
   */
  private static final double ESTIMATED_FROM_SHARE = 0.1;

  /** The length of texts is a rough estimate, so it counts only well above the threshold. */
  private static final double LONG_TEXTS_FACTOR = 2;

  /** Calls below this share of the threshold cannot pay for a second stage. */
  private static final double COSTLY_CALLS_SHARE = 0.5;

  static ScanTimes of(DistributeRequest request) {
    return of(request, _ -> 1);
  }

  /**
   * @param joined the share of a table that its joins do not let DuckDB skip
   */
  static ScanTimes of(DistributeRequest request, ToDoubleFunction<TableSource> joined) {
    var scanned = new ScannedRows(request.relation());
    double ns = 0;
    double unskippedNs = 0;
    double withTextsNs = 0;
    double largestRows = 1;
    for (Relation.Scan scan : request.relation().scans()) {
      TableSource source = request.tables().sources().get(scan.table());
      if (source != null) {
        double all = source.statistics().rows();
        double rows = Math.min(scanned.of(source), all * joined.applyAsDouble(source));
        ns += ns(source, scan, rows);
        unskippedNs += ns(source, scan, all);
        withTextsNs += CostModel.scan(source, scan) * rows / Math.max(1, all);
        largestRows = Math.max(largestRows, rows);
      }
    }
    return new ScanTimes(
        ns / NS_PER_MS,
        unskippedNs / NS_PER_MS,
        withTextsNs / NS_PER_MS,
        largestRows,
        largestRows * CallCost.ofAll(request.relation()) / NS_PER_MS);
  }

  private static double ns(TableSource source, Relation.Scan scan, double rows) {
    return Math.max(CostModel.scan(rows, scan.columns().size()), CostModel.footers(source))
        + CostModel.open(source.fileCount());
  }

  /** Returns whether the scans are cheap by their number of values only. */
  boolean readLongTexts(double oneStageBelowMs) {
    return withTextsMs >= oneStageBelowMs * LONG_TEXTS_FACTOR;
  }

  /** Returns whether functions may take so long that cheap scans are worth dividing. */
  boolean feedCostlyCalls(double oneStageBelowMs) {
    return callsMs >= oneStageBelowMs * COSTLY_CALLS_SHARE;
  }

  /** A join can make much work of a few row groups, so its tables count whole. */
  boolean areWorthEstimates(DistributeRequest request) {
    return readLongTexts(request.oneStageBelowMs())
        || feedCostlyCalls(request.oneStageBelowMs())
        || (request.relation().joins() == 0 ? ms : unskippedMs)
            >= request.oneStageBelowMs() * ESTIMATED_FROM_SHARE;
  }

  /** Returns whether the statement would be small, and in one stage, if nothing were skipped. */
  boolean areSmallUnskipped(double oneStageBelowMs) {
    double factor = unskippedMs / Math.max(Double.MIN_NORMAL, ms);
    return Math.max(unskippedMs, Math.max(withTextsMs, callsMs) * factor)
        < Math.min(oneStageBelowMs, CostModel.ONE_STAGE_BELOW_MS) * ESTIMATED_FROM_SHARE;
  }

  /** Returns whether the statement is quick enough for a lane. */
  boolean areSmall() {
    return ms < CostModel.ONE_STAGE_BELOW_MS && !readLongTexts(CostModel.ONE_STAGE_BELOW_MS);
  }
}
