package io.mangonel.planner.source;

import com.google.common.primitives.Longs;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a file's footer proves of columns of integers and dates: exact bounds and the number of
 * NULLs of every row group. A column with a gap in the proof, or whose row groups are not sorted,
 * is left out.
 */
final class FooterKeys {
  /** The columns of {@code parquet_metadata} that {@link Statistics#of} takes. */
  static final String COLUMNS =
      "CASE WHEN type IN ('INT32', 'INT64') THEN stats_min_value END, stats_max_value,"
          + " coalesce(min_is_exact AND max_is_exact, true), stats_null_count, num_values";

  private static final Pattern DATE =
      Pattern.compile("([0-9]{4,7})-([0-9]{2})-([0-9]{2})( \\(BC\\))?");

  /**
   * The statistics of a column in one row group. A bound is null unless it is an integer of 64 bits
   * or a date: a decimal fraction, a time stamp or an infinite date is no key.
   */
  record Statistics(
      @Nullable Long smallest,
      @Nullable Long largest,
      boolean exact,
      @Nullable Long nulls,
      @Nullable Long rows) {
    static Statistics of(List<@Nullable String> values) {
      Long smallest = number(values.get(0));
      return new Statistics(
          smallest,
          smallest == null ? null : number(values.get(1)),
          Boolean.parseBoolean(values.get(2)),
          number(values.get(3)),
          number(values.get(4)));
    }
  }

  /**
   * A row group may overlap this many, itself included, on average. Those of a sorted file overlap
   * 3 when rows of one key are at the end of one and at the start of the next.
   */
  private static final double OVERLAPPED_MAX = 4;

  /** Between the names of a nested column's path. */
  private static final String NESTED = ", ";

  private final Map<String, List<@Nullable KeyBounds>> columns = new TreeMap<>();

  /** Reads an integer, or a date as days. DuckDB's own casts are slow wherever they fail. */
  private static @Nullable Long number(@Nullable String text) {
    if (text == null) {
      return null;
    }
    Long integer = Longs.tryParse(text);
    if (integer != null) {
      return integer;
    }
    Matcher date = DATE.matcher(text);
    if (!date.matches()) {
      return null;
    }
    int year = Integer.parseInt(date.group(1));
    return LocalDate.of(
            date.group(4) == null ? year : 1 - year,
            Integer.parseInt(date.group(2)),
            Integer.parseInt(date.group(3)))
        .toEpochDay();
  }

  /** Adds the file's next row group. */
  void add(String column, Statistics chunk) {
    columns.computeIfAbsent(column, name -> new ArrayList<>()).add(bounds(chunk));
  }

  private static @Nullable KeyBounds bounds(Statistics chunk) {
    if (chunk.nulls == null || chunk.rows == null) {
      return null;
    }
    if (chunk.smallest != null && chunk.largest != null && chunk.exact) {
      return new KeyBounds(chunk.smallest, chunk.largest, chunk.nulls);
    }
    return chunk.nulls.equals(chunk.rows) ? KeyBounds.allNull(chunk.nulls) : null;
  }

  /** By column, one entry per row group. */
  SortedMap<String, List<KeyBounds>> proven(int rowGroups) {
    SortedMap<String, List<KeyBounds>> proven = new TreeMap<>();
    columns.forEach(
        (column, found) -> {
          List<KeyBounds> bounds = new ArrayList<>();
          for (@Nullable KeyBounds each : found) {
            if (each != null) {
              bounds.add(each);
            }
          }
          boolean complete = bounds.size() == rowGroups && found.size() == rowGroups;
          if (complete && !column.contains(NESTED) && isNearlySorted(bounds)) {
            proven.put(column, List.copyOf(bounds));
          }
        });
    return proven;
  }

  private static boolean isNearlySorted(List<KeyBounds> bounds) {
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
    return overlapped <= OVERLAPPED_MAX * starts.size();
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
