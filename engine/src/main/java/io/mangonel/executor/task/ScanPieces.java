package io.mangonel.executor.task;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.mangonel.input.FilePin;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.KeyCut;
import io.mangonel.planner.stage.StageInput.RowGroups;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.ValueSpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Some of the files and row groups that a task reads of one scan, in their order. */
final class ScanPieces {
  /** Each file of which only a part is read is a scan of its own to DuckDB. */
  private static final int DIVIDED_FILES_MAX = 64;

  /**
   * A slice of the task, with the number of its pieces.
   *
   * @param keys null unless other tasks have some of its rows
   */
  private record Whole(
      int place, FileSlice slice, FileSpans spans, int pieces, @Nullable OwnKeys keys) {}

  /** The task's range of the key by which the scan is cut. */
  private record OwnKeys(String column, Range<FilterValue> values) {
    static @Nullable OwnKeys of(@Nullable KeyCut cut, int task) {
      return cut == null
          ? null
          : new OwnKeys(cut.column(), FilterValue.within(ScanDemands.spanOf(cut, task)));
    }
  }

  /**
   * @param rows those of its row group, or null if it is its whole slice
   */
  private record Piece(Whole whole, @Nullable RowRange rows, double bytes) {
    Range<FilterValue> values(String column) {
      ValueSpan span = whole.spans.of(column, rows == null ? null : rows.groups());
      return span == null ? Range.all() : FilterValue.within(span);
    }

    boolean isRead() {
      OwnKeys own = whole.keys;
      return !whole.spans.isSkipped(rows == null ? null : rows.groups())
          && (own == null || own.values.isConnected(values(own.column)));
    }
  }

  private final Scan scan;
  private final int task;
  private final List<Piece> pieces;

  private ScanPieces(Scan scan, int task, List<Piece> pieces) {
    this.scan = scan;
    this.task = task;
    this.pieces = pieces;
  }

  /**
   * @param spans an entry for each file of the scan
   */
  static ScanPieces of(Scan scan, int task, List<FileSpans> spans) {
    Map<String, Integer> files = new HashMap<>();
    for (int i = 0; i < scan.files().size(); i++) {
      files.put(scan.files().get(i).path(), i);
    }
    List<Piece> pieces = new ArrayList<>();
    OwnKeys own = OwnKeys.of(scan.cut(), task);
    int place = 0;
    for (FileSlice slice : scan.splits().get(task)) {
      int file = Objects.requireNonNull(files.get(slice.path()));
      add(place++, slice, scan.files().get(file), spans.get(file), own, pieces);
    }
    return new ScanPieces(scan, task, pieces);
  }

  private static void add(
      int place,
      FileSlice slice,
      FilePin file,
      FileSpans spans,
      @Nullable OwnKeys own,
      List<Piece> pieces) {
    List<RowRange> groups = rowGroups(slice.range(), spans.rowGroups());
    var whole =
        new Whole(place, slice, spans, Math.max(1, groups.size()), slice.cut() ? own : null);
    if (groups.isEmpty()) {
      pieces.add(new Piece(whole, null, (double) file.bytes()));
    }
    for (RowRange rows : groups) {
      pieces.add(new Piece(whole, rows, (double) file.bytes() / spans.rowGroups().size()));
    }
  }

  /** Returns those of a range that have rows, or none if it does not consist of whole ones. */
  private static List<RowRange> rowGroups(@Nullable RowRange range, List<Long> sizes) {
    RowGroups own = range == null ? new RowGroups(0, sizes.size() - 1, true) : range.groups();
    List<RowRange> groups = new ArrayList<>();
    long first = 0;
    for (int i = 0; own != null && i < sizes.size(); i++) {
      long next = first + sizes.get(i);
      if (next > first && i >= own.first() && i <= own.last()) {
        groups.add(new RowRange(first, next - 1, new RowGroups(i, i, i == sizes.size() - 1)));
      }
      first = next;
    }
    return groups;
  }

  /** Returns those that DuckDB is not expected to skip by itself. */
  ScanPieces read() {
    return only(Piece::isRead);
  }

  int size() {
    return pieces.size();
  }

  double bytes() {
    return pieces.stream().mapToDouble(Piece::bytes).sum();
  }

