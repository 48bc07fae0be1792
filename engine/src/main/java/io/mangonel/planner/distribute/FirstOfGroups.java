package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The first rows of each group, as a rank under a bound or DISTINCT ON keeps them.
 *
 * @param key the first by which the rows of a group are ordered
 * @param last fewer rows than this have a key ahead of that of a wanted row
 */
record FirstOfGroups(List<Expression> groups, SortKey key, long last) {
  /** A group holds this many keys at most, and cannot spill them. */
  private static final long LAST_MAX = 100;

  static Optional<FirstOfGroups> of(FirstRanks ranks) {
    WindowCall call = ranks.window().calls().getFirst();
    return ranks.last() <= (call.name().contains("dense") ? 1 : LAST_MAX)
        ? of(call.partitionBy(), call.orderBy(), ranks.last())
        : Optional.empty();
  }

  static Optional<FirstOfGroups> of(Relation.Distinct distinct) {
    return distinct.on().isEmpty() ? Optional.empty() : of(distinct.on(), distinct.order(), 1);
  }

  private static Optional<FirstOfGroups> of(
      List<Expression> groups, List<SortKey> order, long last) {
    return order.stream()
        .filter(key -> !groups.contains(key.expression()))
        .findFirst()
        .filter(key -> !Columns.read(key.expression()).isEmpty())
        .map(key -> new FirstOfGroups(groups, key, last));
  }

  List<Expression> expressions() {
    return Stream.concat(groups.stream(), Stream.of(key.expression())).toList();
  }

  /**
   * Returns some rows, among which are the wanted ones and all ahead of those. A group's bound is
   * the key of its last wanted row, not counting NULLs. It is NULL if there are fewer keys.
   *
   * @param rows are read twice
   */
  Relation candidates(Relation rows) {
    Expression value = key.expression();
    List<Expression> arguments = last == 1 ? List.of(value) : List.of(value, Formulas.number(last));
    var first =
        Formulas.aggregate(
            key.descending() ? "max" : "min",
            arguments,
            last == 1 ? value.type() : new DataType.ListOf(value.type()));
    Relation keys = Relation.Aggregate.plain(rows, groups, List.of(first));
    List<Expression> bounds = new ArrayList<>(Columns.all(keys.types()));
    if (last > 1) {
      bounds.add(Formulas.element(bounds.removeLast(), last));
    }
    Relation both =
        WindowTotals.join(
            rows, Relation.JoinType.INNER, groups, new Relation.Project(keys, bounds));
    var bound = new Expression.Column(both.types().size() - 1, value.type());
    ComparisonOperator within =
        key.descending() ? ComparisonOperator.GREATER_OR_EQUAL : ComparisonOperator.LESS_OR_EQUAL;
    Expression wanted = Formulas.or(isNull(bound), Formulas.compare(value, within, bound));
    return new Relation.Project(
        new Relation.Filter(
            both, List.of(key.nullsFirst() ? Formulas.or(wanted, isNull(value)) : wanted)),
        Columns.all(rows.types()));
  }

  private static Expression isNull(Expression value) {
    return new Expression.Operation(Expression.Operator.IS_NULL, List.of(value), BOOLEAN);
  }
}
