package io.mangonel.planner.table;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.roaringbitmap.RoaringBitmap;

/**
 * Remembers the footers and the deleted rows of data files, and copies of manifests, none of which
 * ever change. It is thread-safe.
 */
public final class TableCache {
  private static final int FILES_MAX = 100_000;
  private static final long LAYOUT_BYTES_MAX = PlannerLimits.heapShare(256L << 20);
  private static final long DELETED_BYTES_MAX = 64L << 20;
  private static final long MANIFEST_BYTES_MAX = 32L << 20;

  static final long DOWNLOAD_BYTES_MAX = PlannerLimits.planShare(64L << 20);

  /** This bounds the keys, which are not weighed. */
  private static final int DOWNLOADS_MAX = 10_000;

  /** A data file in one snapshot. */
  record Version(String snapshot, FilePin file) {}

  /** The positions that are deleted among a file's rows. */
  record Deleted(RoaringBitmap positions, int rows) {}

  /** Manifests with the statistics of some columns, by the original's digest and those columns. */
  public final LruCache<String, byte[]> manifests =
      new LruCache<>(FILES_MAX, MANIFEST_BYTES_MAX, bytes -> bytes.length);

  /** Manifests and their lists as they are in an object store. */
  final LruCache<StoredObject, byte[]> downloads =
      new LruCache<>(DOWNLOADS_MAX, DOWNLOAD_BYTES_MAX, bytes -> bytes.length);

  final LruCache<Version, Deleted> deleted =
      new LruCache<>(FILES_MAX, DELETED_BYTES_MAX, file -> file.positions.getLongSizeInBytes());

  private final LruCache<FilePin, Known> files = new LruCache<>(FILES_MAX);

  /** The files of a table share a few layouts, each of which may be large. */
  private final LruCache<HashCode, Layout> layouts;

  private record Known(HashCode layout, long rows) {}

  private record Layout(List<StoredField> fields, long heapBytes) {}

  public TableCache() {
    this(LAYOUT_BYTES_MAX);
  }

  TableCache(long layoutBytesMax) {
    layouts = new LruCache<>(FILES_MAX, layoutBytesMax, Layout::heapBytes);
  }

  Optional<TableFiles.Footer> footer(FilePin file) {
    return files
        .get(file)
        .flatMap(known ->
            layouts
                .get(known.layout)
                .map(layout -> new TableFiles.Footer(layout.fields, known.rows)));
  }

  /**
   * @param schema as {@link StoredField#SCHEMA} gives it
   * @param oldArrow whether the file's writer is {@link TableFiles#OLD_ARROW}
   */
  TableFiles.Footer remember(FilePin file, String schema, boolean oldArrow, long rows) {
    HashCode key =
        Hashing.sha256()
            .newHasher()
            .putBoolean(oldArrow)
            .putString(schema, StandardCharsets.UTF_8)
            .hash();
    Layout layout = layouts.get(key).orElse(null);
    if (layout == null) {
      List<StoredField> fields =
          StoredField.columns(schema).stream()
              .map(field -> oldArrow ? field.ofOldArrow() : field)
              .toList();
      layout = new Layout(fields, StoredField.heapBytes(fields));
      layouts.put(key, layout);
    }
    files.put(file, new Known(key, rows));
    return new TableFiles.Footer(layout.fields, rows);
  }
}
