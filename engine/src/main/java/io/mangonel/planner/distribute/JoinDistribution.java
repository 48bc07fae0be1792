package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Brings the two sides of a join together: by hash of the keys, or one side to every task. */
final class JoinDistribution {
  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final CostModel cost;
  private final JoinMode mode;

  JoinDistribution(Exchanges exchanges, Cardinality cardinality, CostModel cost, JoinMode mode) {
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.cost = cost;
    this.mode = mode;
  }

  /** The two sides where the join can be computed, and where its rows are then. */
  private record Sides(Located left, Located right, Placement placement) {}

  private enum Placement {
    AS_LEFT,
    AS_RIGHT,
    SINGLE,
    BROADCAST
  }

  /**
   * @param shuffled the sides that it divides by hash
   */
  private record Candidate(
      boolean hash, double costNs, List<Located> shuffled, Supplier<Sides> sides) {
    Candidate(boolean hash, double costNs, Supplier<Sides> sides) {
      this(hash, costNs, List.of(), sides);
    }
  }

  Located join(Join join, Located left, Located right) {
    if (join.joinType() == JoinType.POSITIONAL) {
      throw new Undistributable("positional join: it depends on the order of rows in files");
    }
    return switch (join.joinType()) {
      case SEMI, ANTI, MARK ->
          amongFewValues(join, left, right)
              .orElseGet(() -> place(join, left, searched(join, right)));
      case RIGHT_SEMI, RIGHT_ANTI -> place(join, searched(join, left), right);
      case INNER, LEFT, RIGHT, FULL, SINGLE, ASOF, ASOF_LEFT, POSITIONAL ->
          place(join, left, right);
    };
  }

  /**
   * Returns the side in which a join only looks for a partner. Before its rows leave their tasks,
   * each task removes its duplicates if there are many.
   */
  private Located searched(Join join, Located side) {
    Estimate distinct =
        cardinality.inEachTask(Columns.all(side.types()), 0, side.estimate(), cost.tasks());
    if (!(side.distribution() instanceof Distribution.Random)
        || !CostModel.isReduced(side.estimate(), distinct)
        || side.width() == 0
        || !side.types().stream().allMatch(Arithmetic::isExact)
        || !Determinism.isDeterministic(join)) {
      return side;
    }
    var once =
        new Located(
            new Relation.Distinct(side.relation(), List.of(), List.of()),
            side.distribution(),
            distinct);
    var _ = exchanges.effort(once);
    return once;
  }

  /** The join of sides that stay where they are: one is divided among tasks, the other in each. */
  Located inPlace(Join join, Located left, Located right) {
    return joined(
        join,
        new Sides(left, right, left.isPartitioned() ? Placement.AS_LEFT : Placement.AS_RIGHT));
  }

  /**
   * Gives every task the kept side of an outer join, so that the other side need not move. The rows
   * are right only under {@link IgnoredPadding}.
   *
   * @return nothing unless the kept side is small, or the smaller side of a join without keys
   */
  Optional<Located> paddedInEachTask(Join join, Located left, Located right) {
    boolean keepsLeft = join.joinType() == JoinType.LEFT;
    Located kept = keepsLeft ? left : right;
    Located other = keepsLeft ? right : left;
    boolean pays =
        keys(join).isEmpty()
            || (mode != JoinMode.HASH
                && other.distribution() instanceof Distribution.Random
                && !exchanges.unnests()
                && CostModel.isSmall(kept.estimate())
                && cost.holds(kept.estimate()));
    if (!pays
        || !other.isPartitioned()
        || exchanges.areFew(other)
        || !CostModel.isReduced(other.estimate(), kept.estimate())) {
      return Optional.empty();
    }
    Located all = exchanges.broadcast(kept);
    Located rows = keepsLeft ? inPlace(join, all, other) : inPlace(join, other, all);
    // The NULLs of padded rows are in every task, whatever the other side was divided by.
    return Optional.of(new Located(rows.relation(), new Distribution.Random(), rows.estimate()));
  }

  private Located joined(Join join, Sides sides) {
    Located left = sides.left();
    Located right = sides.right();
    Estimate estimate = cardinality.join(join, left.estimate(), right.estimate());
    Join relation =
        join.over(
            SelectiveBroadcast.left(join, left, right, estimate),
            SelectiveBroadcast.right(join, left, right, estimate));
    Join guarded = JoinGuard.guarded(relation, left.estimate(), right.estimate());
    Relation reduced =
        SemiJoinReduction.reduced(
            guarded, left.estimate(), right.estimate(), exchanges.newCommonId());
    return new Located(reduced, distribution(join, sides), estimate);
  }

