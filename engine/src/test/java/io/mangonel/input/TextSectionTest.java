package io.mangonel.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.planner.stage.TextDivision;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sections of a text have the rows that DuckDB reads in all of it. */
class TextSectionTest {
  private static final RowSyntax QUOTED = new RowSyntax(false, ',', '"', '"', 0);
  private static final List<String> REFUSED = List.of("refused");

  @TempDir Path directory;

  private List<String> sections(String text, RowSyntax syntax, long block, int blocks)
      throws IOException {
    Path file = Files.writeString(directory.resolve("all.csv"), text);
    var pin = new FilePin.Fixed(file.toString(), Files.size(file), 0);
    List<String> sections = new ArrayList<>();
    try (var copies =
        new Copies(new CopyCache(directory.resolve("copies"), 0, ObjectStores.none()))) {
      for (long from = 0; from < pin.bytes(); from += block * blocks) {
        var out = new ByteArrayOutputStream();
        new TextSection(pin, syntax, block, from, Math.min(pin.bytes(), from + block * blocks))
            .writeTo(out, copies);
        sections.add(out.toString(StandardCharsets.UTF_8));
      }
    }
    return sections;
  }

  /** Returns the rows of the texts, of which a call has as many as in a task. */
  private List<String> read(Connection duckDb, List<String> texts, RowSyntax syntax, String columns)
      throws IOException {
    List<String> paths = new ArrayList<>();
    for (String text : texts) {
      paths.add("'" + Files.writeString(directory.resolve(paths.size() + ".csv"), text) + "'");
    }
    List<String> all = new ArrayList<>();
    for (List<String> call : Lists.partition(paths, TextDivision.CSV_SECTIONS)) {
      String sql =
          """
          SET threads = 1;
          SELECT %s::VARCHAR FROM read_csv(%s, auto_detect = false, columns = {a: 'TEXT', b: 'TEXT'},
            header = false, skip = %s, delim = '%s', quote = '%s', escape = '%s', new_line = '%s')\
          """
              .formatted(
                  columns,
                  call,
                  syntax.leadingLines(),
                  syntax.delimiter(),
                  syntax.quote(),
                  syntax.escape(),
                  syntax.crlf() ? "\\r\\n" : "\\n");
      try (Statement statement = duckDb.createStatement();
          ResultSet rows = statement.executeQuery(sql.replace("\0", ""))) {
        while (rows.next()) {
          all.add(rows.getString(1));
        }
      } catch (SQLException refused) {
        assertThat(refused.getMessage()).contains("CSV");
        return REFUSED;
      }
    }
    return Collections.unmodifiableList(all);
  }

  private static String any(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Quoted values look like rows, and plain ones have quotes. */
  private static String value(Random random, RowSyntax syntax) {
    if (syntax.quote() == RowSyntax.NONE || random.nextBoolean()) {
      return any(random, "", "a", "5\"", "b\"\"c", "\\", "\uFEFFd", "ü");
    }
    String space = syntax.delimiter() == ' ' ? "" : " ";
    var value = new StringBuilder(any(random, "", "", space) + '"');
    String escape =
        syntax.escape() == RowSyntax.NONE
            ? ""
            : syntax.escape() + any(random, "\"", "" + syntax.escape());
    for (int left = random.nextInt(7); left > 0; left--) {
      value.append(any(random, "a", "" + syntax.delimiter(), "\n", "\r\n", "\r", " ", escape));
    }
    return value + "\"" + any(random, "", "", space);
  }

  @Test
  void anyCsvIsReadOrRefusedAsInOnePiece() throws Exception {
    int texts = Integer.getInteger("mangonel.section.texts", 300);
    int cuts = 0;
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:")) {
      for (int seed = 0; seed < texts; seed++) {
        var random = new Random(seed * 7_919L);
        String quotes = any(random, "\"\"", "\"\"", "\"\\", "\"\0", "\0\0");
        var syntax =
            new RowSyntax(
                random.nextBoolean(),
                any(random, ",", "\t", " ").charAt(0),
                quotes.charAt(0),
                quotes.charAt(1),
                random.nextInt(3));
        String end = syntax.crlf() ? "\r\n" : "\n";
        var text = new StringBuilder(("h" + end).repeat(syntax.leadingLines()));
        for (int row = 0; row < 30; row++) {
          text.append(value(random, syntax))
              .append(syntax.delimiter())
              .append(value(random, syntax));
          text.append(any(random, end, end, end, row == 29 ? "" : end + end));
        }
        if (seed % 2 == 1) {
          text.insert(
              random.nextInt(10, text.length()), any(random, "\"", "\n", "\r", " ", "\\", "x"));
        }
        List<String> sections =
            sections(text.toString(), syntax, random.nextInt(12, 60), random.nextInt(1, 3));
        String columns = any(random, "[a, b]", "[a, b]", "a");
        List<String> whole = read(duckDb, List.of(text.toString()), syntax, columns);

        assertThat(read(duckDb, sections, syntax, columns)).as("seed %s", seed).isEqualTo(whole);
        cuts +=
            whole.equals(REFUSED)
                ? 0
                : (int) sections.stream().skip(1).filter(rows -> rows.length() > 6).count();
      }
    }
    assertThat(cuts).isGreaterThan(2 * texts);
  }

  @Test
  void rowsWithoutQuotesAreCutOnceNoValueCanBeThatLong() throws Exception {
    String text = "\"a\",b\n" + "1234,\"\"\n".repeat(1 << 20);

    assertThat(sections(text, QUOTED, 4 << 20, 1))
        .extracting(section -> section.length() / 1_000_000)
        .containsExactly(6, 2, 0);
  }

  @Test
  void aValueIsNotCutUnlessDuckDbRefusesItsLength() throws Exception {
    String ahead = "1,2\n".repeat((1 << 20) - 5);
    String longest = ahead + "a,\"" + "3,4\n".repeat(499_000) + "5,6\"\n";
    assertThat(sections(longest + "7,8\n", QUOTED, 4 << 20, 1).getLast()).isEqualTo("7,8\n");

    String tooLong = ahead + "a,\"" + "3,4\n".repeat(600_000) + "5,6\"\n" + ahead;
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:")) {
      for (List<String> texts : List.of(List.of(tooLong), sections(tooLong, QUOTED, 4 << 20, 1))) {
        assertThat(read(duckDb, texts, QUOTED, "a").getLast()).isEqualTo(REFUSED.getLast());
      }
    }
  }

  @Test
  void aTextThatBothReadingsFitStaysInOneSection() throws Exception {
    String text = "\",\n\",\n".repeat(100);

    assertThat(sections(text, QUOTED, 200, 1)).containsExactly(text, "", "");
  }

  @Test
  void aLineLongerThanSectionsBelongsToTheOneInWhichItBegins() throws Exception {
    String line = "{\"a\": \"" + "x".repeat(500_000) + "\"}\r\n";

    assertThat(sections(line + "{}", RowSyntax.JSON_LINES, 200_000, 1))
        .containsExactly(line, "", "{}");
  }
}
