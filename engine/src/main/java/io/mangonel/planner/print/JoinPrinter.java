package io.mangonel.planner.print;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Comparison;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.print.Block.Kind;
import io.mangonel.planner.print.Block.Output;
import io.mangonel.planner.print.Block.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;

/** Prints joins. MARK and SINGLE joins have no syntax of their own, so they become subqueries. */
final class JoinPrinter {
  /** A subquery selects this if only the existence of its rows matters. */
  private static final Expression NOTHING = new Constant("NULL", new DataType.Simple("NULL"));

  /** A column that nobody reads. */
  private static final Output NULL = new Output("NULL", Kind.CONSTANT);

  private final SqlPrinter printer;

  JoinPrinter(SqlPrinter printer) {
    this.printer = printer;
  }

  /**
   * @param read the columns of the join that are read; the others only keep their positions
   */
  Block print(Join join, IntPredicate read) {
    Block left = side(join, join.left());
    return switch (join.joinType()) {
      case INNER -> inner(join, left);
      case ASOF, ASOF_LEFT -> {
        // A constant in place of a column would turn a condition into a filter of the right side.
        boolean open = left.phase == Phase.ROWS && !left.from.isEmpty() && left.hasOnlyColumns();
        yield joined(join, open ? left : printer.nest(left), right(join));
      }
      case LEFT, SEMI, ANTI -> {
        boolean open = left.phase == Phase.ROWS && !left.from.isEmpty();
        yield joined(join, open ? left : printer.nest(left), right(join));
      }
      case RIGHT, FULL, POSITIONAL -> {
        // An unmatched row must be NULL in every column of the left side.
        boolean open =
            left.phase == Phase.ROWS
                && !left.from.isEmpty()
                && left.where.isEmpty()
                && left.hasOnlyColumns();
        yield joined(join, open ? left : printer.nest(left), right(join));
      }
      case RIGHT_SEMI, RIGHT_ANTI -> rightSemi(join, left);
      case MARK -> mark(join, left);
      case SINGLE -> single(join, left, read);
    };
  }

  /**
   * A condition that may fail must not meet the rows that a side's filter drops, and a random
   * filter must stay ahead of the join.
   */
  private Block side(Join join, Relation rows) {
    Block side = printer.block(rows);
    boolean meetsDropped =
        side.filtersLate && !expressions(join).stream().allMatch(Barrier::cannotFail);
    return meetsDropped || side.filtersByChance ? printer.nest(side) : side;
  }

  private Block right(Join join) {
    Block right = printer.block(join.right());
    return right.isBare() ? right : printer.nest(right);
  }

  /** Prints an inner join. The filters of both sides may move to its WHERE. */
  private Block inner(Join join, Block left) {
    Block start =
        left.phase == Phase.ROWS && !left.from.isEmpty() && defers(join, left)
            ? left
            : printer.nest(left);
    Block right = side(join, join.right());
    // A side that becomes a subquery takes its filters along.
    if (!right.soleSource
        || right.phase != Phase.ROWS
        || !defers(join, right)
        || !fits(join, start, right)) {
      right = printer.nest(right);
    }
    List<String> where = List.copyOf(right.where);
    Block block = joined(join, start, right);
    block.where.addAll(where);
    block.filtersLate |= right.filtersLate;
    return block;
  }

  private Block joined(Join join, Block left, Block right) {

    Block start = defers(join, left) && fits(join, left, right) ? left : printer.nest(left);
    Block other = right.isStable() && fits(join, start, right) ? right : printer.nest(right);
    List<Output> both = new ArrayList<>(start.outputs);
    both.addAll(other.outputs);
    List<String> on = conditions(join, both, start.outputs.size());
    String clause = on.isEmpty() ? "true" : on.size() == 1 ? Layout.open(on.getFirst()) : and(on);
    boolean cross = on.isEmpty() && join.joinType() == JoinType.INNER;
    boolean positional = join.joinType() == JoinType.POSITIONAL;
    start.from +=
        "\n"
            + (cross ? "CROSS JOIN" : keyword(join.joinType()))
            + " "
            + other.from
            + (cross || positional ? "" : " ON " + clause);
    start.soleSource = false;
    start.outputs =
        switch (join.joinType()) {
          case SEMI, ANTI -> start.outputs;
          case INNER,
              LEFT,
              RIGHT,
              FULL,
              SINGLE,
              RIGHT_SEMI,
              RIGHT_ANTI,
              MARK,
              ASOF,
              ASOF_LEFT,
              POSITIONAL ->
              List.copyOf(both);
        };
    return start;
  }

