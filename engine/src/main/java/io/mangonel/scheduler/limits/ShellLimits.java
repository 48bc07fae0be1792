package io.mangonel.scheduler.limits;

/**
 * Every bound of the scheduler's shell; those of its decisions are in {@code core.owner.Limits}.
 */
public final class ShellLimits {
  /** Items the event loop takes at once: one commit gathers what they change. */
  public static final int BATCH_ITEMS_MAX = 256;

  /** Items waiting for the loop; beyond, whoever brings one waits. */
  public static final int QUEUE_ITEMS_MAX = 20_000;

  /** Items waiting for the loop beyond which requests from outside are turned away. */
  public static final int QUEUE_ADMITTED_MAX = 10_000;

  /** How soon one that waits for a place in a full queue notices that the loop has ended. */
  public static final long CLOSED_CHECK_MS = 100;

  /** How long a question to the loop may take: it answers in well under a second. */
  public static final long ASK_DEADLINE_MS = 10_000;

  /** Plans of jobs that were taken over that are read before they are needed, at once. */
  public static final int PLANS_READ_AHEAD = 4;

  /** A longer idempotency key is stored as its hash. */
  public static final int KEY_BYTES_MAX = 2_048;

  /**
   * A key of up to this size is also looked for without its hash. Escaped, it fits a request to
   * etcd.
   */
  public static final int OLD_KEY_BYTES_MAX = 256 << 10;

  /** Statements planned at once: planning is CPU work on platform threads. */
  public static final int PLANNERS = Math.max(2, Runtime.getRuntime().availableProcessors());

  /** Statements waiting to be planned; beyond, a submit is turned away. */
  public static final int PLANNING_QUEUE_MAX = 1_000;

  /** Schedulers that went away with a statement unanswered; the next one does not trust it. */
  public static final int UNSUSPECTED_SENDS_MAX = 2;

  /** Statements that are planned in a process of their own at once; beyond, clients try again. */
  public static final int REHEARSALS_MAX = 2;

  /** Parameters of a prepared statement. */
  public static final int PARAMETERS_MAX = 1_000;

  /** How old the cluster's size may be by which a statement is planned: it costs a question. */
  public static final long CLUSTER_SIZE_MS = 200;

  /** Planning one statement, its wait included. It outlasts the retries at an object store. */
  public static final long PLANNING_DEADLINE_MS = 90_000;

  /** A shorter time limit fails the job instead, which then has an id and a record. */
  public static final long PLANNING_GRACE_MS = 2_000;

  /** A statement that is planned for longer no longer counts among {@link #PLANNERS}. */
  public static final long PLANNING_SLOW_MS = 500;

  /** From a submit to its durable creation. */
  public static final long ACCEPT_DEADLINE_MS = 10_000;

  /** A registration is answered when it is durable, or the executor asks again. */
  public static final long REGISTRATION_DEADLINE_MS = 2_500;

  /** Statuses are acknowledged when they are durable, or sent again. */
  public static final long STATUS_DEADLINE_MS = 5_000;

  /** How often a reader of a running job repeats its request for rows: the owner may change. */
  public static final long ROWS_ASK_MS = 2_000;

  /** How long a reader waits for rows that were lost with their executor. */
  public static final long LOST_ROWS_WAIT_MS = 120_000;

  /** How often such a reader looks whether another attempt has made the rows again. */
  public static final long ROWS_LOOK_MS = 200;

  /** Calls with launches under way to one executor; what comes meanwhile goes together after. */
  public static final int LAUNCH_CALLS_MAX = 2;

  /** And how much waits for that; what is beyond is launched again after a time without answer. */
  public static final int LAUNCHES_WAITING_MAX = 10_000;

  /** Ended jobs whose data one executor is to remove with the next call; it asks about the rest. */
  public static final int REMOVALS_WAITING_MAX = 100_000;

  /** Between two such calls. */
  public static final long REMOVAL_PAUSE_MS = 100;

  /** The most statuses that wait to be acknowledged to one executor. It repeats the rest. */
  public static final int ACKNOWLEDGEMENTS_WAITING_MAX = 10_000;

  /** The pause between two such calls. An executor repeats a status after ten times as long. */
  public static final long ACKNOWLEDGEMENT_PAUSE_MS = 50;

  /** A scheduler that stops gives its last acknowledgements this long to arrive. */
  public static final long LAST_ACKNOWLEDGEMENTS_MS = 500;

