package io.mangonel.files.look;

import io.mangonel.files.table.CsvDialect;
import io.mangonel.files.table.RowSplitter;
import io.mangonel.files.table.UnfitFileException;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A piece of a file, split into rows by one dialect.
 *
 * @param lastMultiline the number of the last row with a line feed in a cell, from 1; 0 for none
 */
record SplitRows(
    CsvDialect dialect, List<List<String>> rows, Set<String> lineEnds, long lastMultiline) {
  /** Excel takes the separator from a first line of this form. */
  static final Pattern SEPARATOR_LINE =
      Pattern.compile("\"?(?i:sep)=([^\"\r\n ])\"?[,;\t|]*[\r\n]");

  private static final int PROBE_ROWS = 100;
  private static final int PROBE_CELLS = 500;

  /**
   * Splits the head of a file by the dialect that gives the most even rows. It is empty if none
   * fits.
   *
   * @param likelyEscape the escape of double quotes, unless the rows speak for the other one
   */
  static Optional<SplitRows> detect(String head, boolean ended, char likelyEscape) {
    Matcher named = SEPARATOR_LINE.matcher(head);
    String separators = named.lookingAt() ? named.group(1) : ",;\t|";
    var candidates = new ArrayList<SplitRows>();
    for (int i = 0; i < separators.length(); i++) {
      char separator = separators.charAt(i);
      if (i == 0 || head.indexOf(separator) >= 0) {
        char quote =
            head.indexOf('\'') >= 0
                    && head.indexOf('"') < 0
                    && head.contains(separator + "'")
                    && head.contains("'" + separator)
                ? '\''
                : '"';
        Stream.of(
                new CsvDialect(separator, quote, quote),
                new CsvDialect(separator, '"', quote == '"' ? '\\' : '"'))
            .flatMap(dialect -> of(head, dialect, ended, PROBE_ROWS).stream())
            .findFirst()
            .ifPresent(candidates::add);
      }
    }
    return candidates.stream()
        .max(
            Comparator.comparingDouble(SplitRows::evenness)
                .thenComparingDouble(SplitRows::shareOfValues))
        .flatMap(best ->
            best.dialect.quote() == '"'
                ? byBetterEscape(head, best.dialect.separator(), ended, likelyEscape)
                : of(head, best.dialect, ended, Integer.MAX_VALUE));
  }

  /**
   * An escaped quote ahead of a line end or a separator also passes for a closing one. So both
   * escapes may fit, and only the widths of all rows tell them apart.
   */
  private static Optional<SplitRows> byBetterEscape(
      String head, char separator, boolean ended, char likely) {
    Stream<Character> escapes =
        likely == '\\'
            ? Stream.of('\\', '"')
            : head.contains("\\\"") ? Stream.of('"', '\\') : Stream.of('"');
    return escapes
        .map(escape -> new CsvDialect(separator, '"', escape))
        .flatMap(dialect -> of(head, dialect, ended, Integer.MAX_VALUE).stream())
        .reduce((first, second) -> second.isMoreEvenThan(first) ? second : first);
  }

  /** A quote that is wrongly left open swallows odd rows, too, so no even row may get lost. */
  private boolean isMoreEvenThan(SplitRows other) {
    long even = evenRows();
    long otherEven = other.evenRows();
    return even >= otherEven && rows.size() - even < other.rows.size() - otherEven;
  }

  private long evenRows() {
    int width = usualWidth();
    return rows.stream().filter(row -> row.size() == width).count();
  }

  /**
   * @param ended whether the text ends the file; otherwise it may end inside a quoted cell
   */
  static Optional<SplitRows> of(String text, CsvDialect dialect, boolean ended, int rowsMax) {
    var splitter = new RowSplitter(Reader.of(text), dialect);
    var rows = new ArrayList<List<String>>();
    try {
      try {
        for (List<String> row = splitter.next();
            row != null && rows.size() < rowsMax;
            row = splitter.next()) {
          rows.add(row);
        }
      } catch (UnfitFileException e) {
        if (ended || !splitter.isAtEnd()) {
          return Optional.empty();
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(new SplitRows(dialect, rows, splitter.lineEnds(), splitter.lastMultiline()));
  }

  /** Returns the most frequent width among the first rows that have a separator. */
  int usualWidth() {
    var counts = new TreeMap<Integer, Integer>(Comparator.reverseOrder());
    rows.stream()
        .limit(PROBE_ROWS)
        .filter(row -> row.size() > 1 && !row.getFirst().startsWith("# "))
        .forEach(row -> counts.merge(row.size(), 1, Integer::sum));
    return counts.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(1);
  }

  /** A row counts half if it has the separator, and fully if it also has the usual width. */
  private double evenness() {
    int width = usualWidth();
    return rows.stream()
        .mapToDouble(row -> row.size() == 1 ? 0 : row.size() == width ? 1 : 0.5)
        .average()
        .orElse(0);
  }

  private double shareOfValues() {
    return rows.stream()
        .flatMap(List::stream)
        .limit(PROBE_CELLS)
        .mapToInt(cell -> CellKind.of(cell).isValue() ? 1 : 0)
        .average()
        .orElse(0);
  }

  /** Returns a cell without the spaces around it. A short row has empty cells at its end. */
  static String cell(List<String> row, int column) {
    return column < row.size() ? row.get(column).strip() : "";
  }

  static long filled(List<String> row) {
    return row.stream().filter(cell -> !cell.isBlank()).count();
  }
}
