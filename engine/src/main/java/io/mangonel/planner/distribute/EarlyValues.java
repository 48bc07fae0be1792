package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.NestedFields.isColumnOrField;
import static io.mangonel.planner.ir.NestedFields.isField;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes values ahead of the operators whose rows may cross an exchange, so that their sources
 * need not cross it. A field of a struct, map or list is taken where its column comes from. A
 * costly key is computed just below its join or window, and so only once. So is a costly argument
 * in a grouping that needs all its rows.
 */
final class EarlyValues {
  private EarlyValues() {}

  /**
   * A relation with further columns.
   *
   * @param places where each former column and each wanted value is
   */
  private record Widened(Relation relation, Map<Expression, Integer> places) {
    int place(Expression value) {
      return Objects.requireNonNull(places.get(key(value)));
    }

    Expression over(Expression expression) {
      return Columns.rewrite(
          expression,
          part -> places.containsKey(key(part)) ? new Column(place(part), part.type()) : null);
    }

    <T extends Expression> List<T> over(List<T> expressions, Class<T> kind) {
      return expressions.stream().map(this::over).map(kind::cast).toList();
    }

    /**
     * Returns the places without those of costly keys, which serve only their own operator. A key
     * need not be NULL for a padded row, and DuckDB would move a filter on it to rows for which it
     * fails.
     */
    Map<Expression, Integer> passedOn() {
      Map<Expression, Integer> kept = new HashMap<>(places);
      kept.keySet().removeIf(value -> !isColumnOrField(value));
      return kept;
    }

    Widened under(Relation operator) {
      return new Widened(operator, places);
    }
  }

  /** Returns the same rows and columns. */
  static Relation in(Relation statement) {
    boolean gains =
        statement.has(operator -> !costlyValues(operator).isEmpty())
            || statement.scans().stream()
                .flatMap(scan -> scan.types().stream())
                .anyMatch(type -> !type.isScalar());
    return gains ? ColumnPruning.prune(exactly(statement, List.of())) : statement;
  }

  /** Returns a relation's columns in their order, and then the wanted values. */
  private static Relation exactly(Relation relation, List<Expression> wanted) {
    Widened rows = widened(relation, wanted);
    List<Expression> columns =
        rows.over(Lists.concat(Columns.all(relation.types()), wanted), Expression.class);
    return columns.equals(Columns.all(rows.relation.types()))
        ? rows.relation
        : new Relation.Project(rows.relation, columns);
  }

  private static Widened widened(Relation relation, List<Expression> wanted) {
    if (wanted.stream().allMatch(value -> passes(value, relation))) {
      return passed(relation, wanted);
    }
    Widened below = passed(relation, passingFields(wanted, relation));
    List<Expression> columns = Lists.concat(Columns.all(relation.types()), wanted);
    return inOrder(
        new Relation.Project(below.relation, below.over(columns, Expression.class)), columns);
  }

  /**
   * Returns whether an operator can get a value from its input. Filters stay directly on their
   * scan.
   */
  private static boolean passes(Expression value, Relation operator) {
    if (!isField(value)) {
      return false;
    }
    int column = Columns.read(value).getFirst();
    return switch (operator) {
      case Relation.Project project -> isColumnOrField(project.expressions().get(column));
      case Relation.Filter filter -> passes(value, filter.input());
      case Relation.Window _, Relation.Unnest _ ->
          column < operator.inputs().getFirst().types().size();
      case Relation.Join _, Relation.Sort _ -> true;
      case Relation.SetOperation union -> union.kind() == Relation.SetKind.UNION && union.all();
      case Relation _ -> false;
    };
  }

