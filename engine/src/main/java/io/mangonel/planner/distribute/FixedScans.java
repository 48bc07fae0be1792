package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.source.TextOptions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The scans whose columns no rewrite may change, because their rows depend on them. Under {@code
 * ignore_errors}, DuckDB drops a row only for a bad value in a column that it reads.
 */
final class FixedScans {
  private record Read(String table, List<@Nullable String> columns) {}

  private FixedScans() {}

  static boolean areIn(DistributeRequest request) {
    return request.tables().sources().values().stream().anyMatch(TextOptions::dependOnColumns);
  }

  static boolean areKeptBy(Relation rewritten, DistributeRequest request) {
    return !areIn(request) || reads(rewritten, request).equals(reads(request.relation(), request));
  }

  private static Set<Read> reads(Relation rows, DistributeRequest request) {
    return rows.scans().stream()
        .filter(scan -> {
          TableSource source = request.tables().sources().get(scan.table());
          return source != null && TextOptions.dependOnColumns(source);
        })
        .map(scan -> new Read(scan.table(), scan.columns()))
        .collect(Collectors.toSet());
  }
}
