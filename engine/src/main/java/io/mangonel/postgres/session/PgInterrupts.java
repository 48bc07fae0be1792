package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import org.jspecify.annotations.Nullable;

/** Lets other threads stop what a connection is waiting for. */
public final class PgInterrupts {
  private volatile boolean cancelled;
  private volatile boolean gone;
  private volatile @Nullable PgJob awaited;

  /** Forgets a cancel request that came while the connection was idle. */
  public void reset() {
    cancelled = false;
  }

  /** Acts on a cancel request. It may block for seconds. */
  public void cancel() {
    cancelled = true;
    PgJob job = awaited;
    if (job != null) {
      job.cancel();
    }
  }

  /** Acts on the end of the connection. */
  public void disconnect() {
    gone = true;
    PgJob job = awaited;
    if (job != null) {
      job.leave();
    }
  }

  void await(@Nullable PgJob job) {
    awaited = job;
    if (job != null && cancelled) {
      job.cancel();
    }
  }

  boolean isCancelled() {
    return cancelled;
  }

  boolean isCancelledOrGone() {
    return cancelled || gone;
  }

  void check() {
    checkConnected();
    if (cancelled) {
      throw PgException.cancelled();
    }
  }

  void checkConnected() {
    if (gone) {
      throw new PgException(SqlState.CONNECTION_FAILURE, "the client has left");
    }
  }
}
