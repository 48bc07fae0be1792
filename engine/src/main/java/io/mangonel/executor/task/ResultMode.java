package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskOutcome;

/**
 * How one attempt takes its result from DuckDB. The driver holds all rows outside DuckDB's limit
 * unless it streams them, but version 2.0.0.1 then loses every error ahead of the first rows. So a
 * result is held until it outgrows the memory, and is then made again as a stream. It is
 * thread-safe.
 */
final class ResultMode {
  /** What the driver says in place of an error that it has lost. */
  private static final String LOST_ERROR = "Invalid result set";

  /** A query that is held for its error may not meet that again, and outgrow the memory anew. */
  private static final int STREAMS_MAX = 2;

  private enum Mode {
    HELD,
    OUTGROWN,
    STREAMED
  }

  private Mode mode = Mode.HELD;
  private int streams;
  private boolean filling;

  /** What the process held at the first look since {@link #fills}, or -1. */
  private long firstBytes = -1;

  synchronized boolean streams() {
    return mode == Mode.STREAMED;
  }

  /** Returns whether the connection is as it was, and no cancel of its query is under way. */
  synchronized boolean leavesConnection() {
    return mode == Mode.HELD;
  }

  /** Says whether the query is running. */
  synchronized void fills(boolean running) {
    filling = running;
    firstBytes = -1;
  }

  /** Returns by how much the process has grown beside a query that could stream, or else 0. */
  synchronized long growthBytes(long usedBytes) {
    if (!filling || mode == Mode.STREAMED || streams == STREAMS_MAX) {
      return 0;
    }
    if (firstBytes < 0) {
      firstBytes = usedBytes;
    }
    return usedBytes - firstBytes;
  }

  /** Notes that the query is cancelled for its growth. */
  synchronized void outgrow() {
    if (mode == Mode.HELD) {
      mode = Mode.OUTGROWN;
    }
  }

  /** Returns whether a round has failed in a way for which another mode needs a further one. */
  synchronized boolean mustRepeat(TaskOutcome outcome) {
    if (!(outcome instanceof TaskOutcome.Failed(Failure failure))) {
      return false;
    }
    if (mode == Mode.OUTGROWN) {
      mode = Mode.STREAMED;
      streams++;
      return true;
    }
    if (mode == Mode.STREAMED && failure.message().contains(LOST_ERROR)) {
      mode = Mode.HELD;
      return true;
    }
    return false;
  }
}
