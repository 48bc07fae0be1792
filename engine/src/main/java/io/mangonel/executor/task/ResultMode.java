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

  private enum Mode {
    HELD,
    OUTGROWN,
    STREAMED,
    HELD_FOR_ITS_ERROR
  }

  private Mode mode = Mode.HELD;
  private boolean filling;

  /** What the process held at the first look since {@link #fills}, or -1. */
  private long firstBytes = -1;

  synchronized boolean streams() {
    return mode == Mode.STREAMED;
  }

  /** Says whether the query is running. */
  synchronized void fills(boolean running) {
    filling = running;
    firstBytes = -1;
  }

  /** Returns by how much the process has grown beside a query that could stream, or else 0. */
  synchronized long growthBytes(long usedBytes) {
    if (!filling || !(mode == Mode.HELD || mode == Mode.OUTGROWN)) {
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
    Mode last = mode;
    mode =
        switch (last) {
          case OUTGROWN -> Mode.STREAMED;
          case STREAMED -> failure.message().contains(LOST_ERROR) ? Mode.HELD_FOR_ITS_ERROR : last;
          case HELD, HELD_FOR_ITS_ERROR -> last;
        };
    return mode != last;
  }
}
