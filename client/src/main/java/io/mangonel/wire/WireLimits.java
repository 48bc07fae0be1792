package io.mangonel.wire;

/** Bounds of messages and connections between processes. */
public final class WireLimits {
  /** Version of the messages: raised when an older reader would misread a newer writer. */
  public static final int PROTOCOL_VERSION = 1;

  /**
   * The largest message in either direction. Launch batches with large plans come closest to it.
   */
  public static final int MESSAGE_BYTES_MAX = 32 << 20;

  /** A batch is split when its plans and launches exceed this size. */
  public static final int BATCH_BYTES_MAX = 8 << 20;

  /** The most statuses in one message. With 64 KiB inline each, they fill less than half of it. */
  public static final int STATUSES_PER_MESSAGE_MAX = 200;

  public static final int METADATA_BYTES_MAX = 64 << 10;

  /** A fetched file is sent in chunks of this size. */
  public static final int CHUNK_BYTES = 256 << 10;

  /** The most concurrent calls on one connection. Further calls wait in the caller. */
  public static final int CALLS_PER_CONNECTION_MAX = 1_000;

  /** The most open channels of a process. Beyond that, the least recently used is closed. */
  public static final int CHANNELS_MAX = 2_048;

  /** The most actions that wait for the end of one connection. */
  public static final int AT_CONNECTION_END_MAX = 1_000;

  public static final long CONNECT_TIMEOUT_MS = 2_000;
  public static final long KEEPALIVE_TIME_MS = 10_000;
  public static final long KEEPALIVE_TIMEOUT_MS = 5_000;

  /** The least a client may wait between two keepalives before it is cut off. */
  public static final long KEEPALIVE_PERMITTED_MS = 5_000;

  /** Registration, heartbeat, reservation, cancel, adoption, removal. */
  public static final long CONTROL_DEADLINE_MS = 3_000;

  /** The deadlines of a probe of a scheduler's address, for connecting and for the answer. */
  public static final long LOOK_CONNECT_MS = 500;

  public static final long LOOK_DEADLINE_MS = 1_000;

  /** This many sightings of schedulers are remembered, so that only changes are logged. */
  public static final int SIGHTINGS_REMEMBERED_MAX = 1_000;

  /** A witness looks up to three times. */
  public static final long WITNESS_DEADLINE_MS = 6_000;

  /** The longest single wait of another scheduler for a job's end. */
  public static final long AWAIT_JOB_MAX_MS = 30_000;

  /** Launch batches carry plans. */
  public static final long LAUNCH_DEADLINE_MS = 10_000;

  /** A status is acknowledged after a commit. */
  public static final long STATUS_DEADLINE_MS = 10_000;

  /** The buffers of an ended connection may take this long to be released. */
  public static final long BUFFERS_RETURN_MAX_MS = 2_000;

  public static final long BUFFERS_RETURN_POLL_MS = 1;

  /** A peer that sends no chunk of a fetch for this long counts as unreachable. */
  public static final long FETCH_STALL_MS = 15_000;

  /** The deadline of one call of a fetch. The next call continues it. */
  public static final long FETCH_DEADLINE_MS = 600_000;

  /** The time between two checks for overdue waits. */
  static final long WAIT_LOOK_MS = 100;

  /** Running calls get this long to end when a server closes. */
  public static final long CLOSE_GRACE_MS = 2_000;

  /**
   * A closing server on loopback waits this long without a call, for those that are on their way.
   */
  static final long CLOSE_QUIET_MS = 10;

  /**
   * The window of flow control. gRPC's own tuning ends at this size, and costs a ping for nearly
   * every message.
   */
  public static final int WINDOW_BYTES = 8 << 20;

  private WireLimits() {}
}
