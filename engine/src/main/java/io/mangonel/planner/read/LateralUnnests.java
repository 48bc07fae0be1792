package io.mangonel.planner.read;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads {@code FROM t, unnest(...)} in one plan. DuckDB materialises {@code t}, unnests the list of
 * each distinct key, and joins the elements with {@code t} again by that key. Each row of {@code t}
 * finds exactly the elements of its own list, so it is unnested in place, without any exchange.
 */
final class LateralUnnests {
  private static final DataType BIGINT = new DataType.Simple("BIGINT");
  private static final Expression ONE = new Expression.Constant("CAST(1 AS BIGINT)", BIGINT);

  /** The calls that were read, and whose join was not. */
  private final IdentityHashMap<Relation, Elements> open = new IdentityHashMap<>();

  private final Map<Integer, Relation> definitions = new HashMap<>();

  /** The common relations that have lost the reader of their distinct keys. */
  private final Set<Integer> unshared = new HashSet<>();

  /**
   * The side of a join that has the elements. Its expressions are over the keys, then the element,
   * then the element's position.
   *
   * @param keys columns of the common relation
   */
  private record Elements(
      Relation call,
      int common,
      List<Integer> keys,
      Expression list,
      boolean positions,
      List<Expression> outputs,
      List<Expression> conditions) {
    Elements with(List<Expression> otherOutputs, List<Expression> otherConditions) {
      return new Elements(call, common, keys, list, positions, otherOutputs, otherConditions);
    }
  }

  /** Notes a common relation, ahead of its readers. */
  void define(int common, Relation definition) {
    definitions.put(common, definition);
  }

  /** Reads a LOGICAL_GET with an input. The result only stands in for it until its join is read. */
  Relation call(JsonObject fields, Relation input) {
    String function = FunctionReader.name(fields);
    List<DataType> types = fields.map("returned_types", TypeReader::read);
    boolean positions = fields.text("source_ordinality").equals("WITH_ORDINALITY");
    if (!function.equals("unnest")
        || types.size() != (positions ? 2 : 1)
        || !(input.unprojected() instanceof Relation.Aggregate distinct)
        || !(distinct.input() instanceof Relation.CommonReference common)
        || !distinct.groups().stream().allMatch(Column.class::isInstance)
        || distinct.groupingSets().size() != 1
        || distinct.groupingSets().getFirst().size() != distinct.types().size()) {
      throw new UnsupportedPlan("table function " + function);
    }
    fields.empty("parameters").ignore("ordinality_idx");
    List<Expression> arguments = overKeys(input);
    var outputs = new ArrayList<>(TableFunctions.columns(fields, types, distinct.types().size()));
    fields.indexes("projected_input").forEach(index -> outputs.add(arguments.get(index)));
    var call = new Relation.Values(List.of(), outputs.stream().map(Expression::type).toList());
    open.put(
        call,
        new Elements(
            call,
            common.id(),
            distinct.groups().stream().map(key -> ((Column) key).index()).toList(),
            arguments.getFirst(),
            positions,
            outputs,
            List.of()));
    return call;
  }

  private static List<Expression> overKeys(Relation relation) {
    return relation instanceof Relation.Project(var input, var expressions)
        ? over(expressions, overKeys(input))
        : Columns.all(relation.types());
  }

  private static List<Expression> over(List<Expression> expressions, List<Expression> columns) {
    return expressions.stream().map(expression -> over(expression, columns)).toList();
  }

  private static Expression over(Expression expression, List<Expression> columns) {
    return Columns.replace(expression, column -> columns.get(column.index()));
  }

  /** Replaces the join of a relation with its own elements, below any projections. */
  Relation joined(Relation relation) {
    if (open.isEmpty()) {
      return relation;
    }
    if (!(relation instanceof Relation.Join join)) {
      return Inputs.replaced(relation, this::joined);
    }
    return elements(join.right())
        .flatMap(elements -> unnested(join, true, elements))
        .or(() -> elements(join.left()).flatMap(elements -> unnested(join, false, elements)))
        .orElse(join);
  }

  private Optional<Elements> elements(Relation side) {
    return switch (side) {
      case Relation.Project(var input, var expressions)
          when expressions.stream().allMatch(Column.class::isInstance) ->
          elements(input).map(e -> e.with(over(expressions, e.outputs), e.conditions));
      case Relation.Filter(var input, var conditions)
          when conditions.stream().allMatch(Expression::isStable) ->
          elements(input)
              .map(e -> e.with(e.outputs, concat(e.conditions, over(conditions, e.outputs))));
      default -> Optional.ofNullable(open.get(side));
    };
  }

