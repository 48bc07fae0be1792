package io.mangonel.files.table;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How the cells of a column are written. Stored plans contain these records as JSON.
 *
 * <p>A cell that does not fit gets the prefix {@link #UNFIT}. DuckDB then refuses it with its line
 * and column, but only in a statement that reads the column. Without the prefix, DuckDB would round
 * 1.5 in a column of whole numbers.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
@JsonSubTypes({
  @JsonSubTypes.Type(value = CellForm.Unchanged.class, name = "unchanged"),
  @JsonSubTypes.Type(value = CellForm.WithGaps.class, name = "gaps"),
  @JsonSubTypes.Type(value = CellForm.Numbers.class, name = "numbers"),
  @JsonSubTypes.Type(value = CellForm.Dates.class, name = "dates")
})
public sealed interface CellForm {
  String UNFIT = "unlike the other values: ";

  /** What people and programs write in place of a number or date that they do not have. */
  Set<String> GAPS =
      Set.of(
          "n/a", "N/A", "n.a.", "N.A.", "NA", "na", "NULL", "null", "\\N", "-", "--", "–", "—",
          "#N/A", "#DIV/0!", "#VALUE!", "#REF!", "#NAME?", "#NUM!", "#NULL!", "#SPILL!", "#CALC!",
          "#ERROR!", "#NV", "#WERT!", "#BEZUG!", "#ZAHL!");

  record Unchanged() implements CellForm {}

  /** DuckDB reads the values as they are, but not the {@link #GAPS} among them. */
  record WithGaps() implements CellForm {}

  /**
   * @param mark the decimal mark
   * @param unit a currency sign, {@code %}, or empty
   * @param grouped whether separators of thousands were seen; if not, 1,250 may be a fraction
   * @param accounting whether brackets or a trailing minus make a number negative
   * @param gaps whether {@link #GAPS} are NULL
   */
  record Numbers(
      char mark, String unit, boolean whole, boolean grouped, boolean accounting, boolean gaps)
      implements CellForm {
    private @Nullable String value(String text) {
      String usual = usual(text);
      return usual == null ? parsed(text) : usual;
    }

    /** Converts most cells in one pass, such as -$1,234.5, and returns null for the others. */
    @Nullable String usual(String text) {
      int length = text.length();
      if (length > WrittenNumber.WHOLE_DIGITS_MAX || unit.equals("%")) {
        return null;
      }
      byte[] value = new byte[length];
      int size = 0;
      int at = 0;
      if (text.charAt(0) == '-') {
        value[size++] = '-';
        at++;
      }
      if (!unit.isEmpty() && text.startsWith(unit, at)) {
        at += unit.length();
      }
      boolean zero = at < length && text.charAt(at) == '0';
      int digits = 0;
      boolean groups = false;
      boolean fraction = false;
      for (; at < length; at++) {
        char c = text.charAt(at);
        if (c >= '0' && c <= '9') {
          value[size++] = (byte) c;
          digits++;
          if (zero && !fraction && (groups || digits > 1)) {
            return null;
          }
          continue;
        }
        if (fraction || digits == 0 || (groups && digits != 3)) {
          return null;
        }
        if (c == mark && !whole) {
          value[size++] = '.';
          fraction = true;
        } else if (c == (mark == '.' ? ',' : '.') && grouped && digits <= 3) {
          groups = true;
        } else {
          return null;
        }
        digits = 0;
      }
      return digits == 0 || (groups && !fraction && digits != 3)
          ? null
          : new String(value, 0, size, StandardCharsets.ISO_8859_1);
    }

    @Nullable String parsed(String text) {
      WrittenNumber number = WrittenNumber.of(text);
      if (number == null) {
        return !whole && text.matches("(?i)nan|-?inf(inity)?") ? text : null;
      }
      if (!grouped && number.isGrouped(mark) && number.value(mark == '.' ? ',' : '.') != null) {
        return null;
      }
      String value = number.value(mark);
      boolean unitFits =
          number.unit().equals(unit) || (number.unit().isEmpty() && !unit.equals("%"));
      boolean signFits =
          switch (number.sign()) {
            case NONE, PLUS, MINUS -> true;
            case BRACKETS, TRAILING_MINUS -> accounting;
          };
      return value != null
              && unitFits
              && signFits
              && (!whole || WrittenNumber.isWhole(value) || value.matches("-?\\d+\\.00?"))
          ? value
          : null;
    }
  }

  /**
   * @param gaps whether {@link #GAPS} are NULL
   */
  record Dates(boolean dayFirst, boolean timed, boolean gaps) implements CellForm {
    private @Nullable String value(String text) {
      WrittenDate date = WrittenDate.of(text);
      return date == null || (date.time() != null && !timed) ? null : date.value(dayFirst);
    }
  }

  /** Returns a cell as plain CSV has it. */
  default String plain(String cell) {
    String text = cell.strip();
    String value =
        text.isEmpty() && !(this instanceof Unchanged)
            ? ""
            : switch (this) {
              case Unchanged _ -> cell;
              case WithGaps _ -> GAPS.contains(text) ? "" : cell;
              case Numbers numbers ->
                  numbers.gaps && GAPS.contains(text) ? "" : numbers.value(text);
              case Dates dates -> dates.gaps && GAPS.contains(text) ? "" : dates.value(text);
            };
    return value == null ? UNFIT + cell : value;
  }

  /** Returns the type that the column must be read as, or null if DuckDB may detect it. */
  default @Nullable String type() {
    return switch (this) {
      case Unchanged _, WithGaps _ -> null;
      case Numbers numbers -> numbers.whole ? "BIGINT" : "DOUBLE";
      case Dates dates -> dates.timed ? "TIMESTAMP" : "DATE";
    };
  }
}