  /**
   * Returns whether a side's columns are computed behind the join. DuckDB does that where the join
   * drops rows, and statements rely on it for casts that would fail on those.
   */
  private static boolean defers(Join join, Block side) {
    boolean drops =
        EnumSet.of(JoinType.INNER, JoinType.SEMI, JoinType.ANTI).contains(join.joinType())
            && !expressions(join).isEmpty();
    return drops ? side.isStable() : side.computesNothing();
  }

  /** A computed key would be computed again for the result, or for each pair of rows. */
  private static boolean fits(Join join, Block left, Block right) {
    Block both = new Block("", Lists.concat(left.outputs, right.outputs));
    return Inline.fits(both, expressions(join), Kind.CONSTANT);
  }

  /** Returns all conditions as expressions over the left columns followed by the right ones. */
  private static List<Expression> expressions(Join join) {
    int width = join.left().types().size();
    List<Expression> conditions = new ArrayList<>();
    for (JoinCondition condition : join.conditions()) {
      conditions.add(comparison(condition, width));
    }
    if (join.residual() != null) {
      conditions.add(residual(join, join.residual()));
    }
    return conditions;
  }

  /** An ASOF join would bind a bare comparison as a key, or as a second inequality. */
  private static Expression residual(Join join, Expression residual) {
    return join.joinType() == JoinType.ASOF || join.joinType() == JoinType.ASOF_LEFT
        ? Expression.Case.orNull(residual, new Expression.Constant("true", BOOLEAN))
        : residual;
  }

  private static Expression comparison(JoinCondition condition, int leftWidth) {
    Expression right = Columns.remap(condition.right(), i -> i + leftWidth);
    return new Comparison(condition.operator(), condition.left(), right, BOOLEAN);
  }

  private List<String> conditions(Join join, List<Output> both, int leftWidth) {
    if (leftWidth != join.left().types().size()) {
      throw new IllegalArgumentException("left side of another width");
    }
    ExpressionPrinter expression = printer.over(both);
    return expressions(join).stream().map(expression::operand).toList();
  }

  private static String and(List<String> conditions) {
    return String.join(" AND ", conditions.stream().map(Layout::besideAnd).toList());
  }

  private static String keyword(JoinType type) {
    return switch (type) {
      case INNER -> "JOIN";
      case ASOF -> "ASOF JOIN";
      case ASOF_LEFT -> "ASOF LEFT JOIN";
      case LEFT, RIGHT, FULL, SEMI, ANTI, POSITIONAL -> type + " JOIN";
      case RIGHT_SEMI, RIGHT_ANTI ->
          type.name().substring("RIGHT_".length()).toUpperCase(Locale.ROOT) + " JOIN";
      case MARK, SINGLE -> throw new IllegalArgumentException(type.name());
    };
  }

  /** Prints the join with its sides exchanged. */
  private Block rightSemi(Join join, Block left) {
    Block right = side(join, join.right());
    Block start = right.phase == Phase.ROWS && !right.from.isEmpty() ? right : printer.nest(right);
    Block other = left.isBare() ? left : printer.nest(left);
    if (!start.isStable() || !fits(join, other, start)) {
      start = printer.nest(start);
    }
    List<String> on =
        conditions(join, Lists.concat(other.outputs, start.outputs), other.outputs.size());
    String clause = on.isEmpty() ? "true" : and(on);
    start.from += "\n" + keyword(join.joinType()) + " " + other.from + " ON " + clause;
    start.soleSource = false;
    return start;
  }

  private Block mark(Join join, Block input) {
    Block left = subqueryHost(join, input);
    ExpressionPrinter leftPrinter = printer.over(left);
    List<JoinCondition> compared =
        join.conditions().subList(join.correlated(), join.conditions().size());
    List<Expression> values = compared.stream().map(JoinCondition::right).toList();
    String query = subquery(join, join.conditions().subList(0, join.correlated()), left, values);
    String mark;
    if (compared.isEmpty()) {
      mark = "EXISTS " + query;
    } else if (compared.size() == 1) {
      ComparisonOperator operator = compared.getFirst().operator();
      String operand = leftPrinter.operand(compared.getFirst().left());
      mark =
          operator == ComparisonOperator.EQUAL
              ? operand + " IN " + query
              : operand + " " + operator.sql() + " ANY " + query;
    } else {
      List<String> row = compared.stream().map(c -> leftPrinter.print(c.left())).toList();
      mark = "(" + String.join(", ", row) + ") IN " + query;
    }
    List<Output> outputs = new ArrayList<>(left.outputs);
    outputs.add(new Output("(" + mark + ")", kindOfSubquery(join)));
    left.outputs = List.copyOf(outputs);
    return left;
  }

