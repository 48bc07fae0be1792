package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Which row groups of the tables a statement reads for nothing: DuckDB passes over them because
 * their bounds exclude a filter. They must not count when work is divided. Only an estimate: every
 * row group is read by some task.
 */
final class RowGroupFilter {
  /** By table the filters of each of its scans. */
  private final Map<String, List<List<KeptKeys>>> scans = new TreeMap<>();

  RowGroupFilter(Relation statement) {
    collect(statement, List.of());
  }

  /** Whether any scan of the table may find rows in the row group. */
  boolean reads(String table, SourceFile file, int rowGroup) {
    return scans.getOrDefault(table, List.of()).stream()
        .anyMatch(filters -> filters.stream().allMatch(allowed -> allows(allowed, file, rowGroup)));
  }

  /** Returns the share of a table's bytes that lies in the row groups that are read. */
  double share(TableSource table) {
    return share(table.name(), table);
  }

  /**
   * @param scanned the name by which the statement's scans read it
   */
  double share(String scanned, TableSource table) {
    if (scans.getOrDefault(scanned, List.of()).contains(List.<KeptKeys>of())) {
      return 1;
    }
    return share(table, (file, group) -> reads(scanned, file, group));
  }

  /** Returns the share of a table's bytes that lies in some of its row groups. */
  static double share(TableSource table, BiPredicate<SourceFile, Integer> counts) {
    double all = 0;
    double read = 0;
    for (SourceFile file : table.files()) {
      all += (double) file.bytes();
      read +=
          (double) file.bytes()
              * IntStream.range(0, file.rowGroups().size())
                  .map(group -> counts.test(file, group) ? 1 : 0)
                  .average()
                  .orElse(1);
    }
    return all == 0 ? 1 : read / all;
  }

  private static boolean allows(KeptKeys allowed, SourceFile file, int rowGroup) {
    KeyBounds bounds = file.boundsOf(allowed.column(), rowGroup);
    return bounds == null || allowed.spans().stream().anyMatch(span -> span.meets(bounds));
  }

  private void collect(Relation relation, List<Expression> above) {
    switch (relation) {
      case Relation.Filter filter -> {
        List<Expression> conditions = new ArrayList<>(above);
        conditions.addAll(filter.conditions());
        collect(filter.input(), conditions);
      }
      case Relation.Scan scan -> {
        List<KeptKeys> filters =
            Lists.concat(above, scan.filters()).stream()
                .flatMap(condition -> KeptKeys.of(condition, scan))
                .toList();
        scans.computeIfAbsent(scan.table(), _ -> new ArrayList<>()).add(filters);
      }
      case Relation other -> other.inputs().forEach(input -> collect(input, List.of()));
    }
  }
}
