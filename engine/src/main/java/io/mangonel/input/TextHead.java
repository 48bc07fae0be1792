package io.mangonel.input;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Passes on the first records of a CSV or JSON text. A head has more than DuckDB looks at to find
 * columns and types, so it finds the same in the head as in the whole.
 */
final class TextHead extends OutputStream {
  /** DuckDB's default {@code sample_size} is 20,480, and it reads 2,048 rows at a time. */
  private static final int RECORDS = 32_768;

  private static final int START_RECORDS = 256;
  private static final int COMPARED_RECORDS = 2_048;

  /**
   * Beyond this much for each record a short head ends with any line, because a stray quote hides
   * the ends of rows.
   */
  private static final long RECORD_BYTES_MAX = 4 << 10;

  /** Tells the writer that the head is complete. */
  static final class CompleteException extends IOException {}

  private final OutputStream out;
  private final boolean json;
  private final int recordsMax;
  private final long bytesMax;
  private final CsvRows rows = new CsvRows();
  private long written;
  private int records;
  private boolean quoted;
  private boolean escaped;
  private boolean blank = true;
  private boolean array;
  private int depth;

  TextHead(OutputStream out, Copies.Extent extent) {
    this.out = out;
    this.json = extent == Copies.Extent.JSON_HEAD;
    this.recordsMax =
        switch (extent) {
          case CSV_START -> START_RECORDS;
          case CSV_COMPARED -> COMPARED_RECORDS;
          case NAME, CSV_HEAD, JSON_HEAD, WHOLE -> RECORDS;
        };
    this.bytesMax = recordsMax < RECORDS ? recordsMax * RECORD_BYTES_MAX : Long.MAX_VALUE;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (records == recordsMax) {
      throw new CompleteException();
    }
    for (int i = 0; i < length; i++) {
      byte next = bytes[offset + i];
      if ((++written > bytesMax && (next == '\n' || next == '\r'))
          || (!json && rows.reaches(next, recordsMax))) {
        records = recordsMax;
      } else if (json && endsValue(next)) {
        records++;
      }
      if (records == recordsMax) {
        out.write(bytes, offset, i + 1);
        if (array) {
          out.write(']');
        }
        throw new CompleteException();
      }
    }
    out.write(bytes, offset, length);
  }

  private boolean endsValue(byte next) {
    if (quoted) {
      quoted = escaped || next != '"';
      escaped = !escaped && next == '\\';
    } else if (next == '"') {
      quoted = true;
    } else if (next == '{' || next == '[') {
      array |= blank && next == '[';
      blank = false;
      depth++;
    } else if (next == '}' || next == ']') {
      array &= --depth > 0;
      return depth == (array ? 1 : 0);
    }
    return false;
  }
}
