package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Groups one side of a join ahead of it (Yan and Larson, 1995). Each task reduces its own rows to
 * partial values, by all columns that the join and the groups read of them. The join repeats or
 * drops a partial value as it would each of its rows, and the aggregate above combines them. The
 * conditions of {@link GuardedCall guarded calls} stay above the join, like the groups.
 */
final class EarlyAggregation {
  /** A join in the stage of the scan must keep this share of the rows, or its filter saves more. */
  private static final double KEPT_SHARE_MIN = 0.7;

  private static final Set<String> FUNCTIONS =
      Set.of("count", "count_star", "sum", "avg", "min", "max");

  private static final Set<String> COUNTS = Set.of("count", "count_star");

  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final CostModel cost;

  EarlyAggregation(Exchanges exchanges, Cardinality cardinality, CostModel cost) {
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.cost = cost;
  }

  /**
   * What takes the place of an aggregate over a join.
   *
   * @param combined is over the join of {@code left} and {@code right}
   * @param results the columns of the original aggregate, over those of {@code combined}
   */
  record Rewritten(
      Located left, Located right, Join join, Aggregate combined, List<Expression> results) {}

  /**
   * Returns the same aggregate without the projections of columns that lie directly below it.
   * Grouping sets keep one that repeats a column, because they may tell its copies apart.
   */
  static Aggregate withoutProjections(Aggregate aggregate) {
    if (aggregate.input() instanceof Relation.Project(Relation below, List<Expression> columns)
        && columns.stream().allMatch(Column.class::isInstance)
        && (aggregate.isPlain() || Columns.read(columns).size() == columns.size())) {
      IntUnaryOperator source = column -> ((Column) columns.get(column)).index();
      return withoutProjections(
          new Aggregate(
              below,
              Columns.remap(aggregate.groups(), source),
              aggregate.groupingSets(),
              aggregate.aggregates().stream().map(call -> Columns.remap(call, source)).toList(),
              aggregate.groupingFunctions(),
              aggregate.types()));
    }
    return aggregate;
  }

  /** Returns nothing if neither side may be grouped early, or if that would not pay. */
  Optional<Rewritten> of(Aggregate aggregate, Join join, Located left, Located right) {
    return of(aggregate, join, left, right, side -> side.rows.isPartitioned() && side.pays());
  }

  /** Works like {@link #of}, for a statement that one task runs. */
  Optional<Rewritten> inOneTask(Aggregate aggregate, Join join, Located left, Located right) {
    return of(aggregate, join, left, right, side -> side.pays() && side.savesTime());
  }

  private Optional<Rewritten> of(
      Aggregate aggregate, Join join, Located left, Located right, Predicate<Side> pays) {
    if (!isSimple(aggregate, join)) {
      return Optional.empty();
    }
    return Stream.of(true, false)
        .map(ofLeft -> new Side(aggregate, join, left, right, ofLeft))
        .filter(side -> side.isAllowed() && pays.test(side))
        .findFirst()
        .map(Side::rewritten);
  }

  /** Returns false if no side may be grouped early, whatever its columns are. */
  static boolean isSimple(Aggregate aggregate, Join join) {
    return isSimple(aggregate) && isSimple(join);
  }

  /** Returns how many of the groups are texts. */
  private static long texts(Aggregate aggregate) {
    return aggregate.groups().stream().filter(key -> key.type().sql().equals("VARCHAR")).count();
  }

  /** Returns the conditions that select the rows of single calls. */
  private static List<Expression> guards(Aggregate aggregate) {
    return aggregate.aggregates().stream()
        .flatMap(call -> Stream.ofNullable(GuardedCall.of(call).guard()))
        .toList();
  }

  /** Returns whether each joined row costs more than a look-up of numbers. */
  static boolean isCostly(Aggregate aggregate) {
    return texts(aggregate) > 0 || !guards(aggregate).isEmpty();
  }

  private static List<AggregateCall> plainCalls(Aggregate aggregate) {
    return aggregate.aggregates().stream().map(call -> GuardedCall.of(call).plain()).toList();
  }

  private static boolean isSimple(Aggregate aggregate) {
    return !aggregate.groups().isEmpty()
        && Determinism.areStable(aggregate.groups())
        && Determinism.areStable(guards(aggregate))
        && plainCalls(aggregate).stream().allMatch(EarlyAggregation::isSimple);
  }