  private Located place(Join join, Located left, Located right) {
    if (!left.isPartitioned() && !right.isPartitioned()) {
      if (left.distribution() instanceof Distribution.Broadcast
          && mayBroadcastRight(join.joinType())
          && isLarge(join, left, right)) {
        return place(join, exchanges.hashOfAll(left), right);
      }
      boolean everywhere =
          left.distribution() instanceof Distribution.Broadcast
              && right.distribution() instanceof Distribution.Broadcast;
      return joined(
          join,
          everywhere
              ? new Sides(left, right, Placement.BROADCAST)
              : new Sides(exchanges.gather(left), exchanges.gather(right), Placement.SINGLE));
    }
    List<Candidate> candidates = new ArrayList<>();
    addBroadcasts(join.joinType(), left, right, candidates);
    addHashes(keys(join), left, right, candidates);
    if (right.isPartitioned()) {
      InSubquery.of(join).ifPresent(in -> addWithWitnesses(in, left, right, candidates));
    }
    boolean preferHash = mode == JoinMode.HASH;
    if (mode != JoinMode.AUTO
        && candidates.stream().anyMatch(candidate -> candidate.hash() == preferHash)) {
      candidates.removeIf(candidate -> candidate.hash() != preferHash);
    }
    candidates.add(
        new Candidate(
            false,
            gatherCost(join, left, right),
            () -> new Sides(exchanges.gather(left), exchanges.gather(right), Placement.SINGLE)));
    Candidate best = cheapest(candidates, Candidate::costNs);
    Optional<SkewedJoin> skew =
        best.shuffled().stream().allMatch(exchanges::areFew)
            ? Optional.empty()
            : SkewedJoin.of(join, left, right, exchanges.tables(), cost.tasks());
    return joined(
        join,
        skew.map(hot -> withHotKeys(hot, candidates, left, right)).orElse(best).sides().get());
  }

  private static Candidate cheapest(List<Candidate> all, ToDoubleFunction<Candidate> costNs) {
    return Collections.min(all, Comparator.comparingDouble(costNs));
  }

  /** Chooses again with the time that a hot key costs, and with spreading it as one more way. */
  private Candidate withHotKeys(
      SkewedJoin skew, List<Candidate> usual, Located left, Located right) {
    Located skewed = skew.leftIsSkewed() ? left : right;
    double waitNs = cost.waitForHotKey(skewed.estimate(), skew.hottestShare());
    var spread =
        new Candidate(
            true,
            bothByHashNs(left, right) + CostModel.spread(left.estimate(), right.estimate()),
            () ->
                new Sides(
                    skew.divided(exchanges, left, true),
                    skew.divided(exchanges, right, false),
                    Placement.AS_LEFT));
    return cheapest(
        Stream.concat(usual.stream(), Stream.of(spread)).toList(),
        each -> each.costNs() + (each.shuffled().contains(skewed) ? waitNs : 0));
  }

  private double bothByHashNs(Located left, Located right) {
    return dividedNs(left, right) + cost.hash(left.estimate()) + cost.hash(right.estimate());
  }

  /** The join itself, once each task has its part of both sides. */
  private double dividedNs(Located left, Located right) {
    return cost.build(left.estimate(), right.estimate())
        + cost.spillDivided(left.estimate(), right.estimate());
  }

  /** A join of few rows in one task spares the stages that would divide them by hash. */
  private double gatherCost(Join join, Located left, Located right) {
    if (!exchanges.areFew(left)
        || !exchanges.areFew(right)
        || keys(join).isEmpty()
        || !CostModel.isSmall(cardinality.join(join, left.estimate(), right.estimate()))) {
      return cost.gather(left.estimate(), right.estimate());
    }
    return cost.build(left.estimate(), right.estimate())
        + Stream.of(left, right)
            .filter(Located::isPartitioned)
            .mapToDouble(side -> cost.gatherFew(side.estimate()))
            .sum();
  }

