package io.mangonel.planner.distribute;

import com.google.common.base.Suppliers;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.FirstGroups;
import io.mangonel.planner.split.RangeSplit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Decides for each operator, from the scans upwards, which tasks have its rows and which exchanges
 * it needs.
 */
final class Distributor {
  /**
   * With more rows than this the rounds are the work, and DuckDB does them better over the files
   * themselves.
   */
  private static final double RECURSION_INPUT_ROWS_MAX = 1_000_000;

  /** A recursion without a table mostly makes a calendar. */
  private static final double RECURSION_ROWS_MIN = 1_000;

  private final DistributeRequest request;
  private final Exchanges exchanges;
  private final Colocation colocation;
  private final LaterKeys later;
  private final Cardinality cardinality;
  private final JoinDistribution joins;
  private final AggregateDistribution aggregates;
  private final EarlyAggregation early;
  private final LimitDistribution limits;
  private final WindowDistribution windows;
  private final RangedWindows ranges;
  private final SortDistribution sorts;
  private final Supplier<Predicate<Relation.Window>> unordered;
  private final SetDistribution sets;
  private final int tasks;
  private final CommonRows commons;

  private final IdentityHashMap<Relation.Join, StreamedScans.Passage> passages =
      new IdentityHashMap<>();
  private final IdentityHashMap<Relation, Located> estimates = new IdentityHashMap<>();
  private final List<Located> sidesInEachTask = new ArrayList<>();

  /** Operators that were distributed ahead of their turn, to decide about those above them. */
  private final IdentityHashMap<Relation, Located> ahead = new IdentityHashMap<>();

  /**
   * @param streamed joins of which one side must stay where it is
   */
  Distributor(
      Exchanges exchanges,
      Cardinality cardinality,
      CostModel cost,
      DistributeRequest request,
      Colocation colocation,
      LaterKeys later,
      List<StreamedScans.Passage> streamed) {
    streamed.forEach(passage -> passages.put(passage.join(), passage));
    this.request = request;
    this.exchanges = exchanges;
    this.colocation = colocation;
    this.later = later;
    this.cardinality = cardinality;
    this.joins = new JoinDistribution(exchanges, cardinality, cost, request.joinMode());
    this.aggregates = new AggregateDistribution(exchanges, cardinality, cost);
    this.early = new EarlyAggregation(exchanges, cardinality, cost);
    this.limits = new LimitDistribution(exchanges, cost);
    this.ranges = new RangedWindows(request, exchanges, cost);
    this.sorts = new SortDistribution(request, exchanges, cost);
    this.unordered = Suppliers.memoize(() -> UnusedSorts.unorderedWindows(request.relation()));
    this.windows =
        new WindowDistribution(this, exchanges, cardinality, later, joins, aggregates, ranges);
    this.tasks = cost.tasks();
    this.sets = new SetDistribution(exchanges, cardinality, aggregates, tasks);
    this.commons = new CommonRows(this, exchanges, cardinality, aggregates, tasks);
  }

  /** Distributes a whole statement, whose last sort may leave its rows in several tasks. */
  Located statement(Relation asked) {
    Optional<ShownWindow> shown = ShownWindow.of(asked).filter(this::divideAhead);
    Relation relation = shown.map(ShownWindow::statement).orElse(asked);
    Located rows =
        switch (relation.unprojected()) {
          case Relation.Sort sort when shown.filter(ShownWindow::byNumber).isPresent() ->
              sorts.withinTasks(sort, distribute(sort.input()));
          case Relation.Sort sort -> sorts.sort(sort, distribute(sort.input()));
          case Relation.Common common -> {
            commons.define(common);
            yield statement(common.input());
          }
          case Relation other -> distribute(other);
        };
    return projected(relation, noted(rows));
  }

  /**
   * Divides a window by ranges if that pays, which it does not if one task then sorts all rows
   * again.
   */
  private boolean divideAhead(ShownWindow shown) {
    Relation.Window window = shown.window();
    Located input = distribute(window.input());
    boolean few = limits.areFewer(shown.needed(), input);
    Optional<Located> divided =
        ranges
            .division(window.calls(), input, !few && shown.byNumber())
            .filter(_ -> few || (shown.needed() == Long.MAX_VALUE && sorts.mayStayApart(input)))
            .map(division -> ranges.divided(division, input));
    ahead.put(divided.isPresent() ? window : window.input(), divided.orElse(input));
    return divided.isPresent();
  }

  private Located window(Relation.Window window, Located input) {
    return windows.window(window, input, unordered.get().test(window));
  }

