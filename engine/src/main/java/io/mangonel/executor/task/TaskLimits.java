package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;

/** The limits of one attempt. Their defaults are the constants of the same names. */
public record TaskLimits(
    long timeoutMs,
    long publishMs,
    int partitionsInOneFileMax,
    int inlineBytesMax,
    int batchRows,
    long copiesBytesMax) {
  /** The longest that an attempt may run. */
  private static final long TIMEOUT_MS = 4 * 3_600_000L;

  /** Publishing that gets no further for so long is continued on another executor (rule T16). */
  private static final long PUBLISH_MS = 300_000;

  /**
   * A result up to this size travels in the task's status (rule D9). The parts of one answer share
   * {@link #INLINE_PARTS_BYTES_MAX}.
   */
  private static final int INLINE_BYTES_MAX = 64 << 10;

  /** The most rows in one Arrow batch of a result. */
  private static final int BATCH_ROWS = 16_384;

  /**
   * The nice value that is added for threads of long tasks. They get a tenth of a contended core.
   */
  static final int TASK_NICENESS = 10;

  /** The most bytes that all parts of an answer together may carry in their statuses. */
  private static final int INLINE_PARTS_BYTES_MAX = 256 << 10;

  /** The bound on cached copies of inputs. An executor sets it by the size of its disk. */
  private static final long COPIES_BYTES_MAX = 4L << 30;

  /** Work on files that is under way, or hangs. */
  static final int FILE_THREADS_MAX = 64;

  public static final TaskLimits DEFAULTS =
      new TaskLimits(
          TIMEOUT_MS,
          PUBLISH_MS,
          EngineSettings.PARTITIONS_IN_ONE_FILE_MAX,
          INLINE_BYTES_MAX,
          BATCH_ROWS,
          COPIES_BYTES_MAX);

  /** Returns the most bytes that one status may carry when the answer has this many parts. */
  int inlineBytesMax(int parts) {
    return Math.min(inlineBytesMax, INLINE_PARTS_BYTES_MAX / parts);
  }

  /** Returns a copy with another {@link #publishMs}. */
  public TaskLimits withPublishMs(long value) {
    return new TaskLimits(
        timeoutMs, value, partitionsInOneFileMax, inlineBytesMax, batchRows, copiesBytesMax);
  }

  /** Returns a copy with another {@link #copiesBytesMax}. */
  public TaskLimits withCopiesBytesMax(long value) {
    return new TaskLimits(
        timeoutMs, publishMs, partitionsInOneFileMax, inlineBytesMax, batchRows, value);
  }
}
