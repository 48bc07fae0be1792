package io.mangonel.files.table;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
import org.jspecify.annotations.Nullable;

/** One sheet of an .xlsx workbook as CSV text. A row ends with its last cell. */
public final class SheetText extends Reader {
  /** The library holds the packed workbook and its texts in the heap. */
  private static final int BYTES_MAX = 32 << 20;

  /** A sheet has at most this many rows. */
  private static final int ROWS_MAX = 1 << 20;

  private static final Pattern LITERALS =
      Pattern.compile("\"[^\"]*\"|[\\\\_*].|\\[(?![hms]+\\])[^\\]]*\\]?");

  /** How a workbook stores a character that XML cannot hold, such as a carriage return. */
  private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

  /** A text that a number would not tell from another, as 1.10 from 1.1. */
  private static final Pattern ZERO_ENDED = Pattern.compile("\\d+\\.\\d*0");

  private static final Pattern FRACTION = Pattern.compile("-?\\d+\\.0*[1-9]\\d*");

  /** What a cell's format makes of its number. */
  private enum Shown {
    NUMBER,
    DATE,
    TIME
  }

  private final ReadableWorkbook workbook;
  private final List<String> sheets = new ArrayList<>();
  private final Iterator<Row> rows;
  private final Map<Integer, Shown> formats = new HashMap<>();
  private final StringBuilder pending = new StringBuilder();
  private final Map<Integer, Fraction> fractions = new HashMap<>();
  private long fractionsFrom = Long.MAX_VALUE;
  private long characters;
  private int lastRow;
  private @Nullable String emptyFormula;
  private @Nullable String zeroEnded;

