package io.mangonel.core.graph;

/**
 * How often something may fail before the job does.
 *
 * @param attemptsMax the number of failures of one task that fails the job
 * @param stageAttemptsMax the number of attempts of one stage that fails the job, if the last one
 *     would run the whole stage again
 * @param executorDeathsMax the number of executor deaths during one task that fails the job
 */
public record GraphLimits(int attemptsMax, int stageAttemptsMax, int executorDeathsMax) {
  /**
   * The most bytes that one transition spends on naming a restarted executor's outputs. Outputs
   * beyond that are computed again.
   */
  static final int KEPT_BYTES_MAX = 512 << 10;

  /** A task that has lost its output so often may be why its executors are evicted. */
  static final int RUNS_MAX = 64;
}
