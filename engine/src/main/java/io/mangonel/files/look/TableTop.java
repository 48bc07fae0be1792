package io.mangonel.files.look;

import static io.mangonel.files.look.SplitRows.cell;
import static io.mangonel.files.look.SplitRows.filled;

import io.mangonel.files.table.RowSplitter;
import io.mangonel.files.table.WrittenNumber;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Where a table starts among the rows of a file.
 *
 * @param start the index of the header, or of the first row of data if there is no header
 * @param units whether a row of units follows the header
 */
record TableTop(int start, Names names, boolean units) {
  /** What the first row of the table is. */
  enum Names {
    /** It is text above columns of numbers or dates. */
    EVIDENT,
    /** It has years above values that are no years. */
    YEARS,
    /** It is taken for a header, as in DuckDB, because nothing speaks against that. */
    ASSUMED,
    /** It is taken for a header, as in DuckDB, but may be data. */
    DISPUTED,
    /** It is taken for data, but may be a header of years or dates. */
    DOUBTFUL,
    NONE
  }

  static final String UNIT =
      "%|\\p{Sc}|EUR|USD|GBP|CHF|JPY|°[CF]?|℃|[kmµ]?g|t|lbs?|oz|[kcmµn]?m[²³23]?|ft|m?[lL]"
          + "|[mµ]?s|sec|min|h|days|years|[kM]?Wh?|[mk]?V|mA|[hkM]?Pa|bar"
          + "|k?Hz|km/h|m/s|mph|rpm|ppm|pcs|units?";

  private static final Pattern UNIT_CELL =
      Pattern.compile("(in )?(" + UNIT + ")(/\\p{L}+)?|[(\\[]\\D.{0,14}[)\\]]");
  private static final Pattern YEAR = Pattern.compile("(19|20)\\d\\d");
  private static final Pattern INFINITY = Pattern.compile("(?i)[-+]?inf(inity)?");
  private static final Pattern TRUTH = Pattern.compile("(?i)t|f|true|false|yes|no");
  private static final int ROWS_ABOVE_MAX = 30;
  private static final int ROWS_COMPARED = 20;

  boolean hasHeader() {
    return names != Names.NONE && names != Names.DOUBTFUL;
  }

  boolean isEvident() {
    return names == Names.EVIDENT || names == Names.YEARS;
  }

  /** Follows DuckDB's judgement of the first row, unless the row itself tells what it is. */
  TableTop judged(boolean header, List<String> row) {
    boolean data =
        row.stream()
            .map(String::strip)
            .anyMatch(cell -> CellKind.of(cell).isValue() && !cell.matches("\\d{1,8}"));
    return header == hasHeader() || isEvident() || (header && data)
        ? this
        : new TableTop(start, header ? Names.DISPUTED : Names.NONE, false);
  }

  int firstDataRow() {
    return start + (hasHeader() ? 1 : 0) + (units ? 1 : 0);
  }

  /**
   * @param first the first row that is neither blank nor a comment
   * @param sheet whether the rows are a workbook's, which end with their last cell
   */
  static TableTop of(List<List<String>> rows, int first, boolean sheet) {
    int start = first;
    for (int i = first + 1; i < Math.min(rows.size(), first + ROWS_ABOVE_MAX); i++) {
      if (isHeaderBelowTitle(rows, first, i, sheet)) {
        start = i;
        break;
      }
    }
    Names names = names(rows.get(start), below(rows, start));
    boolean units =
        (names == Names.EVIDENT || names == Names.YEARS)
            && isUnits(rows.get(start + 1), below(rows, start + 1));
    return new TableTop(start, names, units);
  }

  private static List<List<String>> below(List<List<String>> rows, int index) {
    return rows.stream()
        .skip(index + 1L)
        .filter(row -> !RowSplitter.isBlank(row))
        .limit(ROWS_COMPARED)
        .toList();
  }

  private static boolean isHeaderBelowTitle(
      List<List<String>> rows, int first, int index, boolean sheet) {
    List<String> row = rows.get(index);
    long names = filled(row);
    boolean apart = RowSplitter.isBlank(rows.get(index - 1));
    long fullest = rows.subList(first, index).stream().mapToLong(SplitRows::filled).max().orElse(0);
    // A title with separators in it may be wider than the table.
    boolean otherWidth =
        rows.subList(first, index).stream()
            .allMatch(above -> sheet ? above.size() < row.size() : above.size() != row.size());
    if (names < 2 || (fullest * 2 > names + 1 && !otherWidth)) {
      return false;
    }
    List<List<String>> below = below(rows, index);
    if (below.isEmpty() || !namesAllColumns(row, below)) {
      return false;
    }
    // Uneven rows below one word may be a single column of lists, with that word as its name.
    boolean even = below.stream().allMatch(data -> data.size() == row.size());
    if (fullest * 2 > names + 1) {
      return names(row, below) == Names.EVIDENT && below.size() > index - first && even;
    }
    if (!apart && namesAllColumns(rows.get(index - 1), below)) {
      return false;
    }
    return switch (names(row, below)) {
      case EVIDENT, YEARS ->
          apart
              || fullest * 2 <= names
              || rows.get(index - 1).size() < row.size()
              || valueColumns(row, below).size() > 1;
      case ASSUMED ->
          fullest == 1
              && (apart || (names > 2 && even))
              && valueColumns(row, below).isEmpty()
              && row.stream().noneMatch(name -> name.startsWith(" "));
      case DISPUTED, DOUBTFUL, NONE -> false;
    };
  }

