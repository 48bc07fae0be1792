package io.mangonel.core.owner;

import io.mangonel.core.graph.GraphLimits;
import io.mangonel.core.task.TaskOutput;

/**
 * The limits of the scheduler's core. The components are the limits that a setting or a test
 * changes; their defaults are the private constants of the same names.
 */
public record OwnerLimits(
    int unplannedClaimsMax,
    int runningJobsMax,
    int queuedJobsMax,
    int planChunkBytes,
    int snapshotEvery,
    long retentionMs,
    int endedBytesMax,
    int publishedBytesMax,
    long openHeapBytesMax,
    long endedHeapBytesMax,
    long shuffleHeapBytesMax) {
  // Time.

  /** The longest time between two ticks. */
  public static final long TICK_MS = 50;

  /**
   * A longer gap between ticks means that this process stood still, and shifts every deadline (rule
   * T11).
   */
  public static final long TICK_GAP_MS = 2_000;

  // Jobs.

  /** A submit is refused when this many jobs have not ended. */
  public static final int JOBS_MAX = 10_000;

  /** So it is when the statements and plans of those take this share of the heap. */
  private static final int OPEN_HEAP_DIVISOR = 4;

  /** A job of this size is taken all the same, so that large ones keep no look-up out. */
  public static final int SMALL_JOB_HEAP_BYTES = 16 << 10;

  /** Further planned jobs wait in line. Small jobs never wait. */
  private static final int RUNNING_JOBS_MAX = 1_000;

  /** So do wide jobs while the shuffles of the running ones may take this share of the heap. */
  private static final int SHUFFLE_HEAP_DIVISOR = 8;

  /** A submit is refused when this many jobs wait in line. */
  private static final int QUEUED_JOBS_MAX = 5_000;

  /** A job fails when one of its tasks has failed this often. */
  public static final int ATTEMPTS_MAX = 4;

  /** A job fails when one of its stages has been attempted this often. */
  public static final int STAGE_ATTEMPTS_MAX = 16;

  /** The one task of a light job may run this long before the job is divided (rule D17). */
  public static final long DIVIDE_AFTER_MS = 1_000;

  /** The most plans of one job (rules D13, D17, D18, D20). */
  public static final int PLANS_MAX = 4;

  /** A job fails when this many executors have died while running one task (rule T14). */
  public static final int EXECUTOR_DEATHS_MAX = 3;

  /** A job fails when no executor has had its engine version for this long. */
  public static final long EXECUTOR_WAIT_MS = 300_000;

  /** An ended job's result and details are kept for this long after its end or its last read. */
  private static final long RETENTION_MS = 600_000;

  /** When more ended jobs are kept, the oldest is forgotten early. */
  public static final int ENDED_JOBS_MAX = 5_000;

  /** So it is when their statements and logs are larger, after a tenth of its retention. */
  private static final int ENDED_BYTES_MAX = 32 << 20;

  /** Ended jobs beyond this share of the heap are unloaded, and read from the store (rule T15). */
  private static final int ENDED_HEAP_DIVISOR = 16;

  /** A job stays loaded this long after its end, and after the last of its tasks has stopped. */
  public static final long UNLOAD_AFTER_MS = 500;

  /** The heap that {@link #DEFAULTS} assumes. A server names its own. */
  private static final long HEAP_BYTES = 4L << 30;

  /** One message lists all files of a write for publishing, and no message exceeds 32 MiB. */
  private static final int PUBLISHED_BYTES_MAX = 31 << 20;

  // The store.

  /** The largest request. It has to fit into one commit. */
  public static final int REQUEST_BYTES_MAX = 512 << 10;

  /** Plans and snapshots are stored in pieces of this size. */
  private static final int PLAN_CHUNK_BYTES = 256 << 10;

  /** The largest transition. A larger status counts as a failure. */
  public static final int TRANSITION_BYTES_MAX = TaskOutput.STORED_BYTES_MAX;

  /** The number of log entries between two snapshots. */
  private static final int SNAPSHOT_EVERY = 64;

  /** The most store operations in one commit (rule D9). */
  public static final int COMMIT_OPERATIONS_MAX = 100;

  /** The largest commit (rule D9). */
  public static final int COMMIT_BYTES_MAX = 1 << 20;

  /** Nothing is launched while more changes and transitions are not durable. */
  public static final int UNCOMMITTED_CHANGES_MAX = 10_000;

  /** Nothing is launched while more bytes are not durable. */
  public static final int UNCOMMITTED_BYTES_MAX = 8 << 20;

  /** Nothing is launched while an older change is not durable. */
  public static final long UNCOMMITTED_AGE_MAX_MS = 5_000;

  /** Changes that nobody waits for gather for this long before they are committed. */
  public static final long PATIENT_COMMIT_MS = 50;

  /** A commit with an unknown outcome is sent again after this pause. */
  public static final long COMMIT_RETRY_MS = 100;

  // Executors.

  /** An executor gets no launches after this long without a heartbeat. */
  public static final long EXECUTOR_SILENT_MS = 3_000;

  /** An executor's tasks and outputs are given up after this long without a heartbeat. */
  public static final long EXECUTOR_LOST_MS = 15_000;

  /** A reservation, and a wait for one, expire after this time. */
  public static final long RESERVATION_TTL_MS = 3_000;

  /** A scheduler that is alone keeps a reservation that no task wants until it is this old. */
  static final long SPARE_MS = 1_000;

  /** An unanswered slot request, inventory request or announcement is repeated after this time. */
  public static final long ASK_MS = 1_000;

  /** An unanswered launch is sent again after this time. */
  public static final long LAUNCH_RETRY_MS = 500;

  /** A launch is given up when it has been sent this often. */
  public static final int LAUNCH_SENDS_MAX = 20;

  /** An attempt is lost when its executor's heartbeats have not shown it for this long. */
  public static final long MISSING_ATTEMPT_MS = 5_000;

  // Takeovers.

  /** A new owner waits this long for inventories (rule T5). */
  public static final long ADOPT_MS = 2_000;

  /** Jobs without an owner are looked for this often, even if no scheduler has died. */
  public static final long ORPHANS_EVERY_MS = 10_000;

  /** An unanswered search or claim is repeated after this time. */
  public static final long ORPHANS_LOST_MS = 30_000;

  /** Any scheduler may claim a job that its designated new owner has left for this long. */
  public static final long CLAIM_GRACE_MS = 2_000;

  /** The most jobs in one claim (rule T4). */
  public static final int CLAIM_JOBS_MAX = 50;

  /**
   * When this many owners never finished planning a job, the next one plans it in a separate
   * process first (rule T14).
   */
  public static final int UNSUSPECTED_CLAIMS_MAX = 2;

  /**
   * When this many owners never finished planning a job, the next one fails it, because planning it
   * may be what kills them (rule T14).
   */
  private static final int UNPLANNED_CLAIMS_MAX = 10;

  public static final OwnerLimits DEFAULTS =
      new OwnerLimits(
          UNPLANNED_CLAIMS_MAX,
          RUNNING_JOBS_MAX,
          QUEUED_JOBS_MAX,
          PLAN_CHUNK_BYTES,
          SNAPSHOT_EVERY,
          RETENTION_MS,
          ENDED_BYTES_MAX,
          PUBLISHED_BYTES_MAX,
          HEAP_BYTES / OPEN_HEAP_DIVISOR,
          HEAP_BYTES / ENDED_HEAP_DIVISOR,
          HEAP_BYTES / SHUFFLE_HEAP_DIVISOR);

  /**
   * A task that ran out of a resource waits this long for an executor that has not tried it. Those
   * may be busy for hours, so it is then retried where it failed.
   */
  static final long ELSEWHERE_MS = 300_000;

  /** Returns how often the parts of a job may fail. */
  GraphLimits graph() {
    return new GraphLimits(ATTEMPTS_MAX, STAGE_ATTEMPTS_MAX, EXECUTOR_DEATHS_MAX);
  }

  /** Returns a copy with another {@link #retentionMs}. */
  public OwnerLimits withRetentionMs(long value) {
    return with(
        runningJobsMax,
        queuedJobsMax,
        value,
        openHeapBytesMax,
        endedHeapBytesMax,
        shuffleHeapBytesMax);
  }

  /** Returns a copy with another {@link #runningJobsMax} and {@link #queuedJobsMax}. */
  public OwnerLimits withJobs(int running, int queued) {
    return with(
        running, queued, retentionMs, openHeapBytesMax, endedHeapBytesMax, shuffleHeapBytesMax);
  }

  /** Returns a copy with the shares of a heap of this size. */
  public OwnerLimits withHeapBytes(long heap) {
    return with(
        runningJobsMax,
        queuedJobsMax,
        retentionMs,
        heap / OPEN_HEAP_DIVISOR,
        heap / ENDED_HEAP_DIVISOR,
        heap / SHUFFLE_HEAP_DIVISOR);
  }

  private OwnerLimits with(
      int newRunningJobsMax,
      int newQueuedJobsMax,
      long newRetentionMs,
      long newOpenHeapBytesMax,
      long newEndedHeapBytesMax,
      long newShuffleHeapBytesMax) {
    return new OwnerLimits(
        unplannedClaimsMax,
        newRunningJobsMax,
        newQueuedJobsMax,
        planChunkBytes,
        snapshotEvery,
        newRetentionMs,
        endedBytesMax,
        publishedBytesMax,
        newOpenHeapBytesMax,
        newEndedHeapBytesMax,
        newShuffleHeapBytesMax);
  }
}
