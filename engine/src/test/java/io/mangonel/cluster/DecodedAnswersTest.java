package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.iceberg.RandomIceberg;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Decoded tables give the answers that plain DuckDB gives over their files. */
class DecodedAnswersTest {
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
            COPY (SELECT nullif(i % 3, 2) = 0 AS yes, (i % 256 - 128)::TINYINT AS tiny, hash(i) AS large,
                (hash(i)::HUGEINT - 9223372036854775808)::BIGINT AS signed, (i / 7)::DECIMAL(9, 3) AS price,
                -hash(i)::DECIMAL(38, 10) AS wide, md5(i::VARCHAR)::UUID AS uuid,
                ['5881580-07-10'::DATE, '0001-01-01', NULL][1 + i % 3] AS day,
                TIME '23:00' + to_seconds(i) AS hour,
                make_timestamp_ns(i * 1000003) AS nanos, to_timestamp(i) AS instant,
                make_timestamp_ns(i * 1000003)::TIMESTAMPTZ_NS AS nano_instant,
                ('23:00:00.' || (100000001 + i))::TIME_NS AS nano_hour,
                if(i < 3000, 0, -(0::DOUBLE)) AS zeros, -(0::FLOAT) AS "minus zero", i / 3 AS rowid,
                ['', 'a' || chr(0), '😀', NULL][1 + i % 4] AS "a ""name", NULL::VARCHAR AS nothing,
                repeat(i::VARCHAR, if(i = 77, 200000, 3)) AS text
              FROM range(9000) r(i)) TO '{d}/types.parquet';
            CREATE TABLE t AS SELECT i AS id, i % 3 AS k, i * 7919 % 1000 AS n, md5(i::VARCHAR) AS text,
              [i] AS list, if(i < 10, 'nan'::DOUBLE, -'nan'::DOUBLE) AS nan,
              'infinity'::DATE AS open, '-infinity'::TIMESTAMPTZ AS ever,
              make_timestamp_ns(-9223372036854775806) AS earliest,
              make_timestamp(-9223372036854775806) AS sentinel,
              ['Istanbul', 'Ankara', e'a\\r\\n'][1 + i % 3] AS city FROM range(40000) r(i);
            COPY t TO '{d}/t.parquet' (ROW_GROUP_SIZE 4096);
            COPY t TO '{d}/hive' (FORMAT parquet, PARTITION_BY k);
            COPY (SELECT id, n FROM t LIMIT 50) TO '{d}/differ1.parquet';
            COPY (SELECT id, text FROM t LIMIT 70) TO '{d}/differ2.parquet'\
            """));
    lake.bucket.put("d", lake.data);
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  private static String here(String sql) {
    return sql.replace("{d}", lake.data.toString());
  }

  private static void assertAnswer(String sql, String mode) throws Exception {
    assertThat(lake.rows(here(sql), mode)).isEqualTo(lake.plain(here(sql)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM '{d}/types.parquet'",
        "SELECT k, sum(n), max(text) FROM '{d}/t.parquet' GROUP BY k",
        "SELECT sum(a.n * b.k) FROM '{d}/t.parquet' a JOIN '{d}/t.parquet' b USING (id)",
        "SELECT id, text FROM '{d}/hive/*/*.parquet' WHERE n < 500 LIMIT 9 OFFSET 6660",
        "SELECT k, filename, sum(n) FROM read_parquet('{d}/hive/*/*', filename = true) GROUP BY ALL",
        "SELECT sum(k * n) FROM read_parquet('{d}/hive/*/*', hive_types = {'k': 'DECIMAL(9,2)'})",
        "SELECT sum(id * r) FROM (SELECT id, row_number(ORDER BY -id) OVER () AS r FROM '{d}/t.parquet')",
        "SELECT id, k FROM '{d}/hive/*/*.parquet' LIMIT 9 OFFSET 26660",
        "SELECT sum(n) FROM '{d}/t.parquet' WHERE city ILIKE 'ist%' OR city ILIKE '%ä'",
        "SELECT DISTINCT substring(city, -9, 3), substring(city, 12, -8), length_grapheme(city)"
            + " FROM '{d}/t.parquet'",
        "SELECT sum(id) FROM '{d}/differ*.parquet'"
      })
  void filesHaveTheirRows(String sql) {
    for (String mode : List.of("auto", "hash")) {
      decoding.repeatUntilDecoded(() -> assertAnswer(sql, mode));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT signbit(nan), count(*) FROM '{d}/t.parquet' GROUP BY 1",
        "SELECT min(open)::VARCHAR FROM '{d}/t.parquet' WHERE n >= 0",
        "SELECT max(ever)::VARCHAR FROM '{d}/t.parquet' WHERE n >= 0",
        "SELECT epoch_ns(max(earliest)) FROM '{d}/t.parquet' WHERE n >= 0",
        "SELECT sum(n) FROM '{d}/t.parquet' WHERE city ILIKE 'İst%'",
        "SELECT sum(n) FROM '{d}/t.parquet' WHERE city NOT ILIKE '%' || chr(8490 + k::INT) || '%'",
        "SELECT sum(n) FROM '{d}/t.parquet' WHERE city ILIKE 'İ!s%' ESCAPE '!'",
        "SELECT epoch_us(max(sentinel)) FROM '{d}/t.parquet' WHERE n >= 0",
        "SELECT sum(list[1]) FROM '{d}/t.parquet'",
        "SELECT id FROM '{d}/t.parquet' USING SAMPLE reservoir(5 ROWS) REPEATABLE (7)"
      })
  void whatCouldDifferIsReadFromTheFiles(String sql) {
    decoding.repeatUntilDecoded(() -> assertAnswer("SELECT sum(n) FROM '{d}/t.parquet'", "auto"));

    assertThat(decoding.readsDecoded(() -> assertAnswer(sql, "auto"))).isFalse();
  }

  /** A whole row group has NULL as its first key, and so have some rows ahead of it. */
  @Test
  void aSortWithALimitGetsAllRowGroups() throws Exception {
    lake.duckDb.execute(
        here(
            "COPY (SELECT i, if(i < 122880 AND i % 1000 > 0, i, NULL) AS k FROM range(250000) r(i))"
                + " TO '{d}/nulls.parquet'"));

    for (String sql :
        List.of(
            "FROM '{d}/nulls.parquet' ORDER BY k NULLS FIRST, i LIMIT 3 OFFSET 123000",
            "FROM (SELECT i, unnest(range(i // 249000)) FROM '{d}/nulls.parquet') ORDER BY i LIMIT 2")) {
      decoding.repeatUntilDecoded(() -> assertAnswer(sql, "auto"));
    }
  }

  /** The first statement leaves holes in a column, and the last needs one more column. */
  @Test
  void objectsAreDecodedAsFarAsTheyAreFetched() throws Exception {
    for (int i = 0; i < 4; i++) {
      assertOverObject("SELECT text FROM '{d}/t.parquet' WHERE id = 7");
    }
    decoding.repeatUntilDecoded(() -> assertOverObject("SELECT sum(n) FROM '{d}/t.parquet'"));
    decoding.repeatUntilDecoded(
        () -> assertOverObject("SELECT sum(hash(n, text)) FROM '{d}/t.parquet'"));
  }

  @Test
  void aPageMayLieInTwoObjects() throws Exception {
    assertOverObject("SELECT id, k, text FROM '{d}/hive/*/*.parquet' LIMIT 9 OFFSET 26660");
  }

  private static void assertOverObject(String sql) throws Exception {
    assertThat(lake.rows(sql.replace("{d}", lake.bucket.url("d")), "auto"))
        .isEqualTo(lake.plain(here(sql)));
  }

  @Test
  void aReplacedObjectIsReadAnew(@TempDir Path files) throws Exception {
    String sql = "SELECT sum(n) FROM '" + lake.bucket.url("replaced") + "/a.parquet'";
    for (int n = 1; n <= 2; n++) {
      lake.duckDb.execute("COPY (SELECT %s AS n) TO '%s/a.parquet'".formatted(n, files));
      lake.bucket.put("replaced", files);
      String expected = "[" + n + "]";
      decoding.repeatUntilDecoded(() -> assertThat(lake.rows(sql)).containsExactly(expected));
    }
  }

  /** Later commits delete rows of files that are decoded, and rename their columns. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void tablesFollowTheirCommits(int seed) throws Exception {
    String name = "random" + seed;
    Path path = lake.data.resolve(name);
    boolean remote = seed >= 2;
    var table =
        new RandomIceberg(
            path, remote ? lake.bucket.url(name) : path.toString(), seed, lake.duckDb);
    for (int step = 1; step <= 12; step++) {
      table.step();
      if (step % 6 == 0) {
        if (remote) {
          lake.bucket.put(name, path);
        }
        String digest =
            "SELECT count(*), sum(hash(concat_ws(',', %s, %s, %s, %s))) FROM $t"
                .formatted(table.name(1), table.name(2), table.name(3), table.name(4));
        decoding.repeatUntilDecoded(
            () -> lake.assertSame(digest, table.writer.scan(""), table.expected()));
      }
    }
  }

  /** A round that failed on a hidden row would be repeated over the files, and not count. */
  @Test
  void aPolicyHidesRowsFromAUsersConditions(@TempDir Path place) throws Exception {
    try (var guarded = new GuardedCluster(place, StoreSettings.NONE)) {
      guarded.admin(
          "COPY (FROM (VALUES ('ann', '10'), ('bob', 'hidden')) t(who, code)) TO 'DATA/a.parquet'",
          "CREATE VIEW staff AS FROM 'DATA/a.parquet'",
          "CREATE USER ann",
          "GRANT SELECT ON staff TO ann",
          "CREATE POLICY own ON staff USING (md5(who) = md5(current_user))");

      guarded
          .decoding()
          .repeatUntilDecoded(() ->
              assertThat(guarded.run("ann", "FROM staff WHERE code::INT > 0")).isEqualTo("ann,10"));
    }
  }
}
