package io.mangonel.files.look;

import io.mangonel.files.table.WrittenDate;
import io.mangonel.files.table.WrittenNumber;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What the cells of one column showed, in one file or in several. */
final class ColumnTally {
  /** A property that at least one cell has. */
  enum Trait {
    /** A number that fits only a decimal point: 1.5 or 1,234,567. */
    POINT,
    /** A number that fits only a decimal comma: 1,5 or 1.234.567. */
    COMMA,
    /** Such a number that cannot be a list or a code: -1,5 or 1.234,5. */
    SURE_COMMA,
    /** A number whose value depends on the mark: 1.234 or 1,234. */
    EITHER_MARK,
    /** Such a number in a file whose other numbers in this column do not tell the mark. */
    UNDECIDED,
    /** A number with separators of thousands, if the mark is a comma. */
    GROUPED_IF_COMMA,
    /** A date such as 2024/01/05, for which DuckDB needs a format. */
    YEAR_FIRST,
    /** A value in a standard notation that is no long number. */
    TIME_OR_TRUTH,
    FRACTION_BY_POINT,
    FRACTION_BY_COMMA,
    /** A number that DuckDB does not read. */
    DECORATED,
    /** A number with separators of thousands, if the mark is a point. */
    GROUPED,
    /**
     * A number whose groups are not all of three digits, as they may be in a list or a phone
     * number.
     */
    UNEVEN_GROUPS,
    /** A number of four or more digits without a separator. */
    UNGROUPED,
    MINUS,
    BRACKETS,
    TRAILING_MINUS,
    UNSIGNED,
    /** A number that is no spreadsheet's day number between 1970 and 2064. */
    NO_SERIAL,
    DAY_FIRST,
    MONTH_FIRST,
    EITHER_ORDER,
    DOTTED,
    NAMED_MONTH,
    NO_CENTURY,
    TIMED,
    /** A text that is a number with a word or sign before it: about 5. */
    QUALIFIED,
    /** A text that is no number with a unit of measure. */
    NO_MEASURE,
    /** A text of digits: 007 or +4930123. */
    CODE,
    /** A text before all other cells. */
    TEXT_FIRST
  }

  record Example(String file, String value) {}

  /**
   * A column with this many texts, and no more values, is text. Its other cells are not examined.
   */
  private static final int TEXTS_ENOUGH = 32;

  private static final Pattern CODE = Pattern.compile("\\+\\d[\\d ]*|-?\\d+");
  private static final Pattern QUALIFIED =
      Pattern.compile("([a-z.]+ |[<>~≈] ?)-?[\\d.,]+|-?(?i:inf(inity)?)");
  private static final Pattern MEASURE =
      Pattern.compile("-?\\d[\\d.,]*\\h?(" + TableTop.UNIT + ")|(EUR|USD|GBP|CHF)\\h-?\\d[\\d.,]*");

  private final int[] counts = new int[CellKind.values().length];
  private final Map<CellKind, Example> kinds = new EnumMap<>(CellKind.class);
  private final Map<Trait, Example> traits = new EnumMap<>(Trait.class);
  private final Set<String> units = new TreeSet<>();

  private final SeenCells seen = new SeenCells();

  /** Adds the cell that lies between two positions of a line. */
  void add(String file, String line, int start, int end) {
    if (count(CellKind.TEXT) > TEXTS_ENOUGH + values()) {
      return;
    }
    CellKind known = seen.kindOfShape(line, start, end);
    if (known == null) {
      examine(file, line.substring(start, end).strip());
    } else {
      add(known, 1);
    }
  }

  private void examine(String file, String text) {
    if (text.isEmpty()) {
      return;
    }
    CellKind known = seen.kindOf(text);
    if (known != null) {
      add(known, 1);
      return;
    }
    CellKind kind =
        text.charAt(0) == '+' && CODE.matcher(text).matches() ? CellKind.TEXT : CellKind.of(text);
    var cell = new Example(file, text);
    switch (kind) {
      case NUMBER -> number(cell);
      case DATE -> date(cell, Objects.requireNonNull(WrittenDate.of(text)));
      case TEXT -> {
        note(Trait.TEXT_FIRST, isEmpty(), cell);
        note(Trait.CODE, CODE.matcher(text).matches(), cell);
        note(Trait.QUALIFIED, QUALIFIED.matcher(text).matches(), cell);
        note(Trait.NO_MEASURE, !MEASURE.matcher(text).matches(), cell);
      }
      case STANDARD -> {
        note(Trait.YEAR_FIRST, text.startsWith("/", 4) || text.startsWith(".", 4), cell);
        note(Trait.TIME_OR_TRUTH, !CODE.matcher(text).matches(), cell);
      }
      case EMPTY, GAP -> {}
    }
    add(kind, 1);
    kinds.putIfAbsent(kind, cell);
    if (kind == CellKind.DATE) {
      seen.addDate(text);
    } else if (kind == CellKind.STANDARD || (kind == CellKind.NUMBER && has(Trait.NO_SERIAL))) {
      seen.addShape(text, kind);
    }
  }

