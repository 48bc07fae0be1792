package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A join whose smaller side is divided by one of the groups above it, while each task scans all of
 * the larger side. Neither that side nor the joined rows are shuffled, and no row is in two hash
 * tables.
 *
 * @param key by which the smaller side is divided, or none if it stays where it is
 */
record JoinByGroups(Join join, Located left, Located right, List<Expression> key) {
  /** The most frequent group may add this much to an even share of the rows. */
  private static final double UNEVEN_SHARE_MAX = 0.25;

  /** Returns nothing unless the grouping then needs no shuffle. */
  static Optional<JoinByGroups> of(
      Join join, Located left, Located right, GroupsAbove groups, Exchanges exchanges, int tasks) {
    var inPlace = new JoinByGroups(join, left, right, List.of());
    if (groups.shuffleNs() == 0
        || !inPlace.isAllowed()
        || !inPlace.buildsFromSmaller()
        || !exchanges.mayBeScannedByAll(inPlace.larger())) {
      return Optional.empty();
    }
    if (groups.savedNs(inPlace.distribution()) > 0) {
      return Optional.of(inPlace);
    }
    Located smaller = inPlace.smaller();
    return IntStream.range(0, smaller.width())
        .boxed()
        .sorted(Comparator.comparingDouble(smaller.estimate()::distinct).reversed())
        .flatMap(column -> exchanges.advisedKeys(smaller, List.of(column)).stream())
        .map(key -> new JoinByGroups(join, left, right, key))
        .filter(way -> groups.savedNs(way.distribution()) > 0)
        .findFirst()
        .filter(way ->
            hottestShare(way.key.getFirst(), smaller, exchanges) * tasks <= UNEVEN_SHARE_MAX);
  }

  private static double hottestShare(Expression key, Located rows, Exchanges exchanges) {
    return SkewedJoin.frequentShare(key, rows.relation(), 1, exchanges.tables());
  }

  private boolean dividesLeft() {
    return left.estimate().rows() < right.estimate().rows();
  }

  private Located smaller() {
    return dividesLeft() ? left : right;
  }

  private Located larger() {
    return dividesLeft() ? right : left;
  }

  private boolean isAllowed() {
    return !JoinDistribution.keys(join).isEmpty()
        && (join.joinType() == JoinType.INNER
            || join.joinType() == (dividesLeft() ? JoinType.LEFT : JoinType.RIGHT));
  }

  /** A task's DuckDB chooses by rows and their width, and only guesses what a filter keeps. */
  private boolean buildsFromSmaller() {
    Estimate all = larger().estimate();
    Estimate guessed =
        larger().relation().isWholeTable()
            ? all
            : all.withRows(all.rows() * SelectiveBroadcast.GUESSED_SHARE);
    return CostModel.isReduced(guessed, smaller().estimate())
        && CostModel.heldBytes(smaller().estimate()) < CostModel.heldBytes(guessed);
  }

  /** Returns where the joined rows are. */
  Distribution distribution() {
    Distribution divided =
        key.isEmpty()
            ? smaller().distribution()
            : Distribution.by(new PartitionFunction.HashOfKeys(), key);
    return dividesLeft()
        ? JoinedRows.distribution(join, divided, new Distribution.Broadcast())
        : JoinedRows.distribution(join, new Distribution.Broadcast(), divided);
  }

  double costNs(Exchanges exchanges, CostModel cost) {
    JoinCondition first = JoinDistribution.keys(join).getFirst();
    double hottest =
        hottestShare(dividesLeft() ? first.right() : first.left(), larger(), exchanges);
    return cost.build(left.estimate(), right.estimate())
        + cost.spillBroadcast(smaller().estimate(), larger().estimate())
        + cost.waitForHotKey(larger().estimate(), hottest)
        + exchanges.scanByAllCost(larger())
        + (key.isEmpty() ? 0 : exchanges.togetherCost(smaller()));
  }

  /** Brings a side to the tasks of the join. */
  Located placed(Exchanges exchanges, boolean isLeft) {
    if (isLeft != dividesLeft()) {
      return exchanges.inEachTask(larger());
    }
    return key.isEmpty() ? smaller() : exchanges.together(smaller(), key);
  }
}