  private static Widened passed(Relation relation, List<Expression> wanted) {
    List<Expression> columns = Lists.concat(Columns.all(relation.types()), wanted);
    return switch (relation) {
      case Relation.Project(var input, var expressions) -> {
        List<Expression> values =
            columns.stream()
                .map(value -> Columns.replace(value, column -> expressions.get(column.index())))
                .toList();
        Widened below = passed(input, passingFields(values, input));
        yield inOrder(
            new Relation.Project(below.relation, below.over(values, Expression.class)), columns);
      }
      case Relation.Filter(var input, var conditions) -> {
        Widened below = passed(input, passingFields(Lists.concat(wanted, conditions), input));
        yield below.under(
            new Relation.Filter(below.relation, below.over(conditions, Expression.class)));
      }
      case Relation.Sort(var input, var keys) -> {
        Widened below = widened(input, wanted);
        yield below.under(
            new Relation.Sort(below.relation, Columns.rewriteKeys(keys, below::over)));
      }
      case Relation.Window(var input, var calls) -> {
        Widened below =
            widened(
                input, Lists.concat(fields(Lists.concat(wanted, calls)), costlyValues(relation)));
        yield withCalls(
            relation,
            below,
            new Relation.Window(below.relation, below.over(calls, WindowCall.class)));
      }
      case Relation.Unnest(var input, var calls) -> {
        Widened below = widened(input, fields(Lists.concat(wanted, calls)));
        yield withCalls(
            relation,
            below,
            new Relation.Unnest(below.relation, below.over(calls, Expression.class)));
      }
      case Relation.Aggregate aggregate -> inOrder(grouped(aggregate), columns);
      case Relation.Join join -> joined(join, wanted);
      case Relation.SetOperation(var kind, var all, var inputs, _) ->
          inOrder(
              new Relation.SetOperation(
                  kind,
                  all,
                  inputs.stream().map(input -> exactly(input, wanted)).toList(),
                  columns.stream().map(Expression::type).toList()),
              columns);
      case Relation _ ->
          inOrder(Inputs.replaced(relation, input -> exactly(input, List.of())), columns);
    };
  }

  private static Relation grouped(Relation.Aggregate aggregate) {
    Widened below =
        widened(
            aggregate.input(),
            Lists.concat(
                fields(Lists.concat(aggregate.groups(), aggregate.aggregates())),
                costlyValues(aggregate)));
    return new Relation.Aggregate(
        below.relation,
        below.over(aggregate.groups(), Expression.class),
        aggregate.groupingSets(),
        below.over(aggregate.aggregates(), AggregateCall.class),
        aggregate.groupingFunctions(),
        aggregate.types());
  }

  /** The columns that a window or an unnest adds follow those of its input. */
  private static Widened withCalls(Relation old, Widened below, Relation operator) {
    int width = old.inputs().getFirst().types().size();
    int added = below.relation.types().size() - width;
    Map<Expression, Integer> places = below.passedOn();
    IntStream.range(width, old.types().size())
        .forEach(column -> places.put(key(column), column + added));
    return new Widened(operator, places);
  }

  private static Widened joined(Relation.Join join, List<Expression> wanted) {
    JoinType type = join.joinType();
    int width = join.left().types().size();
    Expression residual = join.residual();
    // These are over the columns of both sides, as the residual condition is.
    List<Expression> values =
        Lists.concat(
            Columns.remap(wanted, column -> type.keepsLeft() ? column : column + width),
            residual == null ? List.of() : fields(List.of(residual)));
    Map<Boolean, List<Expression>> byLeft =
        values.stream()
            .collect(Collectors.partitioningBy(value -> Columns.read(value).getFirst() < width));
    Widened left =
        widened(
            join.left(), ofSide(join, JoinCondition::left, byLeft.getOrDefault(true, List.of())));
    Widened right =
        widened(
            join.right(),
            ofSide(
                join,
                JoinCondition::right,
                Columns.remap(byLeft.getOrDefault(false, List.of()), column -> column - width)));
    int newWidth = left.relation.types().size();
    Map<Expression, Integer> both = left.passedOn();
    right
        .passedOn()
        .forEach((value, place) ->
            both.put(Columns.remap(value, column -> column + width), newWidth + place));
    List<DataType> types = new ArrayList<>(type.keepsLeft() ? left.relation.types() : List.of());
    types.addAll(
        type.keepsRight()
            ? right.relation.types()
            : join.types().subList(width, join.types().size()));
    var operator =
        new Relation.Join(
            left.relation,
            right.relation,
            type,
            join.conditions().stream()
                .map(each ->
                    new JoinCondition(
                        each.operator(), left.over(each.left()), right.over(each.right())))
                .toList(),
            join.correlated(),
            residual == null ? null : new Widened(join, both).over(residual),
            List.copyOf(types));
    if (!type.keepsRight()) {
      return withCalls(join, left, operator);
    }
    return new Widened(operator, type.keepsLeft() ? both : right.passedOn());
  }