  private boolean isLarge(Join join, Located left, Located right) {
    double rows = cardinality.join(join, left.estimate(), right.estimate()).rows();
    return cost.tasks() > 1
        && CostModel.operator(join, List.of(left.estimate().rows(), right.estimate().rows()), rows)
            > CostModel.ONE_STAGE_BELOW_MS * 1e6;
  }

  private void addBroadcasts(
      JoinType type, Located left, Located right, List<Candidate> candidates) {
    if (mayBroadcastRight(type) && left.isPartitioned()) {
      candidates.add(
          new Candidate(
              false,
              exchanges.broadcastCost(right)
                  + cost.spillBroadcast(left.estimate(), right.estimate()),
              () -> new Sides(left, exchanges.broadcast(right), Placement.AS_LEFT)));
    }
    if (mayBroadcastLeft(type) && right.isPartitioned()) {
      candidates.add(
          new Candidate(
              false,
              exchanges.broadcastCost(left)
                  + cost.spillBroadcast(right.estimate(), left.estimate()),
              () -> new Sides(exchanges.broadcast(left), right, Placement.AS_RIGHT)));
    }
  }

  private void addHashes(
      List<JoinCondition> keys, Located left, Located right, List<Candidate> candidates) {
    if (keys.isEmpty()) {
      return;
    }
    List<Expression> leftKeys = keys.stream().map(JoinCondition::left).toList();
    List<Expression> rightKeys = keys.stream().map(JoinCondition::right).toList();
    double build = dividedNs(left, right);
    Optional<Alignment> leftAligned = aligned(left.distribution(), leftKeys);
    Optional<Alignment> rightAligned = aligned(right.distribution(), rightKeys);
    if (leftAligned.isPresent() && leftAligned.equals(rightAligned)) {
      candidates.add(new Candidate(true, build, () -> new Sides(left, right, Placement.AS_LEFT)));
    }
    leftAligned.ifPresent(
        as ->
            candidates.add(
                new Candidate(
                    true,
                    build + cost.hash(right.estimate()),
                    List.of(right),
                    () ->
                        new Sides(
                            left, as.align(exchanges, right, rightKeys), Placement.AS_LEFT))));
    rightAligned.ifPresent(
        as ->
            candidates.add(
                new Candidate(
                    true,
                    build + cost.hash(left.estimate()),
                    List.of(left),
                    () ->
                        new Sides(as.align(exchanges, left, leftKeys), right, Placement.AS_LEFT))));
    candidates.add(
        new Candidate(
            true,
            bothByHashNs(left, right),
            List.of(left, right),
            () ->
                new Sides(
                    exchanges.hash(left, leftKeys),
                    exchanges.hash(right, rightKeys),
                    Placement.AS_LEFT)));
  }

  /** Adds the ways that spare each task a hash table of the whole subquery. */
  private void addWithWitnesses(
      InSubquery in, Located left, Located right, List<Candidate> candidates) {
    double witnessesNs = cost.findWitnesses(right.estimate());
    // DuckDB builds from the subquery even if that is the larger side.
    double largerNs =
        cost.build(right.estimate(), right.estimate())
            - cost.build(left.estimate(), right.estimate());
    double hotNs =
        exchanges.areFew(left) || exchanges.areFew(right)
            ? 0
            : cost.waitForHotKey(
                left.estimate(),
                SkewedJoin.frequentShare(in.key().left(), left.relation(), 1, exchanges.tables()));
    List<Candidate> divided = new ArrayList<>();
    addHashes(List.of(in.key()), left, right, divided);
    for (Candidate way : divided) {
      candidates.add(
          new Candidate(
              true,
              way.costNs() + witnessesNs + largerNs + (way.shuffled().contains(left) ? hotNs : 0),
              () -> {
                Sides sides = way.sides().get();
                return new Sides(
                    sides.left(),
                    in.withWitnesses(sides.right(), exchanges, cost.tasks()),
                    sides.placement());
              }));
    }
  }

  /**
   * Joins in one task if the left side of an {@link InSubquery} rules out most values of the other.
   */
  private Optional<Located> amongFewValues(Join join, Located left, Located right) {
    Estimate partners = right.estimate().withRows(left.estimate().rows() * cost.tasks());
    return InSubquery.of(join)
        .filter(_ -> mode != JoinMode.HASH && right.isPartitioned() && exchanges.knowsValues())
        .filter(_ -> cost.paysToFindPartners(left.estimate(), right.estimate(), partners))
        .map(
            in -> {
              Located few = exchanges.broadcast(left);
              Located found = exchanges.gather(in.reducedTo(few, right, partners));
              return joined(join, new Sides(exchanges.gather(few), found, Placement.SINGLE));
            });
  }

