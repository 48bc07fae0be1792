package io.mangonel.planner.split;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.ValueSpan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The first groups in the order of their own keys, as in {@code GROUP BY day ORDER BY day LIMIT 7}.
 * Each of them is also among the first groups of any part of the rows that has it. So each part may
 * keep only its own first ones: a group that is then incomplete sorts behind enough complete ones.
 *
 * @param groups a plain GROUP BY or DISTINCT
 * @param order by all of its keys, so that all parts break ties alike
 */
public record FirstGroups(Relation groups, List<SortKey> order, long limit, long offset) {
  /** DuckDB takes longer to keep more first rows than to sort them all. */
  private static final long NEEDED_MAX = 100_000;

  private static final Set<String> OTHER_EXACT_TYPES = Set.of("BOOLEAN", "UUID", "BLOB", "TIME");

  /**
   * Returns a statement in which all such sorts are {@link #top}s. The projections lie above them,
   * because they might fail on an incomplete group.
   */
  public static Relation aheadOfProjections(Relation statement) {
    return areIn(statement) ? rewritten(statement) : statement;
  }

  public static boolean areIn(Relation statement) {
    return statement.has(operator -> of(operator).isPresent());
  }

  private static Relation rewritten(Relation original) {
    Relation operator = Inputs.replaced(original, FirstGroups::rewritten);
    return of(operator).map(first -> unsorted(operator, first.top())).orElse(operator);
  }

  /** Returns the projections between a limit and its groups, over other rows. */
  private static Relation unsorted(Relation operator, Relation rows) {
    return switch (operator) {
      case Relation.TopN _, Relation.Limit _, Relation.Sort _ ->
          unsorted(operator.inputs().getFirst(), rows);
      case Relation.Project(var input, var outputs) ->
          new Relation.Project(unsorted(input, rows), outputs);
      case Relation _ -> rows;
    };
  }

  /** Returns nothing unless the operator is such a {@link #top}, with nothing in between. */
  public static Optional<FirstGroups> ofTop(Relation operator) {
    return of(operator).filter(first -> first.top().equals(operator));
  }

  /** Returns nothing unless the operator limits groups that only projections have changed. */
  private static Optional<FirstGroups> of(Relation operator) {
    return switch (operator) {
      case Relation.TopN(var input, var keys, long limit, long offset) ->
          of(input, keys, limit, offset);
      case Relation.Limit limit
          when limit.needed().isPresent()
              && limit.input().unprojected() instanceof Relation.Sort(var input, var keys) -> {
        long offset = limit.offset() == null ? 0 : Long.parseLong(limit.offset());
        yield of(input, keys, limit.needed().getAsLong() - offset, offset);
      }
      case Relation _ -> Optional.empty();
    };
  }

  private static Optional<FirstGroups> of(
      Relation input, List<SortKey> keys, long limit, long offset) {
    Relation groups = input.unprojected();
    List<Expression> columns = Columns.all(groups.types().subList(0, keys(groups).size()));
    if (columns.isEmpty()
        || keys.isEmpty()
        || limit <= 0
        || limit > NEEDED_MAX - offset
        || !columns.stream().map(Expression::type).allMatch(FirstGroups::tiesOnlyIfEqual)) {
      return Optional.empty();
    }
    Map<Expression, SortKey> order = new LinkedHashMap<>();
    for (int i = 0; i < keys.size() && order.size() < columns.size(); i++) {
      SortKey key = keys.get(i);
      Expression column = Columns.unprojected(key.expression(), input);
      if (columns.contains(column)) {
        order.putIfAbsent(column, new SortKey(column, key.descending(), key.nullsFirst()));
      } else if (!(column instanceof Expression.Constant)) {
        return Optional.empty();
      }
    }
    columns.forEach(column -> order.putIfAbsent(column, new SortKey(column, false, false)));
    return Optional.of(new FirstGroups(groups, List.copyOf(order.values()), limit, offset));
  }

  /** Returns the keys over the operator's input, or none if it is no plain grouping. */
  private static List<Expression> keys(Relation operator) {
    return switch (operator) {
      case Relation.Aggregate aggregate when aggregate.isPlain() -> aggregate.groups();
      case Relation.Distinct(var input, var on, var _) when on.isEmpty() ->
          Columns.all(input.types());
      case Relation _ -> List.of();
    };
  }

  /** Floats, intervals and nested values have several forms that are equal for some purposes. */
  private static boolean tiesOnlyIfEqual(DataType type) {
    return type instanceof DataType.Decimal
        || ValueSpan.Kind.of(type.sql()).isPresent()
        || OTHER_EXACT_TYPES.contains(type.sql());
  }

  public long needed() {
    return limit + offset;
  }

  private Relation.TopN top() {
    return new Relation.TopN(groups, order, limit, offset);
  }

  /** Returns the keys of each row that is grouped. */
  Relation keysOfRows() {
    return new Relation.Project(groups.inputs().getFirst(), keys(groups));
  }
}
