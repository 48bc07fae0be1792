package io.mangonel.planner.table;

import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.table.TableCache.Deleted;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the expressions that tell whether a row is deleted. They look it up in masks of one bit a
 * row, which they find in variables of their connection.
 *
 * <p>DuckDB copies a constant for every 2,048 rows, so one mask for all rows would make a scan
 * quadratic. Masks are therefore small, and a tree of CASE expressions evaluates only the one that
 * the rows need.
 */
final class DeleteMasks {
  private static final int MASK_ROWS = 1_000_000;

  /** Each mask of a call takes about 300 KB of vectors in every thread. */
  private static final int CALL_MASKS = 64;

  /** Files share a call up to this many rows. A larger file gets larger masks. */
  static final long CALL_ROWS = (long) MASK_ROWS * CALL_MASKS;

  /** The rows of a file from {@code first} up to, but not including, {@code end}. */
  private record Span(Deleted file, int first, int end) {}

  /** The expression that holds from a number on, up to that of the next choice. */
  private record Choice(long from, String value) {}

  private final Map<String, Supplier<byte[]>> variables = new LinkedHashMap<>();

  Map<String, Supplier<byte[]>> variables() {
    return variables;
  }

  /**
   * Returns a volatile expression that is 1 for the deleted rows of one call, and 0 for the others.
   *
   * @param rows those that are read of each file; null for all
   */
  String isDeleted(List<Deleted> files, @Nullable RowRange rows) {
    List<Choice> choices = new ArrayList<>();
    int next = 0;
    while (next < files.size()) {
      int first = next++;
      long held = files.get(first).rows();
      while (next < files.size() && held + files.get(next).rows() <= MASK_ROWS) {
        held += files.get(next++).rows();
      }
      choices.add(
          new Choice(
              first,
              next - first == 1
                  ? ofOne(files.get(first), rows)
                  : ofSeveral(files.subList(first, next), first)));
    }
    choices.add(new Choice(files.size(), "system.main.error('no mask')"));
    return tree("file_index", choices);
  }

  private String ofOne(Deleted file, @Nullable RowRange rows) {
    int step = Math.max(MASK_ROWS, file.rows() / CALL_MASKS);
    long end = rows == null ? file.rows() : Math.min(file.rows() - 1L, rows.last()) + 1;
    List<Choice> choices = new ArrayList<>();
    for (long first = rows == null ? 0 : rows.first(); first < end; first += step) {
      var span = new Span(file, (int) first, (int) Math.min(end, first + step));
      choices.add(
          new Choice(
              first,
              file.positions().intersects(first, span.end)
                  ? lookUp(List.of(span), first == 0 ? "" : " - " + first)
                  : "0"));
    }
    return choices.isEmpty() ? "0" : tree("file_row_number", choices);
  }

  private String ofSeveral(List<Deleted> files, int firstIndex) {
    List<String> starts = new ArrayList<>();
    int start = 0;
    for (Deleted file : files) {
      starts.add(Integer.toString(start));
      start += file.rows();
    }
    return lookUp(
        files.stream().map(file -> new Span(file, 0, file.rows())).toList(),
        " + " + FieldMapping.byFile(starts, "BIGINT", firstIndex));
  }

  private String lookUp(List<Span> spans, String shift) {
    String variable = "mangonel_deleted_" + variables.size();
    variables.put(variable, () -> bits(spans));
    return "system.main.get_bit(system.main.getvariable('%s'), CAST(file_row_number%s AS INTEGER))"
        .formatted(variable, shift);
  }

  private static String tree(String column, List<Choice> choices) {
    int half = choices.size() / 2;
    return half == 0
        ? choices.getFirst().value
        : "CASE WHEN %s < %s THEN %s ELSE %s END"
            .formatted(
                column,
                choices.get(half).from,
                tree(column, choices.subList(0, half)),
                tree(column, choices.subList(half, choices.size())));
  }

  private static byte[] bits(List<Span> spans) {
    int rows = spans.stream().mapToInt(span -> span.end - span.first).sum();
    byte[] bits = new byte[Math.ceilDiv(rows, Byte.SIZE)];
    int start = 0;
    for (Span span : spans) {
      var positions = span.file.positions().getIntIterator();
      positions.advanceIfNeeded(span.first);
      while (positions.hasNext() && positions.peekNext() < span.end) {
        int bit = start + positions.next() - span.first;
        bits[bit / Byte.SIZE] |= (byte) (0x80 >> (bit % Byte.SIZE));
      }
      start += span.end - span.first;
    }
    return bits;
  }
}
