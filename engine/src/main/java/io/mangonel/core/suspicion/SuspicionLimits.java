package io.mangonel.core.suspicion;

/** The limits of suspicion, by which schedulers detect a dead peer before its lease ends. */
public final class SuspicionLimits {
  /** This many refused connections mean that nobody is there. */
  public static final int REFUSALS_MIN = 2;

  /** A witness reports that it saw nothing after this many attempts. */
  public static final int TRIES_MAX = 3;

  /** The least time between two attempts. */
  public static final long TRY_PAUSE_MS = 30;

  /** An unanswered attempt is repeated after this time. */
  public static final long TRY_LOST_MS = 5_000;

  /** Evidence holds for one moment, so the peer and the witnesses are asked again this often. */
  public static final long ASK_PAUSE_MS = 500;

  /** The most executors that are asked at once. */
  public static final int EXECUTOR_WITNESSES_MAX = 3;

  /** The most schedulers that are asked at once. */
  public static final int SCHEDULER_WITNESSES_MAX = 2;

  /** Incomplete evidence is dropped after this time, and the lease decides. */
  public static final long CASE_MS = 10_000;

  /** A key that is still there after this time is deleted again. */
  public static final long REMOVE_RETRY_MS = 1_000;

  /** A peer whose key was deleted is watched for this long. If it lives, the alarm was false. */
  public static final long WATCH_MS = 30_000;

  /** The time between two looks at such a peer. */
  public static final long WATCH_PAUSE_MS = 2_000;

  /** A false alarm switches suspicion off between two schedulers for this long (rule T2). */
  public static final long OFF_MS = 600_000;

  /** A peer's report of how many executors it reaches counts for this long. */
  public static final long REPORT_MS = 5_000;

  /**
   * A scheduler hands its jobs over when it has reached far fewer executors than its peers for this
   * long (rule T3).
   */
  public static final long USELESS_MS = 10_000;

  /**
   * The most earlier incarnations that a scheduler's key lists. The pauses of {@link Comeback}
   * allow no more within {@link #OFF_MS}.
   */
  public static final int NAMES_MAX = 32;

  private SuspicionLimits() {}
}
