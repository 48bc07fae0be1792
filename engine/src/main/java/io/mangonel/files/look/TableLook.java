package io.mangonel.files.look;

import io.mangonel.files.look.Remark.Level;
import io.mangonel.files.table.CellForm;
import io.mangonel.files.table.CsvDialect;
import io.mangonel.files.table.PlainRow;
import io.mangonel.files.table.RowSplitter;
import io.mangonel.files.table.SheetText;
import io.mangonel.files.table.TableRewrite;
import io.mangonel.files.table.TableRewrite.Habit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table in one file: where its data is, which rows are irregular, and what its columns hold.
 */
final class TableLook {
  record Seen(int position, String name, ColumnTally tally) {}

  /** Threads share the columns of a large look in portions of about this many cells. */
  private static final int CELLS_PER_THREAD = 200_000;

  private final String file;
  private final boolean sheet;
  private final CsvDialect dialect;
  private final TableTop top;
  private final int width;
  private final Set<Habit> habits = new TreeSet<>();
  private final List<Seen> columns = new ArrayList<>();
  private final List<Remark> remarks = new ArrayList<>();
  private final Set<Integer> blank = new HashSet<>();
  private TableBottom bottom = TableBottom.NONE;
  private List<String> firstRow = List.of();
  private @Nullable List<String> units;
  private boolean hasRows;
  private int filledRows;
  private int headRows;
  private boolean irregular;
  private @Nullable List<String> misfit;
  private @Nullable List<String> hashRow;

  private TableLook(String file, boolean sheet, CsvDialect dialect, TableTop top, int width) {
    this.file = file;
    this.sheet = sheet;
    this.dialect = dialect;
    this.top = top;
    this.width = width;
  }

  /** Returns empty if the text has no rows, or quotes that fit no dialect. */
  static Optional<TableLook> of(
      String file,
      Excerpt excerpt,
      @Nullable Boolean judgedHeader,
      char likelyEscape,
      @Nullable TableModel model) {
    String text = excerpt.pieces().getFirst();
    boolean sheet = excerpt.book() != null;
    SplitRows head =
        (sheet
                ? SplitRows.of(text, CsvDialect.PLAIN, excerpt.isWholeFile(), Integer.MAX_VALUE)
                : SplitRows.detect(text, excerpt.isWholeFile(), likelyEscape))
            .orElse(null);
    if (head == null) {
      return Optional.empty();
    }
    List<List<String>> rows = head.rows();
    int usual = head.usualWidth();
    int named = SplitRows.SEPARATOR_LINE.matcher(text).lookingAt() ? 1 : 0;
    int first = named;
    while (first < rows.size()
        && (RowSplitter.isBlank(rows.get(first))
            || (!sheet && isComment(rows.get(first), usual)))) {
      first++;
    }
    if (first >= rows.size()) {
      return Optional.empty();
    }
    TableTop own = TableTop.of(rows, first, sheet);
    TableTop top = model == null ? own : model.topOf(rows, own);
    // Where bare separators come first, DuckDB's header is those and not this row.
    boolean belowNulls = first > 0 && rows.get(first - 1).size() == usual;
    if (judgedHeader != null && top.start() == first && !(judgedHeader && belowNulls)) {
      top = top.judged(judgedHeader, rows.get(first));
    }
    // Without a header, the rows of bare separators at the start are rows of NULLs.
    while (!top.hasHeader() && top.start() > named && rows.get(top.start() - 1).size() == usual) {
      top = new TableTop(top.start() - 1, top.names(), false);
    }
    List<String> header = rows.get(top.start());
    int width = sheet ? rows.stream().mapToInt(List::size).max().orElse(1) : header.size();
    var look = new TableLook(file, sheet, head.dialect(), top, width);
    look.examineTop(rows, named);
    List<List<String>> data = look.withoutFooter(look.body(head, excerpt), excerpt, model);
    look.examineRows(header, data);
    look.examineColumns(header, data);
    SheetText.Book book = excerpt.book();
    if (book != null) {
      book.fractions().forEach(look::addFraction);
    }
    return Optional.of(look);
  }

