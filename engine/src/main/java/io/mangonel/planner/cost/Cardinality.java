package io.mangonel.planner.cost;

import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.cost.TableSource.Origin;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How many rows an operator gives, from what is known of its inputs. */
public final class Cardinality {
  /** The share of rows that an unknown condition keeps. */
  public static final double CONDITION_SELECTIVITY = 0.3;

  /** An anti join keeps at least this share: the distinct counts are bounds, not facts. */
  private static final double ANTI_SELECTIVITY_MIN = 0.2;

  /**
   * This share is ten rows of a sample, which may all belong to one key that is there by chance.
   */
  private static final double UNSEEN_SHARE_MAX = 2e-4;

  private static final double UNKNOWN_DISTINCT = 100;

  /** So many groups are few, whether or not there are far fewer. */
  private static final double HARMLESS_VALUES_MAX = 10_000;

  /** A join that seems to multiply its rows by more mostly has keys of which nothing is known. */
  private static final double TRUSTED_GROWTH_MAX = 4;

  private final Tables tables;

  /** The share of rows that each MARK join marks. */
  private final IdentityHashMap<Relation, Double> marked = new IdentityHashMap<>();

  private int scans;
  private Trust trust = Trust.ESTIMATED;

  public Cardinality(Tables tables) {
    this.tables = tables;
  }

  /** How far numbers of rows may lie above the truth, from little to much. */
  public enum Trust {
    /** They come from samples and statistics. */
    ESTIMATED,
    /** The share that some condition keeps is not known. */
    GUESSED,
    /** Some are only upper bounds, which may be a thousand times too high. */
    BOUNDED
  }

  /** Returns the least trust that any estimate so far deserves. */
  public Trust trust() {
    return trust;
  }

  /**
   * Notes rows without duplicates, which are fewer than this if their columns depend on each other.
   */
  public void noteDistinct(Estimate rows) {
    doubtIf(rows.rows() > HARMLESS_VALUES_MAX, Trust.BOUNDED);
  }

  private void doubtIf(boolean condition, Trust doubt) {
    if (condition && doubt.compareTo(trust) > 0) {
      trust = doubt;
    }
  }

  /** A filter that seems to keep every row is mostly one that the sample could not answer. */
  private double kept(Relation filtered) {
    double share = tables.selectivity().applyAsDouble(filtered);
    doubtIf(share == 1, Trust.GUESSED);
    return share;
  }

  public Estimate scan(Relation.Scan scan) {
    TableSource source = tables.sources().get(scan.table());
    if (source == null) {
      return unknown(1_000, scan.types().size());
    }
    double kept = scan.filters().isEmpty() ? 1 : kept(scan);
    var origin = new Origin(++scans, source.statistics().rows() * kept);
    List<ColumnStatistics> columns = new ArrayList<>();
    for (int i = 0; i < scan.columns().size(); i++) {
      String name = scan.columns().get(i);
      columns.add(
          name == null
              ? new ColumnStatistics(1, 1)
              : source.estimateOf(name, scan.types().get(i)).from(origin));
    }
    return filtered(
        new Estimate(source.statistics().rows(), columns), scan.filters(), origin.rows());
  }

  /**
   * Conditions on a single column leave the same share of its values as of the rows, unless they
   * only drop some that they name. No condition leaves more than it names. Named values that are
   * too rare for a sample have the mean number of rows.
   */
  private static Estimate filtered(Estimate input, List<Expression> conditions, double rows) {
    var read = Columns.read(conditions);
    List<ColumnStatistics> columns = new ArrayList<>(input.columns());
    if (read.size() == 1
        && rows < input.rows()
        && !conditions.stream().allMatch(Cardinality::dropsNamed)) {
      ColumnStatistics column = columns.get(read.first());
      columns.set(
          read.first(), column.withDistinct(Math.max(1, column.distinct() * rows / input.rows())));
    }
    double kept = rows;
    for (Expression condition : conditions) {
      var column = Columns.read(condition);
      if (column.size() == 1) {
        if (rows <= input.rows() * UNSEEN_SHARE_MAX) {
          double values = Math.max(1, input.columns().get(column.first()).distinct());
          kept = Math.min(kept, Math.max(1, named(condition) * input.rows() / values));
        }
        ColumnStatistics known = columns.get(column.first());
        columns.set(
            column.first(), known.withDistinct(Math.min(known.distinct(), named(condition))));
      }
    }
    return new Estimate(kept, columns);
  }

