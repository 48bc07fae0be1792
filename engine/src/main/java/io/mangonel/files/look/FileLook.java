package io.mangonel.files.look;

import io.mangonel.files.Conversion;
import io.mangonel.files.look.Remark.Level;
import io.mangonel.files.table.SheetText;
import io.mangonel.files.table.UnfitFileException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one file showed.
 *
 * @param conversion makes UTF-8 text of the file
 * @param whole whether all of the file was seen
 * @param lineBytes the mean size of a line, if not all of the file was seen
 * @param table null if none was recognized
 */
record FileLook(
    Conversion conversion,
    boolean whole,
    boolean empty,
    int lineBytes,
    @Nullable TableLook table,
    List<Remark> remarks) {
  private static final int LINES_COUNTED_MAX = 2_048;

  static FileLook of(
      FileBytes file,
      GivenOptions given,
      char likelyEscape,
      int headBytes,
      @Nullable TableModel model)
      throws IOException {
    String sheet = given.sheet();
    Excerpt excerpt;
    try {
      excerpt =
          sheet == null
              ? Excerpt.of(file, given.charset(), headBytes)
              : Excerpt.ofSheet(file, sheet, headBytes);
    } catch (UnfitFileException e) {
      throw new UnfitFileException(file.path() + " cannot be read: " + e.getMessage(), e);
    }
    var remarks = new ArrayList<Remark>();
    SheetText.Book book = excerpt.book();
    if (book != null && book.emptyFormula() != null) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              file.path(),
              null,
              "formulas such as "
                  + book.emptyFormula()
                  + " have no stored value, and are read as NULL; a spreadsheet stores it when it saves"));
    }
    if (book != null && book.zeroEnded() != null && !given.texts()) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              file.path(),
              null,
              "texts such as "
                  + Remark.quoted(book.zeroEnded())
                  + " are read as numbers if their column has only such;"
                  + " read_xlsx with all_varchar = true keeps the text"));
    }
    if (book != null && book.sheets().size() > 1 && "".equals(sheet)) {
      remarks.add(
          new Remark(
              Level.DOUBT,
              file.path(),
              null,
              "only the first of the sheets "
                  + Remark.quoted(book.sheets())
                  + " is read; read_xlsx with the option sheet decides"));
    }
    if (given.charset() == null) {
      encoding(file, excerpt, "; read_csv with the option encoding decides")
          .ifPresent(remarks::add);
    }
    String head = excerpt.pieces().getFirst();
    boolean empty = excerpt.isWholeFile() && head.isBlank();
    if (empty) {
      remarks.add(new Remark(Level.DETAIL, file.path(), null, "it is empty"));
    }
    boolean rows =
        excerpt.charset() != null
            && (excerpt.isWholeFile() || head.endsWith("\n") || head.endsWith("\r"));
    return new FileLook(
        new Conversion(
            Objects.requireNonNullElse(excerpt.charset(), StandardCharsets.UTF_8).name(),
            sheet,
            null),
        excerpt.isWholeFile(),
        empty,
        excerpt.isWholeFile()
            ? 0
            : (int) (headBytes / Math.max(1, head.lines().limit(LINES_COUNTED_MAX).count())),
        rows
            ? TableLook.of(file.path(), excerpt, given.header(), likelyEscape, model).orElse(null)
            : null,
        remarks);
  }

  /** Code pages resemble each other, so the user is shown a word. */
  static Optional<Remark> encoding(FileBytes file, Excerpt excerpt, String remedy) {
    Charset charset = excerpt.charset();
    if (charset == null) {
      return Optional.of(
          new Remark(
              Level.DOUBT,
              file.path(),
              null,
              "it is not UTF-8, and its bytes do not tell its encoding" + remedy));
    }
    return charset.name().startsWith("UTF-")
        ? Optional.empty()
        : Optional.of(
            new Remark(
                Level.NOTICE,
                file.path(),
                null,
                "its encoding is taken to be "
                    + charset.name()
                    + ", as in "
                    + Remark.quoted(Encodings.example(String.join("", excerpt.pieces())))
                    + remedy));
  }

  /** Returns the conversion that DuckDB needs to see the text, if it needs one. */
  Optional<Conversion> decoding() {
    return Optional.of(conversion)
        .filter(needed -> !needed.equals(new Conversion(StandardCharsets.UTF_8.name())));
  }
}