  /**
   * @param name of the sheet, or empty for the first visible sheet that has cells
   */
  public SheetText(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw new UnfitFileException(
          "a workbook has at most " + (BYTES_MAX >> 20) + " MiB; save the sheet as CSV");
    }
    Optional<Sheet> sheet;
    try {
      workbook =
          new ReadableWorkbook(new ByteArrayInputStream(bytes), new ReadingOptions(true, false));
      for (Sheet each : workbook.getSheets().toList()) {
        if (each.getVisibility() == SheetVisibility.VISIBLE && hasCells(each)) {
          sheets.add(each.getName());
        }
      }
      sheet =
          name.isEmpty() && sheets.isEmpty()
              ? workbook.getSheet(0)
              : workbook.findSheet(name.isEmpty() ? sheets.getFirst() : name);
      rows = sheet.isEmpty() ? Collections.emptyIterator() : sheet.get().openStream().iterator();
    } catch (IOException | RuntimeException e) {
      throw unreadable(e);
    }
    if (sheet.isEmpty()) {
      workbook.close();
      throw new UnfitFileException(
          "it has no sheet '" + name + "'; its sheets are " + String.join(", ", sheets));
    }
  }

  private static boolean hasCells(Sheet sheet) throws IOException {
    try (Stream<Row> all = sheet.openStream()) {
      return all.anyMatch(row -> row.getFirstNonEmptyCell().isPresent());
    }
  }

  private static UnfitFileException unreadable(Exception cause) {
    return new UnfitFileException(
        "it is damaged, has a password or is no .xlsx workbook ("
            + cause.getMessage()
            + "); save the sheet as CSV",
        cause);
  }

  /**
   * @param sheets the names of the visible sheets that have cells
   * @param emptyFormula the address of a formula without a stored value, or null
   * @param zeroEnded a text cell such as 1.10, or null
   * @param fractions a number with a fraction from some of the rows, by its column's position
   */
  public record Book(
      List<String> sheets,
      @Nullable String emptyFormula,
      @Nullable String zeroEnded,
      Map<Integer, String> fractions) {}

  /**
   * @param rowStart in characters of the text
   */
  private record Fraction(long rowStart, String text) {}

  /** Has it note fractions in the rows that end behind so many characters. */
  public void watchFractionsFrom(long start) {
    fractionsFrom = start;
  }

  /**
   * Returns what has been seen of the workbook so far.
   *
   * @param lastCharacters the rows in so many give no fractions
   */
  public Book book(int lastCharacters) {
    return new Book(
        sheets,
        emptyFormula,
        zeroEnded,
        fractions.entrySet().stream()
            .filter(first -> first.getValue().rowStart < characters - lastCharacters)
            .collect(Collectors.toMap(Map.Entry::getKey, first -> first.getValue().text)));
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    try {
      while (pending.length() < length && rows.hasNext()) {
        append(rows.next());
      }
    } catch (RuntimeException e) {
      throw unreadable(e);
    }
    int count = Math.min(length, pending.length());
    pending.getChars(0, count, into, offset);
    pending.delete(0, count);
    characters += count;
    return count == 0 && length > 0 ? -1 : count;
  }

  private void append(Row row) {
    pending.repeat('\n', Math.clamp(row.getRowNum() - lastRow - 1L, 0, ROWS_MAX));
    lastRow = row.getRowNum();
    var cells = new ArrayList<String>();
    for (Cell cell : row) {
      cells.add(cell == null ? "" : text(cell));
    }
    long start = characters + pending.length();
    CsvDialect.write(cells, pending);
    for (int i = 0; i < cells.size() && characters + pending.length() > fractionsFrom; i++) {
      String text = cells.get(i);
      if (text.indexOf('.') >= 0 && !fractions.containsKey(i) && FRACTION.matcher(text).matches()) {
        fractions.put(i, new Fraction(start, text));
      }
    }
  }

  private String text(Cell cell) {
    if (cell.getFormula() != null && cell.getValue() == null && emptyFormula == null) {
      emptyFormula = cell.getAddress().toString();
    }
    if (!(cell.getValue() instanceof BigDecimal number)) {
      return unescaped(cell.getText());
    }
    Integer format = cell.getDataFormatId();
    Shown shown =
        format == null
            ? Shown.NUMBER
            : formats.computeIfAbsent(format, id -> shown(id, cell.getDataFormatString()));
    return switch (shown == Shown.DATE && number.signum() < 0 ? Shown.NUMBER : shown) {
      // A workbook stores doubles with 17 digits. This is the shortest text of the same double.
      case NUMBER ->
          (number.scale() == 0 ? number : BigDecimal.valueOf(number.doubleValue()))
              .stripTrailingZeros()
              .toPlainString();
      case DATE ->
          DateTimeFormatter.ISO_LOCAL_DATE_TIME
              .format(cell.asDate())
              .replaceFirst("T00:00:00$", hasTime(cell) ? "$0" : "")
              .replace('T', ' ');
      case TIME -> {
        Duration time =
            Duration.ofMillis(
                Math.round(number.abs().doubleValue() * Duration.ofDays(1).toMillis()));
        yield String.format(
                Locale.ROOT,
                "%s%02d:%02d:%02d.%03d",
                number.signum() < 0 && !time.isZero() ? "-" : "",
                time.toHours(),
                time.toMinutesPart(),
                time.toSecondsPart(),
                time.toMillisPart())
            .replace(".000", "");
      }
    };
  }

  private String unescaped(String text) {
    if (zeroEnded == null && text.endsWith("0") && ZERO_ENDED.matcher(text).matches()) {
      zeroEnded = text;
    }
    return text.contains("_x") ? ESCAPE.matcher(text).replaceAll(SheetText::character) : text;
  }

  private static String character(MatchResult escape) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16)));
  }

  private static boolean hasTime(Cell cell) {
    return String.valueOf(cell.getDataFormatString()).contains(":");
  }

  private static Shown shown(int id, @Nullable String format) {
    if (format == null) {
      // These built-in formats are East Asian dates and times, for which the library has no text.
      return id == 32 || id == 33
          ? Shown.TIME
          : (id >= 27 && id <= 36) || (id >= 50 && id <= 58) ? Shown.DATE : Shown.NUMBER;
    }
    String codes = LITERALS.matcher(format.toLowerCase(Locale.ROOT)).replaceAll("");
    if (codes.contains("y") || codes.contains("d") || codes.contains("mmm")) {
      return Shown.DATE;
    }
    return codes.contains("h") || codes.contains("s") ? Shown.TIME : Shown.NUMBER;
  }

  @Override
  public void close() throws IOException {
    workbook.close();
  }
}