  private static List<Expression> ofSide(
      Relation.Join join, Function<JoinCondition, Expression> side, List<Expression> wanted) {
    return Lists.concat(
        fields(Lists.concat(wanted, join.conditions().stream().map(side).toList())),
        keys(join, side));
  }

  private static List<Expression> costlyValues(Relation operator) {
    return switch (operator) {
      case Relation.Join join ->
          Lists.concat(keys(join, JoinCondition::left), keys(join, JoinCondition::right));
      case Relation.Window window -> costly(window.calls().stream().flatMap(EarlyValues::keys));
      case Relation.Aggregate aggregate when sendsAllRows(aggregate) ->
          costly(
              aggregate.aggregates().stream()
                  .filter(call -> call.filter() == null)
                  .flatMap(call -> call.arguments().stream())
                  .filter(value -> !isCastOfSortKey(value, aggregate)));
      case Relation _ -> List.of();
    };
  }

  /** A DISTINCT aggregate must keep the arguments by which it is sorted. */
  private static boolean isCastOfSortKey(Expression value, Relation.Aggregate aggregate) {
    return aggregate.aggregates().stream()
        .anyMatch(call ->
            call.distinct()
                && call.arguments().contains(value)
                && !call.argumentsAsSorted().contains(value));
  }

  /** Other rules need a grouping to stand directly on its join. */
  private static boolean sendsAllRows(Relation.Aggregate aggregate) {
    return aggregate.joins() == 0
        && aggregate.aggregates().stream()
            .anyMatch(call -> !call.distinct() && AggregateSplit.of(call).isEmpty());
  }

  private static Stream<Expression> keys(WindowCall call) {
    return Stream.concat(
        call.partitionBy().stream(), call.orderBy().stream().map(SortKey::expression));
  }

  private static List<Expression> keys(
      Relation.Join join, Function<JoinCondition, Expression> side) {
    return costly(
        join.conditions().stream()
            .filter(each -> each.operator() == ComparisonOperator.EQUAL)
            .map(side));
  }

  private static List<Expression> costly(Stream<Expression> keys) {
    return keys.filter(key ->
            CallCost.of(key) > 0 && key.isStable() && !Barrier.isIn(key) && hasWideSource(key))
        .distinct()
        .toList();
  }

  /** Numbers and days cross an exchange cheaply, and other rules group by them ahead of a join. */
  private static boolean hasWideSource(Expression key) {
    return key instanceof Column
        ? !Arithmetic.isExact(key.type())
        : Columns.children(key).stream().anyMatch(EarlyValues::hasWideSource);
  }

  private static List<Expression> passingFields(List<Expression> expressions, Relation input) {
    return fields(expressions).stream().filter(field -> passes(field, input)).toList();
  }

  /** Returns the innermost fields that expressions read: {@code a.b.c}, and not {@code a.b}. */
  private static List<Expression> fields(List<Expression> expressions) {
    return expressions.stream()
        .flatMap(each -> isField(each) ? Stream.of(each) : fields(Columns.children(each)).stream())
        .distinct()
        .toList();
  }

  private static Widened inOrder(Relation relation, List<Expression> columns) {
    Map<Expression, Integer> places = new HashMap<>();
    IntStream.range(0, columns.size()).forEach(i -> places.put(key(columns.get(i)), i));
    return new Widened(relation, places);
  }

  /**
   * A column is known by its position alone, because its readers may spell its type in another way.
   */
  private static Expression key(Expression value) {
    return value instanceof Column column ? key(column.index()) : value;
  }

  private static Expression key(int column) {
    return new Column(column, Unsigned.TYPE);
  }
}