  /** The call also gets the rows that the join or its guard drops, so it must not fail on any. */
  private static boolean isSimple(AggregateCall call) {
    return FUNCTIONS.contains(call.name())
        && !call.distinct()
        && !call.exportState()
        && AggregateSplit.of(call)
            .filter(split -> split.partials().stream().noneMatch(AggregateCall::exportState))
            .isPresent()
        && call.arguments().stream()
            .allMatch(argument ->
                Arithmetic.neverFails(argument)
                    && (call.name().equals("count") || Arithmetic.isNarrow(argument.type())));
  }

  private static boolean isSimple(Join join) {
    return Set.of(JoinType.INNER, JoinType.LEFT, JoinType.RIGHT).contains(join.joinType())
        && join.residual() == null
        && !join.conditions().isEmpty()
        && join.conditions().stream()
            .allMatch(condition ->
                condition.operator() == Expression.ComparisonOperator.EQUAL
                    && Determinism.areStable(List.of(condition.left(), condition.right())));
  }

  /** A projection is printed where its value is used, which would move ahead of the join, too. */
  private static boolean projectsSafely(Relation relation) {
    return (!(relation instanceof Relation.Project project)
            || project.expressions().stream().allMatch(Arithmetic::neverFails))
        && relation.inputs().stream().allMatch(EarlyAggregation::projectsSafely);
  }

  /** One side of the join, as the one that is grouped early. */
  private final class Side {
    private final Aggregate aggregate;
    private final Join join;
    private final boolean isLeft;
    private final Located rows;
    private final Located other;

    /** Where the side's columns begin among those of the join. */
    private final int offset;

    /** The side's columns that the join's conditions, the groups and the guards read, in order. */
    private final List<Integer> keys;

    Side(Aggregate aggregate, Join join, Located left, Located right, boolean isLeft) {
      this.aggregate = aggregate;
      this.join = join;
      this.isLeft = isLeft;
      this.rows = isLeft ? left : right;
      this.other = isLeft ? right : left;
      this.offset = isLeft ? 0 : left.width();
      var read = new TreeSet<Integer>();
      join.conditions()
          .forEach(each -> read.addAll(Columns.read(isLeft ? each.left() : each.right())));
      Stream.concat(aggregate.groups().stream(), guards(aggregate).stream())
          .flatMap(expression -> Columns.read(expression).stream())
          .filter(this::has)
          .forEach(column -> read.add(column - offset));
      this.keys = List.copyOf(read);
    }

    private boolean has(int columnOfJoin) {
      return columnOfJoin >= offset && columnOfJoin < offset + rows.width();
    }

    /** Whether the join puts NULLs in the place of this side for rows without a partner. */
    private boolean isPadded() {
      return join.joinType() == (isLeft ? JoinType.RIGHT : JoinType.LEFT);
    }

    /** A padded row has no partial value, so it must count for nothing in every aggregate. */
    boolean isAllowed() {
      return !keys.isEmpty()
          && projectsSafely(rows.relation())
          && keys.stream().map(rows.types()::get).allMatch(Arithmetic::isExact)
          && Columns.read(plainCalls(aggregate)).stream().allMatch(this::has)
          && (!isPadded()
              || plainCalls(aggregate).stream()
                  .allMatch(call ->
                      call.arguments().size() == 1
                          && call.arguments().getFirst() instanceof Column));
    }

    /** It pays if many rows become few before they are shuffled, guarded, or grouped by texts. */
    boolean pays() {
      return CostModel.isReduced(rows.estimate(), partial().estimate())
          && (wouldBeShuffled()
              || (isCostly(aggregate) && joinedRows() >= rows.estimate().rows() * KEPT_SHARE_MIN));
    }

    boolean savesTime() {
      return CostModel.paysToGroupEarly(
          rows.estimate(),
          partial().estimate(),
          joinedRows(),
          texts(aggregate),
          guards(aggregate).size());
    }

    private double joinedRows() {
      Located left = isLeft ? rows : other;
      Located right = isLeft ? other : rows;
      return cardinality.join(join, left.estimate(), right.estimate()).rows();
    }

