package io.mangonel.files.look;

import io.mangonel.files.look.ColumnTally.Example;
import io.mangonel.files.look.ColumnTally.Trait;
import io.mangonel.files.look.Remark.Level;
import io.mangonel.files.look.Sniffed.Detected;
import io.mangonel.files.table.CellForm;
import io.mangonel.files.table.WrittenDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the cells of one column are read, from its own values and from those of the other
 * columns.
 */
final class ColumnReading {
  /**
   * What all columns of a table tell about its writer.
   *
   * @param commaLikely whether it is saved as spreadsheets do where the decimal mark is a comma
   */
  record Customs(
      boolean commaLikely, boolean point, boolean comma, boolean dayFirst, boolean monthFirst) {
    /**
     * @param sheet whether it is in a workbook, whose numbers always have a point
     */
    static Customs of(char separator, boolean sheet, Collection<ColumnTally> columns) {
      List<ColumnTally> numbers =
          columns.stream().filter(column -> column.isAll(CellKind.NUMBER)).toList();
      List<ColumnTally> dates =
          columns.stream()
              .filter(column -> column.isAll(CellKind.DATE) && !column.has(Trait.NO_CENTURY))
              .toList();
      boolean likely =
          separator == ';'
              || any(numbers, Trait.SURE_COMMA)
              || (separator != ',' && any(dates, Trait.DOTTED));
      return new Customs(
          likely,
          sheet || any(numbers, Trait.POINT),
          likely && any(numbers, Trait.COMMA),
          any(dates, Trait.DAY_FIRST),
          any(dates, Trait.MONTH_FIRST));
    }

    private static boolean any(List<ColumnTally> columns, Trait trait) {
      return columns.stream().anyMatch(column -> column.has(trait));
    }
  }

  private static final String MARKS =
      "read_csv with the options decimal_separator and thousands decides";
  private static final String BY_SQL = "replace and TRY_CAST make numbers of it";
  private static final Pattern DATE_NAME = Pattern.compile("(?i)(.*[ _])?(date|day|datum)");

  private final String name;
  private final ColumnTally tally;
  private final Customs customs;
  private final boolean gaps;

  /** Whether it is in a workbook, whose reader has few of the options. */
  private final boolean sheet;

  private final List<Remark> told = new ArrayList<>();
  private CellForm form = new CellForm.Unchanged();
  private boolean changes;
  private @Nullable Doubt doubt;

  /**
   * @param ofText whether it only matters if DuckDB reads the column as text
   */
  private record Doubt(Example example, String why, boolean ofText) {}

  ColumnReading(String name, ColumnTally tally, Customs customs, GivenOptions given) {
    this.name = name;
    this.tally = tally;
    this.customs = customs;
    this.gaps = tally.count(CellKind.GAP) > 0;
    this.sheet = given.sheet() != null;
    if (given.texts()) {
      return;
    }
    if (tally.isAll(CellKind.NUMBER)) {
      if (!given.numbers()) {
        numbers();
      }
      if (given.dates() && !changes && "BIGINT".equals(form.type())) {
        form = new CellForm.Unchanged(); // The user's format may make dates of 20240131.
      }
    } else if (tally.isAll(CellKind.DATE)) {
      if (!given.dates()) {
        dates();
      }
    } else if (!tally.isAll(CellKind.STANDARD) && !tally.hasOnlyNumbersOfAnyLength()) {
      mixed();
      return;
    }
    if (gaps && doubt == null) {
      form = form instanceof CellForm.Unchanged ? new CellForm.WithGaps() : form;
      changes = true;
      tell(Level.NOTICE, tally.example(CellKind.GAP), "NULL" + csvOption("nullstr"));
    }
  }

  /** Returns what settles a doubt about the marks of numbers. */
  private String marks() {
    return sheet ? BY_SQL : MARKS;
  }

  private String reader() {
    return sheet ? "read_xlsx" : "read_csv";
  }

  private String csvOption(String option) {
    return sheet ? "" : "; read_csv with the option " + option + " decides";
  }