  Located distribute(Relation relation) {
    Located rows = ahead.remove(relation);
    rows = noted(rows == null ? locate(relation) : rows);
    estimates.put(relation, rows);
    return rows;
  }

  /** Returns what was estimated of the request's statement, once that is distributed. */
  StatementEstimates estimates(DistributeRequest request) {
    return new StatementEstimates(request, estimates);
  }

  Located noted(Located rows) {
    var _ = exchanges.effort(rows);
    return rows;
  }

  private Located locate(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> new Located(scan, distribution(scan), cardinality.scan(scan));
      case Relation.Values values ->
          new Located(
              values,
              new Distribution.Single(),
              Cardinality.unknown(values.rows().size(), values.types().size()));
      case Relation.Series series ->
          new Located(
              series,
              new Distribution.Single(),
              new Estimate(series.rows(), List.of(new ColumnStatistics(series.rows(), 8))));
      case Relation.Filter filter -> filter(filter, inputOf(filter));
      case Relation.Project project -> project(project, distribute(project.input()));
      case Relation.Aggregate aggregate ->
          extremes(aggregate).orElseGet(() -> aggregate(aggregate, (_, _) -> Optional.empty()));
      case Relation.Join join ->
          join(join, distribute(join.left()), distribute(join.right()), GroupsAbove.NONE);
      case Relation.Sort sort -> limits.sort(sort, OptionalLong.empty(), distribute(sort.input()));
      case Relation.TopN top -> limits.topN(top, inputOf(top));
      case Relation.Limit limit -> limit(limit);
      case Relation.Distinct distinct -> distinct(distinct, distribute(distinct.input()));
      case Relation.Window window -> window(window, distribute(window.input()));
      case Relation.Unnest unnest -> unnest(unnest, distribute(unnest.input()));
      case Relation.SetOperation operation ->
          sets.setOperation(
              operation,
              operation.inputs().stream().map(this::distribute).toList(),
              later.advisedFor(operation));
      case Relation.Recursive query -> recursive(query);
      case Relation.Sample sample -> limits.sample(sample.draw(), distribute(sample.input()));
      case Relation.Common common -> {
        commons.define(common);
        yield distribute(common.input());
      }
      case Relation.CommonReference reference -> commons.read(reference);
      case Relation.Input input ->
          throw new IllegalStateException("input of a stage in a statement: " + input.name());
    };
  }

  private Optional<Located> extremes(Relation.Aggregate aggregate) {
    return ExtremesFirst.of(aggregate, request)
        .map(form ->
            exchanges.alone(
                form.rows().apply(exchanges::newCommonId),
                Cardinality.unknown(1, aggregate.types().size()),
                form.ns()));
  }

  /**
   * @param instead may group a distributed input in another way. It is given the aggregate, or one
   *     with the same groups
   */
  private Located aggregate(
      Relation.Aggregate aggregate,
      BiFunction<Relation.Aggregate, Located, Optional<Located>> instead) {
    List<Integer> advised = later.advisedFor(aggregate);
    UnaryOperator<Located> grouped =
        input ->
            instead.apply(aggregate, input).orElseGet(() -> grouped(aggregate, input, advised));
    Relation.Aggregate direct = EarlyAggregation.withoutProjections(aggregate);
    if (!(direct.input() instanceof Relation.Join join)) {
      return commons
          .grouped(aggregate, advised)
          .orElseGet(() -> grouped.apply(distribute(aggregate.input())));
    }
    Located left = distribute(join.left());
    Located right = distribute(join.right());
    Optional<EarlyAggregation.Rewritten> rewritten = early.of(direct, join, left, right);
    if (rewritten.isPresent()) {
      EarlyAggregation.Rewritten plan = rewritten.get();
      Located joined = noted(joins.join(plan.join(), noted(plan.left()), noted(plan.right())));
      Located combined =
          instead
              .apply(plan.combined(), joined)
              .orElseGet(() -> aggregates.aggregate(plan.combined(), joined, advised));
      return project(new Relation.Project(plan.combined(), plan.results()), noted(combined));
    }
    Located joined = noted(join(join, left, right, aggregates.above(direct, join, left, right)));
    return grouped.apply(projected(aggregate.input(), joined));
  }

  Located grouped(Relation.Aggregate aggregate, Located input, List<Integer> advised) {
    if (AggregateDistribution.isInPlace(aggregate, input) || exchanges.areFew(input)) {
      return aggregates.aggregate(aggregate, input, advised);
    }
    Optional<DistinctAggregates> rewritten = DistinctAggregates.of(aggregate);
    Optional<SeparateAggregates> parts =
        SeparateAggregates.of(aggregate).filter(_ -> aggregates.areFew(aggregate.groups(), input));
    return rewritten
        .filter(twice -> parts.isEmpty() || !repeatsManyRows(twice, input))
        .flatMap(twice -> groupedTwice(aggregate, twice, input, advised))
        .or(() ->
            parts.or(() -> byPhases(aggregate, input)).map(each -> groupedSeparately(each, input)))
        .orElseGet(() -> aggregates.aggregate(aggregate, input, advised));
  }

  /**
   * Returns whether the grouping sets of several distinct arguments would hash and shuffle many
   * values with the columns of all arguments, where each could read just its own.
   */
  private boolean repeatsManyRows(DistinctAggregates twice, Located input) {
    return twice.values().groupingSets().size() > 1
        && exchanges.areScannedCheaply(input)
        && aggregates.hasManyGroups(twice.values(), project(twice.rows(), input));
  }

  private Optional<SeparateAggregates> byPhases(Relation.Aggregate aggregate, Located input) {
    return SeparateAggregates.byPhases(aggregate, input.estimate())
        .filter(_ ->
            exchanges.areScannedCheaply(input) && aggregates.areFew(aggregate.groups(), input));
  }

  private Located groupedSeparately(SeparateAggregates aggregate, Located input) {
    Located rows = exchanges.scanAgainOrShare(input);
    Located joined = groupedAlone(aggregate.parts().getFirst(), rows);
    for (Relation.Aggregate part : aggregate.parts().subList(1, aggregate.parts().size())) {
      Located both =
          joins.join(
              WindowTotals.join(joined.relation(), aggregate.groups(), part),
              joined,
              groupedAlone(part, rows));
      joined = noted(both.withRows(joined.estimate().rows()));
    }
    return project(new Relation.Project(joined.relation(), aggregate.results()), joined);
  }

  /** A scan loses the columns of the other parts, which would count in its estimates. */
  private Located groupedAlone(Relation.Aggregate part, Located all) {
    Relation.Aggregate narrow = SeparateAggregates.narrowed(part, all.relation());
    Located rows =
        exchanges.areScannedCheaply(all)
            ? distribute(ColumnPruning.prune(narrow.input()))
            : noted(project((Relation.Project) narrow.input(), all));
    return noted(grouped(narrow, rows, List.of()));
  }

  /** Returns nothing if the rows had better go to their groups' tasks as they are. */
  private Optional<Located> groupedTwice(
      Relation.Aggregate aggregate,
      DistinctAggregates twice,
      Located input,
      List<Integer> advised) {
    Located rows = noted(project(twice.rows(), input));
    // Rows that are divided by their distinct values need no shuffle at all.
    boolean byGroups =
        aggregate.isPlain()
            && !AggregateDistribution.isInPlace(twice.values(), rows)
            && aggregates.dividesEvenly(twice.totals().groups(), rows);
    if (twice.hasQuantiles()
        ? !aggregates.paysToCount(aggregate, input, twice.values(), rows)
        : (byGroups || twice.hasStates()) && !aggregates.reduces(twice.values(), rows)) {
      return Optional.empty();
    }
    // Values that are divided by their groups need no second shuffle.
    List<Integer> keys =
        byGroups && advised.isEmpty() ? twice.totals().groupingSets().getFirst() : advised;
    Located values = noted(aggregates.aggregate(twice.values(), rows, keys));
    if (twice.hasStates()) {
      values = noted(project(twice.carried(), values));
    }
    if (twice.hasQuantiles()) {
      values =
          noted(
              windows.partitioned(new Relation.Window(values.relation(), twice.counts()), values));
    }
    Located totals = noted(aggregates.aggregate(twice.totals(), values, advised));
    return Optional.of(project(twice.results(), totals));
  }

  /** Adds the projections at the top of a relation to the rows of what lies below them. */
  private Located projected(Relation relation, Located below) {
    return relation instanceof Relation.Project project
        ? noted(project(project, projected(project.input(), below)))
        : below;
  }

  private Located join(Relation.Join join, Located left, Located right, GroupsAbove groups) {
    StreamedScans.Passage passage = passages.get(join);
    if (passage == null) {
      return joins.join(join, left, right, groups);
    }
    Located other = exchanges.broadcast(passage.left() ? right : left);
    sidesInEachTask.add(other);
    return passage.left() ? joins.inPlace(join, left, other) : joins.inPlace(join, other, right);
  }

  /** The other sides of the streamed joins that were distributed. */
  List<Located> sidesInEachTask() {
    return List.copyOf(sidesInEachTask);
  }

  /** A scan is distributed by key ranges if its table is divided by them and it reads the key. */
  private Distribution distribution(Relation.Scan scan) {
    Optional<RangeSplit> split = colocation.of(scan.table());
    if (split.isEmpty()) {
      return new Distribution.Random();
    }
    Set<Integer> keys = new TreeSet<>();
    for (int i = 0; i < scan.columns().size(); i++) {
      if (split.get().column().equals(scan.columns().get(i))
          && split.get().type().equals(scan.types().get(i))) {
        keys.add(i);
      }
    }
    PartitionFunction ranges = new PartitionFunction.RangesOfKey(split.get().ranges());
    return keys.isEmpty()
        ? new Distribution.Random()
        : new Distribution.Hash(ranges, List.of(keys));
  }

  private Located inputOf(Relation.Filter filter) {
    Optional<FirstRanks> ranks = FirstRanks.of(filter);
    if (ranks.isEmpty()) {
      return distribute(filter.input());
    }
    Relation.Window window = ranks.get().window();
    Located rows = distribute(window.input());
    if (exchanges.movesMany(rows, window.calls().getFirst().partitionBy())) {
      rows = noted(ranks.get().thinned(rows, cardinality, tasks));
    }
    return projected(filter.input(), noted(window(window, rows)));
  }

  /**
   * Leaves out the groups that are not among a task's {@link FirstGroups}. A task holds all of its
   * groups for that, which may be why memory has run out.
   */
  private Located inputOf(Relation.TopN top) {
    FirstGroups first = FirstGroups.ofTop(top).orElse(null);
    if (first == null || request.hasRunOutOfMemory()) {
      return distribute(top.input());
    }
    if (top.input() instanceof Relation.Aggregate aggregate) {
      return noted(aggregate(aggregate, (groups, input) -> firstGroups(first, groups, input)));
    }
    var distinct = (Relation.Distinct) top.input();
    Located input = distribute(distinct.input());
    Located own = distinctInEachTask(input);
    return noted(
        input.distribution() instanceof Distribution.Random
                && limits.paysToCut(first, own.estimate())
            ? distinctTogether(limits.ofEachTask(first, own), List.of())
            : distinct(distinct, input));
  }

  private Optional<Located> firstGroups(
      FirstGroups first, Relation.Aggregate aggregate, Located input) {
    Estimate own = cardinality.inEachTask(aggregate.groups(), 0, input.estimate(), tasks);
    return limits.paysToCut(first, own)
        ? aggregates.someGroups(aggregate, input, partial -> limits.ofEachTask(first, partial))
        : Optional.empty();
  }

  private Located filter(Relation.Filter filter, Located input) {
    return new Located(
        new Relation.Filter(input.relation(), filter.conditions()),
        input.distribution(),
        cardinality.filter(filter, input.estimate()));
  }

  Located project(Relation.Project project, Located input) {
    List<Expression> expressions = project.expressions();
    Distribution distribution =
        input
            .distribution()
            .mapped(column -> {
              Set<Integer> positions = new TreeSet<>();
              for (int i = 0; i < expressions.size(); i++) {
                if (expressions.get(i) instanceof Column(int index, var _) && index == column) {
                  positions.add(i);
                }
              }
              return positions;
            });
    return new Located(
        new Relation.Project(input.relation(), expressions),
        distribution,
        cardinality.project(expressions, input.estimate()));
  }

  private Located limit(Relation.Limit limit) {
    Relation below = limit.input().unprojected();
    if (below instanceof Relation.Window window
        && WindowTotals.areOfAllRows(window)
        && window.input().source() instanceof Relation.Scan) {
      return projected(
          limit.input(),
          windows.page(
              window, distribute(window.input()), rows -> noted(limits.limit(limit, rows))));
    }
    Located rows =
        limit.needed().isPresent()
            ? firstRows(below, limit.needed().getAsLong())
            : distribute(below);
    return LimitDistribution.computesOnlyItsPage(limit)
        ? projected(limit.input(), noted(limits.limit(limit, noted(rows))))
        : limits.limit(limit, projected(limit.input(), noted(rows)));
  }

  /** Returns so many of an operator's first rows, or more. */
  private Located firstRows(Relation operator, long needed) {
    if (operator instanceof Relation.Sort sort) {
      return limits.sort(sort, OptionalLong.of(needed), distribute(sort.input()));
    }
    if (operator instanceof Relation.Window window) {
      return distribute(EarlyStops.overFirstRows(window, needed));
    }
    Optional<Relation> own =
        operator instanceof Relation.CommonReference reader
            ? commons.readOnlyBy(reader)
            : Optional.empty();
    if (own.isPresent()) {
      return distribute(new Relation.Limit(own.get(), Long.toString(needed), null));
    }
    return EarlyStops.withDuplicates(operator)
        .filter(_ -> !commons.hasBegun(operator))
        .filter(_ -> limits.areFewInAllTasks(needed, operator.types().size()))
        .map(rows -> limits.someDistinct(needed, distribute(rows)))
        .orElseGet(() -> distribute(operator));
  }

  private Located distinct(Relation.Distinct distinct, Located input) {
    List<Expression> keys = distinct.on().isEmpty() ? Columns.all(input.types()) : distinct.on();
    boolean nearlyUnique = aggregates.hasNearlyUniqueKey(keys, input);
    Located rows = placedDistinct(distinct, input, nearlyUnique);
    if (nearlyUnique) {
      return rows;
    }
    // The constants for short joins are fitted to set operations that count with all their rows.
    if (!(distinct.input() instanceof Relation.SetOperation)) {
      rows = rows.withRows(cardinality.aggregate(keys, 0, input.estimate()).rows());
    }
    cardinality.noteDistinct(rows.estimate());
    return rows;
  }

  private Located placedDistinct(Relation.Distinct distinct, Located input, boolean nearlyUnique) {
    if (!input.isPartitioned()) {
      return input.below(new Relation.Distinct(input.relation(), distinct.on(), distinct.order()));
    }
    if (distinct.on().isEmpty()) {
      return distinctRows(input, nearlyUnique, later.advisedFor(distinct));
    }
    Located together =
        Determinism.areStable(distinct.on())
            ? exchanges.together(firstInEachTask(distinct, input), distinct.on())
            : exchanges.gather(input);
    return together.below(
        new Relation.Distinct(together.relation(), distinct.on(), distinct.order()));
  }

  /** The first row of a key is also the first in its task. */
  private Located firstInEachTask(Relation.Distinct distinct, Located input) {
    Estimate rows = input.estimate();
    Estimate kept = rows.withRows(cardinality.inEachTask(distinct.on(), 0, rows, tasks).rows());
    if (!exchanges.movesMany(input, distinct.on())
        || !CostModel.isReduced(rows, kept)
        || !distinct.order().stream().allMatch(key -> Determinism.isStable(key.expression()))) {
      return input;
    }
    var first = new Relation.Distinct(input.relation(), distinct.on(), distinct.order());
    return noted(new Located(first, input.distribution(), kept));
  }

  /**
   * Each task removes its own duplicates, unless it has few. The rest meet in one task by the hash
   * of the row.
   */
  private Located distinctRows(Located input, boolean nearlyUnique, List<Integer> advised) {
    if (!input.isPartitioned() || input.distribution() instanceof Distribution.Hash) {
      return input.below(withoutDuplicates(input.relation()));
    }
    return distinctTogether(nearlyUnique ? input : distinctInEachTask(input), advised);
  }

  private Located distinctInEachTask(Located input) {
    Estimate own = cardinality.inEachTask(Columns.all(input.types()), 0, input.estimate(), tasks);
    return input.below(withoutDuplicates(input.relation())).withRows(own.rows());
  }

  private Located distinctTogether(Located once, List<Integer> advised) {
    Located together =
        exchanges.areFew(once)
            ? exchanges.gather(once)
            : exchanges.together(
                once, exchanges.advisedKeys(once, advised).orElse(Columns.all(once.types())));
    return together.below(withoutDuplicates(together.relation()));
  }

  static Relation withoutDuplicates(Relation relation) {
    return new Relation.Distinct(relation, List.of(), List.of());
  }

  private Located unnest(Relation.Unnest unnest, Located input) {
    return new Located(
        new Relation.Unnest(input.relation(), unnest.calls()),
        input.distribution(),
        input
            .estimate()
            .append(
                Collections.nCopies(
                    unnest.calls().size(), ColumnStatistics.upTo(input.estimate().rows()))));
  }

  /** One task does all rounds. */
  private Located recursive(Relation.Recursive query) {
    if (!query.inputs().stream().skip(1).allMatch(Determinism::isDeterministic)) {
      throw new Undistributable("recursive query over rows that may differ in each round");
    }
    List<Located> inputs = query.inputs().stream().map(this::distribute).toList();
    double rows = inputs.stream().mapToDouble(input -> input.estimate().rows()).sum();
    if (rows > RECURSION_INPUT_ROWS_MAX) {
      throw new Undistributable("recursive query over a large table");
    }
    return new Located(
        new Relation.Recursive(
            query.all(),
            query.step(),
            inputs.stream().map(input -> exchanges.gather(input).relation()).toList()),
        new Distribution.Single(),
        Cardinality.unknown(Math.max(RECURSION_ROWS_MIN, rows), query.types().size()));
  }
}
