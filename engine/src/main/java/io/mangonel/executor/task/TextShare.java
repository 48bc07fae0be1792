package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.source.TextOptions;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one task reads of a table of CSV or JSON files.
 *
 * @param reading as in {@link TextIndex}
 * @param slices one for each part
 */
record TextShare(Scan scan, DecodedKey reading, List<TextPart> parts, List<FileSlice> slices) {
  /** Each task looks at the version of each file, and the cache holds all parts in the heap. */
  private static final int PARTS_MAX = 10_000;

  /** Each is a branch of a union. */
  private static final int SPANS_MAX = 32;

  /** Each parsed span sniffs the leading files again. */
  private static final int SNIFFING_SPANS_MAX = 2;

  /**
   * Consecutive parts that are read in the same way.
   *
   * @param to exclusive
   * @param table null if they are parsed
   */
  record Span(int from, int to, @Nullable DecodedTable table) {}

  /** Returns empty if no decoded table may serve the scan. */
  static Optional<TextShare> of(Scan scan, int task, List<String> settings) {
    List<FileSlice> split = scan.splits().get(task);
    if (split.size() > PARTS_MAX
        || !TextOptions.giveSameRows(scan)
        || !scan.columns().stream().allMatch(TextDecoder::takes)) {
      return Optional.empty();
    }
    Map<String, FilePin> pins = scan.pinsByPath();
    List<TextPart> parts = new ArrayList<>();
    List<FileSlice> slices = new ArrayList<>();
    for (FileSlice slice : split) {
      for (TextPart part :
          TextPart.of(scan, slice, Objects.requireNonNull(pins.get(slice.path())))) {
        parts.add(part);
        slices.add(scan.isInSections(slice) ? part.slice() : slice);
      }
    }
    return DecodedKey.of(scan.function() + scan.options(), scan.sniffed(), settings)
        .filter(_ -> parts.size() <= PARTS_MAX)
        .map(reading -> new TextShare(scan, reading, parts, slices));
  }

  /**
   * Returns the spans of all parts, in order. Of too many tables only one is read. The other parts
   * are then parsed, and soon get one table together.
   */
  List<Span> spans(List<DecodedTable> tables) {
    List<Span> decoded = new ArrayList<>();
    int from = 0;
    while (from < parts.size()) {
      Span longest = longest(from, tables);
      if (longest.table != null) {
        decoded.add(longest);
      }
      from = Math.max(from + 1, longest.to);
    }
    List<Span> all = withGaps(decoded);
    boolean few =
        all.size() <= SPANS_MAX
            && (reading.files().isEmpty() || all.size() - decoded.size() <= SNIFFING_SPANS_MAX);
    return few
        ? all
        : withGaps(
            List.of(
                Collections.max(
                    decoded, Comparator.comparingLong(span -> TextPart.bytesOf(partsOf(span))))));
  }

  private Span longest(int from, List<DecodedTable> tables) {
    var longest = new Span(from, from, null);
    for (DecodedTable table : tables) {
      int to = from + table.text().leading(parts.subList(from, parts.size()));
      if (to > longest.to) {
        longest = new Span(from, to, table);
      }
    }
    // A range of rows is counted within its file.
    int ranged =
        IntStream.range(from, longest.to)
            .filter(i -> !slices.get(i).equals(parts.get(i).slice()))
            .findFirst()
            .orElse(-1);
    return ranged < 0 ? longest : new Span(from, Math.max(from + 1, ranged), longest.table);
  }

  private List<Span> withGaps(List<Span> decoded) {
    List<Span> all = new ArrayList<>();
    int from = 0;
    for (Span span : decoded) {
      all.add(new Span(from, span.from, null));
      all.add(span);
      from = span.to;
    }
    all.add(new Span(from, parts.size(), null));
    return all.stream().filter(span -> span.from < span.to).toList();
  }

  List<TextPart> partsOf(Span span) {
    return parts.subList(span.from, span.to);
  }

  /** Returns the slices of a span, with neighbouring blocks as one. */
  List<FileSlice> slicesOf(Span span) {
    List<FileSlice> joined = new ArrayList<>();
    for (FileSlice slice : slices.subList(span.from, span.to)) {
      RowRange ahead =
          joined.isEmpty() || !joined.getLast().path().equals(slice.path())
              ? null
              : joined.getLast().range();
      RowRange range = slice.range();
      if (ahead != null && range != null && ahead.last() == range.first() - 1) {
        joined.set(
            joined.size() - 1,
            new FileSlice(slice.path(), new RowRange(ahead.first(), range.last())));
      } else {
        joined.add(slice);
      }
    }
    return joined;
  }
}