  private void numbers() {
    List<String> units = tally.units().stream().filter(unit -> !unit.isEmpty()).toList();
    String unit = units.isEmpty() ? "" : units.getFirst();
    if (units.size() > 1 || (unit.equals("%") && tally.units().size() > 1)) {
      doubt(Trait.DECORATED, "the values have different units; " + BY_SQL);
      return;
    }
    Character mark = mark(unit);
    if (mark == null) {
      return;
    }
    boolean whole = !tally.has(mark == '.' ? Trait.FRACTION_BY_POINT : Trait.FRACTION_BY_COMMA);
    Trait sign = tally.has(Trait.BRACKETS) ? Trait.BRACKETS : Trait.TRAILING_MINUS;
    boolean accounting = tally.has(sign);
    // (1) may number a footnote, and 2- may be a grade.
    if (accounting
        && (tally.has(Trait.MINUS)
            || (unit.isEmpty() && (sign == Trait.BRACKETS ? !tally.has(Trait.UNSIGNED) : whole)))) {
      doubt(sign, "it may be a negative number; " + BY_SQL);
      return;
    }
    if (tally.has(Trait.GROUPED) && !tally.has(Trait.UNEVEN_GROUPS) && whole) {
      doubt(Trait.GROUPED, "it may be one number; " + marks());
      return;
    }
    form =
        new CellForm.Numbers(
            mark,
            unit,
            whole,
            tally.has(mark == '.' ? Trait.GROUPED : Trait.GROUPED_IF_COMMA),
            accounting,
            gaps);
    boolean borrowed = tally.has(Trait.UNDECIDED) && (mark == ',' || tally.has(Trait.GROUPED));
    changes = borrowed || tally.has(Trait.DECORATED);
    // Phone numbers are grouped by spaces, too.
    boolean mayBePhone =
        whole && tally.has(Trait.DECORATED) && tally.example(Trait.DECORATED).value().contains(" ");
    if (borrowed) {
      tellValue(
          Level.NOTICE,
          tally.example(Trait.UNDECIDED),
          ", by the notation of the other numbers; " + marks());
    } else if (accounting || !unit.isEmpty() || mayBePhone) {
      tellValue(
          Level.NOTICE,
          tally.example(accounting ? sign : Trait.DECORATED),
          "; " + reader() + " with all_varchar = true keeps the text");
    } else if (changes) {
      tellValue(Level.DETAIL, tally.example(Trait.DECORATED), "");
    } else if (!gaps && !tally.has(Trait.NO_SERIAL) && DATE_NAME.matcher(name).matches()) {
      doubt =
          new Doubt(
              tally.example(CellKind.NUMBER),
              "it may be a spreadsheet's date, which counts the days from DATE '1899-12-30'",
              false);
    }
  }

  /** Returns the decimal mark, or null and a doubt. */
  private @Nullable Character mark(String unit) {
    if (tally.has(Trait.COMMA)) {
      if (customs.commaLikely
          && !tally.has(Trait.POINT)
          && (!customs.point || tally.has(Trait.SURE_COMMA))) {
        return ',';
      }
      doubt(Trait.COMMA, "it may be a number with a decimal comma; " + marks());
      return null;
    }
    if (tally.has(Trait.POINT)) {
      return '.';
    }
    boolean comma = customs.comma && !customs.point;
    if (!tally.has(Trait.EITHER_MARK)) {
      return comma ? ',' : '.';
    }
    boolean hasComma = tally.has(Trait.GROUPED);
    boolean point =
        !customs.comma
            && (customs.point || (!customs.commaLikely && (!hasComma || unit.matches("[$£¥]"))));
    // A writer who groups thousands does so in all values of a column.
    boolean groups = comma != hasComma;
    if ((comma || point) && !(groups && tally.has(Trait.UNGROUPED))) {
      return comma ? ',' : '.';
    }
    doubt(Trait.EITHER_MARK, "its mark may stand before decimals or after thousands; " + marks());
    return null;
  }

  private void dates() {
    String option =
        "; "
            + reader()
            + " with the option "
            + (tally.has(Trait.TIMED) ? "timestampformat" : "dateformat")
            + " decides";
    boolean day = tally.has(Trait.DAY_FIRST);
    boolean month = tally.has(Trait.MONTH_FIRST);
    if (tally.has(Trait.NO_CENTURY)) {
      doubt(Trait.NO_CENTURY, "two digits do not tell which number is the year" + option);
      return;
    }
    if (day && month) {
      doubt(
          Trait.MONTH_FIRST,
          Remark.quoted(tally.example(Trait.DAY_FIRST).value())
              + " has day and month the other way round"
              + option);
      return;
    }
    if (!day && !month && !(tally.has(Trait.NAMED_MONTH) && !tally.has(Trait.EITHER_ORDER))) {
      day = customs.dayFirst || tally.has(Trait.DOTTED);
      month = customs.monthFirst;
      if (day == month) {
        doubt =
            new Doubt(
                dateExample(),
                "no value tells whether the day or the month comes first" + option,
                false);
        return;
      }
    }
    form = new CellForm.Dates(!month, tally.has(Trait.TIMED), gaps);
    tellValue(Level.DETAIL, dateExample(), "");
  }

  private Example dateExample() {
    return tally.has(Trait.EITHER_ORDER)
        ? tally.example(Trait.EITHER_ORDER)
        : tally.example(CellKind.DATE);
  }

  /** Codes and house numbers are often digits, so only a rare text among values is a doubt. */
  private void mixed() {
    int texts = tally.count(CellKind.TEXT);
    int values = tally.values();
    if (texts == 0) {
      if (tally.count(CellKind.DATE) > 0 && tally.count(CellKind.NUMBER) == 0) {
        doubt =
            new Doubt(
                tally.example(CellKind.DATE),
                "the column has dates in several notations; try_strptime takes a list of formats",
                true);
      }
      return;
    }
    boolean measured =
        tally.has(Trait.FRACTION_BY_POINT)
            || tally.has(Trait.FRACTION_BY_COMMA)
            || tally.has(Trait.QUALIFIED)
            || tally.has(Trait.TEXT_FIRST)
            || tally.count(CellKind.NUMBER) == 0;
    if (!tally.has(Trait.NO_MEASURE)) {
      doubt =
          new Doubt(
              tally.example(CellKind.TEXT), "it may be a number with a unit; " + BY_SQL, true);
    } else if (!tally.has(Trait.CODE) && values >= texts * (measured ? 2 : 20)) {
      doubt =
          new Doubt(
              tally.example(CellKind.TEXT),
              "most cells are numbers or dates" + csvOption("nullstr or skip"),
              true);
    }
  }

