package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.TestBucket;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows that a policy hides decide nothing about the files that a statement leaves out. */
class PrunedPoliciesTest {
  private static final int DAYS = 16;

  /** It hides the last day, and half of the rows of the others. */
  private static final String POLICY = "day <> '2026-1-16' AND hash(id) % 2 = 0";

  @TempDir static Path directory;
  private static TestBucket bucket;
  private static PlanningConnection duckDb;
  private static GuardedCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    bucket = new TestBucket();
    duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"));
    cluster = new GuardedCluster(directory, bucket.settings());
    duckDb.execute(
        """
        CREATE TABLE written AS SELECT i AS id, '2026-1-' || 1 + i // 4000 AS day,
          md5(i::VARCHAR) || md5('x' || i) AS note FROM range(%s * 4000) r(i);
        CREATE TABLE log AS FROM written WHERE %s;
        CREATE TABLE days AS FROM written WHERE day::DATE < '2026-01-16'\
        """
            .formatted(DAYS, POLICY));
    Path path = cluster.data.resolve("log");
    var schema = IcebergWriter.schema("id long", "day string", "note string");
    var writer = new IcebergWriter(path, bucket.url("log"), schema, 2, duckDb);
    writer.table().updateSpec().addField("day").commit();
    for (int day = 1; day <= DAYS; day++) {
      writer.append("FROM written WHERE day = '2026-1-" + day + "'", "2026-1-" + day);
    }
    bucket.put("log", path);
    cluster.admin(
        "CREATE USER ann",
        "CREATE VIEW log AS FROM " + writer.scan(""),
        "CREATE VIEW days AS FROM " + writer.scan(""),
        "GRANT SELECT ON log TO ann",
        "GRANT SELECT ON days TO ann",
        "CREATE POLICY half ON log TO ann USING (" + POLICY + ")",
        "CREATE POLICY early ON days TO ann USING (day::DATE < '2026-01-16')");
  }

  @AfterAll
  static void stop() throws SQLException {
    cluster.close();
    bucket.close();
    duckDb.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, note FROM log ORDER BY id DESC LIMIT 3",
        "SELECT id, note FROM log ORDER BY hash(id) DESC LIMIT 2",
        "SELECT id, note FROM log WHERE id = (SELECT max(id) FROM log)",
        "SELECT id, note FROM log WHERE hash(id) % 9001 = 7 ORDER BY id",
        "SELECT count(*), max(day::DATE)::VARCHAR FROM log",
        "SELECT count(*), max(day::DATE)::VARCHAR FROM days",
        "SELECT count(*) FROM days WHERE day > '2026-1-15'",
        "SELECT count(*) FROM days WHERE if(day = '2026-1-16', error('seen'), true)",
        "SELECT sum(id) FROM days WHERE if(day = '2026-1-16', error('seen'), length(day) = 9)"
      })
  void theAnswerIsThatOfTheVisibleRows(String sql) throws SQLException {
    String expected =
        duckDb.rows(sql).stream()
            .map(row -> String.join(",", row))
            .collect(Collectors.joining(";"));

    assertThat(cluster.run("ann", sql)).isEqualTo(expected);
  }
}
