package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.objectstore.TestBucket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Parquet files whose footers are wrong, or disagree with each other. */
class FaultyFilesTest {
  private static final Map<String, String> HASH = Map.of("mangonel_join_mode", "hash");

  @TempDir Path work;
  @TempDir Path data;

  private Path write(String name, String query) throws SQLException {
    Path file = data.resolve(name + ".parquet");
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var statement = connection.createStatement()) {
      statement.execute("COPY (" + query + ") TO '" + file + "'");
    }
    return file;
  }

  @Test
  void nullsThatAFooterDeniesAreShuffledAndWritten() throws Exception {
    Path file = write("a", "SELECT n, if(n < 2, 'xyz', NULL) AS c, [n] AS list FROM range(5) t(n)");
    // In Thrift the count of 3 NULLs follows the smallest value.
    String right = Files.readString(file, StandardCharsets.ISO_8859_1);
    String wrong = right.replace("xyz\u0016\u0006", "xyz\u0016\0");
    assertThat(wrong).isNotEqualTo(right);
    Files.writeString(file, wrong, StandardCharsets.ISO_8859_1);
    Files.copy(file, data.resolve("b.parquet"));

    try (var cluster = new TestCluster(work, data, "memory", 1)) {
      String sql = "FROM '" + data + "/*.parquet' ORDER BY n";
      cluster.rows(sql, HASH).assertSameAs(Rows.ofPlainDuckDb(sql));
      cluster.rows("COPY (FROM 'a.parquet') TO 'c.parquet'", HASH);
      assertThat(cluster.rows("SELECT count(*), count(c) FROM 'c.parquet'", HASH).values())
          .containsExactly(List.of(5L, 2L));
    }
  }

  @Test
  void anotherTypeInALaterFileIsNamedWithItsRemedy() throws Exception {
    write("a", "SELECT 1 AS amount");
    write("b", "SELECT 'x' AS amount");
    try (var cluster = new TestCluster(work, data, "memory", 1)) {
      var job = cluster.submit("SELECT sum(amount) FROM '*.parquet'", HASH);
      assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
          .asString()
          .contains("b.parquet", "\"amount\"", "VARCHAR", "INTEGER", "union_by_name")
          .doesNotContain("existing table");
    }
  }

  @Test
  void theNullCountsOfAnOldArrowDecideNothing() throws Exception {
    Path file = write("a", "SELECT if(n < 2, 'xyz', NULL) AS c FROM range(5) t(n)");
    String arrow = "parquet-cpp-arrow version 4.0.1";
    String wrong =
        Files.readString(file, StandardCharsets.ISO_8859_1)
            .replace("xyz\u0016\u0006", "xyz\u0016\0")
            .replaceFirst("(?=DuckDB version).{" + arrow.length() + "}", arrow);
    Files.copy(
        Files.writeString(file, wrong, StandardCharsets.ISO_8859_1), data.resolve("b.parquet"));

    try (var cluster = new TestCluster(work, data, "memory", 1)) {
      assertThat(
              cluster
                  .rows("SELECT count(c), min(coalesce(c, 'none')) FROM '*.parquet'", HASH)
                  .values())
          .containsExactly(List.of(4L, "none"));
    }
  }

  @Test
  void aPartitionThatCannotBeOpenedIsNotLeftOut() throws Exception {
    Files.createDirectories(data.resolve("t/day=1"));
    write("t/day=1/a", "SELECT 1 AS n");
    // Unlike a lack of permissions, a loop of links stops root, too.
    Files.createSymbolicLink(data.resolve("t/day=2"), Path.of("day=2"));
    try (var cluster = new TestCluster(work, data, "memory", 1)) {
      assertThatThrownBy(() -> cluster.rows("FROM 't/*/*.parquet'", HASH))
          .hasMessageContainingAll("t/day=2", "cannot be read");
      // A directory's search follows no links.
      Files.writeString(data.resolve("t/day=1/a.csv"), "n\n1\n");
      assertThat(cluster.rows("FROM read_csv('t')", HASH).values()).hasSize(1);
    }
  }

  @Test
  void aZstdFileThatIsCutOffIsNotTakenForAShortOne() throws Exception {
    Path whole = data.resolve("whole.csv.zst");
    Rows.ofPlainDuckDb(
        "COPY (SELECT hash(n) % 999983 AS n FROM range(1000000) t(n)) TO '" + whole + "'",
        "SELECT 1");
    byte[] bytes = Files.readAllBytes(whole);
    byte[] half = Arrays.copyOf(bytes, bytes.length / 2);
    Path cut = Files.write(data.resolve("cut.csv.zst"), half);
    Files.write(data.resolve("cut.bin"), half);
    assertThat(Rows.ofPlainDuckDb("SELECT count(*) < 1000000 FROM '" + cut + "'").values())
        .as("DuckDB does not notice")
        .containsExactly(List.of("true"));

    try (var bucket = new TestBucket();
        var cluster = TestCluster.withoutDecoding(work, data, 1, bucket.settings())) {
      for (String source :
          List.of(
              "'cut.csv.zst'",
              "'*.csv.zst'",
              "'" + bucket.put("cut.csv.zst", half) + "'",
              "read_csv('cut.bin', compression = 'zstd')",
              "'cut.csv.zst' POSITIONAL JOIN range(3)")) {
        assertThatThrownBy(() -> cluster.rows("SELECT count(*) FROM " + source, HASH), source)
            .hasMessageContainingAll("cut.", "ends in the middle");
      }
      Files.write(Files.createDirectories(data.resolve("t/day=1")).resolve("a.csv.zst"), bytes);
      Files.write(Files.createDirectories(data.resolve("t/day=2")).resolve("cut.csv.zst"), half);
      String days = "SELECT count(*) FROM (FROM 't/*/*.csv.zst' %s) POSITIONAL JOIN range(3)";
      assertThat(cluster.rows(days.formatted("WHERE day = 1"), HASH).values())
          .containsExactly(List.of(1_000_000L));
      assertThatThrownBy(() -> cluster.rows(days.formatted(""), HASH))
          .hasMessageContaining("ends in the middle");
      for (String salvage : List.of("", " POSITIONAL JOIN range(3)")) {
        String sql = "SELECT count(*) FROM read_csv('" + cut + "', ignore_errors = true)" + salvage;
        cluster.rows(sql, HASH).assertSameAs(Rows.ofPlainDuckDb(sql));
      }
      assertThat(cluster.rows("SELECT count(*) FROM 'whole.csv.zst'", HASH).values())
          .containsExactly(List.of(1_000_000L));
      assertThat(
              cluster
                  .rows("SELECT octet_length(content) FROM read_blob('cut.csv.zst')", HASH)
                  .values())
          .containsExactly(List.of((long) half.length));
    }
  }

  @Test
  void aGlobFindsWhatHasComeWithoutANewTimeOfItsDirectory() throws Exception {
    Path table = Files.createDirectory(data.resolve("t"));
    write("t/a", "SELECT 1 AS n");
    FileTime old = FileTime.fromMillis(1_000_000);
    String count = "SELECT count(*) FROM 't/*.parquet'";
    try (var cluster = new TestCluster(work, data, "memory", 1)) {
      Files.setLastModifiedTime(table, old);
      assertThat(cluster.rows(count, HASH).values()).containsExactly(List.of(1L));

      // An archive is unpacked, with its times.
      write("t/b", "SELECT 2 AS n");
      Files.createSymbolicLink(table.resolve("c.parquet"), data.resolve("c.parquet"));
      Files.setLastModifiedTime(table, old);
      assertThat(cluster.rows(count, HASH).values()).containsExactly(List.of(2L));

      write("c", "SELECT 3 AS n");
      assertThat(cluster.rows(count, HASH).values()).containsExactly(List.of(3L));
    }
  }
}