  /** An empty text or a NULL may fill most rows, and is still one value. */
  private static boolean dropsNamed(Expression condition) {
    return switch (condition) {
      case Expression.Comparison(var operator, Column _, Expression.Constant _, var _) ->
          operator == ComparisonOperator.NOT_EQUAL || operator == ComparisonOperator.DISTINCT;
      case Expression.Operation(var operator, var operands, var _) ->
          (operator == Expression.Operator.IS_NOT_NULL || operator == Expression.Operator.NOT_IN)
              && operands.getFirst() instanceof Column;
      case Expression.Conjunction(boolean and, var operands, var _) ->
          and && operands.stream().allMatch(Cardinality::dropsNamed);
      default -> false;
    };
  }

  /** Returns how many values a condition on one column names, or infinity if it keeps others. */
  public static double named(Expression condition) {
    return switch (condition) {
      case Expression.Comparison(var operator, Column _, Expression.Constant _, var _)
          when operator == ComparisonOperator.EQUAL ->
          1;
      case Expression.Operation(var operator, var operands, var _)
          when operator == Expression.Operator.IN && operands.getFirst() instanceof Column ->
          operands.size() - 1;
      case Expression.Conjunction(boolean and, var operands, var _) -> {
        var each = operands.stream().mapToDouble(Cardinality::named);
        yield and ? each.min().orElseThrow() : each.sum();
      }
      default -> Double.POSITIVE_INFINITY;
    };
  }

  /** The estimate of a filter whose input, if it is a filtered scan, is known by counting. */
  public Estimate filter(Relation.Filter filter, Estimate input) {
    Relation below = filter.unfiltered();
    if (below instanceof Relation.Scan scan && tables.sources().get(scan.table()) != null) {
      double all = tables.sources().get(scan.table()).statistics().rows();
      return filtered(input, filter.conditions(), all * kept(filter));
    }
    doubtIf(!filter.conditions().isEmpty(), Trust.GUESSED);
    double rows = input.rows();
    for (Expression condition : filter.conditions()) {
      rows *= selectivity(condition, below);
    }
    return input.withRows(rows);
  }

  private double selectivity(Expression condition, Relation input) {
    if (!(condition instanceof Column(int index, var _))) {
      return CONDITION_SELECTIVITY;
    }
    if (input instanceof Relation.Project project) {
      return selectivity(project.expressions().get(index), project.input());
    }
    return index == input.types().size() - 1
        ? marked.getOrDefault(input, CONDITION_SELECTIVITY)
        : CONDITION_SELECTIVITY;
  }

  public Estimate project(List<Expression> expressions, Estimate input) {
    return new Estimate(
        input.rows(), expressions.stream().map(each -> ComputedValues.of(each, input)).toList());
  }

  /** Returns the groups whose number of values is estimated, and not only bounded. */
  public static List<Expression> counted(List<Expression> groups, Estimate input) {
    return groups.stream().filter(group -> !ComputedValues.of(group, input).atMost()).toList();
  }

  /** Groups first, then {@code further} columns of which nothing is known. */
  public Estimate aggregate(List<Expression> groups, int further, Estimate input) {
    double rows = 1;
    List<ColumnStatistics> columns = new ArrayList<>();
    Map<Origin, Double> combinations = new LinkedHashMap<>();
    for (Expression group : groups) {
      ColumnStatistics column = ComputedValues.of(group, input);
      doubtIf(column.atMost() && column.distinct() > HARMLESS_VALUES_MAX, Trust.BOUNDED);
      columns.add(column);
      double values = Math.max(1, Math.min(column.distinct(), input.rows()));
      if (column.origin() == null) {
        rows *= values;
      } else {
        combinations.merge(column.origin(), values, (some, more) -> some * more);
      }
    }
    for (var ofScan : combinations.entrySet()) {
      rows *= Math.max(1, Math.min(ofScan.getValue(), ofScan.getKey().rows()));
    }
    rows = Math.min(rows, Math.max(1, input.rows()));
    columns.addAll(Collections.nCopies(further, new ColumnStatistics(rows, 8)));
    return new Estimate(rows, columns);
  }

