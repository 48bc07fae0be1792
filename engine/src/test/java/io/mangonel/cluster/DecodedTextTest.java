package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.Sampled;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.TestBucket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Decoded tables of CSV and JSON give the answers that plain DuckDB gives over their files. */
class DecodedTextTest {
  @TempDir static Path directory;
  private static TableCluster lake;
  private static Decoding decoding;

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    decoding = lake.cluster.decoding();
    lake.duckDb.execute(
        here(
"""
CREATE TABLE t AS SELECT i AS id, i % 12 AS k, if(i < 2100, 0, -(0::DOUBLE)) AS rowid,
  DATE '2020-01-01' + i::INT AS day, to_timestamp(i) AS instant, nullif(i % 3, 2) = 0 AS yes,
  ['', e'a\\n"b', '😀', NULL][1 + i % 4] AS "a ""name" FROM range(3000) r(i);
COPY t TO '{d}/t.csv';
COPY t TO '{d}/t.csv.gz';
COPY t TO '{d}/array.json' (ARRAY);
COPY (SELECT id, k, day FROM t LIMIT 99) TO '{d}/csv' (FORMAT csv, PARTITION_BY k);
COPY t TO '{d}/json' (FORMAT json, PARTITION_BY k);
COPY (SELECT id, if(k = 1, NULL, {a: nullif(k, 3), b: [{c: id / 7, d: day}, NULL], z: rowid}) AS s,
  map {'k' || id: [k]} AS m, ['1', '[]', '"x"'][1 + k % 3]::JSON AS j, hash(id) AS large
  FROM t) TO '{d}/nested.json';
CREATE TABLE large AS SELECT i AS id, i % 7 AS k, repeat(md5(i::VARCHAR), 4) || e'\\n1,2,' AS text
  FROM range(300000) r(i);
COPY (SELECT {a: id, b: id} AS s FROM large) TO '{d}/fields.json';
COPY large TO '{d}/large.csv';
COPY large TO '{d}/large.json'\
"""));
    Files.writeString(lake.data.resolve("differ1.csv"), "a,b\n1,x\n2,y\n");
    Files.writeString(lake.data.resolve("differ2.csv"), "b,a\nz,3\n");
    Files.writeString(lake.data.resolve("differ3.csv"), "b,a\nw,4\n");
    Files.writeString(lake.data.resolve("bad.csv"), "a,b\n" + "1,2\n".repeat(30_000) + "1,oops\n");
    Files.writeString(
        lake.data.resolve("key.json"), "{\"a\": 1, \"b\": 2}\n".repeat(30_000) + "{\"c\": 3}\n");
    Files.writeString(lake.data.resolve("nan.json"), "{\"a\": 1, \"s\": {\"l\": [NaN, -NaN]}}\n");
    Files.writeString(
        lake.data.resolve("german.csv"),
        "Ort;Betrag\nKöln;1.234,5\nZürich;2,5\n",
        StandardCharsets.ISO_8859_1);
    Files.writeString(lake.data.resolve("keys1.json"), "{\"a\": 1, \"b\": \"x\", \"n\": 1}\n");
    Files.writeString(lake.data.resolve("keys2.json"), "{\"a\": 2, \"n\": 0.5}\n");
    lake.bucket.put("d", lake.data);
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  private static String here(String sql) {
    return sql.replace("{d}", lake.data.toString());
  }

  private static void assertDecodedAnswer(String sql, String place, String... modes)
      throws Exception {
    List<String> expected =
        lake.plain(here(sql)).stream().map(row -> row.replace(here("{d}"), place)).toList();
    for (String mode : modes) {
      decoding.repeatUntilDecoded(
          () -> assertThat(lake.rows(sql.replace("{d}", place), mode)).isEqualTo(expected));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM '{d}/t.csv'",
        "FROM '{d}/t.csv.gz'",
        "FROM '{d}/array.json'",
        "FROM read_csv('{d}/t.csv', all_varchar = true, nullstr = '7')",
        "FROM read_csv('{d}/csv/*/*', filename = true)",
        "FROM '{d}/csv/*/*.csv'",
        "SELECT k, sum(id) FROM '{d}/csv/*/*.csv' WHERE k IN (0, 3, 4, 11) GROUP BY k",
        "SELECT id, day, k, filename FROM '{d}/json/*/*.json'",
        "SELECT id, instant FROM '{d}/json/*/*.json' LIMIT 9 OFFSET 996",
        "FROM '{d}/nested.json'",
        "SELECT s.b[1].d, m['k3'], j->>'$' FROM '{d}/nested.json' WHERE s.a IS NULL OR s.a > 10",
        "SELECT count(*) FROM '{d}/fields.json' WHERE s.a >= 1000 AND s.b < 200000",
        "FROM read_json_objects('{d}/nested.json')",
        "SELECT k, count(*), sum(hash(id, text)) FROM '{d}/large.csv' GROUP BY k",
        "SELECT id FROM '{d}/large.csv' WHERE k > 0 LIMIT 9 OFFSET 200000",
        "SELECT count(*), sum(hash(id, text)) FROM '{d}/large.json'"
      })
  @Sampled
  void filesAndObjectsHaveTheirRows(String sql) throws Exception {
    assertDecodedAnswer(
        sql,
        here("{d}"),
        Sampled.Extent.either(new String[] {"auto"}, new String[] {"auto", "hash"}));
    assertDecodedAnswer(sql, lake.bucket.url("d"), "hash");
  }

