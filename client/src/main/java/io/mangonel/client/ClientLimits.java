package io.mangonel.client;

/** Every bound of the client. */
final class ClientLimits {
  /** Batches that have arrived and are not read yet. */
  static final long ARROW_BYTES_MAX = 2L << 30;

  /** How long a server may take to accept a connection and to complete the HTTP/2 handshake. */
  static final long CONNECT_TIMEOUT_MS = 10_000;

  /** The same while other addresses have not been tried yet. */
  static final long CONNECT_BRIEFLY_MS = 3_000;

  /** How long a server that is not a scheduler may take to show what it is. */
  static final int PROBE_TIMEOUT_MS = 2_000;

  static final int PROBE_BYTES_MAX = 2_048;

  /** A call without a word for so long asks whether the scheduler is still there. */
  static final long KEEPALIVE_TIME_MS = 10_000;

  /** Without an answer to that it counts as gone. */
  static final long KEEPALIVE_TIMEOUT_MS = 5_000;

  /** How often a client that waits, and knows other schedulers, checks that this one is there. */
  static final long PRESENCE_EVERY_MS = 1_000;

  static final long PRESENCE_TIMEOUT_MS = 2_000;

  /** So many questions in a row without an answer, and it counts as gone. */
  static final int SILENCES_MAX = 2;

  /** A question about the cluster. */
  static final long ADMIN_TIMEOUT_MS = 10_000;

  /** A wish to cancel: whoever has it is about to leave. */
  static final long CANCEL_TIMEOUT_MS = 2_000;

  /** How long the end of a stream that was cancelled may take to arrive. */
  static final long DRAIN_MAX_MS = 5_000;

  /** Between two tries, at first; each pause is twice the one before. */
  static final long PAUSE_MIN_MS = 50;

  static final long PAUSE_MAX_MS = 1_000;

  /** A call that a scheduler has held for so long ends an outage, and its time to try again. */
  static final long BETWEEN_OUTAGES_MIN_MS = 1_000;

  /** How often that time begins anew for one answer, because the call may break each time. */
  static final int OUTAGES_MAX = 100;

  /** How often a statement is sent again because its job went with its scheduler. */
  static final int SENDINGS_AGAIN_MAX = 3;

  private ClientLimits() {}
}
