package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Grouping: in place where the groups are together, in two phases, or with all rows by group. */
final class AggregateDistribution {

  /** Partial rows below this go to one task at once: a second parallel phase would cost more. */
  private static final double GATHER_ROWS_MAX = 300_000;

  /** Two phases do not pay when the first leaves more than this share of the rows ... */
  private static final double PARTIAL_SHARE_MAX = 0.6;

  /** ... and that is many rows. */
  private static final double PARTIAL_ROWS_MIN = 1_000_000;

  /** From about so many groups on, their hash table outgrows the processor's caches. */
  private static final double MANY_GROUPS_MIN = 150_000;

  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final CostModel cost;
  private final int tasks;

  AggregateDistribution(Exchanges exchanges, Cardinality cardinality, CostModel cost) {
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.cost = cost;
    this.tasks = cost.tasks();
  }

  /**
   * @param advised the groups by which later operators want the rows divided; see {@link LaterKeys}
   */
  Located aggregate(Aggregate aggregate, Located input, List<Integer> advised) {
    Estimate estimate = cardinality.aggregate(aggregate, input.estimate());
    if (isInPlace(aggregate, input)) {
      return inPlace(aggregate, input, estimate);
    }
    return twoPhases(aggregate, input)
        .map(phases -> secondPhase(phases, firstPhase(phases, input), estimate, advised))
        .orElseGet(() -> rawRows(aggregate, input, estimate, advised));
  }

  /**
   * Groups in two phases, however many groups a task has, because it sends only some. Returns
   * nothing if that is not possible or not needed.
   *
   * @param kept chooses among a task's partial rows
   */
  Optional<Located> someGroups(Aggregate aggregate, Located input, UnaryOperator<Located> kept) {
    Estimate estimate = cardinality.aggregate(aggregate, input.estimate());
    double partialRows = cardinality.groups(aggregate, input.estimate(), tasks);
    return TwoPhases.of(aggregate)
        .filter(_ -> !isInPlace(aggregate, input) && areStatesSmall(aggregate, input, partialRows))
        .map(phases -> {
          Located sent = kept.apply(firstPhase(phases, input));
          double rows = Math.min(estimate.rows(), sent.estimate().rows());
          return secondPhase(phases, sent, estimate.withRows(rows), List.of());
        });
  }

  /** Returns nothing unless two phases are possible and pay. */
  Optional<TwoPhases> twoPhases(Aggregate aggregate, Located input) {
    double partialRows = cardinality.groups(aggregate, input.estimate(), tasks);
    boolean pays = !aggregate.isPlain() || !leaveMostRows(aggregate.groups(), input, tasks);
    return TwoPhases.of(aggregate)
        .filter(_ -> pays && areStatesSmall(aggregate, input, partialRows));
  }

  Located firstPhase(TwoPhases phases, Located input) {
    Relation partial = phases.partial(input.relation());
    List<Expression> groups = phases.aggregate().groups();
    Estimate carried =
        cardinality
            .aggregate(groups, partial.types().size() - groups.size(), input.estimate())
            .withRows(
                groups.isEmpty()
                    ? tasks
                    : cardinality.groups(phases.aggregate(), input.estimate(), tasks));
    return new Located(partial, new Distribution.Random(), carried);
  }

  /**
   * @param estimate of the finished groups
   */
  Located secondPhase(TwoPhases phases, Located partial, Estimate estimate, List<Integer> advised) {
    Optional<List<Expression>> keys = exchanges.advisedKeys(partial, advised);
    if (phases.keyCount() == 0 || (keys.isEmpty() && suitOneTask(partial.estimate()))) {
      Located all =
          phases.keyCount() == 0 ? exchanges.gatherTotals(partial) : exchanges.gather(partial);
      return new Located(phases.combined(all.relation()), new Distribution.Single(), estimate);
    }
    Located together =
        exchanges.hash(
            partial, keys.orElse(Columns.all(partial.types().subList(0, phases.keyCount()))));
    Distribution distribution =
        phases.aggregate().isPlain() ? together.distribution() : new Distribution.Random();
    return new Located(phases.combined(together.relation()), distribution, estimate);
  }

  boolean suitOneTask(Estimate partial) {
    return partial.rows() < GATHER_ROWS_MAX && cost.holds(partial);
  }

  /** Describes a grouping to the join directly below it. Few groups need no shuffle to speak of. */
  GroupsAbove above(Aggregate aggregate, Relation.Join join, Located left, Located right) {
    Estimate joined = cardinality.join(join, left.estimate(), right.estimate());
    Estimate partial =
        cardinality.inEachTask(
            Cardinality.counted(aggregate.groups(), joined),
            aggregate.aggregates().size(),
            joined,
            tasks);
    boolean shuffles =
        aggregate.isPlain() && !exchanges.hasUnboundedRows() && partial.rows() >= GATHER_ROWS_MAX;
    Estimate sent = TwoPhases.of(aggregate).isPresent() ? partial : partial.withRows(joined.rows());
    return new GroupsAbove(
        groupColumns(aggregate),
        shuffles ? cost.hash(sent) : 0,
        IgnoredPadding.holdsFor(aggregate, join));
  }