  /** A scheduler that stops waits this long for the claims that it has interrupted. */
  public static final long LAST_CLAIMS_MS = 5_000;

  /** How long a polling executor waits for work. */
  public static final long POLL_DEADLINE_MS = 1_000;

  /** Submits that wait for an executor hear of a registration; besides they look this often. */
  public static final long EXECUTOR_RECHECK_MS = 1_000;

  /** How long a call waits for a scheduler that is still reading its store. */
  public static final long START_DEADLINE_MS = 60_000;

  /** And for one that lost its key and comes back after a pause. */
  public static final long COMEBACK_WAIT_MS = 5_000;

  /** How long a cancel waits for the end of its job, before it answers that it was asked for. */
  public static final long CANCEL_DEADLINE_MS = 1_500;

  /** And then for the end of its tasks on the executors; looked at this often. */
  public static final long STOP_WAIT_MS = 1_500;

  public static final long STOP_LOOK_MS = 20;

  /** Renewals of the scheduler's lease. */
  public static final long KEEP_ALIVE_MS = 1_000;

  /**
   * The lease of one of several schedulers: when it dies without a word, its jobs stand still for
   * so long.
   */
  public static final long SHARED_LEASE_TTL_MS = 5_000;

  /** How long a scheduler that hands its jobs over stays there for it. */
  public static final long HANDOVER_MS = 200;

  /** In a warm-up: 5 make those that count no quicker than 2 do. */
  public static final int WARM_UP_TAKEOVERS = 2;

  /** A scheduler that starts on a very busy machine joins the others after that, warm or not. */
  public static final long WARM_UP_MS_MAX = 5_000;

  /** The list of schedulers and of wishes to cancel is read this often, watched or not. */
  public static final long MEMBERS_LIST_MS = 1_000;

  /** Before a connection to another scheduler that broke, or was not made, is tried again. */
  public static final long PEER_RECONNECT_MS = 500;

  /**
   * Claims of jobs under way at once, of some fifty jobs each (rule T4): the store syncs them
   * together.
   */
  public static final int CLAIMS_AT_ONCE = 8;

  /** How often other schedulers hear from this one. */
  public static final long PEER_NEWS_MS = 1_000;

  /** How long one whose key is gone is still heard: it may have said what it leaves behind. */
  public static final long PEER_LINGER_MS = 100;

  /** Jobs that a scheduler that ends names to others; they find more in the store. */
  public static final int LEFT_JOBS_MAX = 500;

  /** Schedulers whose address and key are remembered; beyond, only those present are. */
  public static final int KNOWN_SCHEDULERS_MAX = 1_000;

  /** How often a job of another scheduler that somebody here waits for is looked at. */
  public static final long FOREIGN_JOBS_MS = 500;

  /** One wait for the end of a job at its owner, while somebody here waits for it. */
  public static final long FOLLOW_MS = 10_000;

  /** After its owner could not be asked; perhaps it has another by then. */
  public static final long OWNER_RECHECK_MS = 200;

  /** Results read here and kept by another are told to it at least this often. */
  public static final long TOUCH_MAX_MS = 60_000;

  public static final long TOUCH_MIN_MS = 200;

  /** Jobs taken over that wait for their statement, and sessions of which that is known. */
  public static final int LOST_CLIENTS_MAX = 10_000;

  /** How long after its end a job waits for its statement: the data may have changed since. */
  public static final long LOST_CLIENT_MAX_MS = 300_000;

  /**
   * How long a statement that is sent again waits for its job to be taken over: the lease of its
   * owner, and the claim.
   */
  public static final long REATTACH_WAIT_MS = 10_000;

  public static final long REATTACH_EVERY_MS = 100;

  /** And how often it asks in vain who has just taken a job of that statement over. */
  public static final int REATTACH_SEARCHES_MAX = 5;

  /** EXPLAIN ANALYZE of a light job waits this long for the commit that has its attempt. */
  public static final long HISTORY_WAIT_MS = 1_000;

  /**
   * A client may name a job of another scheduler before the store has it, because a light read is
   * answered while its creation is committed (rule D12): so long is it looked for, this often.
   */
  public static final long UNSEEN_JOB_MS = 1_000;

  public static final long UNSEEN_JOB_EVERY_MS = 20;

  /**
   * One that is older by its id is not waited for: it is stored, or never will be. Clocks of
   * schedulers may differ by less.
   */
  public static final long UNSEEN_JOB_AGE_MS = 60_000;

