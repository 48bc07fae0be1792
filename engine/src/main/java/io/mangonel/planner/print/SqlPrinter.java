package io.mangonel.planner.print;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Recursions;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.print.Block.Kind;
import io.mangonel.planner.print.Block.Order;
import io.mangonel.planner.print.Block.Output;
import io.mangonel.planner.print.Block.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints a relation as one SELECT with the columns {@code c0, c1, ...}. Operators share a SELECT
 * where the meaning allows, because people read it in EXPLAIN.
 */
public final class SqlPrinter {
  /** DuckDB's time for a union grows with the square of its inputs, so a long one is nested. */
  private static final int UNION_INPUTS_MAX = 32;

  /** A name with an underscore is not a keyword. Every other name is quoted. */
  private static final Pattern PLAIN_COLUMN = Pattern.compile("[a-z][a-z0-9]*+(?:_[a-z0-9]++)++");

  private static final Set<Relation.JoinType> PADDING =
      Set.of(
          Relation.JoinType.LEFT,
          Relation.JoinType.RIGHT,
          Relation.JoinType.FULL,
          Relation.JoinType.SINGLE);

  private final List<String> commons = new ArrayList<>();

  /**
   * The definitions that have been printed for each common relation. Each reader may bring one
   * along, and a rewrite may have made them differ.
   */
  private final Map<Integer, List<Relation>> defined = new HashMap<>();

  /** Which of those is in scope, by its index. */
  private final Map<Integer, Integer> inScope = new HashMap<>();

  private final JoinPrinter joins = new JoinPrinter(this);
  private final BiConsumer<String, Expression.Origin> casts;
  private final ListForm lists;
  private int aliases;

  private SqlPrinter(BiConsumer<String, Expression.Origin> casts, ListForm lists) {
    this.casts = casts;
    this.lists = lists;
  }

  /** The relation's SQL, without a semicolon. */
  public static String print(Relation relation) {
    return print(relation, (_, _) -> {}, ListForm.PLAIN);
  }

  /**
   * @param casts receives the SQL and the origin of each printed cast that has an origin
   */
  public static String print(
      Relation relation, BiConsumer<String, Expression.Origin> casts, ListForm lists) {
    return new SqlPrinter(casts, lists).query(relation);
  }

  /** Returns whether any expression of a relation has a {@link Barrier}. */
  public static boolean hasBarrier(Relation relation) {
    return print(relation).contains(Barrier.FUNCTION);
  }

  /**
   * Returns SQL for the planning database. That lacks the optimizer which turns a long list of
   * {@code IN} into a join, and would compare every row with every value.
   */
  public static String printForSample(Relation relation) {
    return print(relation, (_, _) -> {}, ListForm.JOINED);
  }

  private String query(Relation relation) {
    String query = block(relation).render();
    return commons.isEmpty() ? query : "WITH " + String.join(",\n", commons) + "\n" + query;
  }

  /** Prints expressions with the texts of a block's columns in their places. */
  ExpressionPrinter over(Block block) {
    return over(block.outputs);
  }

  ExpressionPrinter over(List<Output> columns) {
    var printer = new ExpressionPrinter(i -> columns.get(i).sql(), casts);
    return printer.with(lists);
  }

  String nextAlias() {
    return "t" + aliases++;
  }

  Block nest(Block block) {
    return Block.subquery(block.render(), nextAlias(), block.outputs.size());
  }