  void addAll(ColumnTally other) {
    other.kinds.keySet().forEach(kind -> add(kind, other.count(kind)));
    other.kinds.forEach(kinds::putIfAbsent);
    other.traits.forEach(traits::putIfAbsent);
    units.addAll(other.units);
    if (other.has(Trait.EITHER_MARK) && !other.has(Trait.POINT) && !other.has(Trait.COMMA)) {
      note(Trait.UNDECIDED, true, other.example(Trait.EITHER_MARK));
    }
  }

  private void number(Example cell) {
    WrittenNumber number = WrittenNumber.of(cell.value);
    if (number == null) { // It is NaN.
      note(Trait.FRACTION_BY_POINT, true, cell);
      note(Trait.FRACTION_BY_COMMA, true, cell);
      return;
    }
    String point = number.value('.');
    String comma = number.value(',');
    units.add(number.unit());
    note(Trait.POINT, comma == null, cell);
    note(Trait.COMMA, point == null, cell);
    note(Trait.EITHER_MARK, point != null && comma != null && !point.equals(comma), cell);
    note(Trait.FRACTION_BY_POINT, point != null && !WrittenNumber.isWhole(point), cell);
    note(Trait.FRACTION_BY_COMMA, comma != null && !WrittenNumber.isWhole(comma), cell);
    note(
        Trait.DECORATED,
        point == null || !(cell.value.equals(point) || cell.value.equals("+" + point)),
        cell);
    boolean amount = number.sign() == WrittenNumber.Sign.MINUS || !number.unit().isEmpty();
    if (point == null && !has(Trait.SURE_COMMA)) {
      note(Trait.SURE_COMMA, amount || number.digits().matches(".*,0\\d.*|.*[. '].*,.*"), cell);
    }
    if (point != null && number.isGrouped('.')) {
      note(Trait.GROUPED, true, cell);
      note(
          Trait.UNEVEN_GROUPS,
          amount || number.leadingDigits() < 3 || !WrittenNumber.isWhole(point),
          cell);
    }
    note(Trait.GROUPED_IF_COMMA, comma != null && number.isGrouped(','), cell);
    note(Trait.UNGROUPED, number.leadingDigits() > 3, cell);
    note(
        Trait.NO_SERIAL,
        number.leadingDigits() != 5
            || cell.value.compareTo("25569") < 0
            || cell.value.compareTo("6") > 0,
        cell);
    Trait sign =
        switch (number.sign()) {
          case NONE, PLUS -> Trait.UNSIGNED;
          case MINUS -> Trait.MINUS;
          case TRAILING_MINUS -> Trait.TRAILING_MINUS;
          case BRACKETS -> Trait.BRACKETS;
        };
    note(sign, true, cell);
  }

  private void date(Example cell, WrittenDate date) {
    boolean named = date.separator() == WrittenDate.NAMED;
    note(Trait.DAY_FIRST, !date.fits(false), cell);
    note(Trait.MONTH_FIRST, !date.fits(true), cell);
    note(Trait.EITHER_ORDER, !named && date.first() != date.second(), cell);
    note(Trait.DOTTED, date.separator() == '.', cell);
    note(Trait.NAMED_MONTH, named, cell);
    note(Trait.NO_CENTURY, !date.hasCentury(), cell);
    note(Trait.TIMED, date.time() != null, cell);
  }

  private void note(Trait trait, boolean present, Example cell) {
    if (present) {
      traits.putIfAbsent(trait, cell);
    }
  }

  @SuppressWarnings("EnumOrdinal") // The counts are read and written for every cell.
  private void add(CellKind kind, int cells) {
    counts[kind.ordinal()] += cells;
  }

  @SuppressWarnings("EnumOrdinal") // As above.
  int count(CellKind kind) {
    return counts[kind.ordinal()];
  }

  int values() {
    return count(CellKind.NUMBER) + count(CellKind.DATE) + count(CellKind.STANDARD);
  }

  boolean isEmpty() {
    return kinds.isEmpty();
  }

  /** Returns whether there are values of this kind, and apart from them only gaps. */
  boolean isAll(CellKind kind) {
    return count(kind) > 0 && count(kind) == values() && count(CellKind.TEXT) == 0;
  }

  /** Returns whether it has plain numbers, of which some have more than 18 digits, and gaps. */
  boolean hasOnlyNumbersOfAnyLength() {
    return count(CellKind.STANDARD) > 0
        && count(CellKind.DATE) + count(CellKind.TEXT) == 0
        && !has(Trait.TIME_OR_TRUTH)
        && !has(Trait.DECORATED);
  }

  boolean has(Trait trait) {
    return traits.containsKey(trait);
  }

  Example example(Trait trait) {
    return Objects.requireNonNull(traits.get(trait));
  }

  Example example(CellKind kind) {
    return Objects.requireNonNull(kinds.get(kind));
  }

  /** Returns the currency and percent signs of the numbers. A bare number has the empty one. */
  Set<String> units() {
    return units;
  }
}