  private Optional<Relation> unnested(Relation.Join join, boolean onRight, Elements elements) {
    Relation rows = onRight ? join.left() : join.right();
    List<JoinCondition> others = new ArrayList<>(join.conditions());
    List<Expression> columns = new ArrayList<>();
    List<Integer> tied = new ArrayList<>();
    for (int key : elements.keys) {
      Optional<Expression> own =
          Columns.all(rows.types()).stream()
              .filter(column -> isOfCommon(rows, column, elements.common, key))
              .findFirst();
      if (own.isEmpty()) {
        return Optional.empty();
      }
      int position = columns.size();
      if (others.removeIf(condition -> ties(condition, onRight, rows, elements, position))) {
        tied.add(key);
      }
      columns.add(own.get());
    }
    boolean padded = join.joinType() == (onRight ? JoinType.LEFT : JoinType.RIGHT);
    boolean filters =
        !others.isEmpty() || join.residual() != null || !elements.conditions.isEmpty();
    // DuckDB does not join by lists, but by a number that it gives each row.
    Relation definition = definitions.get(elements.common);
    boolean findsItsOwn =
        tied.size() == elements.keys.size()
            || (definition != null && tied.stream().anyMatch(key -> isRowNumber(definition, key)));
    if (!findsItsOwn
        || !elements.list.isStable()
        || (padded ? filters : join.joinType() != JoinType.INNER)) {
      return Optional.empty();
    }
    open.remove(elements.call);
    unshared.add(elements.common);

    Expression list = over(elements.list, columns);
    Relation all = unnest(rows, list, elements.positions, padded);
    List<Expression> own = Columns.all(rows.types());
    if (padded) {
      columns.replaceAll(key -> unlessEmpty(list, key));
    }
    columns.addAll(Columns.all(all.types()).subList(own.size() + 1, all.types().size()));
    List<Expression> outputs = over(elements.outputs, columns);
    List<Expression> left = onRight ? own : outputs;
    List<Expression> right = onRight ? outputs : own;

    List<Expression> conditions = new ArrayList<>(over(elements.conditions, columns));
    for (JoinCondition other : others) {
      conditions.add(
          ExpressionReader.compare(
              other.operator(), over(other.left(), left), over(other.right(), right)));
    }
    if (join.residual() != null) {
      conditions.add(over(join.residual(), concat(left, right)));
    }
    return Optional.of(
        new Relation.Project(
            filters ? new Relation.Filter(all, conditions) : all, concat(left, right)));
  }

  /** Returns whether the condition compares a key with the column that it was taken from. */
  private static boolean ties(
      JoinCondition condition, boolean onRight, Relation rows, Elements elements, int key) {
    Expression own = onRight ? condition.left() : condition.right();
    return condition.operator() == Expression.ComparisonOperator.NOT_DISTINCT
        && (onRight ? condition.right() : condition.left()) instanceof Column(int output, var _)
        && elements.outputs.get(output) instanceof Column(int index, var _)
        && index == key
        && isOfCommon(rows, own, elements.common, elements.keys.get(key));
  }

  /** Returns whether a value of a relation is this column of the common relation. */
  private static boolean isOfCommon(Relation relation, Expression value, int common, int column) {
    if (!(value instanceof Column(int index, var _))) {
      return false;
    }
    return switch (relation) {
      case Relation.CommonReference(int id, var _) -> id == common && index == column;
      case Relation.Filter filter -> isOfCommon(filter.input(), value, common, column);
      case Relation.Project(var input, var expressions) ->
          isOfCommon(input, expressions.get(index), common, column);
      default -> false;
    };
  }

  private static boolean isRowNumber(Relation relation, int column) {
    return switch (relation) {
      case Relation.Filter filter -> isRowNumber(filter.input(), column);
      case Relation.Project(var input, var expressions) ->
          expressions.get(column) instanceof Column(int below, var _) && isRowNumber(input, below);
      case Relation.Window(var input, var calls) when column >= input.types().size() -> {
        Expression.WindowCall call = calls.get(column - input.types().size());
        yield call.name().equals("row_number") && call.partitionBy().isEmpty();
      }
      default -> false;
    };
  }

  /**
   * Returns the rows' columns, the list, its element and, if wanted, the element's position.
   *
   * @param padded whether an empty list gives one row. Shorter lists are filled up with NULL, so a
   *     further list of one element does that
   */
  private static Relation unnest(
      Relation rows, Expression list, boolean positions, boolean padded) {
    var listed = new Relation.Project(rows, concat(Columns.all(rows.types()), List.of(list)));
    var column = new Column(rows.types().size(), list.type());
    DataType element =
        switch (list.type()) {
          case DataType.ListOf(var type) -> type;
          case DataType.ArrayOf(var type, var _) -> type;
          default -> throw new UnsupportedPlan("unnest of " + list.type().sql());
        };
    List<Expression> calls = new ArrayList<>(List.of(new Expression.UnnestCall(column, element)));
    if (positions) {
      calls.add(countTo(length(column)));
    }
    if (padded) {
      calls.add(countTo(ONE));
    }
    return new Relation.Unnest(listed, calls);
  }

  private static Expression countTo(Expression last) {
    return new Expression.UnnestCall(
        new Expression.Call(
            "generate_series", List.of(ONE, last), List.of(), true, new DataType.ListOf(BIGINT)),
        BIGINT);
  }

  private static Expression length(Expression list) {
    return new Expression.Call("len", List.of(list), List.of(), true, BIGINT);
  }

  private static Expression unlessEmpty(Expression list, Expression value) {
    Expression hasElements =
        ExpressionReader.compare(Expression.ComparisonOperator.GREATER_OR_EQUAL, length(list), ONE);
    return new Expression.Case(
        List.of(new Expression.When(hasElements, value)),
        new Expression.Constant(ConstantReader.cast("NULL", value.type()), value.type()),
        value.type());
  }

  /** Puts the definition in the place of its reader, if only one is left. */
  Relation inlined(Relation.Common common) {
    return unshared.contains(common.id()) && readers(common.input(), common.id()) == 1
        ? inlined(common.input(), common)
        : common;
  }

  private static Relation inlined(Relation relation, Relation.Common common) {
    return relation instanceof Relation.CommonReference(int id, var _) && id == common.id()
        ? common.definition()
        : Inputs.replaced(relation, input -> inlined(input, common));
  }

  private static int readers(Relation relation, int common) {
    return relation instanceof Relation.CommonReference(int id, var _) && id == common
        ? 1
        : relation.inputs().stream().mapToInt(input -> readers(input, common)).sum();
  }

  /** Checks that no stand-in is left in the plan. */
  void end() {
    if (!open.isEmpty()) {
      throw new UnsupportedPlan("table function unnest in this kind of join");
    }
  }

  private static List<Expression> concat(List<Expression> first, List<Expression> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
