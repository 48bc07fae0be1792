package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks share CSV and JSON files that differ, and read them as one DuckDB does. */
class SharedTextFilesTest {
  /** The values of a line can stand in one column. */
  private static final List<String> VALUES =
      """
      1 ; -7
      1 ; 2.5
      -1 ; 18446744073709551615
      true ; false
      "a" ; "it's \\"ü\\""
      1 ; "a" ; [2] ; {"x": 1}
      "2020-01-31" ; "2021-02-03"
      "01-31-2020" ; "02-03-2020"
      "31-01-20" ; "03-02-21"
      "2020-01-31T10:00:00Z" ; "2020-02-03T10:00:00Z"
      "2020-01-31T10:00:00.5+02:00" ; "2020-01-31T10:00:00.25-01:00"
      "2020-01-31 10:00:00" ; "2020-01-31T10:00:00+02:00"
      "01-31-2020 10:00:00 PM" ; "02-03-2020 01:00:00 AM"
      "10:00:00" ; "23:59:59.5"
      "4ac7a9e9-607c-4c8a-84f3-843f0191e3fd"
      {} ; {}
      {"": 1} ; {"k": 2}
      [] ; []
      null
      """
          .lines()
          .toList();

  @TempDir Path directory;
  @TempDir Path work;
  private PlannedFiles files;

  @BeforeEach
  void open() throws Exception {
    files = new PlannedFiles(directory, work);
  }

  @AfterEach
  void close() throws Exception {
    files.close();
  }