  private void doubt(Trait trait, String why) {
    doubt = new Doubt(tally.example(trait), why, false);
  }

  private void tellValue(Level level, Example example, String more) {
    tell(level, example, form.plain(example.value()) + more);
  }

  private void tell(Level level, Example example, String how) {
    told.add(remark(level, example, how));
  }

  private Remark remark(Level level, Example example, String how) {
    return new Remark(
        level, example.file(), name, Remark.quoted(example.value()) + " is read as " + how);
  }

  String name() {
    return name;
  }

  /**
   * Returns the form for a rewrite. Plain numbers pass through, unless a later 1.234 may be a
   * thousand.
   */
  CellForm form() {
    return !changes && form instanceof CellForm.Numbers numbers && numbers.mark() == '.'
        ? new CellForm.Unchanged()
        : form;
  }

  boolean needsType() {
    return form().type() != null || "DOUBLE".equals(type());
  }

  /**
   * Returns whether DuckDB may take a date format from this column, which it applies to all
   * columns.
   */
  boolean setsDateFormat() {
    return (tally.isAll(CellKind.STANDARD) && tally.has(Trait.YEAR_FIRST))
        || (tally.isAll(CellKind.DATE) && !(form instanceof CellForm.Dates));
  }

  /** Returns the type of the values that were seen, or null if they have no certain one. */
  @Nullable String type() {
    return form.type();
  }

  boolean isDoubtful() {
    return doubt != null;
  }

  /**
   * Returns whether DuckDB, which reads further, found text in a column that showed only values.
   */
  boolean isSurprisedBy(Optional<Detected> detected) {
    return doubt == null
        && tally.values() > 0
        && tally.count(CellKind.TEXT) == 0
        && detected.filter(Detected::isText).isPresent();
  }

  /** Returns whether the cells are rewritten whatever DuckDB detects. */
  boolean changes() {
    return changes;
  }

  boolean hasCells() {
    return !tally.isEmpty();
  }

  /**
   * Returns whether DuckDB would misread the dates of this column.
   *
   * @param separately whether DuckDB detects the format of each file, where it prefers the day
   *     first
   */
  boolean needsRewrite(Optional<Detected> detected, boolean separately) {
    return form instanceof CellForm.Dates dates
        && ((separately && !dates.dayFirst())
            || detected
                .filter(column ->
                    column.type().equals(dates.type())
                        && column.format().matches(dates.dayFirst() ? "%d.%m.%Y.*" : "%m.%d.%Y.*"))
                .isEmpty());
  }

  /** Leaves the column to DuckDB, with a doubt if it would have been converted. */
  void withdraw(String why) {
    if (!told.isEmpty()) {
      doubt =
          new Doubt(
              tally.example(tally.isAll(CellKind.DATE) ? CellKind.DATE : CellKind.NUMBER),
              why,
              false);
    }
    told.clear();
    form = new CellForm.Unchanged();
    changes = false;
  }

  /**
   * @param detected what DuckDB makes of the column in the reading that was chosen
   */
  List<Remark> remarks(Optional<Detected> detected, String sniffedFile) {
    Doubt open = doubt;
    if (open == null && isSurprisedBy(detected) && showsPlainNumbers(sniffedFile)) {
      return List.of(
          remark(
              Level.DOUBT,
              tally.example(CellKind.NUMBER),
              "text because of a value further on" + csvOption("nullstr or types")));
    }
    if (open == null) {
      return List.copyOf(told);
    }
    boolean text =
        detected.map(Detected::isText).orElse(true)
            || (open.ofText && !open.example.file().equals(sniffedFile));
    // A text such as 1.2.10 is more often a version than a date.
    if (text ? tally.has(Trait.NO_CENTURY) && tally.has(Trait.DOTTED) : open.ofText) {
      return List.of();
    }
    String how = text ? "text" : asDetected(open.example.value(), detected.orElseThrow());
    return List.of(remark(Level.DOUBT, open.example, how + ", but " + open.why));
  }

  boolean showsPlainNumbers(String file) {
    return told.isEmpty()
        && tally.isAll(CellKind.NUMBER)
        && tally.count(CellKind.GAP) == 0
        && !tally.has(Trait.DECORATED)
        && tally.example(CellKind.NUMBER).file().equals(file);
  }

  private static String asDetected(String value, Detected column) {
    if (column.format().isEmpty()) {
      return "the " + column.type() + " " + value;
    }
    WrittenDate date = WrittenDate.of(value);
    String day = date == null ? null : date.value(column.format().startsWith("%d"));
    return (day == null ? "a date" : day) + " by the format " + column.format();
  }
}
