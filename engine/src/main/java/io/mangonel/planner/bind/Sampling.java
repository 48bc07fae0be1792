package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.source.ShadowTables.Shadow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Takes the samples that a statement's estimates need. A sample that fails never fails the
 * statement.
 */
public final class Sampling {
  private Sampling() {}

  /**
   * Samples the columns by which the statement filters, joins, groups or sorts.
   *
   * @return the statement bound over the new samples; empty if its tables have not changed
   */
  public static Optional<Bound> improve(
      StatementBinder binder, Bound bound, Relation relation, StatementContext context) {
    if (givesOneRow(relation)) {
      return Optional.empty();
    }
    // These are the columns that are read even if nobody wants a value of the answer.
    List<Relation.Scan> scans =
        ColumnPruning.prune(new Relation.Project(relation, List.of())).scans();
    Map<String, Set<String>> wanted = new TreeMap<>();
    for (Relation.Scan scan : scans) {
      Set<String> columns = wanted.computeIfAbsent(scan.table(), _ -> new TreeSet<>());
      scan.columns().stream().filter(Objects::nonNull).forEach(columns::add);
    }
    wanted
        .entrySet()
        .removeIf(
            table -> {
              TableSource source = bound.tables().get(table.getKey());
              return source == null
                  || (table.getValue().isEmpty()
                      ? scans.size() == 1
                      : source.statistics().columns().keySet().containsAll(table.getValue()));
            });
    List<Shadow> tables = wanted.isEmpty() ? List.of() : sample(binder, bound, wanted);
    return tables.stream().anyMatch(table -> !bound.tables().containsKey(table.source().name()))
            && binder.bind(bound.planned().original(), context.over(tables)) instanceof Bound again
            && again.columns().equals(bound.columns())
        ? Optional.of(again)
        : Optional.empty();
  }

  /** An aggregate over one table has the same plan whatever its filters keep. */
  private static boolean givesOneRow(Relation relation) {
    return source(relation) instanceof Relation.Aggregate all
        && all.groups().isEmpty()
        && source(all.input()) instanceof Relation.Scan;
  }

  private static Relation source(Relation relation) {
    return relation instanceof Relation.Project || relation instanceof Relation.Filter
        ? source(relation.inputs().getFirst())
        : relation;
  }

  /** Returns all tables of the statement, with the samples that could be taken. */
  private static List<Shadow> sample(
      StatementBinder binder, Bound bound, Map<String, Set<String>> wanted) {
    try {
      return binder.with(
          (here, _) -> {
            var retired = new ArrayList<String>();
            List<Shadow> tables = new ArrayList<>();
            try {
              for (Shadow table : bound.shadows()) {
                Set<String> columns = wanted.get(table.source().name());
                tables.add(columns == null ? table : here.tables.sample(table, columns, retired));
              }
            } finally {
              here.retireTables(retired);
            }
            return tables;
          });
    } catch (RejectedException noEstimates) {
      return bound.shadows();
    }
  }
}