  private void write(String file, String text) throws IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Files.writeString(path, text);
  }

  private static Supplier<String> values(Random random, int depth) {
    int kind = depth == 0 ? 0 : random.nextInt(depth > 2 ? 2 : 0, 6);
    if (kind == 0) {
      List<Supplier<String>> fields =
          IntStream.range(0, depth == 0 ? 6 : 2).mapToObj(_ -> values(random, depth + 1)).toList();
      return () ->
          IntStream.range(0, fields.size())
              .filter(_ -> random.nextInt(3) > 0)
              .mapToObj(i -> "\"K'%s\\\" %s\": %s".formatted(depth, i, fields.get(i).get()))
              .collect(Collectors.joining(", ", "{", "}"));
    }
    if (kind == 1) {
      Supplier<String> element = values(random, depth + 1);
      return () -> "[" + element.get() + ", null]";
    }
    List<String> some = List.of(VALUES.get(random.nextInt(VALUES.size())).split(" ; "));
    return () -> some.get(random.nextInt(some.size()));
  }

  @Test
  void jsonOfAnyShapeHasDuckDbsValues() throws Exception {
    int tables = Integer.getInteger("mangonel.json.tables", 40);
    int shared = 0;
    var random = new Random(3);
    for (int table = 0; table < tables; table++) {
      Supplier<String> row = values(random, 0);
      for (int file = 0; file < 4; file++) {
        write(table + "/" + file + ".json", row.get() + "\n" + row.get() + "\n");
      }
      shared +=
          files.answersAsDuckDb("SELECT COLUMNS(*)::VARCHAR FROM '{dir}/" + table + "/*.json'")
              ? 1
              : 0;
    }
    assertThat(shared).isEqualTo(tables);
  }

  /**
   * Only the first file has a fraction, and only the last one, which is not sniffed, a further key.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | FROM read_json($F)
          true  | SELECT count(*) FROM read_ndjson($F)
          true  | SELECT sum(t::INT) FROM read_json($F) WHERE t::INT > 1
          true  | SELECT filename FROM read_json($F)
          true  | FROM read_json($F, filename = 'from') WHERE "from" LIKE '%2.json'
          true  | FROM read_json($F) WHERE day IN ('11', '12', 'x')
          true  | FROM read_json($F, hive_partitioning = false, ignore_errors = true)
          true  | FROM read_json($F, union_by_name = true, sample_size = -1)
          true  | FROM read_json($F, maximum_depth = 1, format = 'newline_delimited')
          true  | FROM read_json($F, convert_strings_to_integers = true)
          true  | FROM read_json($F, columns = {n: 'DECIMAL(9, 1)', late: 'INT'})
          true  | FROM read_json_objects($F)
          true  | SELECT a.n, b.day FROM read_json($F) a JOIN read_json($F) b USING (t)
          false | FROM read_json($F, records = false)
          true  | FROM read_json($F, filename = false)
          """)
  void optionsOfJsonKeepTheirMeaning(boolean shared, String sql) throws Exception {
    for (int i = 10; i < 46; i++) {
      write(
          "day=%s/%s.json".formatted(i < 44 ? 10 + i / 10 : "x", i),
          i == 12
              ? ""
              : "{\"n\": %s, \"t\": \"%s\"%s}\n"
                  .formatted(i == 10 ? "0.5" : i, i, i == 45 ? ", \"late\": 1" : ""));
    }
    assertThat(files.answersAsDuckDb(sql.replace("$F", "'{dir}/*/*.json'"))).isEqualTo(shared);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | [{"a": 1}, {"b": 2}]              | , format = 'array'
          true  | [{"a": 1}, {"b": 2}]              | ``
          true  | {"filename": "x", "file_index": 0} | ``
          true  | {"line": 1, "line_2": 2}          | ``
          false | {"id": 1, "ID": 2}                | ``
          false | {"id": 1, "id_1": 2, "ID": 3}     | ``
          false | {"mangonel file": "x"}            | ``
          false | [1, 2]                            | ``
          false | {"d": "31.01.2020"}               | , dateformat = '%d.%m.%Y'
          """)
  void jsonRunsWholeIfNoSpecimenHasItsKeys(boolean shared, String text, String options)
      throws Exception {
    write("a.json", text + "\n");
    write("b.json", text + "\n");
    assertThat(files.answersAsDuckDb("FROM read_json('{dir}/*.json'" + options + ")"))
        .isEqualTo(shared);
  }

  /**
   * By itself, the second half would be read with integers for {@code n}, {@code code} and {@code
   * day}.
   */
  private void writeCsv() throws IOException {
    for (int i = 10; i < 40; i++) {
      write(
          "day=%s/%s.csv".formatted(i < 15 ? "0x" : i / 5, i),
          switch (i) {
            case 10 -> "n,code,note\n1,a7,\"x, y\"\n";
            case 11 -> "n,code,note\n0.5,07,z\n";
            case 33 -> "code,n,note\n09,8,z\n";
            default -> "n,code,note\n%1$s,%1$s,z\n".formatted(i);
          });
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM read_csv($F)",
        "SELECT count(*) FROM read_csv($F)",
        "SELECT filename, n FROM read_csv($F) WHERE day >= '6'",
        "FROM read_csv($F, header = true, filename = 'f', hive_partitioning = false)",
        "FROM read_csv($F, hive_partitioning = false) WHERE n < 30",
        "FROM read_csv($F, header = false, all_varchar = true)",
        "FROM read_csv($F, types = {n: 'INT'}, ignore_errors = true)",
        "FROM read_csv([$F, $F], header = true)",
        "FROM read_csv('{dir}/*/1[01].csv')"
      })
  void csvIsReadByTheFirstOfAllFiles(String sql) throws Exception {
    writeCsv();
    assertThat(files.answersAsDuckDb(sql.replace("$F", "'{dir}/*/*.csv'"))).isTrue();
  }

  @Test
  void aPlanHasOnlyTheWantedPartitionsAndTheLeadingFiles() throws Exception {
    writeCsv();
    QueryPlan plan = files.plan("FROM read_csv('{dir}/*/*.csv', header = true) WHERE day = '7'");
    assertThat(plan.pins()).hasSize(10 + 5);
    var scan = (StageInput.Scan) plan.stages().getFirst().inputs().getFirst();
    assertThat(scan.splits()).extracting(List::size).containsExactlyInAnyOrder(2, 3);
  }

  @Test
  void aWorkDirectoryNamesNoPartition() throws Exception {
    write("a.json", "{\"node\": 1}\n");
    write("b.json", "{\"node\": 2}\n");
    var runner =
        new StageRunner(files.plain(), Files.createDirectory(work.resolve("node=7")), false);
    assertThat(runner.run(files.plan("FROM '{dir}/*.json'")))
        .containsExactly(List.of("1"), List.of("2"));
  }

  @Test
  void datesOfCsvFilesThatAreAlikeMayHaveAnyFormThatCasts() throws Exception {
    String rows = "n,d\n" + "1,2020-01-31\n".repeat(25_000);
    write("a.csv", rows);
    write("b.csv", rows + "2,2020/02/03\n3,2020-02-04 10:00:00\n");

    assertThat(files.answersAsDuckDb("SELECT max(d) FROM read_csv('{dir}/*.csv')")).isTrue();
  }

  @Test
  void aLateCsvFileWithFractionsIsNotRounded() throws Exception {
    for (int i = 10; i < 21; i++) {
      write(i + ".csv", i < 20 ? "a,b\n1,2\n" : "a,b\n1,2.5\n2,0.4\n");
    }
    QueryPlan plan = files.plan("FROM read_csv('{dir}/*.csv', header = true)");
    assertThat(plan.width()).isEqualTo(2);
    assertThatThrownBy(() -> new StageRunner(files.plain(), work, false).run(plan))
        .hasMessageContaining("Schema mismatch");
  }
}
