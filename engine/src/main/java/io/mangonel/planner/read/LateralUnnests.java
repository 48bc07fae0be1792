package io.mangonel.planner.read;

import static io.mangonel.planner.ir.Types.INTEGER;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads {@code FROM t, unnest(...)} in one plan. DuckDB materialises {@code t}, unnests the list of
 * each distinct key, and joins the elements with {@code t} again by that key. Each row of {@code t}
 * finds exactly the elements of its own list, so it is unnested in place, without any exchange. The
 * same holds for the rows of other table functions, and of a lateral {@code VALUES}.
 */
final class LateralUnnests {

  /** The calls that were read, and whose join was not. */
  private final IdentityHashMap<Relation, Elements> open = new IdentityHashMap<>();

  private final Map<Integer, Relation> definitions = new HashMap<>();

  /** The common relations that have lost the reader of their distinct keys. */
  private final Set<Integer> unshared = new HashSet<>();

  /**
   * The side of a join that has the elements. Its expressions are over the keys, then the columns
   * that are added.
   *
   * @param selection the conditions on the rows of the common relation from which the keys are
   *     taken
   * @param keys columns of the common relation
   */
  private record Elements(
      Relation call,
      int common,
      List<Expression> selection,
      List<Integer> keys,
      List<Expression> arguments,
      LateralRows added,
      List<Expression> outputs,
      List<Expression> conditions) {
    Elements with(List<Expression> otherOutputs, List<Expression> otherConditions) {
      return new Elements(
          call, common, selection, keys, arguments, added, otherOutputs, otherConditions);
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
    boolean unnests = function.equals("unnest") && types.size() == (positions ? 2 : 1);
    if (!unnests && !LateralRows.OfFunction.KNOWN.containsKey(function)) {
      throw new UnsupportedPlan("table function " + function);
    }
    Relation.Aggregate keys = distinctKeys(input, "table function " + function);
    fields.empty("parameters").ignore("ordinality_idx");
    List<Expression> given = overKeys(input);
    List<Expression> arguments =
        given.subList(0, unnests ? 1 : fields.elements("input_table_types").size());
    // A task's DuckDB makes one call for equal arguments, and takes a month for equal to 30 days.
    if (arguments.stream()
        .anyMatch(each -> each.type().sql().equals("INTERVAL") && !Columns.read(each).isEmpty())) {
      throw new UnsupportedPlan("table function " + function + " with a computed interval");
    }
    var outputs = new ArrayList<>(TableFunctions.columns(fields, types, keys.types().size()));
    fields.indexes("projected_input").forEach(index -> outputs.add(given.get(index)));
    return standIn(
        keys,
        arguments,
        unnests
            ? new LateralRows.Elements(positions)
            : new LateralRows.OfFunction(function, types, positions),
        outputs);
  }

  /**
   * Works like {@link #call} for rows over an input. Their numbers are unnested, and choose the
   * cells.
   */
  Relation values(Relation.Values values, Relation input) {
    Relation.Aggregate keys = distinctKeys(input, "values over an input");
    List<Expression> given = overKeys(input);
    List<Expression> numbers =
        IntStream.range(0, values.rows().size())
            .<Expression>mapToObj(row -> new Expression.Constant(Integer.toString(row), INTEGER))
            .toList();
    List<Expression> outputs = new ArrayList<>();
    for (DataType type : values.types()) {
      List<Expression> cells =
          values.rows().stream().map(row -> over(row.get(outputs.size()), given)).toList();
      outputs.add(chosen(cells, new Column(keys.types().size(), INTEGER), numbers, type));
    }
    var list =
        new Expression.Call("list_value", numbers, List.of(), true, new DataType.ListOf(INTEGER));
    return standIn(keys, List.of(list), new LateralRows.Elements(false), outputs);
  }

  private static Expression chosen(
      List<Expression> cells, Column row, List<Expression> numbers, DataType type) {
    // CASE does not take arrays.
    if (type.sql().matches("(?=.*+\\z).*\\[[0-9]+].*")
        || !cells.stream().allMatch(cell -> cell.type().equals(type))) {
      throw new UnsupportedPlan("lateral VALUES of " + type.sql());
    }
    List<Expression.When> others =
        IntStream.range(0, cells.size())
            .filter(i -> !cells.get(i).equals(cells.getLast()))
            .mapToObj(i ->
                new Expression.When(
                    ExpressionReader.compare(
                        Expression.ComparisonOperator.EQUAL, row, numbers.get(i)),
                    cells.get(i)))
            .toList();
    return others.isEmpty() ? cells.getLast() : new Expression.Case(others, cells.getLast(), type);
  }

  /** Returns the distinct keys of a common relation, which lie below an input's projections. */
  private static Relation.Aggregate distinctKeys(Relation input, String reader) {
    if (input.unprojected() instanceof Relation.Aggregate distinct
        && distinct.input().unprojected().unfiltered() instanceof Relation.CommonReference
        && groupsInCommon(distinct).stream().allMatch(Column.class::isInstance)
        && distinct.groupingSets().size() == 1
        && distinct.groupingSets().getFirst().size() == distinct.types().size()) {
      return distinct;
    }
    throw new UnsupportedPlan(reader);
  }

  /** If {@code t} is a query of a WITH clause, DuckDB reads that twice, through projections. */
  private static List<Expression> groupsInCommon(Relation.Aggregate distinct) {
    return over(distinct.groups(), overKeys(distinct.input()));
  }

  /**
   * Returns the conditions that stand directly on the common relation below filters and
   * projections.
   */
  private static List<Expression> filtersOfCommon(Relation rows) {
    return switch (rows) {
      case Relation.Filter(var input, var conditions)
          when input.unfiltered() instanceof Relation.CommonReference ->
          Lists.concat(conditions, filtersOfCommon(input));
      case Relation.Filter _, Relation.Project _ -> filtersOfCommon(rows.inputs().getFirst());
      default -> List.of();
    };
  }

  private Relation standIn(
      Relation.Aggregate keys,
      List<Expression> arguments,
      LateralRows added,
      List<Expression> outputs) {
    var call = new Relation.Values(List.of(), outputs.stream().map(Expression::type).toList());
    open.put(
        call,
        new Elements(
            call,
            ((Relation.CommonReference) keys.input().source()).id(),
            filtersOfCommon(keys.input()),
            groupsInCommon(keys).stream().map(key -> ((Column) key).index()).toList(),
            arguments,
            added,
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
              .map(e -> e.with(e.outputs, Lists.concat(e.conditions, over(conditions, e.outputs))));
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
        || !filtersOfCommon(rows).containsAll(elements.selection)
        || !elements.selection.stream().allMatch(Expression::isStable)
        || !Stream.concat(elements.arguments.stream(), elements.outputs.stream())
            .allMatch(Expression::isStable)
        || (padded ? filters : join.joinType() != JoinType.INNER)) {
      return Optional.empty();
    }
    open.remove(elements.call);
    unshared.add(elements.common);

    List<Expression> arguments = over(elements.arguments, columns);
    List<Expression> own = Columns.all(rows.types());
    var given = new Relation.Project(rows, Lists.concat(own, arguments));
    Relation all = elements.added.appended(given, columnsFrom(given, own.size()), padded);
    List<Expression> added = columnsFrom(all, given.types().size());
    if (padded) {
      columns.replaceAll(
          key -> Expression.Case.orNull(elements.added.found(arguments, added), key));
    }
    columns.addAll(added);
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
      conditions.add(over(join.residual(), Lists.concat(left, right)));
    }
    return Optional.of(
        new Relation.Project(
            filters ? new Relation.Filter(all, conditions) : all, Lists.concat(left, right)));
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

  private static List<Expression> columnsFrom(Relation relation, int first) {
    return Columns.all(relation.types()).subList(first, relation.types().size());
  }

  /** Puts the definition in the place of its reader, if only one is left and it reads once. */
  Relation inlined(Relation.Common common) {
    return unshared.contains(common.id())
            && readers(common.input(), common.id()) == 1
            && !common.input().has(Relation.Recursive.class::isInstance)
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
      throw new UnsupportedPlan("lateral table function or VALUES in this kind of join");
    }
  }
}