  Block block(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> scan(scan);
      case Relation.Input input ->
          Block.table(
              Sql.identifier(input.name()), nextAlias(), Block.columnNames(input.types().size()));
      case Relation.Values values -> values(values);
      case Relation.Series series -> series(series);
      case Relation.Filter filter -> filter(filter, _ -> true);
      case Relation.Project(var input, var expressions) -> {
        Block below =
            input instanceof Relation.Join join
                ? joins.print(join, Columns.read(expressions)::contains)
                : block(input, expressions);
        yield project(below, expressions);
      }
      case Relation.Aggregate aggregate -> AggregatePrinter.print(this, aggregate);
      case Relation.Join join -> joins.print(join, column -> true);
      case Relation.Sort(var input, var keys) -> sort(input, keys);
      case Relation.TopN(var input, var keys, var limit, var offset) ->
          limit(
              sort(input, input.joins() > 0 ? NanKeys.safe(keys) : keys),
              String.valueOf(limit),
              String.valueOf(offset));
      case Relation.Limit(var input, var limit, var offset) -> limit(block(input), limit, offset);
      // DuckDB plans EXCEPT and INTERSECT with a DISTINCT above them, which their SQL implies.
      case Relation.Distinct(Relation.SetOperation once, var on, var order)
          when !once.all() && on.isEmpty() && order.isEmpty() ->
          setOperation(once);
      case Relation.Distinct distinct -> distinct(distinct);
      case Relation.Window(var input, var calls) -> extend(block(input), calls, Phase.WINDOWED);
      case Relation.Recursive query -> recursive(query);
      case Relation.Unnest unnest when unnest.isLateralJoin() -> lateral(unnest);
      case Relation.Unnest(var input, var calls) -> extend(block(input), calls, Phase.CLOSED);
      case Relation.SetOperation operation -> setOperation(operation);
      case Relation.Sample(var input, var draw) -> {
        Block block = nest(block(input));
        block.sample = draw.sql();
        block.phase = Phase.CLOSED;
        yield block;
      }
      case Relation.Common common -> common(common);
      case Relation.CommonReference(var id, var types) ->
          Block.table(
              commonName(id, inScope.getOrDefault(id, 0)),
              nextAlias(),
              Block.columnNames(types.size()));
    };
  }

  /** Prints the input of an operator that reads only what these expressions do. */
  Block block(Relation input, List<Expression> above) {
    return input instanceof Relation.Filter filter
        ? filter(filter, Columns.read(above)::contains)
        : block(input);
  }

  private Block common(Relation.Common common) {
    int id = common.id();
    List<Relation> copies = defined.computeIfAbsent(id, _ -> new ArrayList<>());
    int copy = copies.indexOf(common.definition());
    if (copy < 0) {
      copy = copies.size();
      copies.add(common.definition());
      String query = block(common.definition()).render();
      commons.add(commonName(id, copy) + " AS MATERIALIZED " + Layout.subquery(query));
    }
    int outer = inScope.getOrDefault(id, copy);
    inScope.put(id, copy);
    Block readers = block(common.input());
    inScope.put(id, outer);
    return readers;
  }

  private static String commonName(int id, int copy) {
    return "cte" + id + (copy == 0 ? "" : "c" + copy);
  }

  private Block scan(Relation.Scan scan) {
    String alias = nextAlias();
    List<Output> outputs = new ArrayList<>();
    for (String column : scan.columns()) {
      outputs.add(
          column == null
              ? new Output("NULL", Kind.CONSTANT)
              : new Output(alias + "." + columnName(column), Kind.COLUMN));
    }
    Block block = new Block(Sql.identifier(scan.table()) + " AS " + alias, outputs);
    block.soleSource = true;
    ExpressionPrinter printer = over(block);
    scan.filters().forEach(condition -> block.where.add(conjunct(printer, condition)));
    block.filtersByChance = !scan.filters().stream().allMatch(Expression::isStable);
    block.filtersByCalls = !scan.filters().stream().allMatch(Barrier::cannotFail);
    return block;
  }

  private static String columnName(String name) {
    return PLAIN_COLUMN.matcher(name).matches() ? name : Sql.identifier(name);
  }

  private Block values(Relation.Values values) {
    List<DataType> types = values.types();
    if (values.rows().isEmpty()) {
      Block block =
          new Block(
              "",
              types.stream()
                  .map(type -> new Output(ExpressionPrinter.nullOf(type), Kind.CONSTANT))
                  .toList());
      block.where.add("false");
      return block;
    }
    ExpressionPrinter printer = over(new Block("", List.of()));
    if (values.rows().size() == 1) {
      List<Expression> row = values.rows().getFirst();
      return new Block("", row.stream().map(cell -> Inline.output(cell, printer)).toList());
    }
    List<String> rows = new ArrayList<>();
    for (List<Expression> row : values.rows()) {
      List<String> cells =
          row.isEmpty() ? List.of("NULL") : row.stream().map(printer::print).toList();
      rows.add("(" + String.join(", ", cells) + ")");
    }
    String names = String.join(", ", Block.columnNames(Math.max(1, types.size())));
    String alias = nextAlias();
    String table = "(VALUES " + Layout.list(rows) + ")";
    Block block = Block.table(table, alias, Block.columnNames(types.size()));
    block.from = table + " AS " + alias + "(" + names + ")";
    return block;
  }

  private Block series(Relation.Series series) {
    var call =
        new Expression.Call(series.function(), series.arguments(), List.of(), true, series.type());
    Block block = Block.table(over(List.of()).print(call), nextAlias(), Block.columnNames(1));
    block.from += "(c0)";
    return block;
  }

  /** A subquery that stood both in WHERE and in the result would run twice, and might differ. */
  private Block filter(Relation.Filter filter, IntPredicate readAbove) {
    Block input = block(filter.input());
    boolean twice =
        Columns.read(filter.conditions()).stream()
            .anyMatch(column ->
                input.outputs.get(column).kind() == Kind.SUBQUERY && readAbove.test(column));
    return filter(twice ? nest(input) : input, filter.conditions());
  }

  private Block filter(Block input, List<Expression> conditions) {
    boolean rows = input.phase == Phase.ROWS;
    boolean fits =
        rows
            ? Inline.fits(input, conditions, Kind.SUBQUERY) && !readsComputed(input, conditions)
            : input.phase == Phase.GROUPED && Inline.fits(input, conditions, Kind.COMPUTED);
    Block block =
        fits && conditions.stream().noneMatch(each -> wouldSink(input, each)) ? input : nest(input);
    block.filtersLate |=
        Columns.read(conditions).stream()
            .anyMatch(column -> block.outputs.get(column).kind() == Kind.SUBQUERY);
    block.filtersByChance |= !conditions.stream().allMatch(Expression::isStable);
    block.filtersByCalls |= !conditions.stream().allMatch(Barrier::cannotFail);
    ExpressionPrinter printer = over(block);
    List<String> clause = block.phase == Phase.GROUPED ? block.having : block.where;
    for (Expression condition : conditions) {
      String sql = conjunct(printer, condition);
      if (!clause.contains(sql) || !condition.isStable()) {
        clause.add(sql);
      }
    }
    return block;
  }

  /**
   * Within one SELECT, DuckDB moves a condition below groups, joins and subqueries, and ahead of
   * other conditions that may fail. A cast would there meet rows that were dropped. It does not
   * move into a subquery.
   */
  private static boolean wouldSink(Block block, Expression condition) {
    if (Barrier.cannotFail(condition)
        || Columns.read(List.of(condition)).stream()
            .map(block.outputs::get)
            .anyMatch(column -> column.aggregated() || column.kind() == Kind.SUBQUERY)) {
      return false;
    }
    return block.filtersLate
        || block.phase == Phase.GROUPED
        || (block.soleSource ? block.filtersByCalls : !condition.isStable());
  }

  /** A column that is written into WHERE is computed again for the result. */
  private static boolean readsComputed(Block block, List<Expression> conditions) {
    return Columns.read(conditions).stream()
        .anyMatch(column -> block.outputs.get(column).kind() == Kind.COMPUTED);
  }

  /** An operand of AND, on a line of its own. */
  private static String conjunct(ExpressionPrinter printer, Expression condition) {
    return Layout.besideAnd(printer.operand(condition));
  }

  private Block project(Block input, List<Expression> expressions) {
    boolean open =
        switch (input.phase) {
          case ROWS, GROUPED, WINDOWED, ORDERED -> true;
          // A select list is computed for all rows that are sorted or skipped.
          case LIMITED ->
              expressions.stream()
                  .allMatch(each -> Columns.children(each).isEmpty() && each.isStable());
          case DISTINCT, CLOSED -> false;
        };
    Block block =
        open
                && !Inline.computesOfConstant(input, expressions)
                && !Inline.computesOfRandom(input, expressions)
                && Inline.fits(input, expressions, Kind.VOLATILE)
                && keepsOrder(input, expressions)
                && keepsDistinct(input, expressions)
            ? input
            : nest(input);
    ExpressionPrinter printer = over(block);
    List<Output> outputs = new ArrayList<>();
    for (Expression expression : expressions) {
      outputs.add(Inline.output(expression, block, printer));
    }
    block.outputs = List.copyOf(outputs);
    return block;
  }

  /**
   * DISTINCT is about the select list, also behind a sort or a limit, so its columns can only be
   * reordered.
   */
  private static boolean keepsDistinct(Block input, List<Expression> expressions) {
    return input.distinct == null
        || (expressions.stream().allMatch(Expression.Column.class::isInstance)
            && Columns.read(expressions).size() == input.outputs.size());
  }

  /** Whether the keys of ORDER BY can still be expressed when only these columns are left. */
  private static boolean keepsOrder(Block input, List<Expression> expressions) {
    List<Output> kept =
        expressions.stream()
            .filter(Expression.Column.class::isInstance)
            .map(column -> input.outputs.get(((Expression.Column) column).index()))
            .toList();
    return input.orderBy.stream()
        .map(Order::key)
        .allMatch(key ->
            switch (key.kind()) {
              case COLUMN, CONSTANT -> true;
              case COMPUTED, SUBQUERY, VOLATILE -> kept.contains(key);
            });
  }

  /**
   * DuckDB 2.0.0.1 has a scan skip the rows that cannot be among the first of a limit, even on the
   * padded side of an outer join. Their partners then get NULLs, which may come first. A first key
   * that is computed prevents that.
   */
  private Block sort(Relation input, List<SortKey> keys) {
    if (keys.isEmpty()
        || !keys.getFirst().nullsFirst()
        || !keys.getFirst().expression().isStable()
        || !pads(input)) {
      return sort(block(input), keys);
    }
    var isNull =
        new Expression.Operation(
            Expression.Operator.IS_NULL, List.of(keys.getFirst().expression()), BOOLEAN);
    return sort(
        block(input),
        Stream.concat(Stream.of(new SortKey(isNull, true, false)), keys.stream()).toList());
  }

  private static boolean pads(Relation rows) {
    return rows.has(
        each -> each instanceof Relation.Join join && PADDING.contains(join.joinType()));
  }

  private Block sort(Block input, List<SortKey> keys) {
    List<Expression> expressions = keys.stream().map(SortKey::expression).toList();
    boolean onlyColumns = expressions.stream().allMatch(Expression.Column.class::isInstance);
    boolean fits =
        switch (input.phase) {
          case ROWS, GROUPED, WINDOWED ->
              onlyColumns || Inline.fits(input, expressions, Kind.COMPUTED);
          case DISTINCT -> onlyColumns;
          case ORDERED, LIMITED, CLOSED -> false;
        };
    // A key is found by its text, which two random columns may share.
    Block block = fits && input.isStable() ? input : nest(input);
    block.phase = Phase.ORDERED;
    addOrder(block, keys);
    return block;
  }

  /** Leaves out constant keys: they order nothing, and a number would mean a column's position. */
  private void addOrder(Block block, List<SortKey> keys) {
    ExpressionPrinter printer = over(block);
    for (SortKey key : keys) {
      Output output = Inline.output(key.expression(), block, printer);
      if (output.kind() != Kind.CONSTANT) {
        block.orderBy.add(new Order(output, key.direction()));
      }
    }
  }

  private Block limit(Block input, @Nullable String limit, @Nullable String offset) {
    boolean noOffset = offset == null || offset.equals("0");
    if (limit == null && noOffset) {
      return input;
    }
    boolean fits = input.phase != Phase.LIMITED && input.phase != Phase.CLOSED;
    Block block = fits ? input : nest(input);
    block.phase = Phase.LIMITED;
    block.limit =
        (limit == null ? "" : "LIMIT " + limit)
            + (limit == null || noOffset ? "" : " ")
            + (noOffset ? "" : "OFFSET " + offset);
    return block;
  }

  private Block distinct(Relation.Distinct distinct) {
    Block input = block(distinct.input());
    boolean fits =
        switch (input.phase) {
          case ROWS, GROUPED, WINDOWED -> true;
          case DISTINCT, ORDERED, LIMITED, CLOSED -> false;
        };
    if (distinct.on().isEmpty()) {
      Block block = fits ? input : nest(input);
      block.distinct = "DISTINCT";
      block.phase = Phase.DISTINCT;
      return block;
    }
    List<Expression> expressions = new ArrayList<>(distinct.on());
    distinct.order().forEach(key -> expressions.add(key.expression()));
    fits = fits && input.phase == Phase.ROWS && Inline.fits(input, expressions, Kind.CONSTANT);
    Block block = fits ? input : nest(input);
    ExpressionPrinter printer = over(block);
    List<String> on =
        distinct.on().stream().map(key -> Layout.open(Inline.key(key, block, printer))).toList();
    block.distinct = "DISTINCT ON (" + String.join(", ", on) + ")";
    addOrder(block, distinct.order());
    block.phase = Phase.CLOSED;
    return block;
  }

  /** Adds columns to the rows of the input. */
  private Block extend(Block input, List<? extends Expression> calls, Phase phase) {
    boolean fits =
        input.phase == Phase.ROWS
            && input.computesNothing()
            && Inline.fits(input, calls, Kind.CONSTANT);
    Block block = fits ? input : nest(input);
    ExpressionPrinter printer = over(block);
    List<Output> outputs = new ArrayList<>(block.outputs);
    calls.forEach(call -> outputs.add(Inline.output(call, printer)));
    block.outputs = List.copyOf(outputs);
    block.phase = phase;
    return block;
  }

  private Block lateral(Relation.Unnest unnest) {
    var call = (Expression.TableColumn) unnest.calls().getFirst();
    Block block = nest(block(unnest.input()));
    List<String> names = Block.columnNames(unnest.calls().size());
    Block called = Block.table(over(block).print(call), nextAlias(), names);
    String table = called.from + "(" + String.join(", ", names) + ")";
    block.from +=
        call.padded()
            ? "\nLEFT JOIN LATERAL " + table + " ON true"
            : "\nCROSS JOIN LATERAL " + table;
    block.soleSource = false;
    block.outputs = Lists.concat(block.outputs, called.outputs);
    return nest(block);
  }

  private Block recursive(Relation.Recursive query) {
    var previous = new Relation.Input("rounds_" + nextAlias(), query.types());
    var rounds =
        new Relation.SetOperation(
            Relation.SetKind.UNION,
            query.all(),
            List.of(query.inputs().getFirst(), Recursions.step(query, previous)),
            query.types());
    String sql =
        "WITH RECURSIVE "
            + previous.name()
            + " AS "
            + Layout.subquery(setOperation(rounds).render())
            + "\nFROM "
            + previous.name();
    // A stage must not begin with this WITH, so the subquery is never passed on.
    return Block.table(Layout.subquery(sql), nextAlias(), Block.columnNames(query.types().size()));
  }

  private Block setOperation(Relation.SetOperation operation) {
    List<String> queries = new ArrayList<>();
    for (Relation input : operation.inputs()) {
      Block block = block(input);
      String query = block.render();
      queries.add(block.isSimpleSelect() ? query : Layout.subquery(query));
    }
    String keyword = operation.kind() + (operation.all() ? " ALL" : "");
    while (keyword.equals("UNION ALL") && queries.size() > UNION_INPUTS_MAX) {
      queries =
          queries.stream()
              .gather(Gatherers.windowFixed(UNION_INPUTS_MAX))
              .map(group -> "SELECT * FROM " + Layout.subquery(String.join("\nUNION ALL\n", group)))
              .toList();
    }
    String sql = String.join("\n" + keyword + "\n", queries);
    return Block.subquery(sql, nextAlias(), operation.types().size());
  }
}
