package io.mangonel.planner.distribute;

import java.util.Set;

/**
 * What a join knows of the grouping of its rows, so that it can choose the way that is cheapest for
 * both.
 *
 * @param columns of the join that are groups
 * @param shuffleNs what the grouping saves if rows that agree in them are in one task
 * @param ignorePadding whether {@link IgnoredPadding} holds
 */
record GroupsAbove(Set<Integer> columns, double shuffleNs, boolean ignorePadding) {
  static final GroupsAbove NONE = new GroupsAbove(Set.of(), 0, false);

  double savedNs(Distribution joined) {
    return joined.isPartitioned() && joined.isTogether(columns) ? shuffleNs : 0;
  }
}
