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

  /** The two sides where the join can be computed. */
  private record Sides(Located left, Located right) {}

  /**
   * @param shuffled the sides that it divides by hash
   * @param expected where it leaves the joined rows, as far as that counts for its price
   */
  private record Candidate(
      boolean hash,
      double costNs,
      List<Located> shuffled,
      Distribution expected,
      Supplier<Sides> sides) {
    Candidate(boolean hash, double costNs, Supplier<Sides> sides) {
      this(hash, costNs, List.of(), new Distribution.Random(), sides);
    }

    Candidate below(GroupsAbove groups) {
      return new Candidate(hash, costNs - groups.savedNs(expected), shuffled, expected, sides);
    }
  }

  Located join(Join join, Located left, Located right) {
    return join(join, left, right, GroupsAbove.NONE);
  }

  Located join(Join join, Located left, Located right, GroupsAbove groups) {
    if (join.joinType() == JoinType.POSITIONAL) {
      throw new Undistributable("positional join: it depends on the order of rows in files");
    }
    return switch (join.joinType()) {
      case SEMI, ANTI, MARK ->
          amongFewValues(join, left, right)
              .orElseGet(() -> place(join, left, searched(join, right), groups));
      case RIGHT_SEMI, RIGHT_ANTI -> place(join, searched(join, left), right, groups);
      case INNER, LEFT, RIGHT, FULL, SINGLE, ASOF, ASOF_LEFT, POSITIONAL ->
          place(join, left, right, groups);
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
    return joined(join, new Sides(left, right));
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
    return new Located(
        reduced,
        JoinedRows.distribution(join, left.distribution(), right.distribution()),
        estimate);
  }

  private Located place(Join join, Located left, Located right, GroupsAbove groups) {
    if (!left.isPartitioned() && !right.isPartitioned()) {
      if (left.distribution() instanceof Distribution.Broadcast
          && mayBroadcastRight(join.joinType())
          && isLarge(join, left, right)) {
        return place(join, exchanges.hashOfAll(left), right, groups);
      }
      boolean everywhere =
          left.distribution() instanceof Distribution.Broadcast
              && right.distribution() instanceof Distribution.Broadcast;
      return joined(
          join,
          everywhere
              ? new Sides(left, right)
              : new Sides(exchanges.gather(left), exchanges.gather(right)));
    }
    List<Candidate> candidates = new ArrayList<>();
    addBroadcasts(join, left, right, groups, candidates);
    addHashes(join, keys(join), left, right, candidates);
    if (mode == JoinMode.AUTO) {
      JoinByGroups.of(join, left, right, groups, exchanges, cost.tasks())
          .ifPresent(way -> candidates.add(byGroups(way)));
    }
    if (right.isPartitioned()) {
      InSubquery.of(join).ifPresent(in -> addWithWitnesses(join, in, left, right, candidates));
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
            () -> new Sides(exchanges.gather(left), exchanges.gather(right))));
    candidates.replaceAll(candidate -> candidate.below(groups));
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
                    skew.divided(exchanges, left, true), skew.divided(exchanges, right, false)));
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
      Join join, Located left, Located right, GroupsAbove groups, List<Candidate> candidates) {
    var whole = new Distribution.Broadcast();
    if (left.isPartitioned()
        && (mayBroadcastRight(join.joinType()) || mayPadInEachTask(join, right, left, groups))) {
      candidates.add(
          new Candidate(
              false,
              exchanges.broadcastCost(right)
                  + cost.spillBroadcast(left.estimate(), right.estimate()),
              List.of(),
              JoinedRows.distribution(join, left.distribution(), whole),
              () -> new Sides(left, exchanges.broadcast(right))));
    }
    if (right.isPartitioned()
        && (mayBroadcastLeft(join.joinType()) || mayPadInEachTask(join, left, right, groups))) {
      candidates.add(
          new Candidate(
              false,
              exchanges.broadcastCost(left)
                  + cost.spillBroadcast(right.estimate(), left.estimate()),
              List.of(),
              JoinedRows.distribution(join, whole, right.distribution()),
              () -> new Sides(exchanges.broadcast(left), right)));
    }
  }

  /**
   * Returns whether every task may get the kept side of an outer join. Each then forms all groups,
   * so that side must be small, or the smaller side of a join without keys.
   */
  private boolean mayPadInEachTask(Join join, Located kept, Located other, GroupsAbove groups) {
    return groups.ignorePadding()
        && !exchanges.areFew(other)
        && CostModel.isReduced(other.estimate(), kept.estimate())
        && (keys(join).isEmpty()
            || (!exchanges.hasUnboundedRows()
                && CostModel.isSmall(kept.estimate())
                && cost.holds(kept.estimate())));
  }

  private Candidate byGroups(JoinByGroups way) {
    return new Candidate(
        false,
        way.costNs(exchanges, cost),
        List.of(),
        way.distribution(),
        () -> new Sides(way.placed(exchanges, true), way.placed(exchanges, false)));
  }

  private void addHashes(
      Join join,
      List<JoinCondition> keys,
      Located left,
      Located right,
      List<Candidate> candidates) {
    if (keys.isEmpty()) {
      return;
    }
    List<Expression> leftKeys = keys.stream().map(JoinCondition::left).toList();
    List<Expression> rightKeys = keys.stream().map(JoinCondition::right).toList();
    double build = dividedNs(left, right);
    Optional<Alignment> leftAligned = aligned(left.distribution(), leftKeys);
    Optional<Alignment> rightAligned = aligned(right.distribution(), rightKeys);
    if (leftAligned.isPresent() && leftAligned.equals(rightAligned)) {
      candidates.add(
          new Candidate(
              true,
              build,
              List.of(),
              JoinedRows.distribution(join, left.distribution(), right.distribution()),
              () -> new Sides(left, right)));
    }
    leftAligned.ifPresent(as ->
        candidates.add(
            new Candidate(
                true,
                build + cost.hash(right.estimate()),
                List.of(right),
                JoinedRows.distribution(join, left.distribution(), as.of(rightKeys)),
                () -> new Sides(left, as.align(exchanges, right, rightKeys)))));
    rightAligned.ifPresent(as ->
        candidates.add(
            new Candidate(
                true,
                build + cost.hash(left.estimate()),
                List.of(left),
                JoinedRows.distribution(join, as.of(leftKeys), right.distribution()),
                () -> new Sides(as.align(exchanges, left, leftKeys), right))));
    var hash = new PartitionFunction.HashOfKeys();
    candidates.add(
        new Candidate(
            true,
            bothByHashNs(left, right),
            List.of(left, right),
            JoinedRows.distribution(
                join, Distribution.by(hash, leftKeys), Distribution.by(hash, rightKeys)),
            () ->
                join.joinType() == JoinType.FULL
                    ? new Sides(
                        exchanges.together(left, leftKeys), exchanges.together(right, rightKeys))
                    : new Sides(exchanges.hash(left, leftKeys), exchanges.hash(right, rightKeys))));
  }

  /** Adds the ways that spare each task a hash table of the whole subquery. */
  private void addWithWitnesses(
      Join join, InSubquery in, Located left, Located right, List<Candidate> candidates) {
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
    addHashes(join, List.of(in.key()), left, right, divided);
    for (Candidate way : divided) {
      candidates.add(
          new Candidate(
              true,
              way.costNs() + witnessesNs + largerNs + (way.shuffled().contains(left) ? hotNs : 0),
              () -> {
                Sides sides = way.sides().get();
                return new Sides(
                    sides.left(), in.withWitnesses(sides.right(), exchanges, cost.tasks()));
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
        .map(in -> {
          Located few = exchanges.broadcast(left);
          Located found = exchanges.gather(in.reducedTo(few, right, partners));
          return joined(join, new Sides(exchanges.gather(few), found));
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
    Distribution of(List<Expression> keys) {
      return Distribution.by(function, order.stream().map(keys::get).toList());
    }

    /** Distributes the other side in the same way. Its keys must have the same types. */
    Located align(Exchanges exchanges, Located side, List<Expression> keys) {
      return exchanges.partition(side, function, order.stream().map(keys::get).toList());
    }
  }

  /** Returns whether each task has the partners of its rows, with the sides divided like this. */
  static boolean areAligned(Join join, Distribution left, Distribution right) {
    List<JoinCondition> keys = keys(join);
    Optional<Alignment> ofLeft = aligned(left, keys.stream().map(JoinCondition::left).toList());
    return ofLeft.isPresent()
        && ofLeft.equals(aligned(right, keys.stream().map(JoinCondition::right).toList()));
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
}
