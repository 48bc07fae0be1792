package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Relation;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/** What one cut has estimated of a statement's own operators, from which a rewrite can start. */
final class StatementEstimates {

  private final DistributeRequest request;
  private final IdentityHashMap<Relation, Located> estimates;

  StatementEstimates(DistributeRequest request, IdentityHashMap<Relation, Located> estimates) {
    this.request = request;
    this.estimates = estimates;
  }

  /**
   * Returns the statement with the {@link KeyFilters} that would drop most rows of a large side.
   */
  Optional<DistributeRequest> withKeyFilters() {
    return KeyFilters.in(request.relation(), this::dropsMostRows).map(request::of);
  }

  /** Returns the statement with its {@link AlignedJoins} first. */
  Optional<DistributeRequest> withAlignedJoins() {
    return AlignedJoins.in(
            request.relation(),
            rows -> Optional.ofNullable(estimates.get(rows)).map(Located::distribution))
        .map(request::of);
  }

  private boolean dropsMostRows(KeyFilters.Candidate sides) {
    Located small = estimates.get(sides.few());
    Located large = estimates.get(sides.many());
    if (small == null || large == null) {
      return false;
    }
    Estimate few = small.estimate();
    Estimate many = large.estimate();
    var cardinality = new Cardinality(request.tables());
    Estimate wanted = cardinality.project(List.of(sides.ofFew()), few);
    Estimate all = cardinality.project(List.of(sides.ofMany()), many);
    double scanned = request.largestRows(sides.many());
    return !all.columns().getFirst().atMost()
        && CostModel.mayPayToFilter(few, scanned, wanted.distinct(0) / all.distinct(0))
        && CostModel.mayPayToFilter(few, scanned, hottestShare(sides, (long) wanted.distinct(0)));
  }

  /** The wanted keys are often the most frequent ones, such as those of the best customers. */
  private double hottestShare(KeyFilters.Candidate sides, long keys) {
    return SkewedJoin.frequentShare(sides.ofMany(), sides.many(), keys, request.tables());
  }
}