  /** Returns whether each group has all its rows in one task. */
  static boolean isInPlace(Aggregate aggregate, Located input) {
    return !input.isPartitioned()
        || (aggregate.isPlain()
            && !aggregate.groups().isEmpty()
            && input.distribution().isTogether(groupColumns(aggregate)));
  }

  /** Returns whether these groups are so many that all tasks get about as many rows. */
  boolean dividesEvenly(List<Expression> groups, Located input) {
    List<Expression> counted = Cardinality.counted(groups, input.estimate());
    return cost.dividesEvenly(cardinality.aggregate(counted, 0, input.estimate()).rows());
  }

  /** Returns whether these groups are sure to be few, and may not divide the rows evenly. */
  boolean areFew(List<Expression> groups, Located input) {
    return !dividesEvenly(groups, input)
        && CostModel.isSmall(cardinality.aggregate(groups, 0, input.estimate()));
  }

  /**
   * Returns whether grouping in each task would leave most of many rows. Keys with an unknown
   * number of values are taken to have few: it costs less to group in vain than to shuffle in vain.
   */
  private boolean leaveMostRows(List<Expression> groups, Located input, int inTasks) {
    Estimate rows = input.estimate();
    double left =
        cardinality.inEachTask(Cardinality.counted(groups, rows), 0, rows, inTasks).rows();
    return left >= PARTIAL_ROWS_MIN && left >= PARTIAL_SHARE_MAX * rows.rows();
  }

  /**
   * Returns whether one of these keys alone tells most of many rows apart. A sample does not show
   * that for a combination of keys, which may depend on each other.
   */
  boolean hasNearlyUniqueKey(List<Expression> keys, Located input) {
    return keys.stream().anyMatch(key -> leaveMostRows(List.of(key), input, 1));
  }

  /** Returns whether a grouping set has many groups, by the keys whose values are counted. */
  boolean hasManyGroups(Aggregate aggregate, Located input) {
    Estimate rows = input.estimate();
    return aggregate.groupingSets().stream()
        .map(set -> Cardinality.counted(set.stream().map(aggregate.groups()::get).toList(), rows))
        .anyMatch(keys -> cardinality.aggregate(keys, 0, rows).rows() >= MANY_GROUPS_MIN);
  }

  /** Returns whether it pays to form the groups in each task ahead of a shuffle. */
  boolean reduces(Aggregate aggregate, Located input) {
    Estimate rows = input.estimate();
    return CostModel.isReduced(rows, rows.withRows(cardinality.groups(aggregate, rows, tasks)));
  }

  /**
   * Returns whether quantiles should be found by counting their values. That is quicker if values
   * repeat often. It is the only way if memory has run out, and further tasks would get no groups.
   *
   * @param values groups {@code rows} by the groups and the values
   */
  boolean paysToCount(Aggregate quantiles, Located input, Aggregate values, Located rows) {
    Estimate all = input.estimate();
    if (cost.taskMemoryBytes() == 0
        && (!quantiles.isPlain()
            || cardinality.aggregate(Cardinality.counted(quantiles.groups(), all), 0, all).rows()
                < tasks)) {
      return true;
    }
    return exchanges.knowsValues()
        && CostModel.paysToCount(
            all.rows() * values.groupingSets().size(),
            cardinality.groups(values, rows.estimate(), 1));
  }

  /** The sketches of many small groups are larger than their rows. */
  private static boolean areStatesSmall(Aggregate aggregate, Located input, double partialRows) {
    return aggregate.groups().isEmpty()
        || partialRows
                * aggregate.aggregates().stream().mapToInt(AggregateSplit::sketchValues).sum()
            <= input.estimate().rows();
  }

  /** All rows of a group go to one task. */
  private Located rawRows(
      Aggregate aggregate, Located input, Estimate estimate, List<Integer> advised) {
    boolean plain = aggregate.isPlain();
    if (!plain || aggregate.groups().isEmpty() || !Determinism.areStable(aggregate.groups())) {
      Located rows = withoutDuplicates(aggregate, input);
      return inPlace(aggregateOver(aggregate, rows), exchanges.gather(rows), estimate);
    }
    List<Integer> arguments = List.copyOf(Columns.read(aggregate.aggregates()));
    if (!aggregate.groups().stream().allMatch(Column.class::isInstance)
        && aggregate.groups().size() + arguments.size() <= input.width()) {
      return withKeysAhead(aggregate, arguments, input, estimate, advised);
    }
    List<Integer> advisedInputs =
        LaterKeys.indexes(advised.stream().map(aggregate.groups()::get).toList());
    Optional<List<Expression>> fewer = exchanges.advisedKeys(input, advisedInputs);
    if (fewer.isPresent()) {
      return inPlace(aggregate, exchanges.together(input, fewer.get()), estimate);
    }
    Located together = exchanges.together(input, aggregate.groups());
    Located result = inPlace(aggregate, together, estimate);
    // The keys are the groups whatever expressions they are.
    return new Located(
        result.relation(), Distribution.hashOfAll(aggregate.groups().size()), result.estimate());
  }