  /** A comment above the header may have more separators than the table. */
  private static boolean isComment(List<String> row, int width) {
    return row.size() != width && row.getFirst().startsWith("#");
  }

  private void examineTop(List<List<String>> rows, int from) {
    List<String> header = rows.get(top.start());
    firstRow = List.copyOf(header);
    units = top.units() ? List.copyOf(rows.get(top.start() + 1)) : null;
    List<List<String>> titles =
        rows.subList(from, top.start()).stream()
            .filter(row -> !RowSplitter.isBlank(row) && (sheet || !isComment(row, width)))
            .toList();
    if (!titles.isEmpty()) {
      habits.add(Habit.SPACER_ROWS);
      remark(
          Level.NOTICE,
          "the text above the header is left out, from " + Remark.quoted(titles.getFirst()) + " on",
          "skip");
    }
    if (top.units()) {
      irregular = true;
      remark(
          Level.NOTICE,
          "the row of units " + Remark.quoted(rows.get(top.start() + 1)) + " is left out",
          "header");
    }
    switch (top.names()) {
      case YEARS ->
          remark(
              Level.NOTICE,
              "the row " + Remark.quoted(header) + " is read as the header",
              "header");
      case DISPUTED ->
          remark(
              Level.DOUBT,
              "the first row " + Remark.quoted(header) + " is read as the header, but may be data",
              "header");
      case DOUBTFUL ->
          remark(
              Level.DOUBT,
              "the first row " + Remark.quoted(header) + " is read as data, but may be a header",
              "header");
      case EVIDENT, ASSUMED, NONE -> {}
    }
    if (sheet) {
      habits.addAll(List.of(Habit.SHORT_ROWS, Habit.SPACER_ROWS));
      irregular = true;
    } else if (top.isEvident()
        && width > 1
        && header.stream().skip(1).allMatch(name -> name.matches(" \\S.*"))) {
      habits.add(Habit.SPACED);
      detail("the space after each separator is left out");
    }
  }

  /** Returns the rows below the header in all pieces, without comments. */
  private Body body(SplitRows head, Excerpt excerpt) {
    var rows = new ArrayList<>(head.rows().subList(top.firstDataRow(), head.rows().size()));
    headRows = rows.size();
    var lineEnds = new HashSet<>(head.lineEnds());
    boolean multiline = head.lastMultiline() > top.firstDataRow();
    boolean ended = excerpt.ended();
    for (int i = 1; i < excerpt.pieces().size(); i++) {
      String piece = excerpt.pieces().get(i);
      // A quoted cell would have to end before the file does.
      boolean plainEnd =
          excerpt.ended() && i == excerpt.pieces().size() - 1 && piece.indexOf(dialect.quote()) < 0;
      // A place may start inside a quoted cell. It then splits into uneven rows or stray quotes,
      // and is not used.
      Optional<SplitRows> place =
          SplitRows.of(piece, dialect, true, Integer.MAX_VALUE)
              .filter(split -> !split.rows().isEmpty())
              .filter(split ->
                  !multiline
                      || plainEnd
                      || (piece.indexOf(dialect.quote()) >= 0
                          && split.rows().stream()
                              .allMatch(row ->
                                  row.size() == width
                                      && row.stream()
                                          .noneMatch(cell -> cell.indexOf(dialect.quote()) >= 0))));
      ended = place.isPresent();
      if (place.isPresent()) {
        rows.addAll(place.get().rows());
        lineEnds.addAll(place.get().lineEnds());
      }
    }
    if (lineEnds.size() > 1) {
      detail("it has several kinds of line ends");
    }
    if (!sheet && rows.removeIf(row -> TableRewrite.isComment(row, width))) {
      habits.add(Habit.COMMENTS);
    }
    return new Body(rows, ended);
  }

  private record Body(List<List<String>> rows, boolean ended) {}