    private boolean wouldBeShuffled() {
      return rows.distribution() instanceof Distribution.Random
          && (isPadded() || exchanges.broadcastCost(other) > cost.hash(rows.estimate()));
    }

    /** Returns the calls of the first phase. The columns of a pivot share theirs. */
    private List<AggregateCall> partialCalls() {
      return plainCalls(aggregate).stream()
          .flatMap(call -> AggregateSplit.of(call).orElseThrow().partials().stream())
          .distinct()
          .toList();
    }

    private Located partial() {
      List<Expression> groups =
          keys.stream().<Expression>map(key -> new Column(key, rows.types().get(key))).toList();
      List<AggregateCall> calls =
          partialCalls().stream()
              .map(call -> Columns.remap(call, column -> column - offset))
              .toList();
      return AggregateDistribution.inPlace(
          Aggregate.plain(rows.relation(), groups, calls),
          rows,
          cardinality.inEachTask(groups, calls.size(), rows.estimate(), cost.tasks()));
    }

    Rewritten rewritten() {
      Located partial = partial();
      Located left = isLeft ? partial : other;
      Located right = isLeft ? other : partial;
      Join joined =
          new Join(
              left.relation(),
              right.relation(),
              join.joinType(),
              join.conditions().stream().map(this::overKeys).toList(),
              0,
              null,
              Lists.concat(left.types(), right.types()));
      int shift = isLeft ? partial.width() - rows.width() : 0;
      IntUnaryOperator moved =
          column -> has(column) ? offset + keys.indexOf(column - offset) : column + shift;
      List<Expression> groups = Columns.remap(aggregate.groups(), moved);
      List<Expression> results =
          new ArrayList<>(Columns.all(aggregate.types().subList(0, groups.size())));
      List<AggregateCall> calls = new ArrayList<>();
      List<AggregateCall> partials = partialCalls();
      for (AggregateCall original : aggregate.aggregates()) {
        GuardedCall call = GuardedCall.of(original);
        AggregateSplit split = AggregateSplit.of(call.plain()).orElseThrow();
        Expression result = split.finish().apply(groups.size() + calls.size());
        boolean mayLack = call.guard() != null || mayLackPartials();
        results.add(COUNTS.contains(original.name()) && mayLack ? orZero(result) : result);
        calls.addAll(combining(call, split, partials, moved));
      }
      List<DataType> types = new ArrayList<>(types(groups, calls));
      for (DataType type : aggregate.types().subList(results.size(), aggregate.types().size())) {
        results.add(new Column(types.size(), type));
        types.add(type);
      }
      var combined =
          new Aggregate(
              joined,
              groups,
              aggregate.groupingSets(),
              calls,
              aggregate.groupingFunctions(),
              types);
      return new Rewritten(left, right, joined, combined, results);
    }

    /**
     * Returns the calls of the second phase, over the new join.
     *
     * @param partials the {@link #partialCalls}
     * @param moved tells where a column of the old join is in the new one
     */
    private List<AggregateCall> combining(
        GuardedCall call,
        AggregateSplit split,
        List<AggregateCall> partials,
        IntUnaryOperator moved) {
      Expression guard = call.guard();
      Function<Column, Expression> partial =
          column -> {
            int at = offset + keys.size() + partials.indexOf(split.partials().get(column.index()));
            var value = new Column(at, column.type());
            return guard == null ? value : call.selected(value, Columns.remap(guard, moved));
          };
      return split.combine().apply(0).stream()
          .map(combine -> (AggregateCall) Columns.replace(combine, partial))
          .toList();
    }

    /** The total of a ROLLUP or CUBE has its row even if the join gives none. */
    private boolean mayLackPartials() {
      return isPadded() || aggregate.groupingSets().stream().anyMatch(List::isEmpty);
    }

    private JoinCondition overKeys(JoinCondition condition) {
      return new JoinCondition(
          condition.operator(),
          isLeft ? Columns.remap(condition.left(), keys::indexOf) : condition.left(),
          isLeft ? condition.right() : Columns.remap(condition.right(), keys::indexOf));
    }
  }

  private static Expression orZero(Expression count) {
    return Formulas.coalesce(count, Formulas.number(0));
  }

  private static List<DataType> types(List<Expression> groups, List<AggregateCall> calls) {
    return Stream.concat(groups.stream(), calls.stream()).map(Expression::type).toList();
  }
}
