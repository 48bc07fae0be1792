package io.mangonel.files.look;

import com.google.common.base.Utf8;
import com.google.common.primitives.Bytes;
import io.mangonel.files.table.SheetText;
import io.mangonel.input.Compressed;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a file that are looked at, in whole lines.
 *
 * @param charset null if the bytes do not tell it
 * @param marked whether the file starts with a byte-order mark
 * @param pieces the head, and then some places further on
 * @param ended whether the last piece is the end of the file
 * @param book null unless the file is a workbook
 */
record Excerpt(
    @Nullable Charset charset,
    boolean marked,
    List<String> pieces,
    boolean ended,
    SheetText.@Nullable Book book) {
  private static final int PLACES = 4;
  private static final int PLACE_BYTES = 8 << 10;

  private static final Excerpt NOTHING =
      new Excerpt(StandardCharsets.UTF_8, false, List.of(""), false, null);

  boolean isWholeFile() {
    return ended && pieces.size() == 1;
  }

  /**
   * @param given the encoding that the user named, or null
   */
  static Excerpt of(FileBytes file, @Nullable Charset given, int headBytes) throws IOException {
    if (Compressed.isOpaque(file.path())) {
      return NOTHING;
    }
    var parts = new ArrayList<byte[]>();
    long size = file.size();
    if (Compressed.isGzip(file.path()) && size > 0) {
      try (InputStream raw = file.open();
          var in = new GZIPInputStream(raw, 64 << 10)) {
        parts.add(in.readNBytes(headBytes));
        return decoded(parts, in.read() < 0, given);
      } catch (ZipException | EOFException damaged) {
        return NOTHING; // DuckDB reports what is wrong with the file.
      }
    }
    if (size <= headBytes + (PLACES + 1L) * PLACE_BYTES) {
      parts.add(file.read(0, size));
    } else {
      parts.add(file.read(0, headBytes));
      for (int i = 1; i <= PLACES; i++) {
        // A place starts at a multiple of 4, where a unit of UTF-16 or UTF-32 starts.
        long start = (headBytes + (size - headBytes) * i / PLACES - PLACE_BYTES) & ~3L;
        parts.add(file.read(start, i == PLACES ? size - start : PLACE_BYTES));
      }
    }
    return decoded(parts, true, given);
  }

  /**
   * A sheet can only be read from its start, so all of it is read to find its last rows. The rows
   * between the pieces show their fractions, which DuckDB would round.
   */
  static Excerpt ofSheet(FileBytes file, String sheet, int headCharacters) throws IOException {
    try (InputStream raw = file.open();
        var text = new SheetText(raw, sheet)) {
      text.watchFractionsFrom(headCharacters);
      var head = new StringBuilder();
      var tail = new StringBuilder();
      boolean cut = false;
      char[] buffer = new char[PLACE_BYTES];
      for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
        (head.length() < headCharacters ? head : tail).append(buffer, 0, count);
        if (tail.length() > 2 * PLACE_BYTES) {
          tail.delete(0, PLACE_BYTES);
          cut = true;
        }
      }
      List<String> pieces =
          cut
              ? List.of(
                  wholeLines(head.toString(), true, false),
                  wholeLines(tail.toString(), false, true))
              : List.of(head.append(tail).toString());
      return new Excerpt(
          StandardCharsets.UTF_8, false, pieces, true, text.book(pieces.getLast().length()));
    }
  }

  private static Excerpt decoded(List<byte[]> parts, boolean ended, @Nullable Charset given) {
    Charset charset =
        given != null && !given.equals(StandardCharsets.UTF_16)
            ? given
            : Encodings.wide(parts.getFirst())
                .orElse(given == null ? null : Encodings.byteOrder(parts.getFirst()));
    if (charset == null && parts.stream().allMatch(Utf8::isWellFormed)) {
      charset = StandardCharsets.UTF_8;
    } else if (charset == null) {
      String raw = String.join("", pieces(parts, ended, StandardCharsets.ISO_8859_1));
      charset = Encodings.narrow(raw.getBytes(StandardCharsets.ISO_8859_1)).orElse(null);
    }
    List<String> pieces = pieces(parts, ended, charset == null ? StandardCharsets.UTF_8 : charset);
    boolean marked =
        new String(
                parts.getFirst(),
                0,
                Math.min(4, parts.getFirst().length),
                charset == null ? StandardCharsets.UTF_8 : charset)
            .startsWith("\ufeff");
    if (pieces.getFirst().startsWith("\ufeff")) {
      pieces.set(0, pieces.getFirst().substring(1));
    }
    return new Excerpt(charset, marked, pieces, ended, null);
  }

  private static List<String> pieces(List<byte[]> parts, boolean ended, Charset charset) {
    var pieces = new ArrayList<String>();
    for (int i = 0; i < parts.size(); i++) {
      byte[] part = parts.get(i);
      boolean endsFile = ended && i == parts.size() - 1;
      // Cutting the bytes spares a copy of a head of megabytes.
      int lines =
          endsFile || !charset.equals(StandardCharsets.UTF_8)
              ? 0
              : Bytes.lastIndexOf(part, (byte) '\n') + 1;
      var text = new String(part, 0, lines == 0 ? part.length : lines, charset);
      pieces.add(wholeLines(text, i == 0, endsFile));
    }
    return pieces;
  }

  /** A head that is all one line, as JSON may be, ends at a comma, so that no character is cut. */
  private static String wholeLines(String text, boolean startsFile, boolean endsFile) {
    char lineEnd = text.indexOf('\n') < 0 ? '\r' : '\n';
    int first = text.indexOf(lineEnd);
    if (first < 0) {
      return startsFile
          ? text.substring(0, endsFile ? text.length() : text.lastIndexOf(',') + 1)
          : "";
    }
    return text.substring(
        startsFile ? 0 : first + 1, endsFile ? text.length() : text.lastIndexOf(lineEnd) + 1);
  }
}
