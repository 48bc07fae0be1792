package io.mangonel.cli.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FragmentsTest {
  @ParameterizedTest
  @MethodSource("scripts")
  void cutsOnlyWhereAStatementEnds(String script, List<String> statements) {
    assertThat(Fragments.statements(script)).isEqualTo(statements);
  }

  static Stream<Arguments> scripts() {
    return Stream.of(
        script("SELECT 1", "SELECT 1"),
        script("SELECT 1;", "SELECT 1"),
        script(" SET a = 1 ;\n SELECT 2 ; ", "SET a = 1", "SELECT 2"),
        script(""),
        script(" ; ;; "),
        script("-- nothing; here\n/* nor; here */ ;"),
        script("SELECT ';' ; SELECT 'it''s; '", "SELECT ';'", "SELECT 'it''s; '"),
        script("SELECT \"a;\"\"b\"; SELECT 2", "SELECT \"a;\"\"b\"", "SELECT 2"),
        script("SELECT 1 -- one; two\n; SELECT 2", "SELECT 1 -- one; two", "SELECT 2"),
        script("SELECT /* ; */ 1; SELECT 2", "SELECT /* ; */ 1", "SELECT 2"),
        script("SELECT $$a;b$$; SELECT 2", "SELECT $$a;b$$", "SELECT 2"),
        script("SELECT $x$a;$$;b$x$; SELECT 2", "SELECT $x$a;$$;b$x$", "SELECT 2"),
        script("SELECT 1; /* a/*.csv */ SELECT 2;", "SELECT 1", "/* a/*.csv */ SELECT 2;"),
        script("SELECT 1;\u00A0", "SELECT 1"),
        script("SELECT $1; SELECT 2", "SELECT $1", "SELECT 2"),
        script("SELECT E'a\\';b'; SELECT 2", "SELECT E'a\\';b'", "SELECT 2"),
        script("SELECT 'a\\'; SELECT 2", "SELECT 'a\\'", "SELECT 2"),
        script("SELECT name'x\\'; SELECT 2", "SELECT name'x\\'", "SELECT 2"),
        script("SELECT 'open; SELECT 2", "SELECT 'open; SELECT 2"));
  }

  @Test
  void linesWithABackslashAreCommandsWhereAStatementCouldBegin() throws Exception {
    String script =
        """
        -- a comment
        \\x
        SELECT 1;
        SELECT
          '\\n;' AS a
        ; SELECT 2; \\timing off
        ;
          \\d 'a b.csv'
        SELECT 3
        \\q
        """;
    assertThat(fragments(script))
        .containsExactly(
            new Fragment.Command("\\x", 2),
            new Fragment.Statement("SELECT 1", 3),
            new Fragment.Statement("SELECT\n  '\\n;' AS a", 4),
            new Fragment.Statement("SELECT 2", 6),
            new Fragment.Command("\\timing off", 6),
            new Fragment.Command("\\d 'a b.csv'", 8),
            new Fragment.Statement("SELECT 3\n\\q", 9));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r"})
  void aStatementIsThereAsSoonAsItsLineHasBeenRead(String lineEnd) throws Exception {
    var typed = new BufferedReader(new StringReader("SELECT 1;" + lineEnd + "SELECT 2;"));
    assertThat(new Fragments(typed).next()).contains(new Fragment.Statement("SELECT 1", 1));
    assertThat(typed.readLine()).isEqualTo("SELECT 2;");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void linesEndAsAnySystemSavesThem(String lineEnd) throws IOException {
    String script = "-- a comment\n\\x\n\nSELECT 1; SELECT\n2; \\x\nSELECT 3\n";
    assertThat(fragments(script.replace("\n", lineEnd)))
        .containsExactly(
            new Fragment.Command("\\x", 2),
            new Fragment.Statement("SELECT 1", 4),
            new Fragment.Statement(lineEnd.equals("\r") ? "SELECT\r2" : "SELECT\n2", 4),
            new Fragment.Command("\\x", 5),
            new Fragment.Statement("SELECT 3", 6));
  }

  @Test
  void aStringKeepsItsCarriageReturn() throws IOException {
    assertThat(fragments("SELECT 'a\rb;\r\r';\r\n"))
        .containsExactly(new Fragment.Statement("SELECT 'a\rb;\r\r'", 1));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyStatementsOnOneLineAreReadOnce() throws IOException {
    assertThat(fragments("\n" + "SELECT 1;".repeat(300_000)))
        .hasSize(300_000)
        .endsWith(new Fragment.Statement("SELECT 1", 2));
  }

  private static List<Fragment> fragments(String script) throws IOException {
    Fragments fragments = new Fragments(new StringReader(script));
    List<Fragment> all = new ArrayList<>();
    for (Optional<Fragment> one = fragments.next(); one.isPresent(); one = fragments.next()) {
      all.add(one.get());
    }
    return all;
  }

  private static Arguments script(String script, String... statements) {
    return Arguments.of(script, List.of(statements));
  }

  @Test
  void aByteOrderMarkIsNoPartOfTheFirstLine() throws IOException {
    assertThat(new Fragments(new StringReader("\uFEFF\\x\n")).next())
        .contains(new Fragment.Command("\\x", 1));
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void semicolonsInTheStringsOfALongStatementAreReadOnce() throws IOException {
    String values = "VALUES\n" + "(1, 'a;\nb;'),\n".repeat(50_000) + "(2, '')";
    var fragments = new Fragments(new StringReader(values + ";\nSELECT 2;"));
    assertThat(fragments.next()).contains(new Fragment.Statement(values, 1));
    assertThat(fragments.next()).contains(new Fragment.Statement("SELECT 2", 100_003));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-- %s", "/* %s */", "'%s'", "\"%s\"", "$x$%s$x$"})
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void semicolonsInALongCommentOrStringAreReadOnce(String form) throws IOException {
    String first = "SELECT " + form.formatted("\n-- DELETE FROM t;".repeat(200_000)) + "\n1";
    var fragments = new Fragments(new StringReader(first + ";\nSELECT 2;"));
    assertThat(fragments.next()).contains(new Fragment.Statement(first, 1));
    assertThat(fragments.next()).contains(new Fragment.Statement("SELECT 2", 200_003));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'%s'", "\"%s\"", "$x$%s$x$"})
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void innerQuotesOfALongStringAreReadOnce(String form) throws IOException {
    String first = "SELECT " + form.formatted("\nVALUES (''a'', \"\"b\"\", $1);".repeat(200_000));
    var fragments = new Fragments(new StringReader(first + ";\nSELECT 2;"));
    assertThat(fragments.next()).contains(new Fragment.Statement(first, 1));
    assertThat(fragments.next()).contains(new Fragment.Statement("SELECT 2", 200_002));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'a;\nb'" + "''", "E'a;\nb\\''", "$x$a;\n$$x$"})
  void aStringEndsBehindItsInnerQuote(String string) throws IOException {
    var fragments = new Fragments(new StringReader("SELECT " + string + ";\n\\q"));
    assertThat(fragments.next()).contains(new Fragment.Statement("SELECT " + string, 1));
    assertThat(fragments.next()).contains(new Fragment.Command("\\q", 3));
  }

  @Test
  void aCommandBehindAStatementMayEndWithASemicolon() throws IOException {
    assertThat(fragments("SELECT 1; \\x;"))
        .containsExactly(new Fragment.Statement("SELECT 1", 1), new Fragment.Command("\\x", 1));
  }
}
