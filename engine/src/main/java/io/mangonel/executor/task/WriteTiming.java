package io.mangonel.executor.task;

import io.mangonel.planner.stage.PartitionedWrite;
import io.mangonel.planner.stage.RowHints;
import io.mangonel.planner.stage.StagePlan;
import java.sql.SQLException;

/**
 * Tells a task's connection when a COPY by partitions may begin to write: early to save memory, or
 * at the end if its threads could otherwise deadlock ({@link ThreadWaits}).
 *
 * @param exchangedRows those that the task reads of earlier stages
 */
record WriteTiming(
    DuckDbEngine.Session session, StagePlan plan, long exchangedRows, TaskStop stop) {
  /** Fewer rows are simply held, because asking for a plan would take longer than it saves. */
  private static final long EXPLAINED_ROWS_MIN = 200_000;

  /** A join always gets a sixteenth of the memory, but only of this much for each thread. */
  private static final long COUNTED_BYTES_PER_THREAD = 2L << 30;

  /** That allows for rows of a kilobyte. */
  private static final long MEMORY_BYTES_PER_BUILT_ROW = 16_000;

  void prepareShuffle(String copy, PartitionedWrite write, int columns) throws SQLException {
    // A stage with fewer tasks than partitions may have been planned to write early.
    boolean seemsSmall =
        plan.estimatedRows() / plan.tasks() < EXPLAINED_ROWS_MIN
            && plan.tasks() >= write.partitions();
    ThreadWaits waits = seemsSmall && session.threads() > 1 ? ThreadWaits.POSSIBLE : waits(copy);
    stop.execute(
        session.connection(),
        switch (waits) {
          case NONE -> write.early((double) session.memoryBytes() / session.threads(), columns);
          case UNLIKELY -> PartitionedWrite.AS_USUAL;
          case POSSIBLE -> PartitionedWrite.AT_THE_END;
        });
  }

  /** A user's files never begin early, which would make their row groups small. */
  void prepareFiles(String copy) throws SQLException {
    stop.execute(
        session.connection(),
        waits(copy) == ThreadWaits.POSSIBLE
            ? PartitionedWrite.AT_THE_END
            : PartitionedWrite.AS_USUAL);
  }

  private ThreadWaits waits(String copy) throws SQLException {
    long builtRowsMax =
        Math.min(session.memoryBytes(), session.threads() * COUNTED_BYTES_PER_THREAD)
            / MEMORY_BYTES_PER_BUILT_ROW;
    // DuckDB judges a list of files by the first, so a large table may seem small.
    boolean trusted = exchangedRows <= builtRowsMax && RowHints.reachAllFiles(plan);
    return ThreadWaits.of(session, copy, trusted ? builtRowsMax : 0, stop);
  }
}
