package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.client.ClientException;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows of a large answer reach a client while the statement still runs. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlyRowsTest {
  private static final long ROWS = 1_200_000;

  @TempDir static Path directory;
  private ClientCluster cluster;
  private String table;

  @BeforeAll
  void start() throws IOException, SQLException {
    table = write(directory);
    try (var plain = DriverManager.getConnection("jdbc:duckdb:");
        var statement = plain.createStatement()) {
      for (String copy :
          List.of(
              "COPY (FROM '{dir}/rows.parquet') TO '{dir}/rows.csv'",
              "COPY (FROM '{dir}/rows.parquet') TO '{dir}/rows.json'",
              "COPY (FROM '{dir}/rows.parquet' WHERE i >= 700000) TO '{dir}/last.parquet'",
              "COPY (SELECT range AS k, 'name ' || range AS name FROM range(100)) TO"
                  + " '{dir}/names.parquet'")) {
        statement.execute(here(copy));
      }
    }
    cluster = new ClientCluster(directory);
  }

  /** Writes the table, and gives it as SQL. */
  private static String write(Path to) throws SQLException {
    String file = "'" + to.resolve("rows.parquet") + "'";
    try (var plain = DriverManager.getConnection("jdbc:duckdb:");
        var statement = plain.createStatement()) {
      statement.execute(
          ("COPY (SELECT i, CASE WHEN i %% 3 > 0 THEN 'text ' || i END AS t FROM range(%d) r(i))"
                  + " TO %s (ROW_GROUP_SIZE 100000)")
              .formatted(ROWS, file));
    }
    return file;
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private MangonelClient connect() {
    return connect(cluster);
  }

  private static MangonelClient connect(ClientCluster to) {
    return MangonelClient.connect(
        "127.0.0.1:" + to.port(),
        MangonelClient.Options.DEFAULTS.withTimeout(Duration.ofMinutes(2)));
  }

  private static String here(String sql) {
    return sql.replace("{dir}", directory.toString());
  }

  /** Each gives the rows of the table in their order. */
  static Stream<String> scans() {
    return Stream.of(
        "'{dir}/rows.parquet'",
        "'{dir}/rows.csv'",
        "'{dir}/rows.json'",
        "(FROM '{dir}/rows.parquet' WHERE i < 700000 UNION ALL FROM '{dir}/last.parquet')",
        "(SELECT unnest([i]) AS i, t FROM '{dir}/rows.parquet')");
  }

  /** Each gives the rows of the table in any order. */
  static Stream<String> joins() {
    return Stream.of(
        "'{dir}/rows.parquet' JOIN '{dir}/names.parquet' ON i % 100 = k",
        "'{dir}/names.parquet' RIGHT JOIN '{dir}/rows.csv' ON i = k",
        "'{dir}/rows.parquet' LEFT JOIN (SELECT k // 2 AS k, max(name) FROM '{dir}/names.parquet'"
            + " GROUP BY 1) ON i = k",
        "'{dir}/rows.parquet' WHERE i % 100 IN (SELECT k FROM '{dir}/names.parquet')");
  }

  @ParameterizedTest
  @MethodSource("joins")
  @ValueSource(strings = "(SELECT i, max(t) AS t FROM '{dir}/rows.parquet' GROUP BY i)")
  void eachRowComesOnce(String from) {
    for (String mode : List.of("auto", "hash")) {
      try (var client =
              MangonelClient.connect(
                  "127.0.0.1:" + cluster.port(),
                  MangonelClient.Options.DEFAULTS.with("mangonel_join_mode", mode));
          var result = client.execute("SELECT i, t FROM " + here(from))) {
        var seen = new BitSet();
        long rows = 0;
        while (result.next()) {
          var numbers = (BigIntVector) result.batch().getVector(0);
          for (int row = 0; row < numbers.getValueCount(); row++, rows++) {
            seen.set((int) numbers.get(row));
          }
        }
        assertThat(rows).as(mode).isEqualTo(ROWS).isEqualTo(seen.nextClearBit(0));
      }
    }
  }

  /**
   * A join gives its rows in any order, so a part that a client has begun must not be made again.
   */
  @Test
  void onlyPartsWithAnOrderCountAsDeterministic() {
    try (var planner = Planner.open(List.of(directory))) {
      Function<String, StagePlan> root =
          from -> {
            var request =
                new PlanRequest("FROM " + here(from), new TreeMap<>(), List.of(), "/", 2, 2);
            return ((PlanResult.Query) planner.plan(request)).plan().stages().getLast();
          };
      assertThat(scans().map(root)).allMatch(stage -> stage.tasks() > 1 && stage.deterministic());
      assertThat(joins().map(root)).allMatch(stage -> stage.tasks() > 1 && !stage.deterministic());
    }
  }

  @ParameterizedTest
  @MethodSource("scans")
  void allRowsComeInTheOrderOfTheFile(String from) {
    try (var client = connect();
        var result = client.execute("SELECT i, t FROM " + here(from))) {
      assertThat(rowsInOrder(result, 0, ROWS + 1)).isEqualTo(ROWS);
    }
  }

  @Test
  void aDividedSortComesInItsOrderAlsoThroughFiles() throws IOException {
    String sorted =
        here("SELECT %d - i AS n, t FROM '{dir}/rows.parquet' ORDER BY n".formatted(ROWS - 1));
    Path target = Files.createTempDirectory(directory, "sorted");
    try (var client = connect()) {
      try (var result = client.execute(sorted)) {
        assertThat(rowsInOrder(result, 0, ROWS + 1)).isEqualTo(ROWS);
      }
      try (var copy =
          client.execute("COPY (%s) TO '%s/' (FORMAT parquet)".formatted(sorted, target))) {
        assertThat(copy.next()).isTrue();
      }
      try (var result = client.execute("FROM '%s/*.parquet'".formatted(target));
          var files = Files.list(target)) {
        assertThat(rowsInOrder(result, 0, ROWS + 1)).isEqualTo(ROWS);
        assertThat(files.filter(Files::isRegularFile)).hasSizeGreaterThan(1);
      }
    }
  }

  @ParameterizedTest
  @MethodSource({"scans", "joins"})
  void theFirstRowsDoNotWaitForTheLast(String from) {
    try (var client = connect();
        var result = client.execute(late(here(from)))) {
      assertThat(result.next()).isTrue();
      assertThat(((BigIntVector) result.batch().getVector(0)).get(0)).isZero();
      result.cancel();
    }
  }

  @Test
  void anAnswerThatFailsInTheMiddleDoesNotLookComplete() {
    String sql =
        "SELECT i, CASE WHEN i = %d THEN 'no number' ELSE '1' END::INTEGER AS n FROM %s"
            .formatted(ROWS - 1, table);
    try (var client = connect();
        var result = client.execute(sql)) {
      assertThatThrownBy(() -> rowsInOrder(result, 0, ROWS + 1))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("no number");
    }
  }

  /** What the client has is not made again, and the rest is the same. */
  @Test
  void rowsThatWereLostInTheMiddleComeAgain() throws IOException, SQLException {
    Path own = Files.createDirectory(directory.resolve("lost"));
    String there = write(own);
    try (var shrinking = new ClientCluster(own);
        var client = connect(shrinking);
        var result = client.execute(slow(there))) {
      assertThat(result.next()).isTrue();
      int first = result.batch().getRowCount();
      shrinking.loseExecutor(0);
      assertThat(rowsInOrder(result, first, ROWS / 2)).isGreaterThanOrEqualTo(ROWS / 2);
      result.cancel();
    }
  }

  /** The task that has the last row would take an hour. */
  private static String late(String from) {
    return "SELECT i, t, CASE WHEN i = %d THEN sleep_ms(3600000) END AS late FROM %s"
        .formatted(ROWS - 1, from);
  }

  /** The last part takes half a minute or more, and each attempt gives the same rows. */
  private static String slow(String from) {
    String work = "levenshtein(repeat(i::VARCHAR, 2200), repeat((i + 1)::VARCHAR, 2200))";
    return "SELECT i, t, CASE WHEN i >= 1000000 AND i %% 2048 = 0 THEN %s END AS s FROM %s"
        .formatted(work, from);
  }

  /** Reads until that many rows have come, or all; returns how many. */
  private static long rowsInOrder(QueryResult result, long first, long enough) {
    long expected = first;
    while (expected < enough && result.next()) {
      VectorSchemaRoot batch = result.batch();
      var numbers = (BigIntVector) batch.getVector(0);
      for (int row = 0; row < batch.getRowCount(); row++) {
        assertThat(numbers.get(row)).isEqualTo(expected++);
      }
    }
    return expected;
  }
}
