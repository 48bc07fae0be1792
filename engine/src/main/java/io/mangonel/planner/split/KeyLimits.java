package io.mangonel.planner.split;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The operators of a statement or stage that use only some values of a scan's column, which no
 * constant tells.
 *
 * @param ends those of one operator are together. A row matters if it does to any of them
 * @param heads the limits over single scans, of which only the first rows matter
 */
public record KeyLimits(List<Joined> joins, List<List<End>> ends, List<Relation.Limit> heads) {
  /** For more first rows, finding the last of them takes about as long as the stage itself. */
  private static final long FIRST_ROWS_MAX = 100_000;

  /**
   * A join in which the rows of a scan matter only if they have a partner.
   *
   * @param bounds for one column; a partner meets all of them
   */
  public record Joined(Relation partners, List<Bound> bounds) {
    public ScanKey key() {
      return bounds.getFirst().key;
    }
  }

  /**
   * @param operator has the key on its left
   * @param value over the partners' columns
   */
  public record Bound(ScanKey key, ComparisonOperator operator, Expression value) {
    public boolean isLower() {
      return operator != ComparisonOperator.LESS && operator != ComparisonOperator.LESS_OR_EQUAL;
    }

    public boolean isUpper() {
      return operator == ComparisonOperator.EQUAL || !isLower();
    }
  }

  /**
   * Only so many first rows in some order matter, and those that tie with them.
   *
   * @param order over {@code input}, with NULL last
   * @param ofSort whether the operator sorts the rows of the scan, and no groups of them
   */
  public record End(ScanKey key, Relation input, SortKey order, long rows, boolean ofSort) {}

  public static KeyLimits in(Relation relation) {
    var limits = new KeyLimits(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    limits.collect(relation);
    return limits;
  }

  /** Returns the columns of a table that have any limit. */
  public Set<String> columnsOf(String table) {
    return Stream.concat(
            joins.stream().map(Joined::key), ends.stream().flatMap(List::stream).map(End::key))
        .filter(key -> key.scan().table().equals(table))
        .map(ScanKey::column)
        .collect(Collectors.toSet());
  }

  private void collect(Relation operator) {
    FirstGroups.ofTop(operator).flatMap(KeyLimits::end).ifPresent(end -> ends.add(List.of(end)));
    switch (operator) {
      case Relation.Join join -> add(join);
      case Relation.TopN top
          when !top.keys().isEmpty()
              && top.limit() > 0
              && top.limit() <= FIRST_ROWS_MAX - top.offset() ->
          end(top.input(), top.keys().getFirst(), top.limit() + top.offset(), true)
              .ifPresent(end -> ends.add(List.of(end)));
      case Relation.Limit limit
          when limit.needed().orElse(0) > 0
              && limit.needed().orElse(0) <= FIRST_ROWS_MAX
              && limit.input().source() instanceof Relation.Scan ->
          heads.add(limit);
      case Relation.Aggregate totals when totals.groups().isEmpty() -> add(totals);
      case Relation _ -> {}
    }
    operator.inputs().forEach(this::collect);
  }

  private void add(Relation.Join join) {
    if (ScanKey.needsPartner(join.joinType(), true)) {
      add(join.left(), join.right(), join.conditions());
    }
    if (ScanKey.needsPartner(join.joinType(), false)) {
      add(
          join.right(),
          join.left(),
          join.conditions().stream().map(JoinCondition::turned).toList());
    }
  }

  private void add(Relation rows, Relation partners, List<JoinCondition> conditions) {
    Map<List<String>, List<Bound>> byColumn = new LinkedHashMap<>();
    for (JoinCondition condition : conditions) {
      if (isOrdered(condition.operator())
          && condition.left().type().equals(condition.right().type())) {
        ScanKey.of(rows, condition.left())
            .forEach(key ->
                byColumn
                    .computeIfAbsent(
                        List.of(key.scan().table(), key.column()), _ -> new ArrayList<>())
                    .add(new Bound(key, condition.operator(), condition.right())));
      }
    }
    byColumn.values().forEach(bounds -> joins.add(new Joined(partners, bounds)));
  }

  /** None of these holds for NULL. */
  private static boolean isOrdered(ComparisonOperator operator) {
    return switch (operator) {
      case EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL -> true;
      case NOT_EQUAL, NOT_DISTINCT, DISTINCT -> false;
    };
  }

  private void add(Relation.Aggregate totals) {
    List<End> all = new ArrayList<>();
    for (AggregateCall call : totals.aggregates()) {
      if (Set.of("min", "max").contains(call.name())
          && call.arguments().size() == 1
          && call.filter() == null) {
        var order = new SortKey(call.arguments().getFirst(), call.name().equals("max"), false);
        end(totals.input(), order, 1, false).ifPresent(all::add);
      }
    }
    if (all.size() == totals.aggregates().size()
        && all.stream().map(end -> end.key.scan().table()).distinct().count() == 1) {
      ends.add(all);
    }
  }

  /** A part of the rows has only groups that the whole has, too. */
  private static Optional<End> end(FirstGroups first) {
    SortKey order = first.order().getFirst();
    Relation keys = first.keysOfRows();
    Relation groups = new Relation.Distinct(keys, List.of(), List.of());
    return end(keys, order, first.needed(), false)
        .map(end -> new End(end.key, groups, order, end.rows, false));
  }

  private static Optional<End> end(Relation input, SortKey order, long rows, boolean ofSort) {
    return ScanKey.of(input, order.expression())
        .filter(key -> !order.nullsFirst() && key.byRows())
        .findFirst()
        .map(key -> new End(key, input, order, rows, ofSort));
  }
}
