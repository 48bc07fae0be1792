package io.mangonel.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Whole rows of a text file, which DuckDB reads like a file of their own. They go from the first of
 * the {@link RowStarts} behind {@code from} to the first behind {@code to}, so neighbouring
 * sections have each row once.
 *
 * @param from a multiple of {@code blockBytes}
 * @param to another multiple, or the pinned length
 */
public record TextSection(FilePin file, RowSyntax syntax, long blockBytes, long from, long to) {
  private static final int BUFFER_BYTES = 64 << 10;

  /** Most sections end within this many bytes behind {@code to}, and so need one request. */
  private static final long OVERLAP_BYTES = 16 << 10;

  private static final int OVERLAP_GROWTH = 16;

  /** Returns whether the bytes of a file are its text, and its sections can be named after it. */
  public static boolean suits(FilePin file) {
    String name = RemoteNames.withoutQuery(file.path());
    return !(file instanceof FilePin.Converted) && !Compressed.is(name) && CopyCache.canName(name);
  }

  /** Writes the rows. A later section begins with made-up lines in place of the leading ones. */
  void writeTo(OutputStream out, Copies copies) throws IOException {
    if (from > 0) {
      String line = syntax.crlf() ? "x\r\n" : "x\n";
      out.write(line.repeat(syntax.leadingLines()).getBytes(StandardCharsets.US_ASCII));
    }
    var rows = new Rows(out);
    byte[] buffer = new byte[BUFFER_BYTES];
    for (long overlap = OVERLAP_BYTES; rows.position < file.bytes(); overlap *= OVERLAP_GROWTH) {
      long length = Math.min(file.bytes(), to + overlap) - rows.position;
      try (InputStream in = copies.open(file, rows.position, length)) {
        int read;
        while ((read = in.readNBytes(buffer, 0, buffer.length)) > 0) {
          if (!rows.take(buffer, read)) {
            return;
          }
          if (rows.begun && in instanceof PinnedStream local && out instanceof PipeOutlet pipe) {
            rows.position += local.sendUpTo(to, pipe);
          }
        }
      }
    }
  }

  /** Returns whether a row is sure to begin in it. Otherwise an earlier section has its rows. */
  public boolean hasStart(Copies copies) throws IOException {
    var starts = new RowStarts(syntax, blockBytes);
    byte[] buffer = new byte[BUFFER_BYTES];
    try (InputStream in = copies.open(file, from, to - from)) {
      int read;
      while ((read = in.readNBytes(buffer, 0, buffer.length)) > 0) {
        if (starts.find(buffer, 0, read) < read) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns what to add to the number of one of its lines to get that in the file, which it reads.
   */
  public long lineOffset(Copies copies) throws IOException {
    if (from == 0) {
      return 0;
    }
    var counter = new RowCounter(syntax);
    new TextSection(file, syntax, blockBytes, 0, from).writeTo(counter, copies);
    // DuckDB does not count blank lines in JSON.
    return syntax.ofJson() ? counter.filledRows() : counter.rows() - syntax.leadingLines();
  }

  /** Passes on those bytes from {@code from} on that belong to the section. */
  private final class Rows {
    private final OutputStream out;
    private final RowStarts first = new RowStarts(syntax, blockBytes);
    private final RowStarts next = new RowStarts(syntax, blockBytes);
    private long position = from;
    private boolean begun = from == 0;

    Rows(OutputStream out) {
      this.out = out;
    }

    /** Returns whether more is needed. */
    boolean take(byte[] bytes, int length) throws IOException {
      int own = Math.clamp(to - position, 0, length);
      int start = begun ? 0 : first.find(bytes, 0, own);
      begun |= start < own;
      position += length;
      if (!begun) {
        return position < to;
      }
      int end = next.find(bytes, own, length);
      out.write(bytes, start, end - start);
      return end == length;
    }
  }
}
