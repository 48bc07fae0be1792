package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.split.Colocation;
import java.util.List;

/**
 * {@link EarlyAggregation} for a statement of one stage. DuckDB has such a rule, too, but it is off
 * in executors, and cannot be turned on for one connection.
 */
final class OneStageGroups {
  /** Fewer rows are grouped in less time than their samples take. */
  private static final double SCANNED_ROWS_MIN = 200_000;

  private final EarlyAggregation early;
  private final Distributor estimates;

  private OneStageGroups(DistributeRequest request) {
    var cost = new CostModel(1);
    var cardinality = new Cardinality(request.tables());
    var exchanges = new Exchanges(request, cost, false);
    this.early = new EarlyAggregation(exchanges, cardinality, cost);
    this.estimates =
        new Distributor(
            exchanges,
            cardinality,
            cost,
            request.in(JoinMode.BROADCAST),
            Colocation.none(),
            LaterKeys.none(),
            List.of());
  }

  /** Returns whether the statement groups a large join by texts, or pivots it. */
  static boolean arePossible(DistributeRequest request, ScanTimes scans) {
    return scans.largestRows() >= SCANNED_ROWS_MIN && hasCandidate(request.relation());
  }

  /** Returns the statement with sides of its joins grouped early, where that pays. */
  static Relation of(DistributeRequest request, ScanTimes scans) {
    return arePossible(request, scans)
        ? new OneStageGroups(request).rewritten(request.relation())
        : request.relation();
  }

  private static boolean hasCandidate(Relation relation) {
    return isCandidate(relation)
        || relation.inputs().stream().anyMatch(OneStageGroups::hasCandidate);
  }

  private static boolean isCandidate(Relation relation) {
    if (!(relation instanceof Aggregate aggregate)) {
      return false;
    }
    Aggregate direct = EarlyAggregation.withoutProjections(aggregate);
    return direct.input() instanceof Join join
        && EarlyAggregation.isCostly(direct)
        && EarlyAggregation.isSimple(direct, join);
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    if (!isCandidate(relation)) {
      return relation;
    }
    Aggregate direct = EarlyAggregation.withoutProjections((Aggregate) relation);
    Join join = (Join) direct.input();
    try {
      return early
          .inOneTask(direct, join, whole(join.left()), whole(join.right()))
          .<Relation>map(plan -> new Relation.Project(plan.combined(), plan.results()))
          .orElse(relation);
    } catch (Undistributable hasNoEstimate) {
      return relation;
    }
  }

  private Located whole(Relation side) {
    return new Located(side, new Distribution.Single(), estimates.distribute(side).estimate());
  }
}
