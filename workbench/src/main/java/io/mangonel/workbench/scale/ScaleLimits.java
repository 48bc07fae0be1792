package io.mangonel.workbench.scale;

/** Every bound of the scheduler's benchmark, and what it should reach. */
final class ScaleLimits {
  static final int TASKS_MAX = 5_000_000;
  static final int EXECUTORS_MAX = 5_000;
  static final int SLOTS_MAX = 1_000;
  static final int SHUFFLE_MAX = 2_048;
  static final int JOBS_MAX = 1_000_000;

  /** A day. */
  static final int TIME_LIMIT_S_MAX = 86_400;

  /** Small jobs that have been submitted and have not ended. */
  static final int OPEN_JOBS = 1_000;

  /** Jobs that run at once: none waits in line. */
  static final int RUNNING_JOBS = 10_000;

  /** Executors with a port of their own, and all their threads, in this process. */
  static final int SERVED_EXECUTORS = 10;

  static final int SERVED_SLOTS = 40;

  /** Of the DuckDB of each of them, which has nothing to do. */
  static final long SERVED_MEMORY_BYTES = 64 << 20;

  static final long REGISTRATION_MS = 30_000;

  /** Tasks of a job, and jobs at once, over gRPC. */
  static final int SERVED_TASKS = 1_000;

  static final int SERVED_JOBS = 50;

  /**
   * So often are they run before: gRPC's code is compiled by then, as in a server of some minutes.
   */
  static final int SERVED_WARM_UPS = 10;

  /** So often are they measured after that. */
  static final int SERVED_ROUNDS = 5;

  static final double ROCKSDB_TRANSITIONS_PER_S = 50_000;
  static final double ETCD_TRANSITIONS_PER_S = 10_000;
  static final double ALL_TO_ALL_MS = 1_000;
  static final double TAKEOVER_MS = 1_000;

  /** Of the cost per task in the largest job to that in the smallest. */
  static final double FLAT_RATIO = 2;

  private ScaleLimits() {}
}
