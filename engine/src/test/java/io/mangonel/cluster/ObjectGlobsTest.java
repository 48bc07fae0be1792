package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.TestBucket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Globs with empty or oddly named objects are read as DuckDB reads the same files. */
class ObjectGlobsTest {
  private static TestBucket bucket;
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Path data = Files.createDirectory(directory.resolve("data"));
    bucket = new TestBucket();
    cluster = TestCluster.withoutDecoding(directory.resolve("cluster"), data, 2, bucket.settings());
  }

  @AfterAll
  static void stop() {
    cluster.close();
    bucket.close();
  }

  private static void assertAnswer(String sql, String local, String url) throws Exception {
    cluster
        .rows(sql.replace("{d}", url), Map.of())
        .assertSameAs(Rows.ofPlainDuckDb(sql.replace("{d}", local)));
  }

  @Test
  void aFirstCsvObjectWithoutRowsDoesNotGiveTheOrderOfColumns(@TempDir Path saved)
      throws Exception {
    Path partition = Files.createDirectory(saved.resolve("k=1"));
    Files.writeString(partition.resolve("1.csv"), "b,a,t\n");
    Files.writeString(partition.resolve("2.csv"), "a,b,t\na,b,x\n");
    Files.writeString(
        partition.resolve("3.csv"), "b,a,t\n" + ("y,x," + "x".repeat(500) + "\n").repeat(40_000));
    bucket.put("rowless", saved);

    for (String more : List.of("", ", hive_partitioning = false")) {
      String sql = "SELECT max(a), max(b) FROM read_csv('{d}/*/*.csv', header = true" + more + ")";
      assertAnswer(sql, saved.toString(), bucket.url("rowless"));
    }
  }

  @Test
  void anEmptyColumnOfTheFirstCsvObjectLetsNoFractionBeRounded() {
    for (int i = 10; i < 20; i++) {
      bucket.put(
          "unset/" + i + ".csv",
          (i == 10 ? "a,b,t\n1,,x\n" : "a,b,t\n1,2,x\n").getBytes(StandardCharsets.UTF_8));
    }
    bucket.put(
        "unset/20.csv",
        ("a,b,t\n" + ("1,2.5," + "x".repeat(500) + "\n").repeat(40_000))
            .getBytes(StandardCharsets.UTF_8));

    JobId job =
        cluster.submit(
            "SELECT sum(b) FROM read_csv('" + bucket.url("unset") + "/*.csv', header = true)",
            Map.of());

    assertThat(cluster.queries().openResult(job, TestCluster.ANSWER_WAIT_MS))
        .asString()
        .containsIgnoringCase("schema mismatch");
  }

  @Test
  void emptyObjectsCountAmongThoseThatGiveTheColumns(@TempDir Path saved) throws Exception {
    Path partition = Files.createDirectory(saved.resolve("d=1"));
    for (int i = 10; i < 42; i++) {
      Files.writeString(partition.resolve(i + ".json"), i == 11 ? "" : "{\"n\": 1}\n");
    }
    Files.writeString(partition.resolve("42.json"), "{\"n\": 1, \"late\": 1}\n");
    bucket.put("gap", saved);

    assertAnswer("FROM '{d}/*/*.json' LIMIT 1", saved.toString(), bucket.url("gap"));
  }

  @Test
  void aGlobMayBeginWithADot() throws Exception {
    bucket.put("dots/.hidden.csv", "a\n7\n".getBytes(StandardCharsets.UTF_8));

    assertThat(cluster.rows("FROM '" + bucket.url("dots") + "/.*.csv'", Map.of()).values())
        .hasToString("[[7]]");
  }
}