  @Test
  void filesThatDifferAreMatchedByName() throws Exception {
    assertDecodedAnswer(
        "SELECT b, max(a) FROM '{d}/differ*.csv' GROUP BY b", here("{d}"), "auto", "hash");
  }

  /** Alone, the larger file would have integers for {@code n}. */
  @Test
  void keysThatNobodyHasReadAreDecodedIfTheirTypesAreRight(@TempDir Path place) throws Exception {
    assertThat(decodedBesideA(place, "keys*.json", "max(b)", "sum(n)")).containsExactly("max(b)");
  }

  /**
   * Has one executor decode the key {@code a}, and returns the further values that its table
   * serves.
   */
  private static List<String> decodedBesideA(Path place, String files, String... values)
      throws IOException {
    try (var one = new TestCluster(place, lake.data, "memory", 1)) {
      Function<String, ThrowingRunnable> check =
          value ->
              () -> {
                String sql = here("SELECT " + value + " FROM '{d}/" + files + "'");
                assertThat(one.rows(sql, Map.of()).values())
                    .isEqualTo(Rows.ofPlainDuckDb(sql).values());
              };
      one.decoding().repeatUntilDecoded(check.apply("max(a)"));
      return Stream.of(values)
          .filter(value -> one.decoding().readsDecoded(check.apply(value)))
          .toList();
    }
  }

  @Test
  void aConvertedFileKeepsItsReading() {
    decoding.repeatUntilDecoded(() ->
        assertThat(lake.rows(here("FROM '{d}/german.csv'")))
            .containsExactly("[Köln, 1234.5]", "[Zürich, 2.5]"));
  }

  @ParameterizedTest
  @CsvSource({"bad.csv, oops", "key.json, unknown key"})
  void aLateFaultFailsOnlyTheStatementsThatItFailsWithoutATable(String file, String words)
      throws Exception {
    assertDecodedAnswer("SELECT sum(a) FROM '{d}/" + file + "'", here("{d}"), "auto");
    lake.assertRefused(here("SELECT sum(a + b) FROM '{d}/" + file + "'"), words);
  }

  @Test
  void aNestedNanKeepsItsSign(@TempDir Path place) throws Exception {
    assertThat(decodedBesideA(place, "nan.json", "signbit(s.l[1]), signbit(s.l[2])")).isEmpty();
  }

  @Test
  void aReplacedObjectIsReadAnew(@TempDir Path files) throws Exception {
    for (int n = 1; n <= 2; n++) {
      String url =
          lake.bucket.put("replaced.csv", Files.writeString(files.resolve("a"), "n\n" + n + "\n"));
      String expected = "[" + n + "]";
      decoding.repeatUntilDecoded(() ->
          assertThat(lake.rows("SELECT sum(n) FROM '" + url + "'")).containsExactly(expected));
    }
  }

  /** The executors' own credentials are wrong, and an object of this size leaves no copy. */
  @Test
  void theDecoderSignsWithTheSecretOfItsTask(@TempDir Path place) throws Exception {
    var stores =
        lake.bucket.settings().withKeys(new StoreSettings.AccessKeys("unknown", "unknown"));
    try (var guarded = new GuardedCluster(place, stores)) {
      guarded.admin(
"""
CREATE SECRET lake (TYPE s3, KEY_ID '%s', SECRET '%s', ENDPOINT '%s', USE_SSL false,
  URL_STYLE 'path', SCOPE '%s')\
"""
              .formatted(
                  TestBucket.KEYS.id(),
                  TestBucket.KEYS.secret(),
                  lake.bucket.relay().endpoint().replace("http://", ""),
                  lake.bucket.url("d")),
          "GRANT ALL ON PATH '" + lake.bucket.url("") + "' TO USER ann");
      String sql = "SELECT max(id) FROM '" + lake.bucket.url("d/large.csv") + "'";
      guarded
          .decoding()
          .repeatUntilDecoded(
              () -> assertThat(guarded.run(GuardedCluster.ADMIN, sql)).isEqualTo("299999"));
      assertThat(guarded.run("ann", sql)).contains("lacks USAGE on secret lake");
    }
  }
}