  /** Jobs of other schedulers that somebody here waits for; beyond, the oldest are forgotten. */
  public static final int FOREIGN_JOBS_MAX = 1_000;

  /**
   * The store forgets old revisions this often; one scheduler asks it to. Two such times of them
   * are kept, 3 MB a second of them were measured with seven clients, and a quota may be 256 MiB.
   */
  public static final long COMPACT_MS = 10_000;

  /** How full a shared store is, is measured this often. */
  public static final long STORE_MEASURE_MS = 5_000;

  /** Jobs with more shuffle files than this are read from the store for display one at a time. */
  public static final long SHOWN_AT_ONCE_FILES_MAX = 4_096;

  /**
   * The lease of a scheduler that is alone on its store: nobody waits for its end, and the next one
   * removes its key. Long, so that a machine that slept finds its jobs.
   */
  public static final long LONE_LEASE_TTL_MS = 24L * 3_600_000;

  /** The loop and the committer each end a round within this time, or the lease is not renewed. */
  public static final long ROUND_MAX_MS = 30_000;

  /**
   * The same of one of several schedulers, for which others stand in. Above the time in which etcd
   * answers, or does not.
   */
  public static final long SHARED_ROUND_MAX_MS = 15_000;

  /** Ended jobs whose record is kept, each of completed and of failed ones. */
  public static final int HISTORY_JOBS_MAX = 1_000;

  /** And while the store has little space (rule D10). */
  public static final int HISTORY_JOBS_PRESSED_MAX = 100;

  /** Ended jobs whose plan is kept in memory. */
  public static final int ENDED_IN_MEMORY_MAX = 200;

  /** The heap for those plans, with their statements and rows. One over 10,000 files takes 3 MB. */
  public static final long ENDED_PLAN_BYTES_MAX = 32L << 20;

  /** The heap for the attempts of those jobs. A job of 5,000 tasks takes more than a megabyte. */
  public static final long ENDED_ATTEMPT_BYTES_MAX = 16L << 20;

  /**
   * A list has whole statements and errors of ended jobs, newest first, in this share of the heap.
   */
  public static final int LISTED_HEAP_DIVISOR = 16;

  /** Of older ones it has this many characters. */
  public static final int LISTED_CHARACTERS_MIN = 1_000;

  /** Between two sweeps of what is behind ended jobs. */
  public static final long SWEEP_MS = 20_000;

  /** And at least, when the retention is shorter than that. */
  public static final long SWEEP_MIN_MS = 1_000;

  /** Keys deleted by one transaction of a sweep; etcd's bound is 128 operations. */
  public static final int SWEEP_OPERATIONS_MAX = 100;

  /** What a session has set is kept this long after its last use. */
  public static final long SESSION_TTL_MS = 7L * 24 * 3_600_000;

  /** The time between two searches for sessions to delete, each of which reads them all. */
  public static final long SESSION_SWEEP_MS = 300_000;

  /** Sessions kept; the longest unused go first. */
  public static final int SESSIONS_MAX = 10_000;

  /** How long a scheduler that ends waits for its last commits. */
  public static final long SETTLE_MS = 1_000;

  /** For threads to end when a server closes. */
  public static final long CLOSE_GRACE_MS = 5_000;

  /** The copies of small outputs that are held for their readers. */
  public static final int SMALL_OUTPUTS_MAX = 10_000;

  /** The bytes of those copies. */
  public static final long SMALL_OUTPUTS_BYTES_MAX = 8L << 20;

  /** What is fetched ahead of the clients who read results may take this share of the heap. */
  public static final int READ_AHEAD_HEAP_DIVISOR = 4;

  /** The most files that are fetched for them. Each takes a call of its executor's connection. */
  public static final int READ_AHEAD_FILES_MAX = 512;

  /** Without room, the fetch of a client that has read nothing for so long gives way. */
  public static final long READ_AHEAD_PAUSE_MS = 100;

  /** That of a client who reads gives way after this time. */
  public static final long READ_AHEAD_TURN_MS = 2_000;

  /** The threads that look at paths for executors, and that a hung share can therefore keep. */
  public static final int PATH_LOOKS_MAX = 8;

  /** The wait for such a thread, and then for its answer. Both fit the deadline of the call. */
  public static final long PATH_LOOK_MS = 1_400;

  private ShellLimits() {}
}
