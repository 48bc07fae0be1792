package io.mangonel.planner.bind;

import com.google.common.collect.Streams;
import io.mangonel.planner.aggregate.CountedQuantile;
import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.table.TableException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the samples that a statement's estimates need. A sample that fails never fails the
 * statement.
 */
public final class Sampling {

  /** One task merges this many groups in less time than a sample takes. */
  private static final double FEW_GROUPS_MAX = 10_000;

  private Sampling() {}

  /**
   * Samples the columns by which the statement filters, joins or groups.
   *
   * @param written the statement's columns by whose values its files are divided
   * @return the statement bound over the new samples; empty if it needs none
   */
  public static Optional<Bound> improve(
      StatementBinder binder,
      Bound bound,
      Relation relation,
      List<Integer> written,
      StatementContext context) {
    boolean byArguments = groupsByArguments(relation);
    if (!byArguments && hasFewGroups(withoutLastOrder(relation), bound)) {
      return Optional.empty();
    }
    // Pruning leaves the columns that are read even if nobody wants a value of the answer.
    List<Relation.Scan> scans =
        byArguments
            ? relation.scans()
            : ColumnPruning.prune(new Relation.Project(withoutLastOrder(relation), List.of()))
                .scans();
    Map<String, Set<String>> wanted = new TreeMap<>();
    for (Relation.Scan scan :
        Streams.concat(scans.stream(), keysOfWindows(relation), sourcesOf(written, relation))
            .toList()) {
      Set<String> columns = wanted.computeIfAbsent(scan.table(), _ -> new TreeSet<>());
      scan.columns().stream().filter(Objects::nonNull).forEach(columns::add);
    }
    for (Shadow table : bound.shadows()) {
      wanted.computeIfPresent(
          table.source().name(), (_, columns) -> table.hasTried(columns) ? null : columns);
    }
    wanted
        .entrySet()
        .removeIf(table -> {
          TableSource source = bound.tables().get(table.getKey());
          return source == null
              || (table.getValue().isEmpty()
                  ? scans.size() == 1
                  : source.statistics().columns().keySet().containsAll(table.getValue()));
        });
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    List<Shadow> tables = sample(binder, bound, wanted, relation);
    if (tables.stream().allMatch(table -> bound.tables().containsKey(table.source().name()))) {
      // DuckDB's plan depends on the rows of the tables, and not on what has been measured of them.
      return Optional.of(bound.over(tables));
    }
    return binder.bind(bound.planned().original(), context.over(tables)) instanceof Bound again
            && again.columns().equals(bound.columns())
        ? Optional.of(again)
        : Optional.empty();
  }

  private static Stream<Relation.Scan> sourcesOf(List<Integer> columns, Relation relation) {
    List<Expression> values = columns.stream().map(Columns.all(relation.types())::get).toList();
    return columns.isEmpty()
        ? Stream.empty()
        : ColumnPruning.prune(new Relation.Project(relation, values)).scans().stream();
  }

  /** Tasks may group by the arguments of DISTINCT aggregates and of quantiles. */
  private static boolean groupsByArguments(Relation relation) {
    return (relation instanceof Relation.Aggregate aggregate
            && aggregate.aggregates().stream()
                .anyMatch(call -> call.distinct() || CountedQuantile.of(call).isPresent()))
        || relation.inputs().stream().anyMatch(Sampling::groupsByArguments);
  }

  /** Tasks share a window over all rows of a table, unless many of them have the same key. */
  private static Stream<Relation.Scan> keysOfWindows(Relation relation) {
    if (!(relation instanceof Relation.Window(var input, var calls)
        && input.source() instanceof Relation.Scan)) {
      return relation.inputs().stream().flatMap(Sampling::keysOfWindows);
    }
    return calls.stream()
        .filter(call -> call.partitionBy().isEmpty() && call.orderBy().size() == 1)
        .map(call -> new Relation.Project(input, List.of(call.orderBy().getFirst().expression())))
        .flatMap(key -> ColumnPruning.prune(key).scans().stream());
  }

  /** An aggregate of one table into few groups has the same plan whatever its filters keep. */
  private static boolean hasFewGroups(Relation relation, Bound bound) {
    if (relation.source() instanceof Relation.Unnest unnest) {
      return hasFewGroups(unnest.input(), bound);
    }
    if (!(relation.source() instanceof Relation.Aggregate aggregate)
        || !(aggregate.input().source() instanceof Relation.Scan scan)) {
      return false;
    }
    TableSource table = bound.tables().get(scan.table());
    Map<String, Double> few = table == null ? Map.of() : table.statistics().fewValues();
    return aggregate.groups().stream()
            .mapToDouble(group -> values(group, aggregate.input(), few))
            .reduce(1, (a, b) -> a * b)
        <= FEW_GROUPS_MAX;
  }

  /**
   * Returns how many values an expression has over filters and projections of a scan, or infinity.
   */
  private static double values(Expression expression, Relation input, Map<String, Double> few) {
    if (!(expression instanceof Expression.Column(int index, var _))) {
      return Double.POSITIVE_INFINITY;
    }
    return switch (input) {
      case Relation.Scan scan ->
          Optional.ofNullable(scan.columns().get(index))
              .map(few::get)
              .orElse(Double.POSITIVE_INFINITY);
      case Relation.Project project ->
          values(project.expressions().get(index), project.input(), few);
      case Relation filter -> values(expression, filter.inputs().getFirst(), few);
    };
  }

  /** No estimate depends on the values by which the answer is sorted. */
  private static Relation withoutLastOrder(Relation relation) {
    return relation instanceof Relation.Project
            || relation instanceof Relation.Sort
            || relation instanceof Relation.TopN
            || relation instanceof Relation.Limit
        ? withoutLastOrder(relation.inputs().getFirst())
        : relation;
  }

  /** Returns all tables of the statement, with the samples that could be taken. */
  private static List<Shadow> sample(
      StatementBinder binder, Bound bound, Map<String, Set<String>> wanted, Relation relation) {
    try {
      return binder.with((here, _) -> {
        List<String> retired = Collections.synchronizedList(new ArrayList<>());
        try {
          return TableThreads.map(
              bound.shadows(),
              table -> sample(here, table, wanted.get(table.source().name()), relation, retired));
        } finally {
          here.retireTables(retired);
        }
      });
    } catch (RejectedException noEstimates) {
      return bound.shadows();
    }
  }

  private static Shadow sample(
      Workspace here,
      Shadow table,
      @Nullable Set<String> columns,
      Relation relation,
      List<String> retired) {
    try {
      if (columns != null && table.reading().snapshot() != null) {
        return here.opener.get().shadows.sample(table, columns, relation, retired);
      }
      // Joins that are ordered without estimates can take hundreds of times as long.
      return columns == null
          ? table
          : here.tables.sample(table, columns, relation.joins() > 1, retired);
    } catch (TableException | SQLException failed) {
      // What matters beyond the estimates fails again in a later step, which reports it.
      return table;
    }
  }
}
