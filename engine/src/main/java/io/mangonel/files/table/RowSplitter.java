package io.mangonel.files.table;

import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Splits CSV text into rows of any width. It follows DuckDB's rules for spaces around quotes, and
 * it tells which line ends it met outside of quotes.
 */
public final class RowSplitter {
  /**
   * A quote that is never closed must not fill the heap. DuckDB's own limit for a row is half of
   * this.
   */
  private static final int ROW_CHARACTERS_MAX = 4_000_000;

  private final Reader in;
  private final CsvDialect dialect;
  private final char[] buffer = new char[8192];
  private final int[] ends = new int[buffer.length];
  private final StringBuilder cell = new StringBuilder();
  private final Set<String> lineEnds = new HashSet<>();
  private int position;
  private int limit;
  private int rowCharacters;
  private int lastWidth;
  private long rows;
  private long lastMultiline;

  public RowSplitter(Reader in, CsvDialect dialect) {
    this.in = in;
    this.dialect = dialect;
  }

  /** Returns the next row, or null at the end. An empty line is a row of one empty cell. */
  public @Nullable List<String> next() throws IOException {
    if (peek() < 0) {
      return null;
    }
    rows++;
    rowCharacters = 0;
    List<String> plain = plainRow();
    if (plain != null) {
      takeEnd();
      return plain;
    }
    var cells = new ArrayList<String>(lastWidth);
    do {
      cells.add(cell());
    } while (takeEnd() == dialect.separator());
    lastWidth = cells.size();
    return cells;
  }

  /** Takes a line up to its end, if it has no quote and lies within the buffer. */
  private @Nullable List<String> plainRow() {
    char separator = dialect.separator();
    char quote = dialect.quote();
    int start = position;
    int cells = 0;
    for (int at = start; at < limit && buffer[at] != quote; at++) {
      char c = buffer[at];
      if (c == separator) {
        ends[cells++] = at - start;
      } else if (c == '\n' || c == '\r') {
        ends[cells++] = at - start;
        position = at;
        return new PlainRow(new String(buffer, start, at - start), Arrays.copyOf(ends, cells));
      }
    }
    return null;
  }

  /** Takes what ends a cell, and returns its first character. */
  private int takeEnd() throws IOException {
    int end = take();
    if (end == '\r' && peek() == '\n') {
      position++;
      lineEnds.add("\r\n");
    } else if (end == '\r' || end == '\n') {
      lineEnds.add(end == '\r' ? "\r" : "\n");
    }
    return end;
  }

  /** Returns the number of the last row, from 1. */
  public long rowNumber() {
    return rows;
  }

  /** Returns the number of the last row with a line feed in a cell, or 0. */
  public long lastMultiline() {
    return lastMultiline;
  }

  public Set<String> lineEnds() {
    return lineEnds;
  }

  public boolean isAtEnd() throws IOException {
    return peek() < 0;
  }

  public static boolean isBlank(List<String> row) {
    for (String cell : row) {
      if (!cell.isBlank()) {
        return false;
      }
    }
    return true;
  }

  private String cell() throws IOException {
    if (peek() != ' ' && peek() != dialect.quote()) {
      // Most cells have no quotes, and lie within the buffer.
      int start = position;
      for (int end = start; end < limit; end++) {
        if (endsCell(buffer[end])) {
          position = end;
          rowCharacters += end - start;
          return new String(buffer, start, end - start);
        }
      }
    }
    cell.setLength(0);
    if (peek() == ' ') {
      cell.append((char) take());
    }
    if (peek() == dialect.quote()) {
      position++;
      return quoted();
    }
    while (!endsCell(peek())) {
      cell.append((char) take());
    }
    return cell.toString();
  }

  private String quoted() throws IOException {
    cell.setLength(0);
    while (true) {
      int start = position;
      while (position < limit
          && buffer[position] != dialect.quote()
          && buffer[position] != dialect.escape()) {
        position++;
      }
      cell.append(buffer, start, position - start);
      rowCharacters += position - start;
      int c = take();
      if (c < 0) {
        throw new UnfitFileException("a quote in row " + rows + " is never closed");
      }
      if (c == dialect.escape() && (peek() == dialect.quote() || peek() == dialect.escape())) {
        c = take();
      } else if (c == dialect.quote()) {
        break;
      }
      cell.append((char) c);
    }
    while (peek() == ' ') {
      position++;
    }
    if (!endsCell(peek())) {
      throw new UnfitFileException("text follows a closing quote in row " + rows);
    }
    if (cell.indexOf("\n") >= 0) {
      lastMultiline = rows;
    }
    return cell.toString();
  }

  private boolean endsCell(int c) {
    return c == dialect.separator() || c == '\n' || c == '\r' || c < 0;
  }

  private int take() throws IOException {
    if (++rowCharacters > ROW_CHARACTERS_MAX) {
      throw new UnfitFileException(
          "row " + rows + " has more than " + ROW_CHARACTERS_MAX + " characters");
    }
    int c = peek();
    position++;
    return c;
  }

  private int peek() throws IOException {
    if (position >= limit) {
      position = 0;
      limit = in.read(buffer);
    }
    return limit < 0 ? -1 : buffer[position];
  }
}
