package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.cost.HotKey;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Expression.Operator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A join whose hot keys are spread over all tasks. A row of the skewed side that has such a key
 * goes to the task that its other columns name, and its partners go to every task. All other rows
 * go by their key, so each pair meets in exactly one task.
 *
 * @param leftIsSkewed whether the left side is the one with the hot keys
 * @param hot at least one
 */
record SkewedJoin(Join join, boolean leftIsSkewed, List<HotKey> hot, int tasks) {
  /** Rarer keys do not count among the most frequent ones. */
  private static final double FREQUENT_SHARE_MIN = 0.01;

  /** A key is hot from this share of a task's rows. */
  private static final double TASK_SHARE_MIN = 0.25;

  /** The usual types of columns, beside the exact ones. */
  private static final Set<String> HASHED =
      Set.of(
          "VARCHAR",
          "DOUBLE",
          "FLOAT",
          "TIMESTAMP WITH TIME ZONE",
          "TIMESTAMPTZ_NS",
          "TIMESTAMP_NS",
          "TIMESTAMP_MS",
          "TIMESTAMP_S");

  private static final DataType TASKS = new DataType.ListOf(Unsigned.TYPE);

  SkewedJoin {
    hot = List.copyOf(hot);
  }

  /** Returns nothing if the larger side has no hot key, or if the other may not be repeated. */
  static Optional<SkewedJoin> of(Join join, Located left, Located right, Tables tables, int tasks) {
    boolean ofLeft = left.estimate().rows() >= right.estimate().rows();
    Located skewed = ofLeft ? left : right;
    List<JoinCondition> keys = JoinDistribution.keys(join);
    if ((join.joinType() != JoinType.INNER
            && join.joinType() != (ofLeft ? JoinType.LEFT : JoinType.RIGHT))
        || keys.size() != 1
        || keys.getFirst().operator() != ComparisonOperator.EQUAL
        || spreading(skewed, key(join, ofLeft)).isEmpty()
        || !Determinism.isDeterministic(left.relation())
        || !Determinism.isDeterministic(right.relation())) {
      return Optional.empty();
    }
    return inScan(key(join, ofLeft), skewed.relation())
        .map(values -> tables.hotKeys().apply(values, TASK_SHARE_MIN / tasks))
        .filter(hot -> !hot.isEmpty())
        .map(hot -> new SkewedJoin(join, ofLeft, hot, tasks));
  }

  private static Expression key(Join join, boolean ofLeft) {
    JoinCondition key = JoinDistribution.keys(join).getFirst();
    return ofLeft ? key.left() : key.right();
  }

  /** Returns the values of a key in the filtered scan that it comes from, if there is one. */
  static Optional<Relation.Project> inScan(Expression key, Relation relation) {
    Relation unfiltered = relation.unfiltered();
    var read = Columns.read(key);
    return switch (unfiltered) {
      case Relation.Scan _ -> Optional.of(new Relation.Project(relation, List.of(key)));
      case Relation.Project(var input, var outputs)
          when read.stream().allMatch(column -> outputs.get(column) instanceof Column) ->
          inScan(Columns.replace(key, column -> outputs.get(column.index())), input);
      case Join below when below.joinType().keepsLeft() && read.size() == 1 -> {
        int width = below.left().types().size();
        if (read.first() < width) {
          yield inScan(key, below.left());
        }
        yield below.joinType().keepsRight()
            ? inScan(Columns.remap(key, column -> column - width), below.right())
            : Optional.empty();
      }
      default -> Optional.empty();
    };
  }

  /** Returns the columns by which the rows of a hot key are spread. */
  static List<Expression> spreading(Located side, Expression key) {
    return Columns.all(side.types()).stream()
        .filter(column -> !Columns.read(key).containsAll(Columns.read(column)))
        .filter(column -> Arithmetic.isExact(column.type()) || HASHED.contains(column.type().sql()))
        .toList();
  }

  /** Returns the share of the skewed side that the hottest key would bring to one task. */
  double hottestShare() {
    return hot.getFirst().share();
  }

  /** Brings the rows of one side to their tasks. */
  Located divided(Exchanges exchanges, Located side, boolean isLeft) {
    Expression key = key(join, isLeft);
    Expression byKey = Unsigned.taskOf(List.of(key), tasks);
    if (isLeft == leftIsSkewed) {
      Expression task =
          Formulas.choose(isAmong(key, hot), Unsigned.taskOf(spreading(side, key), tasks), byKey);
      return exchanges.partition(side, new PartitionFunction.NamedTask(), List.of(task));
    }
    // NULL has no partner, and may be as frequent on this side.
    var known = Operation.isNotNull(key);
    Expression receivers =
        Formulas.choose(
            new Expression.Conjunction(true, List.of(known, isAmong(key, hot)), BOOLEAN),
            new Constant("CAST(range(" + tasks + ") AS UBIGINT[])", TASKS),
            new Expression.Call("list_value", List.of(byKey), List.of(), true, TASKS));
    var copies =
        new Relation.Unnest(
            side.relation(), List.of(new Expression.UnnestCall(receivers, Unsigned.TYPE)));
    Located sent =
        exchanges.partition(
            new Located(
                new Relation.Project(copies, Columns.all(copies.types())),
                side.distribution(),
                side.estimate().append(List.of(new ColumnStatistics(tasks, 1)))),
            new PartitionFunction.NamedTask(),
            List.of(new Column(side.width(), Unsigned.TYPE)));
    return new Located(
        new Relation.Project(sent.relation(), Columns.all(side.types())),
        new Distribution.Random(),
        side.estimate());
  }

  static Expression isAmong(Expression key, List<HotKey> hot) {
    List<Expression> operands = new ArrayList<>();
    operands.add(Unsigned.hashModulo(List.of(key), HotKey.FINGERPRINTS));
    hot.forEach(each -> operands.add(Unsigned.of(each.fingerprint())));
    return new Operation(Operator.IN, operands, BOOLEAN);
  }

  /**
   * Returns the share of the rows that have one of a key's most frequent values, if a sample shows
   * it.
   */
  static double frequentShare(Expression key, Relation rows, long values, Tables tables) {
    return inScan(key, rows).stream()
        .flatMap(keys -> tables.hotKeys().apply(keys, FREQUENT_SHARE_MIN).stream())
        .limit(values)
        .mapToDouble(HotKey::share)
        .sum();
  }
}
