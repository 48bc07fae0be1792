package io.mangonel.planner.table;

import io.mangonel.input.FilePin;
import io.mangonel.planner.database.LruCache;
import org.roaringbitmap.RoaringBitmap;

/**
 * Remembers the footers and the deleted rows of data files, and copies of manifests, none of which
 * ever change. It is thread-safe.
 */
public final class TableCache {
  private static final int FILES_MAX = 100_000;
  private static final long FIELDS_MAX = 2_000_000;
  private static final long DELETED_BYTES_MAX = 64L << 20;
  private static final long MANIFEST_BYTES_MAX = 32L << 20;

  /** A data file in one snapshot. */
  record Version(String snapshot, FilePin file) {}

  /** The positions that are deleted among a file's rows. */
  record Deleted(RoaringBitmap positions, int rows) {}

  /** Manifests with the statistics of some columns, by the original's digest and those columns. */
  public final LruCache<String, byte[]> manifests =
      new LruCache<>(FILES_MAX, MANIFEST_BYTES_MAX, bytes -> bytes.length);

  final LruCache<FilePin, TableFiles.Footer> footers =
      new LruCache<>(FILES_MAX, FIELDS_MAX, footer -> footer.layout().size());
  final LruCache<Version, Deleted> deleted =
      new LruCache<>(FILES_MAX, DELETED_BYTES_MAX, file -> file.positions.getLongSizeInBytes());
}
