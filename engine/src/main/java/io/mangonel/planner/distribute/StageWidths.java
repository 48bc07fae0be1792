package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import java.util.List;

/**
 * How many tasks the stages of a plan have. A stage whose rows are not divided has one anyway.
 *
 * @param usual the number for which the plan was cut
 * @param fewer by stage, or empty if all have the usual number
 */
record StageWidths(int usual, List<Width> fewer) {
  /**
   * @param partitions the tasks of the stages that read it by {@link EdgeKind#HASH}, if any do
   */
  record Width(int tasks, int partitions) {}

  StageWidths {
    fewer = List.copyOf(fewer);
  }

  static StageWidths all(int tasks) {
    return new StageWidths(tasks, List.of());
  }

  Width of(int stage) {
    return fewer.isEmpty() ? new Width(usual, usual) : fewer.get(stage);
  }
}