  /** Estimates a grouping with all its sets and columns. */
  public Estimate aggregate(Relation.Aggregate aggregate, Estimate input) {
    var number = new ColumnStatistics(aggregate.groupingSets().size(), 8);
    Estimate groups = aggregate(aggregate.groups(), 0, input);
    return groups
        .append(
            aggregate.aggregates().stream()
                .map(call ->
                    new ColumnStatistics(Math.min(groups.rows(), valuesMax(call, input)), 8))
                .toList())
        .append(Collections.nCopies(aggregate.groupingFunctions().size(), number))
        .withRows(groups(aggregate, input, 1));
  }

  /** Returns the most different values that a call gives, however many groups there are. */
  private static double valuesMax(Expression.AggregateCall call, Estimate input) {
    return switch (call.name()) {
      // Groups with n different counts have at least 1 + 2 + ... + n rows.
      case "count", "count_star" -> 1 + Math.sqrt(2 * input.rows());
      case "min", "max", "first", "last", "any_value", "arg_min", "arg_max" ->
          call.type().equals(call.arguments().getFirst().type())
              ? ComputedValues.of(call.arguments().getFirst(), input).distinct()
              : Double.POSITIVE_INFINITY;
      default -> Double.POSITIVE_INFINITY;
    };
  }

  /** Returns the rows of all grouping sets together, if each of so many tasks forms its own. */
  public double groups(Relation.Aggregate aggregate, Estimate input, int tasks) {
    return aggregate.groupingSets().stream()
        .map(set -> set.stream().map(aggregate.groups()::get).toList())
        .mapToDouble(groups -> Math.max(1, inEachTask(groups, 0, input, tasks).rows()))
        .sum();
  }

  /** As {@link #aggregate}, when each of so many tasks forms the groups of its own rows. */
  public Estimate inEachTask(List<Expression> groups, int further, Estimate input, int tasks) {
    Estimate all = aggregate(groups, further, input);
    return all.withRows(Math.min(input.rows(), all.rows() * tasks));
  }

  public Estimate join(Relation.Join join, Estimate left, Estimate right) {
    doubtIf(
        join.residual() != null || !join.conditions().stream().allMatch(Cardinality::isEquality),
        Trust.GUESSED);
    double inner = innerRows(join, left, right);
    double rows =
        switch (join.joinType()) {
          case INNER, ASOF, POSITIONAL -> inner;
          case LEFT, SINGLE, ASOF_LEFT -> Math.max(inner, left.rows());
          case RIGHT -> Math.max(inner, right.rows());
          case FULL -> Math.max(inner, left.rows() + right.rows());
          case SEMI -> left.rows() * match(join, left, right, false);
          case ANTI -> left.rows() * unmatched(match(join, left, right, false));
          case RIGHT_SEMI -> right.rows() * match(join, right, left, true);
          case RIGHT_ANTI -> right.rows() * unmatched(match(join, right, left, true));
          case MARK -> left.rows();
        };
    doubtIf(rows > TRUSTED_GROWTH_MAX * (left.rows() + right.rows()), Trust.BOUNDED);
    List<ColumnStatistics> columns = new ArrayList<>();
    switch (join.joinType()) {
      case INNER, LEFT, RIGHT, FULL, SINGLE, ASOF, ASOF_LEFT, POSITIONAL -> {
        columns.addAll(left.bounded());
        // A common sub-plan that is joined with itself pairs different rows of one scan.
        Set<@Nullable Origin> taken = new HashSet<>();
        left.columns().forEach(column -> taken.add(column.origin()));
        for (ColumnStatistics column : right.bounded()) {
          columns.add(taken.contains(column.origin()) ? column.from(null) : column);
        }
      }
      case SEMI -> columns.addAll(matched(join, left, right, false));
      case RIGHT_SEMI -> columns.addAll(matched(join, right, left, true));
      case ANTI -> columns.addAll(left.columns());
      case RIGHT_ANTI -> columns.addAll(right.columns());
      case MARK -> {
        marked.put(join, match(join, left, right, false));
        columns.addAll(left.columns());
        columns.add(new ColumnStatistics(2, 1));
      }
    }
    return new Estimate(rows, columns);
  }

