package io.mangonel.flightsql;

/** Every limit of the client service. */
final class FlightSqlLimits {
  /** Arrow memory of all calls together: batches on their way to clients. */
  static final long ARROW_BYTES_MAX = 1L << 30;

  /**
   * The largest batch for a client. With its framing it stays below gRPC's default limit of 4 MiB.
   */
  static final long BATCH_BYTES_MAX = (4L << 20) - 4096;

  /** Rows that travel inside a ticket (EXPLAIN), compressed; below gRPC's default of 4 MiB. */
  static final int TICKET_BYTES_MAX = 1 << 20;

  /** A ticket or handle, decompressed: far above what any of ours has. */
  static final long HANDLE_BYTES_MAX = 64L << 20;

  /** JSON tokens in it: each may become an object. */
  static final long HANDLE_TOKENS_MAX = 2_000_000;

  /** Column types whose Arrow form is remembered. */
  static final int CACHED_TYPES_MAX = 1_000;

  /**
   * The length of one wait for a job's end. Between two waits the server notices a client that has
   * left.
   */
  static final long RESULT_WAIT_MS = 1_000;

  /** A call waits this long for rows that it can attach. Its client has no ticket to cancel by. */
  static final long ATTACH_WAIT_MS = 100;

  /** A polling client waits this long for a job's end in each call. */
  static final long POLL_WAIT_MS = 1_000;

  /** Rows of values for one prepared statement in one call: each is a statement. */
  static final int PARAMETER_ROWS_MAX = 1_000;

  /** The values of all those rows as SQL, which are held until the last row has run. */
  static final int PARAMETER_CHARACTERS_MAX = 128 << 20;

  /** The length of one wait for a client that reads slowly. */
  static final long CLIENT_WAIT_MS = 1_000;

  /** How long a client may take to read one batch before its stream ends. */
  static final long CLIENT_STALL_MAX_MS = 300_000;

  /** How long calls that were interrupted may take to end when the service is closed. */
  static final long CLOSE_MAX_MS = 5_000;

  /** Jobs in one list. */
  static final int JOBS_LISTED_MAX = 1_000;

  /** Settings that a request brings along, or that are set in one call. */
  static final int SETTINGS_MAX = 100;

  private FlightSqlLimits() {}
}