  /** Returns whether the values of any piece are bounded. */
  boolean knows(String column) {
    return pieces.stream().anyMatch(piece -> piece.values(column).hasLowerBound());
  }

  /** Returns the pieces that may have a wanted value in any of some columns. */
  ScanPieces meeting(Map<String, RangeSet<FilterValue>> wanted) {
    return only(piece ->
        wanted.entrySet().stream()
            .anyMatch(column -> column.getValue().intersects(piece.values(column.getKey()))));
  }

  /** Returns so many of the pieces whose bounds reach furthest to one end. */
  ScanPieces atEnd(String column, boolean greatest, int count) {
    Comparator<Piece> order =
        greatest
            ? Comparator.comparing((Piece piece) -> piece.values(column).upperEndpoint()).reversed()
            : Comparator.comparing(piece -> piece.values(column).lowerEndpoint());
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < pieces.size(); i++) {
      if (pieces.get(i).values(column).hasLowerBound()) {
        places.add(i);
      }
    }
    places.sort(Comparator.comparing(pieces::get, order));
    return new ScanPieces(
        scan, task, places.stream().limit(count).sorted().map(pieces::get).toList());
  }

  /** Returns so many of the first pieces. */
  ScanPieces head(int count) {
    return new ScanPieces(scan, task, pieces.subList(0, count));
  }

  /** Returns the first pieces, up to so many that are read. */
  ScanPieces throughRead(int count) {
    int end = 0;
    for (int read = 0; read < count; end++) {
      read += pieces.get(end).isRead() ? 1 : 0;
    }
    return head(end);
  }

  /** Returns all but so many first pieces. */
  ScanPieces tail(int count) {
    return new ScanPieces(scan, task, pieces.subList(count, pieces.size()));
  }

  /** Returns the pieces that have any of these rows. */
  ScanPieces having(List<MatchedRows> matches) {
    Map<String, RangeSet<Long>> byFile = new HashMap<>();
    for (MatchedRows rows : matches) {
      byFile.computeIfAbsent(rows.path(), _ -> TreeRangeSet.create()).add(rows.numbers());
    }
    return only(piece -> {
      RangeSet<Long> numbers = byFile.get(piece.whole.slice.path());
      return numbers != null
          && (piece.rows == null
              || numbers.intersects(Range.closed(piece.rows.first(), piece.rows.last())));
    });
  }

  private ScanPieces only(Predicate<Piece> kept) {
    return new ScanPieces(scan, task, pieces.stream().filter(kept).toList());
  }

  /** Returns the scan in which the task reads these pieces, and maybe some of the others. */
  Scan scan() {
    Map<Integer, List<Piece>> bySlice =
        pieces.stream()
            .collect(
                Collectors.groupingBy(
                    piece -> piece.whole.place, LinkedHashMap::new, Collectors.toList()));
    List<FileSlice> slices = new ArrayList<>();
    int divided = 0;
    for (List<Piece> kept : bySlice.values()) {
      Whole whole = kept.getFirst().whole;
      if (kept.size() == whole.pieces || ++divided > DIVIDED_FILES_MAX) {
        slices.add(whole.slice);
      } else {
        // Only runs of plain files without a condition of their own share a scan.
        boolean oneRun = whole.slice.cut() || scan.table() != null;
        runs(kept, oneRun)
            .forEach(run -> slices.add(new FileSlice(whole.slice.path(), run, whole.slice.cut())));
      }
    }
    return scan.withSplit(task, slices);
  }

  private static List<RowRange> runs(List<Piece> kept, boolean oneRun) {
    List<RowRange> runs = new ArrayList<>();
    for (Piece piece : kept) {
      RowRange rows = Objects.requireNonNull(piece.rows);
      if (runs.isEmpty() || !(oneRun || runs.getLast().last() + 1 == rows.first())) {
        runs.add(rows);
      } else {
        RowRange run = runs.removeLast();
        RowGroups first = Objects.requireNonNull(run.groups());
        RowGroups last = Objects.requireNonNull(rows.groups());
        runs.add(
            new RowRange(
                run.first(), rows.last(), new RowGroups(first.first(), last.last(), last.toEnd())));
      }
    }
    return runs;
  }
}