  /** Nothing is known but the number of columns. */
  public static Estimate unknown(double rows, int columns) {
    return new Estimate(rows, Collections.nCopies(columns, Estimate.UNKNOWN));
  }

  private static double innerRows(Relation.Join join, Estimate left, Estimate right) {
    double product = left.rows() * right.rows();
    double divisor = 1;
    int equalities = 0;
    double widest = 1;
    for (JoinCondition condition : join.conditions()) {
      if (isEquality(condition)) {
        equalities++;
        double distinct =
            Math.max(distinct(condition.left(), left), distinct(condition.right(), right));
        widest = Math.max(widest, distinct);
        divisor *= distinct;
      }
    }
    if (equalities > 1) {
      divisor = Math.min(divisor, Math.max(Math.max(left.rows(), right.rows()), widest * 4));
    }
    int others = join.conditions().size() - equalities + (join.residual() == null ? 0 : 1);
    return product / divisor * (others == 0 ? 1 : CONDITION_SELECTIVITY);
  }

  /** Returns the share of the kept side's keys that the other side has. */
  private static double match(
      Relation.Join join, Estimate kept, Estimate other, boolean keptIsRight) {
    double mine = 1;
    double theirs = 1;
    for (JoinCondition condition : join.conditions()) {
      if (isEquality(condition)) {
        mine *= distinct(keptIsRight ? condition.right() : condition.left(), kept);
        theirs *= distinct(keptIsRight ? condition.left() : condition.right(), other);
      }
    }
    // Several keys have no more combinations than there are rows.
    return Math.min(
        1, Math.min(theirs, Math.max(1, other.rows())) / Math.min(mine, Math.max(1, kept.rows())));
  }

  /** Returns the columns of the rows that have a partner. Their keys are among the partners'. */
  private static List<ColumnStatistics> matched(
      Relation.Join join, Estimate kept, Estimate other, boolean keptIsRight) {
    List<ColumnStatistics> columns = new ArrayList<>(kept.columns());
    for (JoinCondition condition : join.conditions()) {
      Expression mine = keptIsRight ? condition.right() : condition.left();
      Expression theirs = keptIsRight ? condition.left() : condition.right();
      if (isEquality(condition)
          && mine instanceof Column(int key, var _)
          && theirs instanceof Column) {
        ColumnStatistics all = columns.get(key);
        columns.set(key, all.withDistinct(Math.min(all.distinct(), distinct(theirs, other))));
      }
    }
    return columns;
  }

  private static double unmatched(double match) {
    return Math.max(ANTI_SELECTIVITY_MIN, 1 - match);
  }

  private static double distinct(Expression expression, Estimate estimate) {
    if (expression instanceof Expression.Cast cast) {
      return distinct(cast.operand(), estimate); // Keys of two types are compared in the wider one.
    }
    ColumnStatistics key = ComputedValues.of(expression, estimate);
    boolean known = expression instanceof Column || !key.atMost();
    return Math.max(1, Math.min(known ? key.distinct() : UNKNOWN_DISTINCT, estimate.rows()));
  }

  static boolean isEquality(JoinCondition condition) {
    return condition.operator() == ComparisonOperator.EQUAL
        || condition.operator() == ComparisonOperator.NOT_DISTINCT;
  }
}
