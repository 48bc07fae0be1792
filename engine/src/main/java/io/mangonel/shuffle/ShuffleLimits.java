package io.mangonel.shuffle;

/** Bounds of reading other executors' files. */
public final class ShuffleLimits {
  /** Files fetched at once by one executor. */
  public static final int FETCHES_MAX = 8;

  /** Small objects of the exchange that it fetches beside those, because they mostly wait. */
  static final int SMALL_OBJECTS_MAX = 32;

  static final long SMALL_OBJECT_BYTES_MAX = 1 << 20;

  /**
   * After this many tries for one file, its executor counts as unreachable. Only broken connections
   * are retried.
   */
  public static final int FETCH_TRIES = 3;

  /** Pause before the second try; it doubles for each further one. */
  public static final long FETCH_RETRY_MS = 200;

  /** The finding that a peer is, or is not, on this machine is cached for this long. */
  public static final long NEIGHBOUR_MS = 60_000;

  /** Peers remembered to be, or not to be, on this machine. */
  public static final int NEIGHBOURS_MAX = 4_096;

  /** A token file is this short. */
  public static final int TOKEN_BYTES_MAX = 128;

  /** Read at once for a checksum. */
  public static final int CHECKSUM_BUFFER_BYTES = 64 << 10;

  /** A task checks a file of this machine up to this size itself, because a thread costs more. */
  static final long NEAR_FILE_BYTES_MAX = 256 << 10;

  /** It does so among its first files only, because a slow disk serves many threads sooner. */
  static final int NEAR_FILES_MAX = 32;

  /** Files whose checksum is remembered. */
  public static final int CHECKSUMS_MAX = 10_000;

  /** Default size of the cache of fetched files. */
  public static final long CACHE_BYTES_DEFAULT = 4L << 30;

  /** The pieces that one executor uploads at once. Each takes 4 MiB of heap. */
  static final int UPLOADS_MAX = 16;

  /** The pieces of one file that are downloaded at once. */
  static final int PIECES_AHEAD = 3;

  /** The listed objects that a sweep of the exchange holds in memory. */
  static final int LISTED_OBJECTS_MAX = 20_000;

  /** How long a starting server waits for the exchange to answer. */
  static final long EXCHANGE_CHECK_MS = 2_000;

  private ShuffleLimits() {}
}