  /**
   * The conditions whose values decide the task. None for a NULL-aware MARK join: one NULL on the
   * right changes every answer.
   */
  static List<JoinCondition> keys(Join join) {
    if (join.joinType() == JoinType.MARK && join.correlated() < join.conditions().size()) {
      return List.of();
    }
    return join.conditions().stream().filter(JoinDistribution::isKey).toList();
  }

  static boolean isKey(JoinCondition condition) {
    return (condition.operator() == ComparisonOperator.EQUAL
            || condition.operator() == ComparisonOperator.NOT_DISTINCT)
        && condition.left().type().equals(condition.right().type())
        && Determinism.isStable(condition.left())
        && Determinism.isStable(condition.right());
  }

  /**
   * The distribution that one side of a join already has.
   *
   * @param order which of the join's keys are the function's arguments
   */
  private record Alignment(PartitionFunction function, List<Integer> order) {
    /** Distributes the other side in the same way. Its keys must have the same types. */
    Located align(Exchanges exchanges, Located side, List<Expression> keys) {
      return exchanges.partition(side, function, order.stream().map(keys::get).toList());
    }
  }

  private static Optional<Alignment> aligned(Distribution distribution, List<Expression> keys) {
    if (!(distribution instanceof Distribution.Hash(var function, var arguments))) {
      return Optional.empty();
    }
    List<Integer> order = new ArrayList<>();
    for (Set<Integer> columns : arguments) {
      int found = -1;
      for (int i = 0; i < keys.size() && found < 0; i++) {
        if (keys.get(i) instanceof Column(int index, var _) && columns.contains(index)) {
          found = i;
        }
      }
      if (found < 0) {
        return Optional.empty();
      }
      order.add(found);
    }
    return Optional.of(new Alignment(function, order));
  }

  static boolean mayBroadcastRight(JoinType type) {
    return switch (type) {
      case INNER, LEFT, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT -> true;
      case RIGHT, FULL, RIGHT_SEMI, RIGHT_ANTI, POSITIONAL -> false;
    };
  }

  static boolean mayBroadcastLeft(JoinType type) {
    return switch (type) {
      case INNER, RIGHT, RIGHT_SEMI, RIGHT_ANTI -> true;
      case LEFT, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT, FULL, POSITIONAL -> false;
    };
  }

  private static Distribution distribution(Join join, Sides sides) {
    int leftWidth = sides.left().width();
    Distribution ofRight =
        sides
            .right()
            .distribution()
            .mapped(column -> Set.of(rightOffset(join, leftWidth) + column));
    Distribution kept =
        switch (sides.placement()) {
          case SINGLE -> new Distribution.Single();
          case BROADCAST -> new Distribution.Broadcast();
          case AS_RIGHT -> ofRight;
          case AS_LEFT ->
              switch (join.joinType()) {
                case INNER, LEFT, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT ->
                    sides.left().distribution();
                case RIGHT, RIGHT_SEMI, RIGHT_ANTI -> ofRight;
                case FULL, POSITIONAL -> new Distribution.Random();
              };
        };
    return join.joinType() == JoinType.INNER
        ? kept.mapped(column -> equalColumns(join, leftWidth, column))
        : kept;
  }

  private static int rightOffset(Join join, int leftWidth) {
    return switch (join.joinType()) {
      case RIGHT_SEMI, RIGHT_ANTI -> 0;
      case INNER, LEFT, RIGHT, FULL, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT, POSITIONAL ->
          leftWidth;
    };
  }

  /** After {@code a = b}, rows that are distributed by a are also distributed by b. */
  private static Set<Integer> equalColumns(Join join, int leftWidth, int column) {
    Set<Integer> equal = new TreeSet<>(Set.of(column));
    for (JoinCondition condition : keys(join)) {
      if (condition.left() instanceof Column(int left, var _)
          && condition.right() instanceof Column(int right, var _)
          && (left == column || leftWidth + right == column)) {
        equal.addAll(List.of(left, leftWidth + right));
      }
    }
    return equal;
  }
}
