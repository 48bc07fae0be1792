package io.mangonel.files.look;

import static io.mangonel.files.look.SplitRows.cell;

import io.mangonel.files.table.RowSplitter;
import io.mangonel.files.table.WrittenNumber;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows below a table's data.
 *
 * @param footer totals and notes that the file shows to be no data
 * @param suspect a last row that is labelled as a total but may be data; null if there is none
 */
record TableBottom(List<List<String>> footer, @Nullable List<String> suspect) {
  static final TableBottom NONE = new TableBottom(List.of(), null);

  private static final int NOTES_MAX = 10;
  private static final int ROWS_COMPARED = 20;
  private static final Pattern TOTAL =
      Pattern.compile(
          "(?iu)((grand )?totals?|sum|(gesamt)?summe|gesamt(ergebnis)?|insgesamt|totale|totaal|somme|suma"
              + "|итого|合計|合计) ?:?");
  private static final Pattern NOTE =
      Pattern.compile(
          "(?is)```|\\(\\d+ rows?.*\\)|(sources?|notes?|quelle|generated|exported)\\b.*:.*");

  /**
   * @param rows the rows below the header that were seen, up to the end of the file
   * @param filled those of them that are not blank
   * @param all whether they are all rows of the file
   */
  static TableBottom of(
      List<List<String>> rows, List<List<String>> filled, int width, boolean all) {
    int end = filled.size();
    boolean apart =
        rows.reversed().stream()
            .dropWhile(RowSplitter::isBlank)
            .dropWhile(row -> SplitRows.filled(row) == 1)
            .limit(1)
            .anyMatch(RowSplitter::isBlank);
    while (width > 1
        && end > 1
        && filled.size() - end < NOTES_MAX
        && isNote(filled, end - 1, width, apart)) {
      end--;
    }
    List<String> suspect = null;
    if (end > 1) {
      List<String> last = filled.get(end - 1);
      List<List<String>> data = filled.subList(0, end - 1);
      List<Integer> texts =
          IntStream.range(0, last.size())
              .filter(i -> CellKind.of(last.get(i)) == CellKind.TEXT)
              .boxed()
              .toList();
      Optional<Integer> label = texts.stream().filter(i -> isLabel(last, i, data)).findFirst();
      if (label.isPresent()) {
        if (CellKind.holdsValues(first(data), label.get())
            || (all && texts.size() == 1 && data.size() > 1 && addsUp(last, data))) {
          end--;
        } else {
          suspect = last;
        }
      }
    }
    return new TableBottom(List.copyOf(filled.subList(end, filled.size())), suspect);
  }

  private static List<List<String>> first(List<List<String>> rows) {
    return rows.subList(0, Math.min(rows.size(), ROWS_COMPARED));
  }

  /**
   * @param apart whether a blank row stands between the data and the last rows of one cell
   */
  private static boolean isNote(List<List<String>> rows, int index, int width, boolean apart) {
    List<String> row = rows.get(index);
    String text = cell(row, 0);
    boolean amongValues = CellKind.holdsValues(first(rows.subList(0, index)), 0);
    return SplitRows.filled(row) == 1
        && CellKind.of(text) == CellKind.TEXT
        && (NOTE.matcher(text).matches()
            ? apart || row.size() < width || amongValues
            : amongValues && (apart || row.size() < width) && text.split(" ", -1).length > 2);
  }

  /** Returns whether a row's words alone make it look like a note. */
  static boolean isNote(List<String> row) {
    return SplitRows.filled(row) == 1 && NOTE.matcher(cell(row, 0)).matches();
  }

  /** A label that other rows have, too, is one of the column's categories. */
  private static boolean isLabel(List<String> last, int column, List<List<String>> data) {
    String label = cell(last, column);
    return TOTAL.matcher(label).matches()
        && last.stream().anyMatch(cell -> CellKind.of(cell) == CellKind.NUMBER)
        && data.stream().noneMatch(row -> cell(row, column).equals(label));
  }

  /** Returns whether at least half of the row's numbers are sums. The others may be averages. */
  private static boolean addsUp(List<String> last, List<List<String>> data) {
    return IntStream.range(0, last.size())
            .filter(i -> CellKind.of(last.get(i)) == CellKind.NUMBER)
            .map(i -> isSum(last, data, i, '.') || isSum(last, data, i, ',') ? 1 : -1)
            .sum()
        >= 0;
  }

  private static boolean isSum(List<String> last, List<List<String>> data, int column, char mark) {
    double total = value(cell(last, column), mark);
    double sum = data.stream().mapToDouble(row -> value(cell(row, column), mark)).sum();
    return total != 0 && Math.abs(sum - total) <= Math.abs(total) * 1e-9;
  }

  private static double value(String cell, char mark) {
    WrittenNumber number = WrittenNumber.of(cell);
    String value = number == null ? null : number.value(mark);
    return value == null ? 0 : Double.parseDouble(value);
  }
}
