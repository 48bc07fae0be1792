package io.mangonel.files;

import io.mangonel.files.table.SheetText;
import io.mangonel.files.table.TableRewrite;
import io.mangonel.files.table.UnfitFileException;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Turns a file into UTF-8 text that DuckDB reads right. It is stored with plans.
 *
 * @param charset the file's encoding
 * @param sheet the sheet of a workbook, which is empty for the first; null for a text file
 * @param table how its rows are rewritten; null if they stay as they are
 */
public record Conversion(String charset, @Nullable String sheet, @Nullable TableRewrite table) {
  public Conversion(String charset) {
    this(charset, null, null);
  }

  /**
   * Returns the conversion from an encoding that a user named. As in DuckDB, UTF-16 without a
   * byte-order mark is little-endian.
   */
  public static Conversion named(Charset charset) {
    return new Conversion(
        charset.equals(StandardCharsets.UTF_16) ? "x-UTF-16LE-BOM" : charset.name());
  }

  public Conversion with(TableRewrite rewrite) {
    return new Conversion(charset, sheet, rewrite);
  }

  /**
   * Converts the uncompressed content, and closes neither stream.
   *
   * @throws IOException if the content does not fit this conversion
   */
  public void copy(InputStream in, OutputStream out) throws IOException {
    if (sheet != null) {
      try (var text = new SheetText(in, sheet)) {
        write(text, out);
      }
      return;
    }
    try {
      var text =
          new BufferedReader(new InputStreamReader(in, Charset.forName(charset).newDecoder()));
      text.mark(1);
      if (text.read() != '\ufeff') {
        text.reset();
      }
      write(text, out);
    } catch (CharacterCodingException e) {
      throw new UnfitFileException(
          "not all of it is "
              + charset
              + " text; name its encoding with the option encoding of read_csv",
          e);
    }
  }

  private void write(Reader text, OutputStream out) throws IOException {
    var writer = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    if (table == null) {
      text.transferTo(writer);
    } else {
      table.copy(text, writer);
    }
    writer.flush();
  }
}
