package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.CostModel;
import java.util.stream.Stream;

/**
 * The estimated times of a plan in stages.
 *
 * @param scansNs the CPU time to read files and the outputs of stages
 * @param operatorsNs the CPU time of all other operators
 * @param elapsedNs the time from the first task to the last, with one stage at a time
 */
record PlanTime(double scansNs, double operatorsNs, double elapsedNs) {
  static PlanTime of(CostModel cost, Exchanges exchanges, Located answer) {
    double scansNs = 0;
    double operatorsNs = 0;
    double elapsedNs =
        exchanges.drafts().stream()
            .filter(draft -> draft.kind() == EdgeKind.HASH)
            .mapToDouble(draft -> cost.elapsedByHash(draft.rows().estimate()))
            .sum();
    for (Located rows :
        Stream.concat(exchanges.drafts().stream().map(StageDraft::rows), Stream.of(answer))
            .toList()) {
      StageWork.Effort effort = exchanges.effort(rows);
      scansNs += effort.scansNs();
      operatorsNs += effort.operatorsNs();
      double dividedNs = effort.ns() - effort.repeatedNs();
      elapsedNs +=
          effort.repeatedNs() + cost.elapsed(dividedNs, rows.estimate(), rows.isPartitioned());
    }
    return new PlanTime(scansNs, operatorsNs, elapsedNs);
  }

  /** Returns how much quicker the plan is than one stage. */
  double savedNs(double oneStageBelowMs) {
    return CostModel.alone(scansNs + operatorsNs, oneStageBelowMs) - elapsedNs;
  }

  /** Returns whether the plan, which has one more join, needs clearly less CPU than another. */
  boolean worksClearlyLess(PlanTime usual) {
    return CostModel.paysForOneMoreJoin(
        scansNs + operatorsNs, usual.scansNs + usual.operatorsNs, 0);
  }

  /** Returns whether the plan is quicker than one stage, for a statement with cheap scans. */
  boolean isWorthStages(double oneStageBelowMs, boolean longTexts) {
    return CostModel.isWorthStages(scansNs, operatorsNs, elapsedNs, oneStageBelowMs, longTexts);
  }
}
