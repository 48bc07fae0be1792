package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.HotKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A COPY into many partitions writes one file for each, whatever the number of slots. */
class PartitionFilesTest {
  private static final int SLOTS = 4;
  private static final Map<String, String> DIVIDED = Map.of("mangonel_join_mode", "hash");

  @TempDir static Path directory;
  private static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    data = Files.createDirectories(directory.resolve("data"));
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duckDb.createStatement()) {
      statement.execute(
          """
          COPY (SELECT i, TIMESTAMP '2020-01-01' + to_minutes((hash(i) %% 288000)::INT) AS t,
            (i // 200)::INT AS logged, (hash(i) %% 1440)::INT AS minute FROM range(300000) r(i))
          TO '%s/t.parquet' (ROW_GROUP_SIZE 8192)
          """
              .formatted(data));
    }
    cluster = new TestCluster(directory.resolve("work"), data, "memory", SLOTS / 2);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String copy(String columns, String partitions, String target) {
    return "COPY (SELECT %s FROM 't.parquet') TO '%s' (FORMAT parquet, PARTITION_BY (%s))"
        .formatted(columns, target, partitions);
  }

  /** Writes the rows, checks them, and returns the number of files in each partition. */
  private static Map<Path, Long> written(String columns, String partitions, String target)
      throws IOException {
    assertThat(cluster.rows(copy(columns, partitions, target), DIVIDED).values())
        .containsExactly(List.of(300_000L));
    String digest = "SELECT count(*), sum(hash(i, day::VARCHAR))::VARCHAR FROM ";
    cluster
        .rows(digest + "'" + target + "/**/*.parquet'", Map.of())
        .assertSameAs(cluster.rows(digest + "(SELECT " + columns + " FROM 't.parquet')", Map.of()));
    try (Stream<Path> all = Files.walk(data.resolve(target))) {
      return all.filter(Files::isRegularFile)
          .map(data.resolve(target)::relativize)
          .collect(Collectors.groupingBy(file -> file.resolveSibling(""), Collectors.counting()));
    }
  }

  @Test
  void eachOfManyPartitionsIsOneFile() throws IOException {
    assertThat(written("i, t::DATE AS day, hour(t) < 12 AS am", "\"Day\", AM", "two"))
        .hasSize(400)
        .allSatisfy((_, files) -> assertThat(files).isOne());
  }

  @Test
  void aFrequentPartitionIsWrittenByAllTasks() throws IOException {
    Map<Path, Long> files =
        written("i, if(minute(t) % 2 = 0, t::DATE, NULL) AS day", "day", "skewed");

    assertThat(files.values()).hasSize(201).filteredOn(count -> count > 1).containsExactly(4L);
  }

  @ParameterizedTest
  @CsvSource({"t::DATE, true", "month(t), false", "logged, false"})
  void rowsStayInTheirTasksIfEachHasFewPartitions(String key, boolean shuffled) {
    assertThat(isShuffled("SELECT i, " + key + " AS k FROM 't.parquet'")).isEqualTo(shuffled);
  }

  @ParameterizedTest
  @CsvSource({"t.i < 300000, true", "t.i < 500, false"})
  void aJoinMustKeepTheRowsThatWereSampled(String partners, boolean shuffled) {
    String sql =
        "SELECT i, minute AS k FROM 't.parquet' WHERE i IN (SELECT i FROM 't.parquet' t WHERE "
            + partners
            + ")";

    assertThat(isShuffled(sql)).isEqualTo(shuffled);
  }

  @Test
  void aFrequentPartitionThatNothingSpreadsStaysWhereItIs() {
    assertThat(isShuffled("SELECT 'v1' AS v, greatest(minute, 1000) AS k FROM 't.parquet'"))
        .isFalse();
  }

  @Test
  void aKeyThatManyQueriesRecodeIsNotWrittenOut() {
    String sql = "SELECT i, minute AS k FROM 't.parquet'";
    for (int layer = 0; layer < 30; layer++) {
      sql = "SELECT i, CASE WHEN k = %d THEN -k ELSE k END AS k FROM (%s)".formatted(layer, sql);
    }

    assertThat(isShuffled(sql)).isFalse();
  }

  private static boolean isShuffled(String query) {
    String explain = "EXPLAIN COPY (" + query + ") TO 'x' (FORMAT parquet, PARTITION_BY (k))";
    String plan = cluster.queries().submit(cluster.request(explain, DIVIDED)).toString();
    assertThat(plan).contains("stage 0: " + SLOTS + " tasks", "gives files of");
    return plan.contains("& " + (HotKey.FINGERPRINTS - 1));
  }
}
