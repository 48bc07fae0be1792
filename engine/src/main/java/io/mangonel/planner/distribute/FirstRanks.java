package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;

import com.google.common.primitives.Longs;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Comparison;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.table.RowFilters;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A window that ranks rows, under a filter that keeps the first ranks only. A row's rank among the
 * rows of its task is no higher than among all, so each task can drop the others ahead of the
 * shuffle. Every row ahead of a wanted one is wanted too, so the ranks of those stay as they are.
 *
 * @param last no rank above this one passes the filter
 */
record FirstRanks(Relation.Window window, long last) {
  static final String ROW_NUMBER = "row_number";
  private static final Set<String> RANKS = Set.of(ROW_NUMBER, "rank", "dense_rank", "rank_dense");

  /** The rows that are kept are ranked twice, so they must be few. */
  private static final double KEPT_SHARE_MAX = 0.25;

  /** Returns nothing unless the filter is over such a window, with only projections between. */
  static Optional<FirstRanks> of(Relation.Filter filter) {
    return filter.conditions().stream()
        .flatMap(condition -> of(condition, filter.input()).stream())
        .findFirst();
  }

  private static Optional<FirstRanks> of(Expression condition, Relation input) {
    return switch (condition) {
      case Comparison(var operator, Column rank, Constant bound, var _)
          when operator == ComparisonOperator.EQUAL
              || operator == ComparisonOperator.LESS
              || operator == ComparisonOperator.LESS_OR_EQUAL ->
          of(rank, bound, input);
      case Expression.Between between
          when between.operand() instanceof Column rank
              && between.upper() instanceof Constant bound ->
          of(rank, bound, input);
      default -> Optional.empty();
    };
  }

  private static Optional<FirstRanks> of(Column rank, Constant bound, Relation input) {
    if (input instanceof Relation.Project project
        && project.expressions().get(rank.index()) instanceof Column below) {
      return of(below, bound, project.input());
    }
    // A call is there twice if QUALIFY names its alias.
    if (!(input instanceof Relation.Window window)
        || Set.copyOf(window.calls()).size() != 1
        || rank.index() < window.input().types().size()
        || !isRank(window.calls().getFirst())) {
      return Optional.empty();
    }
    return Optional.ofNullable(RowFilters.literal(bound.sql()))
        .map(Longs::tryParse)
        .filter(last -> last > 0)
        .map(last -> new FirstRanks(window, last));
  }

  static boolean isRank(WindowCall call) {
    return RANKS.contains(call.name())
        && call.argumentOrder().isEmpty()
        && call.filter() == null
        && Determinism.areStable(Columns.children(call));
  }

  /** Returns the window's input without the rows that each task can drop, if those are most. */
  Located thinned(Located input, Cardinality cardinality, int tasks) {
    WindowCall call = window.calls().getFirst();
    Estimate rows = input.estimate();
    List<Expression> keys = new ArrayList<>(call.partitionBy());
    double partitions = cardinality.aggregate(keys, 0, rows).rows();
    call.orderBy().forEach(key -> keys.add(key.expression()));
    double ties =
        call.name().equals(ROW_NUMBER)
            ? 1
            : rows.rows() / cardinality.aggregate(keys, 0, rows).rows();
    double kept = partitions * (double) last * Math.max(tasks, ties);
    if (kept > rows.rows() * KEPT_SHARE_MAX) {
      return input;
    }
    if (keys.stream().allMatch(Constant.class::isInstance) && call.name().equals(ROW_NUMBER)) {
      // Unlike a window, a limit keeps the order of the files and ends the scan.
      return new Located(
          new Relation.Limit(input.relation(), Long.toString(last), null),
          input.distribution(),
          rows.withRows(kept));
    }
    Expression isFirst =
        Formulas.compare(
            new Column(input.width(), BIGINT),
            ComparisonOperator.LESS_OR_EQUAL,
            Formulas.number(last));
    var first =
        new Relation.Filter(new Relation.Window(input.relation(), List.of(call)), List.of(isFirst));
    return new Located(
        new Relation.Project(first, Columns.all(input.types())),
        input.distribution(),
        rows.withRows(kept));
  }

  /**
   * Returns the window's columns for the first row of each partition. All aggregates see the rows
   * in one order, so they pick the same among ties, as those of DISTINCT ON do.
   *
   * @param picked the columns that are no keys of the partitions
   */
  Relation asGroups(Relation rows, List<Expression> picked) {
    WindowCall call = window.calls().getFirst();
    List<Expression.AggregateCall> firsts =
        picked.stream()
            .map(column ->
                new Expression.AggregateCall(
                    "first",
                    List.of(column),
                    List.of(column.type()),
                    false,
                    null,
                    call.orderBy(),
                    false,
                    column.type()))
            .toList();
    List<Expression> grouped = Lists.concat(call.partitionBy(), picked);
    List<Expression> results = new ArrayList<>();
    Columns.all(rows.types())
        .forEach(column -> results.add(new Column(grouped.indexOf(column), column.type())));
    results.addAll(Collections.nCopies(window.calls().size(), Formulas.number(1)));
    return new Relation.Project(
        Relation.Aggregate.plain(rows, call.partitionBy(), firsts), results);
  }
}