  private List<List<String>> withoutFooter(Body body, Excerpt excerpt, @Nullable TableModel model) {
    List<List<String>> filled =
        body.rows.stream().filter(row -> !RowSplitter.isBlank(row)).toList();
    if (body.ended && model != null && firstRow.equals(model.header()) && model.isFooter(filled)) {
      bottom = new TableBottom(filled, null);
    } else if (body.ended) {
      bottom = TableBottom.of(body.rows, filled, width, excerpt.isWholeFile());
    }
    if (!bottom.footer().isEmpty()) {
      irregular = true;
      habits.add(Habit.SPACER_ROWS);
      remark(
          Level.NOTICE,
          "the totals or notes below the data are left out, from "
              + Remark.quoted(bottom.footer().getFirst())
              + " on",
          "header");
    }
    List<String> suspect = bottom.suspect();
    if (suspect != null) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              file,
              null,
              "the last row "
                  + Remark.quoted(suspect)
                  + " is read as data, but may be a total; WHERE can leave it out"));
    }
    boolean spacers = habits.contains(Habit.SPACER_ROWS);
    filledRows = filled.size();
    hasRows =
        filledRows > bottom.footer().size()
            || (!spacers && width > 1 && body.rows.stream().anyMatch(row -> row.size() == width));
    if (!sheet
        && filled.size() < body.rows.size()
        && body.rows.stream()
            .anyMatch(row ->
                RowSplitter.isBlank(row)
                    && (row.size() < width ? !row.equals(List.of("")) : spacers))) {
      detail("blank rows are left out");
    }
    if (!spacers
        && body.ended
        && width > 1
        && !body.rows.isEmpty()
        && body.rows.getLast().size() == width
        && RowSplitter.isBlank(body.rows.getLast())) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              file,
              null,
              "the bare separators at its end are read as rows of NULLs; WHERE can leave them out"));
    }
    return filled.subList(0, filled.size() - bottom.footer().size());
  }

  private void examineRows(List<String> header, List<List<String>> data) {
    misfit =
        data.stream()
            .filter(
                row -> row.size() > width && !RowSplitter.isBlank(row.subList(width, row.size())))
            .findFirst()
            .orElse(null);
    hashRow =
        data.stream()
            .filter(row ->
                row.getFirst().startsWith("#") && CellKind.of(row.getFirst()) != CellKind.GAP)
            .findFirst()
            .orElse(null);
    List<List<String>> shortRows = data.stream().filter(row -> row.size() < width).toList();
    if (sheet || misfit != null || shortRows.isEmpty()) {
      return;
    }
    // Lines of prose have commas here and there, too, but a space follows them.
    if (top.isEvident()
        || (shortRows.size() * 2 <= data.size()
            && header.stream().noneMatch(name -> name.startsWith(" ")))) {
      habits.add(Habit.SHORT_ROWS);
      irregular = true;
      remark(
          Level.NOTICE,
          "rows such as "
              + Remark.quoted(shortRows.getFirst())
              + " have fewer than "
              + width
              + " cells, and end in NULLs",
          "null_padding");
    } else {
      misfit = shortRows.getFirst();
    }
  }

  /** Columns without a name, or with a repeated one, are named as DuckDB names them. */
  private void examineColumns(List<String> header, List<List<String>> data) {
    var repeats = new TreeMap<String, Integer>(String.CASE_INSENSITIVE_ORDER);
    List<ColumnTally> tallies = Stream.generate(ColumnTally::new).limit(width).toList();
    int shares = Math.clamp((long) data.size() * width / CELLS_PER_THREAD, 1, width);
    IntStream.range(0, shares)
        .parallel()
        .forEach(share -> {
          int from = share * width / shares;
          int to = (share + 1) * width / shares;
          data.forEach(row -> tally(row, tallies, from, Math.min(to, row.size())));
        });
    for (int i = 0; i < width; i++) {
      ColumnTally tally = tallies.get(i);
      String written = top.hasHeader() ? SplitRows.cell(header, i).replace("\0", "") : "";
      if (written.isEmpty() && tally.isEmpty() && (top.isEvident() || sheet)) {
        blank.add(i);
      }
      String name =
          written.isEmpty()
              ? "column"
                  + "0".repeat(String.valueOf(width - 1).length() - String.valueOf(i).length())
                  + i
              : written;
      while (repeats.putIfAbsent(name, 0) != null) {
        name += "_" + repeats.merge(name, 1, Integer::sum);
      }
      columns.add(new Seen(i, name, tally));
    }
  }

  private void addFraction(int position, String text) {
    if (position < width && columns.get(position).tally.count(CellKind.TEXT) == 0) {
      columns.get(position).tally.add(file, text, 0, text.length());
    }
  }

  private void tally(List<String> row, List<ColumnTally> tallies, int from, int to) {
    for (int i = from; i < to; i++) {
      if (row instanceof PlainRow plain) {
        tallies.get(i).add(file, plain.line(), plain.start(i), plain.end(i));
      } else {
        tallies.get(i).add(file, row.get(i), 0, row.get(i).length());
      }
    }
  }

  /** Returns whether it has rows of data, and they show its header. */
  boolean isModel() {
    return hasRows && top.isEvident();
  }

  /** Returns whether a file with its frame and without its values would be read in another way. */
  boolean hasFrame() {
    return top.start() > 0 || top.units() || has(Habit.SPACED) || hasFooter();
  }

  boolean hasFooter() {
    return !bottom.footer().isEmpty();
  }

  TableModel model() {
    return new TableModel(top, firstRow, units, bottom.footer());
  }

  /** Returns whether a second look, with another table as its model, may find something else. */
  boolean mayFollow(TableLook model) {
    boolean few = filledRows <= model.top.firstDataRow() + model.bottom.footer().size();
    if (this == model || !(model.hasFrame() || !top.hasHeader())) {
      return false;
    }
    return firstRow.equals(model.firstRow)
        ? !top.isEvident() || few
        : !top.isEvident() && model.top.start() > 0 && few;
  }

  boolean isEmptyIn(String column) {
    return columns.stream().noneMatch(seen -> seen.name.equals(column) && !seen.tally.isEmpty());
  }

  /** Returns whether it has rows besides its header, units and footer. */
  boolean hasRows() {
    return hasRows;
  }

  /** Returns the names of the columns that have values, or a name in the file. */
  Stream<String> usedNames() {
    return columns.stream().filter(column -> !blank.contains(column.position)).map(Seen::name);
  }

  void keepOnly(Set<String> names) {
    if (columns.removeIf(column -> !names.contains(column.name))) {
      detail("columns without a name and without values are left out");
    }
  }

  private void remark(Level level, String text, String option) {
    remarks.add(
        new Remark(
            level,
            file,
            null,
            sheet ? text : text + "; read_csv with the option " + option + " decides"));
  }

  private void detail(String text) {
    irregular = true;
    remarks.add(new Remark(Level.DETAIL, file, null, text));
  }

  /**
   * The columns get the order of the first table, because DuckDB merges the types of files by
   * position.
   */
  TableRewrite rewrite(TableLook first, Function<String, CellForm> forms) {
    var order = new TreeMap<String, Integer>(String.CASE_INSENSITIVE_ORDER);
    first.columns.forEach(column -> order.put(column.name, column.position));
    return new TableRewrite(
        dialect,
        top.hasHeader() ? top.start() + 1 : 0,
        top.firstDataRow(),
        width,
        columns.stream()
            .sorted(Comparator.comparingInt(column -> order.getOrDefault(column.name, first.width)))
            .map(column ->
                new TableRewrite.Kept(column.position, column.name, forms.apply(column.name)))
            .toList(),
        List.copyOf(habits),
        bottom.footer());
  }

  String file() {
    return file;
  }

  CsvDialect dialect() {
    return dialect;
  }

  TableTop top() {
    return top;
  }

  int width() {
    return width;
  }

  /** Returns how many rows below the header were seen without a gap. */
  int headRows() {
    return headRows;
  }

  List<Seen> columns() {
    return columns;
  }

  List<Remark> remarks() {
    return remarks;
  }

  boolean has(Habit habit) {
    return habits.contains(habit);
  }

  /** Returns whether its rows need more than DuckDB's options can say. */
  boolean isIrregular() {
    return irregular;
  }

  /** Returns a row whose cells cannot be assigned to the columns, or null. */
  @Nullable List<String> misfit() {
    return misfit;
  }

  /** Returns a row of data that DuckDB may take for a comment, or null. */
  @Nullable List<String> hashRow() {
    return hashRow;
  }
}
