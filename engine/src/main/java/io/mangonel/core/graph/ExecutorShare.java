package io.mangonel.core.graph;

/**
 * The tasks that an executor takes first. A table is divided in the same way for every statement,
 * so a fixed share brings its parts back to where they are cached.
 *
 * @param rank the executor's place among all, from 0
 * @param slots of all executors together
 */
public record ExecutorShare(int rank, int executors, int slots) {
  public static final ExecutorShare ALL = new ExecutorShare(0, 1, 1);

  /** Returns whether it gets this task if the executors take turns. */
  boolean hasInTurn(int partition) {
    return partition % executors == rank;
  }

  /**
   * Returns whether it gets this task if each slot has a run of neighbouring tasks. Such a run
   * reads what one task would in a stage with a task for each slot.
   */
  boolean hasInRuns(int partition, int tasks) {
    return hasInTurn(partition * Math.min(slots, tasks) / tasks);
  }
}