  /**
   * Sends the groups' values in place of the columns that they are made of. They are computed once
   * instead of three times, and are often much shorter.
   */
  private Located withKeysAhead(
      Aggregate aggregate,
      List<Integer> arguments,
      Located input,
      Estimate estimate,
      List<Integer> advised) {
    int groups = aggregate.groups().size();
    List<Expression> sent = new ArrayList<>(aggregate.groups());
    arguments.forEach(column -> sent.add(new Column(column, input.types().get(column))));
    var rows =
        new Located(
            new Relation.Project(input.relation(), sent),
            new Distribution.Random(),
            cardinality.project(sent, input.estimate()));
    List<Expression> keys = Columns.all(rows.types().subList(0, groups));
    var overKeys =
        new Aggregate(
            rows.relation(),
            keys,
            aggregate.groupingSets(),
            aggregate.aggregates().stream()
                .map(call ->
                    Columns.remap(
                        call, column -> groups + Collections.binarySearch(arguments, column)))
                .toList(),
            aggregate.groupingFunctions(),
            aggregate.types());
    return inPlace(
        overKeys,
        exchanges.together(rows, exchanges.advisedKeys(rows, advised).orElse(keys)),
        estimate);
  }

  /**
   * Lets each task remove its duplicate rows. All aggregates must be DISTINCT over the same
   * arguments.
   */
  private Located withoutDuplicates(Aggregate aggregate, Located input) {
    return distinctArguments(aggregate)
        .map(arguments -> {
          Relation projected = new Relation.Project(input.relation(), arguments);
          return new Located(
              new Relation.Distinct(projected, List.of(), List.of()),
              new Distribution.Random(),
              cardinality.project(arguments, input.estimate()));
        })
        .orElse(input);
  }

  /** The aggregate over what {@link #withoutDuplicates} left. */
  private static Aggregate aggregateOver(Aggregate aggregate, Located rows) {
    Optional<List<Expression>> arguments = distinctArguments(aggregate);
    if (arguments.isEmpty()) {
      return aggregate;
    }
    List<AggregateCall> calls =
        aggregate.aggregates().stream()
            .map(call ->
                new AggregateCall(
                    call.name(),
                    List.of(new Column(0, call.argumentTypes().getFirst())),
                    call.argumentTypes(),
                    true,
                    null,
                    List.of(),
                    false,
                    call.type()))
            .toList();
    return new Aggregate(
        rows.relation(),
        aggregate.groups(),
        aggregate.groupingSets(),
        calls,
        aggregate.groupingFunctions(),
        aggregate.types());
  }

  private static Optional<List<Expression>> distinctArguments(Aggregate aggregate) {
    Set<List<Expression>> arguments = new HashSet<>();
    for (AggregateCall call : aggregate.aggregates()) {
      if (!call.distinct()
          || call.filter() != null
          || !call.order().isEmpty()
          || call.arguments().size() != 1
          || !Determinism.isStable(call.arguments().getFirst())) {
        return Optional.empty();
      }
      arguments.add(call.arguments());
    }
    return arguments.size() == 1 && aggregate.groups().isEmpty()
        ? Optional.of(arguments.iterator().next())
        : Optional.empty();
  }

  /** Each task groups the rows that it has. */
  static Located inPlace(Aggregate aggregate, Located input, Estimate estimate) {
    Relation relation =
        new Aggregate(
            input.relation(),
            aggregate.groups(),
            aggregate.groupingSets(),
            aggregate.aggregates(),
            aggregate.groupingFunctions(),
            aggregate.types());
    Distribution distribution = input.distribution().mapped(column -> groupsOf(aggregate, column));
    return new Located(relation, distribution, estimate);
  }

  private static Set<Integer> groupsOf(Aggregate aggregate, int column) {
    Set<Integer> groups = new TreeSet<>();
    for (int i = 0; i < aggregate.groups().size(); i++) {
      if (aggregate.groups().get(i) instanceof Column(int index, var _) && index == column) {
        groups.add(i);
      }
    }
    return groups;
  }

  private static Set<Integer> groupColumns(Aggregate aggregate) {
    return Set.copyOf(LaterKeys.indexes(aggregate.groups()));
  }

  /** Returns whether no two grouping sets have the same groups. */
  static boolean hasDifferentSets(Aggregate aggregate) {
    return aggregate.groupingSets().stream().map(Set::copyOf).distinct().count()
        == aggregate.groupingSets().size();
  }
}
