package io.mangonel.core.agent;

import io.mangonel.core.task.TaskStatus;

/**
 * The limits of the executor's core. The components are the limits that a setting or a test
 * changes; their defaults are the private constants of the same names.
 */
public record AgentLimits(
    int goneSchedulersMax,
    int outboxMax,
    int outboxWindow,
    long inventoryBytes,
    long drainMs,
    long drainReportMs,
    long sweepMs,
    long sweepGraceMs) {
  /** The longest time between two ticks. */
  public static final long TICK_MS = 50;

  /**
   * A longer gap between ticks means that this process stood still, and shifts every deadline (rule
   * T11).
   */
  public static final long TICK_GAP_MS = 2_000;

  /** The time between two heartbeats. */
  public static final long HEARTBEAT_MS = 500;

  /** A reservation that the executor makes by itself, a follow-up or an offer, lasts this long. */
  public static final long RESERVATION_TTL_MS = 3_000;

  /** The most schedulers that may wait for slots. */
  public static final int WAITS_MAX = 1_000;

  /** This many dead scheduler incarnations are remembered. */
  private static final int GONE_SCHEDULERS_MAX = 100;

  /** This many slot requests are remembered, so that a repetition gets the same answer. */
  public static final int REQUESTS_MAX = 1_000;

  /** Launches are refused while this many statuses are not acknowledged. */
  private static final int OUTBOX_MAX = 10_000;

  /** The most statuses in one message to a scheduler. */
  private static final int OUTBOX_WINDOW = 100;

  /** The most {@link TaskStatus#estimatedBytes} in one message. The wire takes four times that. */
  public static final long MESSAGE_BYTES_MAX = 8 << 20;

  /** The same for the statuses of an inventory (rule T5). */
  private static final long INVENTORY_BYTES = MESSAGE_BYTES_MAX;

  /** Launches are refused while the unacknowledged statuses hold this many inline bytes. */
  public static final long OUTBOX_BYTES_MAX = 64 << 20;

  /** An unacknowledged status is sent again after this time. */
  public static final long STATUS_RETRY_MS = 500;

  /** The epoch of a removed job is remembered for this long (rule T8). */
  public static final long JOB_MEMORY_MS = 600_000;

  /** The time between two searches for jobs to forget. */
  public static final long FORGET_MS = 10_000;

  /** Running tasks may go on for this long after the executor was asked to stop. */
  private static final long DRAIN_MS = 30_000;

  /** After the drain, the last statuses wait this long for their acknowledgement. */
  private static final long DRAIN_REPORT_MS = 2_000;

  /** The executor asks this often which of its jobs are still known (rule T13). */
  private static final long SWEEP_MS = 60_000;

  /** A job is dropped when it is still unknown after this time. */
  private static final long SWEEP_GRACE_MS = 300_000;

  /** The most jobs in one such question. */
  public static final int SWEEP_JOBS_MAX = 1_000;

  /** The least time between two searches for a scheduler that called before it was found. */
  public static final long LOOK_MS = 100;

  /** A job's only task leaves a record if it ran this long, even if it wrote no file. */
  static final long WORTH_A_RECORD_MS = 200;

  public static final AgentLimits DEFAULTS =
      new AgentLimits(
          GONE_SCHEDULERS_MAX,
          OUTBOX_MAX,
          OUTBOX_WINDOW,
          INVENTORY_BYTES,
          DRAIN_MS,
          DRAIN_REPORT_MS,
          SWEEP_MS,
          SWEEP_GRACE_MS);

  /** Returns a copy with another {@link #sweepMs} and {@link #sweepGraceMs}. */
  public AgentLimits withSweep(long everyMs, long graceMs) {
    return with(outboxMax, outboxWindow, inventoryBytes, drainMs, everyMs, graceMs);
  }

  /** Returns a copy with other limits on statuses. */
  public AgentLimits withStatuses(int inOutbox, int window, long bytesInInventory) {
    return with(inOutbox, window, bytesInInventory, drainMs, sweepMs, sweepGraceMs);
  }

  /** Returns a copy with another {@link #drainMs}. */
  public AgentLimits withDrainMs(long value) {
    return with(outboxMax, outboxWindow, inventoryBytes, value, sweepMs, sweepGraceMs);
  }

  private AgentLimits with(
      int newOutboxMax,
      int newOutboxWindow,
      long newInventoryBytes,
      long newDrainMs,
      long newSweepMs,
      long newSweepGraceMs) {
    return new AgentLimits(
        goneSchedulersMax,
        newOutboxMax,
        newOutboxWindow,
        newInventoryBytes,
        newDrainMs,
        drainReportMs,
        newSweepMs,
        newSweepGraceMs);
  }
}