  /** The first column may have no name, as in a cross table. */
  private static boolean namesAllColumns(List<String> row, List<List<String>> below) {
    return below.stream()
        .allMatch(data ->
            IntStream.range(1, data.size())
                .allMatch(i -> cell(data, i).isEmpty() || !cell(row, i).isEmpty()));
  }

  private static List<Integer> valueColumns(List<String> row, List<List<String>> below) {
    return IntStream.range(0, row.size())
        .filter(i -> !cell(row, i).isEmpty() && CellKind.holdsValues(below, i))
        .boxed()
        .toList();
  }

  private static Names names(List<String> row, List<List<String>> below) {
    List<Integer> columns = valueColumns(row, below);
    if (columns.isEmpty()) {
      return below.isEmpty() && row.stream().anyMatch(cell -> CellKind.of(cell).isValue())
          ? Names.NONE
          : Names.ASSUMED;
    }
    List<Integer> unnamed = columns.stream().filter(i -> !isName(row, below, i)).toList();
    boolean someNamed =
        columns.stream()
            .anyMatch(i ->
                !unnamed.contains(i)
                    && !isValueInWords(row, below, i)
                    && below.stream()
                        .noneMatch(data -> CellKind.of(cell(data, i)) == CellKind.TEXT));
    if (unnamed.isEmpty()) {
      return someNamed
              || IntStream.range(0, row.size()).noneMatch(i -> isValueInWords(row, below, i))
          ? Names.EVIDENT
          : Names.ASSUMED;
    }
    List<Integer> years =
        unnamed.stream()
            .map(i -> cell(row, i))
            .filter(YEAR.asMatchPredicate())
            .map(Integer::valueOf)
            .toList();
    boolean series = years.size() == unnamed.size() && isSeries(years);
    // Empty cells and gaps do not tell whether a column holds years.
    List<String> values =
        below.stream()
            .flatMap(data -> unnamed.stream().map(i -> cell(data, i)))
            .filter(cell -> CellKind.of(cell).isValue())
            .toList();
    boolean unlike = values.stream().filter(YEAR.asMatchPredicate()).count() * 2 < values.size();
    if (series && unlike && years.size() > 1) {
      return Names.YEARS;
    }
    if (someNamed || unnamed.stream().allMatch(i -> CellKind.of(row.get(i)) == CellKind.GAP)) {
      return Names.ASSUMED;
    }
    return series && (unlike || years.size() > 2) ? Names.DOUBTFUL : Names.NONE;
  }

  /** A name is a text above values, or a date or a label such as 25% above bare numbers. */
  private static boolean isName(List<String> row, List<List<String>> below, int column) {
    return switch (CellKind.of(row.get(column))) {
      case TEXT -> true;
      case DATE, STANDARD ->
          below.stream().anyMatch(data -> CellKind.of(cell(data, column)) == CellKind.NUMBER);
      case NUMBER ->
          hasUnit(cell(row, column))
              && below.stream().noneMatch(data -> hasUnit(cell(data, column)));
      case EMPTY, GAP -> false;
    };
  }

  /** Returns whether a word may be a name, but also a value like those below it. */
  private static boolean isValueInWords(List<String> row, List<List<String>> below, int column) {
    String word = cell(row, column);
    if (INFINITY.matcher(word).matches()) {
      return CellKind.holdsValues(below, column);
    }
    return TRUTH.matcher(word).matches()
        && below.stream().map(data -> cell(data, column)).anyMatch(TRUTH.asMatchPredicate());
  }

  private static boolean hasUnit(String cell) {
    WrittenNumber number = WrittenNumber.of(cell);
    return number != null && !number.unit().isEmpty();
  }

  /** Returns whether years rise or fall in steps of at most a decade. */
  private static boolean isSeries(List<Integer> years) {
    int direction = Integer.signum(years.getLast() - years.getFirst());
    return IntStream.range(1, years.size())
        .map(i -> (years.get(i) - years.get(i - 1)) * direction)
        .allMatch(step -> step >= 1 && step <= 10);
  }

  private static boolean isUnits(List<String> row, List<List<String>> below) {
    return row.stream()
            .map(String::strip)
            .allMatch(
                cell -> cell.isEmpty() || cell.equals("-") || UNIT_CELL.matcher(cell).matches())
        && valueColumns(row, below).stream()
            .anyMatch(i -> CellKind.of(row.get(i)) == CellKind.TEXT);
  }
}
