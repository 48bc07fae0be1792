package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.Relay;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Of a thousand objects, the scheduler opens few, and tasks only those that they need. The counts
 * of requests come first, while no cache has the objects.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ManyObjectsTest {
  private static final int FILES = 1_000;

  /** This file has its prices as integers. DuckDB would round those of the files behind it. */
  private static final int OF_INTEGERS = 700;

  /** Only the footer of this one can be read, and only in the table without partitions. */
  private static final int DAMAGED = 400;

  private static final String IDS = "FIELD_IDS {id: 1, price: 2}";
  private static final String PARTITIONED = "'{d}/by/*/*.parquet'";
  private static final String FLAT = "'{d}/flat/*.parquet'";

  @TempDir static Path directory;
  private static TableCluster lake;

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    String rows =
        "SELECT range AS id, range / 4 AS price, range // 10 + 1000 AS k FROM range(10000)";
    lake.duckDb.execute(
        "COPY (%s) TO '%s' (FORMAT parquet, PARTITION_BY k, %s)"
            .formatted(rows, lake.data.resolve("by"), IDS));
    lake.duckDb.execute(
        "COPY (SELECT id, price::INT AS price FROM (%s) WHERE k = 1000 + %s) TO '%s' (%s)"
            .formatted(rows, OF_INTEGERS, lake.data.resolve(partition(OF_INTEGERS)), IDS));
    Files.createDirectory(lake.data.resolve("flat"));
    ParallelCalls.each(IntStream.range(0, FILES).boxed().toList(), ManyObjectsTest::upload);
  }

  private static String partition(int file) {
    return "by/k=" + (1_000 + file) + "/data_0.parquet";
  }

  private static void upload(int file) throws IOException {
    byte[] content = Files.readAllBytes(lake.data.resolve(partition(file)));
    lake.bucket.put(partition(file), content);
    String flat = "flat/" + (1_000 + file) + ".parquet";
    Files.write(lake.data.resolve(flat), content);
    if (file == DAMAGED) {
      Arrays.fill(content, 4, 40, (byte) 0xff);
    }
    lake.bucket.put(flat, content);
  }

  @AfterAll
  static void stop() throws SQLException {
    lake.close();
  }

  private static String inStore(String sql) {
    return sql.replace("{d}/", lake.bucket.url(""));
  }

  private static void assertAnswer(String sql) throws IOException, SQLException {
    assertThat(lake.rows(inStore(sql), "auto"))
        .as(sql)
        .isEqualTo(lake.plain(sql.replace("{d}", lake.data.toString())));
  }

  @Test
  void theUrlsOfAListAreLookedUpTogetherAndKeepTheirOrder() throws Exception {
    List<String> urls =
        IntStream.range(0, 20)
            .mapToObj(i -> lake.bucket.put("listed/" + (99 - i), "n\n" + i))
            .toList();
    var together = new CountDownLatch(1);
    var held =
        lake.bucket
            .relay()
            .disturb(
                urls.size(),
                request -> request.target().contains("/listed/"),
                new Relay.Hold(together));
    var answer =
        new FutureTask<>(() ->
            lake.rows(
                "SELECT list(n) FROM read_csv(['" + String.join("', '", urls) + "'])", "auto"));
    Thread.startVirtualThread(answer);

    await().atMost(Duration.ofMinutes(1)).until(() -> held.get() == urls.size());
    together.countDown();

    assertThat(answer.get()).containsExactly("[" + IntStream.range(0, 20).boxed().toList() + "]");
  }

  private static long reads() {
    return lake.bucket.relay().requests().stream().filter(Relay.Request::readsRange).count();
  }

  @Order(1)
  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM " + FLAT + " LIMIT 10",
        "FROM " + PARTITIONED + " LIMIT 5 OFFSET 18",
        "FROM " + FLAT + " WHERE id % 10 = 3 LIMIT 3",
        "FROM " + PARTITIONED + " WHERE k = (SELECT max(k) FROM " + PARTITIONED + ")",
        "SELECT sum(price) FROM " + PARTITIONED + " WHERE k IN (SELECT 1500 + range FROM range(3))",
        "FROM " + PARTITIONED + " ORDER BY k DESC, id LIMIT 15"
      })
  void fewAreOpened(String sql) throws Exception {
    long before = reads();

    assertAnswer(sql);

    assertThat(reads() - before).isLessThan(FILES / 10);
  }

  @Test
  void aTaskThatWouldBeginWithAnotherTypeKeepsItsFirstFile() throws Exception {
    assertAnswer(
        "FROM %s WHERE k IN (SELECT %s + range FROM range(9))"
            .formatted(PARTITIONED, 1_000 + OF_INTEGERS));
    assertAnswer(
        "FROM %s WHERE id IN (SELECT %s + range FROM range(90))".formatted(FLAT, 10 * OF_INTEGERS));
  }

  @Test
  void tasksFindTheBoundsOfStoredColumns() throws Exception {
    assertAnswer("SELECT min(id), max(id) FROM " + FLAT);
    assertAnswer("FROM " + FLAT + " ORDER BY id DESC LIMIT 25");
    assertThatThrownBy(() -> assertAnswer("SELECT sum(id) FROM " + FLAT))
        .hasMessageContaining("Invalid Error");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT k % 7, count(*), sum(price) FROM $t GROUP BY 1",
        "FROM $t WHERE id % 2500 = 2499 LIMIT 3",
        "FROM $t LIMIT 20 OFFSET 9990",
        "SELECT count(*), sum(a.price) FROM $t a JOIN $t b USING (id)"
      })
  void answersAreRight(String sql) throws Exception {
    assertAnswer(sql.replace("$t", PARTITIONED));
  }

  @Test
  void optionsAreKept() throws Exception {
    for (String option : List.of("union_by_name = true", "file_row_number = true")) {
      assertAnswer("FROM read_parquet(" + FLAT + ", " + option + ") WHERE id > 6995 AND id < 7015");
    }
  }

  @Test
  void theBoundsOfARenamedColumnAreNotUsed() throws Exception {
    assertAnswer(
        """
        FROM read_parquet(%s, schema = MAP {2: {name: 'id', type: 'BIGINT', default_value: NULL}})
        WHERE id >= 20 ORDER BY id LIMIT 3\
        """
            .formatted(FLAT));
  }

  /** Returns a file of five rows, with one character for each byte. Three rows are NULL. */
  private static String withNulls(String further) throws IOException, SQLException {
    Path file = lake.data.resolve("old.parquet");
    lake.duckDb.execute(
        "COPY (SELECT if(n < 2, 'xyz', NULL) AS c, %s AS d FROM range(5) t(n)) TO '%s'"
            .formatted(further, file));
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static String ofOldArrow(String file) {
    String arrow = "parquet-cpp-arrow version 4.0.1";
    return file.replace("xyz\u0016\u0006", "xyz\u0016\0")
        .replaceFirst("(?=DuckDB version).{" + arrow.length() + "}", arrow);
  }

  /** The large file is all that one task reads. Local files are planned as objects are. */
  @Test
  void theNullCountsOfAnOldArrowAmongManyFilesDecideNothing() throws Exception {
    Path files = Files.createDirectory(lake.data.resolve("mixed"));
    String small = withNulls("[hash(n)]");
    for (int file = 0; file < FILES; file++) {
      Files.writeString(files.resolve(file + ".parquet"), small, StandardCharsets.ISO_8859_1);
    }
    String large = ofOldArrow(withNulls("[hash(n, i) FOR i IN range(1600000)]"));
    Files.writeString(files.resolve("z.parquet"), large, StandardCharsets.ISO_8859_1);

    assertThat(lake.rows("SELECT sum(length(coalesce(c, 'none'))) FROM '" + files + "/*.parquet'"))
        .containsExactly("[18018]");
  }

  /** The table's first file has another writer, and the one that is left has the wrong count. */
  @Test
  void theNullCountsOfAnOldArrowInALaterPartitionDecideNothing() throws Exception {
    String right = withNulls("n");
    String wrong = ofOldArrow(right);
    for (int k = 0; k < 9; k++) {
      lake.bucket.put(
          "old/k=" + k + "/a.parquet",
          (k == 0 ? right : wrong).getBytes(StandardCharsets.ISO_8859_1));
    }
    String sql =
        "SELECT count(c), min(coalesce(c, 'none')) FROM '{d}/old/*/*.parquet'"
            + " WHERE k IN (SELECT 5 + range FROM range(1))";

    assertThat(lake.rows(inStore(sql), "auto")).containsExactly("[2, none]");
  }

  /** Its rows depend on the columns that are read, so the first file seems to have enough. */
  @Test
  void textThatIgnoresErrorsIsNotCutShort() throws Exception {
    Path texts = Files.createDirectory(lake.data.resolve("texts"));
    for (int file = 10; file < 50; file++) {
      Files.writeString(texts.resolve(file + ".csv"), "a,b\n" + "1,x\n".repeat(9) + file + ",2\n");
    }
    lake.bucket.put("texts", texts);
    String sql =
        "FROM read_csv('{d}/texts/*.csv', ignore_errors = true, types = {'b': 'INT'}) WHERE a > 0 LIMIT 3";

    assertThat(lake.cluster.rows(inStore(sql), Map.of()).values()).hasSize(3);
  }
}
