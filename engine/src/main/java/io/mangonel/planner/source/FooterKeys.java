package io.mangonel.planner.source;

import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.parquet.ParquetChunk;
import io.mangonel.planner.parquet.ParquetColumn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a file's footer proves of columns of integers and dates: exact bounds and the number of
 * NULLs of every row group. A column with a gap in the proof is left out. Timestamps are kept to
 * the second, which serves to weigh row groups, not to cut.
 */
final class FooterKeys {

  /**
   * A row group may overlap this many, itself included, on average. Those of a sorted file overlap
   * 3 when rows of one key are at the end of one and at the start of the next.
   */
  private static final double OVERLAPPED_MAX = 4;

  /** Row groups that overlap more than this share of the others say no more than their file. */
  private static final double CLUSTERED_SHARE_MAX = 0.6;

  private final Map<String, List<@Nullable KeyBounds>> columns = new TreeMap<>();

  /** Adds a chunk of the file's next row group. */
  void add(ParquetChunk chunk) {
    columns.computeIfAbsent(chunk.column().name(), _ -> new ArrayList<>()).add(bounds(chunk));
  }

  private static @Nullable KeyBounds bounds(ParquetChunk chunk) {
    if (chunk.nulls() < 0 || chunk.column().kind() == ParquetColumn.Kind.OTHER) {
      return null;
    }
    ParquetColumn column = chunk.column();
    boolean time = column.kind() == ParquetColumn.Kind.TIMESTAMP;
    Long smallest = time ? column.second(chunk.smallest()) : column.key(chunk.smallest());
    Long largest = time ? column.second(chunk.largest()) : column.key(chunk.largest());
    if (smallest != null && largest != null && smallest <= largest && chunk.exact()) {
      return new KeyBounds(smallest, largest, chunk.nulls());
    }
    return chunk.nulls() == chunk.values() ? KeyBounds.allNull(chunk.nulls()) : null;
  }

  /**
   * The bounds of a file's columns, as {@link SourceFile} has them.
   *
   * @param keys one entry per row group, for the columns that are nearly sorted
   * @param coarse for the others. A day may fill many row groups, or a file whose rows are in no
   *     order
   */
  record Proven(SortedMap<String, List<KeyBounds>> keys, Map<String, List<KeyBounds>> coarse) {}

  Proven proven(int rowGroups) {
    SortedMap<String, List<KeyBounds>> keys = new TreeMap<>();
    Map<String, List<KeyBounds>> coarse = new HashMap<>();
    complete(rowGroups)
        .forEach((column, bounds) -> {
          double overlapped = overlapped(bounds);
          if (overlapped <= OVERLAPPED_MAX) {
            keys.put(column, bounds);
          } else if (overlapped <= rowGroups * CLUSTERED_SHARE_MAX) {
            coarse.put(column, bounds);
          } else {
            coarse.put(column, List.of(bounds.stream().reduce(KeyBounds::and).orElseThrow()));
          }
        });
    return new Proven(keys, Map.copyOf(coarse));
  }

  private SortedMap<String, List<KeyBounds>> complete(int rowGroups) {
    SortedMap<String, List<KeyBounds>> complete = new TreeMap<>();
    columns.forEach((column, found) -> {
      List<KeyBounds> bounds = new ArrayList<>();
      for (@Nullable KeyBounds each : found) {
        if (each != null) {
          bounds.add(each);
        }
      }
      if (bounds.size() == rowGroups && found.size() == rowGroups) {
        complete.put(column, List.copyOf(bounds));
      }
    });
    return complete;
  }

  /** Returns how many row groups each one overlaps on average, itself included. */
  private static double overlapped(List<KeyBounds> bounds) {
    List<Long> starts = new ArrayList<>();
    List<Long> ends = new ArrayList<>();
    for (KeyBounds each : bounds) {
      if (!each.isAllNull()) {
        starts.add(each.smallest());
        ends.add(each.largest());
      }
    }
    Collections.sort(starts);
    Collections.sort(ends);
    double overlapped = 0;
    for (KeyBounds each : bounds) {
      if (!each.isAllNull()) {
        int notAfter = notAbove(starts, each.largest());
        int before = each.smallest() == Long.MIN_VALUE ? 0 : notAbove(ends, each.smallest() - 1);
        overlapped += notAfter - before;
      }
    }
    return overlapped / Math.max(1, starts.size());
  }

  /** How many of the sorted numbers are at most {@code bound}. */
  private static int notAbove(List<Long> sorted, long bound) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (sorted.get(middle) <= bound) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
