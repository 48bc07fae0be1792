package io.mangonel.core.space;

/** The thresholds and limits for a store that is filling up (rule D10). */
public final class SpaceLimits {
  /** From this share of the quota on, ended jobs are kept for a shorter time. */
  public static final int TRIM_PERCENT = 50;

  /** From this share of the quota on, new jobs are refused, so that accepted jobs can finish. */
  public static final int REFUSE_PERCENT = 75;

  /** While the store is that full, or takes nothing, it is trimmed again after this time. */
  public static final long TRIM_EVERY_MS = 10_000;

  /** The retention, in time and in number of jobs, is divided by this while history is trimmed. */
  public static final int RETENTION_DIVISOR = 10;

  /** The shuffles of one scheduler's running jobs may take this share of the quota (rule D9). */
  public static final int SHUFFLES_DIVISOR = 8;

  private SpaceLimits() {}
}
