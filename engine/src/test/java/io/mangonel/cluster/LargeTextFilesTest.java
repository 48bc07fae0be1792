package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mangonel.objectstore.TestBucket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks share one large CSV or JSON file, and read it as one DuckDB does. */
class LargeTextFilesTest {
  private static final Map<String, String> IN_STAGES = Map.of("mangonel_join_mode", "hash");
  private static final String PAD = "x".repeat(160);
  private static final int ROWS = 210_000;

  @TempDir static Path directory;
  private static Path data;
  private static TestBucket bucket;
  private static TestCluster cluster;

  private static Path write(String name, String head, IntFunction<String> row) throws IOException {
    Path file = data.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    try (var out = Files.newBufferedWriter(file)) {
      out.write(head);
      for (int i = 0; i < ROWS; i++) {
        out.write(row.apply(i));
      }
    }
    return file;
  }

  /**
   * By themselves, the later rows would have integers for {@code n}, and another format of dates.
   */
  private static String csv(int i) {
    return i + (i < 30_000 ? ",0.5,2020-01-31,\"" : ",7,2021/02/03,\"") + PAD + "\n1,2,3,\"\"z\"\n";
  }

  private static String json(int i) {
    return "{\"id\": "
        + i
        + (i < 30_000 ? ", \"n\": 0.5, \"s\": {\"k\": [1]}" : ", \"n\": 7")
        + ", \"d\": \"2020-01-31T10:00:00Z\", \"t\": \""
        + PAD
        + "\"}\n";
  }

  @BeforeAll
  static void start() throws Exception {
    data = Files.createDirectories(directory.resolve("data"));
    write("k=07/a.csv", "id,n,d,t\n", LargeTextFilesTest::csv);
    write("k=07/a.json", "", LargeTextFilesTest::json);
    Files.writeString(data.resolve("k=07/b.json"), "[{\"id\": -1, \"more\": true}]");
    write("titled.csv", "Title\r\n\r\nid;ID;t\r\n", i -> i + ";1,5;" + PAD + "\r\n");
    write("glob/a.csv", "id,n,d,t\n", LargeTextFilesTest::csv);
    Files.writeString(data.resolve("glob/b.csv"), "id,n,d,t\n" + csv(1) + csv(2));
    write("pretty.json", "", i -> json(i).replace(", ", ",\n"));
    write(
        "us.json",
        "",
        i -> json(i).replace("2020-01-31T10:00:00Z", i % 3 == 0 ? "01-31-2020" : "01-02-2020"));
    write("later/a.json", "", i -> "{\"id\": " + i + ", \"t\": \"" + PAD + "\"}\n");
    Files.copy(data.resolve("us.json"), data.resolve("later/b.json"));
    write("unsure.csv", "id,t\n", i -> i + ",\"" + PAD + "\n\"\n");
    bucket = new TestBucket();
    bucket.put("k=07", data.resolve("k=07"));
    // The executors' own directories must name no partition.
    cluster = TestCluster.withoutDecoding(directory.resolve("id=1"), data, 2, bucket.settings());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    bucket.close();
  }

  private static boolean isDivided(String sql) {
    return plan(sql).contains("parts by bytes");
  }

