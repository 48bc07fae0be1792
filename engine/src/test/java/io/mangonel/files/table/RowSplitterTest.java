package io.mangonel.files.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Lines and cells that lie within the buffer are split by shortcuts, which must change nothing. */
class RowSplitterTest {
  private static final String LETTERS = "aaab1,,,; \"\\\n\n\r";

  @Test
  void theRowsDoNotDependOnHowTheTextArrives() throws IOException {
    var random = new Random(26);
    for (int i = 0; i < 5_000; i++) {
      var text = new StringBuilder();
      random
          .ints(random.nextInt(24), 0, LETTERS.length())
          .forEach(at -> text.append(LETTERS.charAt(at)));
      var dialect = new CsvDialect(i % 2 == 0 ? ',' : ';', '"', i % 3 == 0 ? '\\' : '"');
      assertThat(split(Reader.of(text), dialect))
          .as("%s", text)
          .isEqualTo(split(trickled(Reader.of(text)), dialect));
    }
  }

  @Test
  void aLineOfSeparatorsMayFillTheBuffer() throws IOException {
    for (int separators = 8_189; separators < 8_195; separators++) {
      var splitter = new RowSplitter(Reader.of(",".repeat(separators) + "\n"), CsvDialect.PLAIN);
      assertThat(splitter.next()).hasSize(separators + 1).containsOnly("");
    }
  }

  private static List<Object> split(Reader in, CsvDialect dialect) throws IOException {
    var splitter = new RowSplitter(in, dialect);
    var found = new ArrayList<Object>();
    try {
      for (List<String> row = splitter.next(); row != null; row = splitter.next()) {
        found.add(row);
      }
    } catch (UnfitFileException e) {
      found.add(String.valueOf(e.getMessage()));
    }
    found.add(splitter.lineEnds());
    return found;
  }

  private static Reader trickled(Reader in) {
    return new FilterReader(in) {
      @Override
      public int read(char[] buffer, int offset, int length) throws IOException {
        return super.read(buffer, offset, 1);
      }
    };
  }
}
