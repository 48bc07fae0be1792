package io.mangonel.web;

import java.time.Duration;

/** Every limit of the HTTP server. */
final class WebLimits {
  /** Requests answered at once; beyond, a request is told to come again. */
  static final int REQUESTS_MAX = 256;

  /** Requests of one user, and logins from one address, that are answered at once. */
  static final int REQUESTS_OF_ONE_MAX = 64;

  /** Connections waiting to be accepted. */
  static final int BACKLOG = 128;

  /** Seconds for a client to send its whole request. */
  static final int REQUEST_S = 30;

  /** Seconds for a client to take an answer, or the next piece of a download. */
  static final int RESPONSE_S = 120;

  /** Seconds for a whole download. */
  static final int DOWNLOAD_S = 24 * 60 * 60;

  /** Downloads at a time. */
  static final int DOWNLOADS_MAX = 4;

  /** Downloads of one user at a time. */
  static final int DOWNLOADS_OF_ONE_MAX = 2;

  /** A download waits this long for a place, which one that was just given up may still hold. */
  static final Duration DOWNLOAD_WAIT_MAX = Duration.ofSeconds(2);

  /** Size of a piece of an answer or a download. */
  static final int SEND_BYTES = 64 << 10;

  /** The answers of several pieces that are being sent. Each is in the heap twice. */
  static final int SENDING_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 1, Integer.MAX_VALUE);

  /** Memory of the DuckDB that writes one Parquet download. */
  static final long PARQUET_MEMORY_BYTES = 256L << 20;

  /** Size of a row group of that download before it is compressed. */
  static final long ROW_GROUP_BYTES = 32L << 20;

  /** Completions in one answer. */
  static final int COMPLETIONS_MAX = 200;

  /** After this time a completion looks up the columns of no more tables. */
  static final long COMPLETION_MS = 3_000;

  /** Idle connections kept open. */
  static final int IDLE_CONNECTIONS_MAX = 200;

  /** Size of a request's body: a statement and its settings. */
  static final int BODY_BYTES_MAX = 1 << 20;

  /**
   * What is read and thrown away of a request that was answered before its end. Beyond it the
   * connection is cut, and the client may see that instead of its answer.
   */
  static final int UNREAD_BYTES_MAX = 64 << 20;

  /** An answer of the scheduler's loop serves everybody who asks within this time. */
  static final long SNAPSHOT_MS = 400;

  /** Answers kept for that. */
  static final int SNAPSHOTS_MAX = 100;

  /** A user's completions use one list of the attached tables for this long. */
  static final long COMPLETED_TABLES_MS = 10_000;

  /** Jobs looked through for a list: those in the core and in the history. */
  static final int JOBS_SEARCHED_MAX = 7_000;

  /** Jobs on one page of the list, at most and by default. */
  static final int JOBS_PAGE_MAX = 500;

  static final int JOBS_PAGE = 50;

  /** Characters of a statement shown in a list. */
  static final int SQL_LISTED_MAX = 400;

  /** Characters of a statement in which a list looks for the SQL behind the comments. */
  static final int SQL_SCANNED_MAX = 20_000;

  /** Rows of a result in one answer, at most and by default. */
  static final int ROWS_PAGE_MAX = 1_000;

  static final int ROWS_PAGE = 200;

  /** A result is read over HTTP up to this row: each page reads what is before it. */
  static final long ROWS_OFFSET_MAX = 100_000;

  /** Size of the rows of one answer: a page ends early when they are large. */
  static final int ROWS_BYTES_MAX = 4 << 20;

  /** Characters of a value; the rest is cut, and the answer says so. */
  static final int VALUE_CHARS_MAX = 65_536;

  /** How long a request for a result may wait for the end of the job. */
  static final long RESULT_WAIT_MAX_MS = 30_000;

  /** Arrow memory of all results that are read at a time. */
  static final long ARROW_BYTES_MAX = 256L << 20;

  /** Settings that a statement brings along. */
  static final int SETTINGS_MAX = 100;

  /** Attempts shown of a job: the newest. */
  static final int ATTEMPTS_SHOWN_MAX = 2_000;

  /** Seconds for answers under way when the server closes. */
  static final int STOP_WAIT_S = 1;

  /** The wait for their threads after that. */
  static final long CLOSE_MAX_MS = 5_000;

  private WebLimits() {}
}