  private static String plan(String sql) {
    return cluster.queries().submit(cluster.request("EXPLAIN " + sql, IN_STAGES)).toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | FROM '$/k=07/a.csv'
          true  | SELECT id, n, k FROM 'URL/k=07/a.csv' WHERE filename LIKE '%/k=07/a.csv'
          true  | FROM read_csv('$/k=07/a.csv', filename = true, nullstr = '7', types = {id: 'INT'})
          true  | FROM read_csv('$/titled.csv', skip = 2, sep = ';', decimal_separator = ',')
          true  | FROM read_csv('$/titled.csv', skip = 3, columns = {a: 'INT', b: 'TEXT', c: 'TEXT'})
          true  | FROM read_csv('$/k=07/a.csv', dateformat = 'auto')
          false | FROM read_csv('$/k=07/a.csv', delim = chr(44))
          true  | FROM '$/glob/*.csv'
          true  | SELECT id FROM 'URL/k=07/a.csv' UNION ALL SELECT -id FROM 'URL/k=07/a.csv'
          false | SELECT id FROM '$/k=07/a.csv' UNION ALL SELECT -id FROM '$/k=07/a.csv'
          true  | WITH x AS (FROM '$/k=07/a.csv') SELECT sum(id), (SELECT max(n) FROM x) FROM x
          true  | WITH x AS (FROM 'URL/k=07/a.json') SELECT sum(id), (SELECT max(s) FROM x) FROM x
          true  | WITH x AS MATERIALIZED (FROM '$/k=07/a.csv') FROM x
          false | FROM '$/unsure.csv'
          true  | FROM '$/k=07/a.csv' QUALIFY rank() OVER (PARTITION BY d ORDER BY id) <= 3
          true  | FROM 'URL/k=07/a.csv' QUALIFY row_number() OVER (PARTITION BY n ORDER BY id) = 1
          true  | SELECT id, a.n, b.d FROM '$/k=07/a.csv' a JOIN '$/k=07/a.json' b USING (id)
          true  | SELECT id, n, s, d, k, filename FROM '$/k=07/a.json'
          true  | SELECT id, n, s, d, k FROM read_ndjson('URL/k=07/a.json')
          true  | FROM '$/k=07/*.json' WHERE k = '07'
          true  | FROM read_json('$/k=07/a.json', columns = {id: 'INT', n: 'TEXT'})
          true  | FROM read_json_objects('$/k=07/a.json')
          false | FROM read_csv('$/k=07/a.csv', ignore_errors = true)
          true  | FROM read_csv('$/k=07/a.csv', dateformat = auto)
          false | FROM read_csv('$/k=07/a.csv', comment = '#')
          false | SELECT id FROM '$/pretty.json'
          false | SELECT id, d FROM '$/us.json'
          true  | SELECT id, d FROM '$/later/*.json'
          """)
  void everyRowHasDuckDbsValues(boolean divided, String rows) throws Exception {
    String sql =
        "SELECT count(*), sum(hash(COLUMNS(*)))::VARCHAR FROM ("
            + rows.replace("$", data.toString())
            + ")";
    String asked = sql.replace("URL/", bucket.url(""));

    assertThat(cluster.rows(asked, IN_STAGES).values())
        .isEqualTo(Rows.ofPlainDuckDb(sql.replace("URL", data.toString())).values());
    assertThat(isDivided(asked)).isEqualTo(divided);
    if (rows.contains("rank()")) {
      assertThat(plan(asked))
          .as("a pipe's rows are kept for the second reading")
          .contains("AS MATERIALIZED");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "csv, ''",
    "json, ''",
    "csv, LIMIT 5 OFFSET 150000",
    "json, WHERE id % 40000 = 0 LIMIT 4"
  })
  void rowsKeepTheOrderOfTheirFile(String format, String rest) throws Exception {
    String sql = "SELECT id FROM '%s/k=07/a.%s' %s".formatted(data, format, rest);

    assertThat(cluster.rows(sql, IN_STAGES).values().equals(Rows.ofPlainDuckDb(sql).values()))
        .isTrue();
    assertThat(isDivided(sql)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type.csv  | id | oops,1,,           | sample_size=-1
          short.csv | id | 1,2                | Expected Number of Columns
          type.json | id | {"id": "oops"}     | oops
          torn.json | id | {"id":             | Malformed JSON
          key.json  | *  | {"further": "key"} | unknown key
          """)
  void aBadRowIsNamedByItsLineInTheFile(String name, String columns, String bad, String words)
      throws Exception {
    boolean csv = name.endsWith("csv");
    Path file =
        write(
            name,
            csv ? "id,n,d,t\n" : "",
            i -> i == 190_000 ? bad + "\n" : i == 40_000 ? "\n" : csv ? csv(i) : json(i));
    String sql = "SELECT max(COLUMNS(*)) FROM (SELECT " + columns + " FROM '" + file + "')";
    String line =
        Pattern.compile("(on Line:|in line) \\d+")
            .matcher(String.valueOf(catchThrowable(() -> Rows.ofPlainDuckDb(sql))))
            .results()
            .findFirst()
            .orElseThrow()
            .group();

    assertThat(
            cluster
                .queries()
                .openResult(cluster.submit(sql, IN_STAGES), TestCluster.ANSWER_WAIT_MS))
        .asString()
        .contains(line, words, file.toString())
        .doesNotContain("copies");
  }

  /** One task reads the object, which would be many sections of the size that JSON has. */
  @Test
  void aQuoteThatIsNeverClosedFailsTheStatement() throws Exception {
    Path file =
        write(
            "open.csv",
            "id,t\n0,\"a\"\n",
            i -> i + (i == ROWS - 9 ? ",\"" : ",") + PAD.repeat(3) + "\n");
    String sql = "SELECT count(*) FROM '" + bucket.put("open.csv", file) + "'";
    try (var one =
        TestCluster.withoutDecoding(directory.resolve("one"), data, 1, bucket.settings())) {
      assertThat(one.queries().openResult(one.submit(sql, Map.of()), TestCluster.ANSWER_WAIT_MS))
          .asString()
          .contains("unterminated quote");
    }
  }

  @Test
  void aLogIsReadAsFarAsItsPlanSawIt() throws Exception {
    Path log = write("log.json", "", LargeTextFilesTest::json);
    try (var late = new TestCluster(directory.resolve("late"), data, "memory", 2)) {
      var job = late.submit("SELECT count(id) FROM '" + log + "'", IN_STAGES);
      Files.writeString(log, json(1) + "{\"id\":", StandardOpenOption.APPEND);

      assertThat(late.rows(job).values().getFirst()).containsExactly((long) ROWS);
    }
  }

  /**
   * DuckDB keeps all JSON of a pipe in memory. All keys of the second statement rule sections out.
   */
  @Test
  @Tag("long")
  void aJsonObjectMayBeLargerThanTheMemory() throws Exception {
    String row = "{\"id\": 1, \"t\": \"" + "x".repeat(2_000) + "\"}\n";
    String url = bucket.put("large.json", write("large.json", "", _ -> row));
    try (var small =
        TestCluster.withoutDecoding(directory.resolve("small"), data, 0, bucket.settings())) {
      small.addExecutor("e", 300L << 20);
      for (String counted : new String[] {"id", "id + length(t)"}) {
        assertThat(
                small
                    .rows("SELECT count(" + counted + ") FROM '" + url + "'", Map.of())
                    .values()
                    .getFirst())
            .containsExactly((long) ROWS);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"types = {a: 'INT'}, ignore_errors = true", "force_not_null = ['a']"})
  void aSortThatIsOfNoUseStillHasItsKeyRead(String options) throws Exception {
    for (String name : List.of("dirty/0.csv", "dirty/1.csv")) {
      write(name, "a,u\n", i -> (i % 7 == 0 ? "bad," : "1,") + (i % 3 == 0 ? "" : "u") + "\n");
    }
    String sql =
        "SELECT count(*), count(u) FROM (SELECT u FROM read_csv('%s/dirty/*.csv', %s) ORDER BY a)"
            .formatted(data, options);

    cluster.rows(sql, IN_STAGES).assertSameAs(Rows.ofPlainDuckDb(sql));
  }
}