  private static Kind kindOfSubquery(Join join) {
    return expressions(join).stream().allMatch(Expression::isStable)
        ? Kind.SUBQUERY
        : Kind.VOLATILE;
  }

  /** Prints a SINGLE join as a scalar subquery. Both fail when a row has several matches. */
  private Block single(Join join, Block input, IntPredicate read) {
    Block left = subqueryHost(join, input);
    int leftWidth = left.outputs.size();
    List<Expression> columns = Columns.all(join.right().types());
    List<Expression> wanted =
        columns.stream().filter(c -> read.test(leftWidth + ((Column) c).index())).toList();
    List<Output> outputs = new ArrayList<>(left.outputs);
    if (wanted.isEmpty()) {
      return unread(join, left);
    }
    if (wanted.size() == 1) {
      Output subquery =
          new Output(subquery(join, join.conditions(), left, wanted), kindOfSubquery(join));
      for (Expression column : columns) {
        outputs.add(wanted.contains(column) ? subquery : NULL);
      }
      left.outputs = List.copyOf(outputs);
      return left;
    }
    List<String> names = Block.columnNames(columns.size());
    Expression row = new Call("struct_pack", columns, names, true, columns.getFirst().type());
    String query = subquery(join, join.conditions(), left, List.of(row));
    outputs.add(new Output(query, Kind.SUBQUERY));
    left.outputs = List.copyOf(outputs);
    Block nested = printer.nest(left);
    List<Output> unpacked = new ArrayList<>(nested.outputs);
    String struct = unpacked.removeLast().sql();
    for (String name : names) {
      unpacked.add(new Output("struct_extract(" + struct + ", '" + name + "')", Kind.COMPUTED));
    }
    nested.outputs = List.copyOf(unpacked);
    return nested;
  }

  /**
   * Keeps an unread subquery in an inner SELECT, because it must still fail if it has too many
   * rows.
   */
  private Block unread(Join join, Block left) {
    List<Output> outputs = new ArrayList<>(left.outputs);
    String query = subquery(join, join.conditions(), left, List.of(NOTHING));
    outputs.add(new Output(query, Kind.SUBQUERY));
    left.outputs = List.copyOf(outputs);
    Block nested = printer.nest(left);
    List<Output> kept = new ArrayList<>(nested.outputs.subList(0, outputs.size() - 1));
    kept.addAll(Collections.nCopies(join.right().types().size(), NULL));
    nested.outputs = List.copyOf(kept);
    return nested;
  }

  /** Prepares the left side so that a subquery can read its columns. */
  private Block subqueryHost(Join join, Block input) {
    List<Expression> read = new ArrayList<>();
    join.conditions().forEach(condition -> read.add(condition.left()));
    boolean fits = input.phase == Phase.ROWS && Inline.fits(input, read, Kind.CONSTANT);
    return fits ? input : printer.nest(input);
  }

  private String subquery(
      Join join, List<JoinCondition> correlation, Block left, List<Expression> values) {
    Block right = side(join, join.right());
    List<Expression> read = new ArrayList<>(values);
    correlation.forEach(condition -> read.add(condition.right()));
    // DuckDB would take the outer t0.a for a field of a table's own column t0.
    boolean hides = !correlation.isEmpty() && !join.right().scans().isEmpty();
    if (hides || right.phase != Phase.ROWS || !Inline.fits(right, read, Kind.COMPUTED)) {
      right = printer.nest(right);
    }
    List<Output> both = Lists.concat(left.outputs, right.outputs);
    ExpressionPrinter expression = printer.over(both);
    for (JoinCondition condition : correlation) {
      right.where.add(expression.print(comparison(condition, left.outputs.size())));
    }
    ExpressionPrinter rightPrinter = printer.over(right);
    Block queried = right;
    right.outputs = values.stream().map(v -> Inline.output(v, queried, rightPrinter)).toList();
    return Layout.subquery(right.render());
  }
}
