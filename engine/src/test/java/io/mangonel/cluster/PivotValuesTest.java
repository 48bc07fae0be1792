package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.scheduler.query.JobSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs find the values that a PIVOT lacks, and the statement is then divided (rule D19). */
class PivotValuesTest {
  private static final Map<String, String> DIVIDED = Map.of("mangonel_join_mode", "hash");
  private static final String ENDLESS = "PIVOT range(100000000000000) r(i) ON i % 3";

  @TempDir static Path directory;
  @TempDir static Path data;
  private static TestCluster cluster;
  private static Connection plain;

  @BeforeAll
  static void start() throws IOException, SQLException {
    plain = DriverManager.getConnection("jdbc:duckdb:");
    for (int file = 0; file < 3; file++) {
      write(
          """
          SELECT i AS v, nullif(i % 4, 3) * 5 AS k, i % 2 AS g, DATE '2024-01-01' + (i % 30)::INT AS day,
            ['', 'a', 'A', 'it''s', E'x\\ny', '\\', 'NULL', NULL, 'é' || chr(160), '?'][1 + i % 10] AS s,
            {'on': i % 2, 'union': i % 3} AS r
          FROM range(90) r(i) WHERE i // 30 =
          """
              + file,
          "t" + file + ".parquet");
    }
    cluster = TestCluster.ofFewJobs(directory, data, new SchedulerConfig.Jobs(1, 100));
    for (String sql :
        List.of(
            "CREATE VIEW t AS FROM '" + data + "/t*.parquet'",
            "CREATE VIEW u AS SELECT g, k, v FROM t",
            "CREATE MACRO decode(x, a, b, otherwise) AS if(x = a, b, otherwise)",
            "CREATE TYPE few AS ENUM ('5', '0', '7')")) {
      cluster.execute(sql);
      inPlain(sql);
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    plain.close();
    cluster.close();
    assertThat(cluster.fatal()).isNull();
  }

  private static void inPlain(String sql) throws SQLException {
    try (var statement = plain.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void write(String query, String file) throws SQLException {
    inPlain("COPY (" + query + ") TO '" + data.resolve(file) + "'");
  }

  private static JobId answersAsDuckDb(String sql) throws SQLException, IOException {
    JobId job = cluster.submit(sql, DIVIDED);
    Rows actual = cluster.rows(job);
    try (var statement = plain.createStatement();
        var result = statement.executeQuery(sql)) {
      List<String> names = new ArrayList<>();
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        names.add(result.getMetaData().getColumnName(i));
      }
      List<String> rows = new ArrayList<>();
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int i = 1; i <= names.size(); i++) {
          row.add(String.valueOf(result.getString(i)));
        }
        rows.add(row.toString());
      }
      assertThat(actual.names()).as(sql).isEqualTo(names);
      assertThat(actual.values())
          .as(sql)
          .map(Object::toString)
          .containsExactlyInAnyOrderElementsOf(rows);
    }
    return job;
  }

  private static <T> T value(Answer<T> answer) {
    return ((Answer.Ok<T>) answer).value();
  }

  private static String refusal(String sql) {
    return cluster.queries().submit(cluster.request(sql, DIVIDED)).toString();
  }

  private static List<JobSummary> valueJobs(String mark) {
    return value(cluster.queries().jobs(10)).stream()
        .filter(job -> job.sql().contains("values of a PIVOT") && job.sql().contains(mark))
        .toList();
  }

  private static JobId awaitValueJob(String mark) {
    return await().until(() -> valueJobs(mark), jobs -> !jobs.isEmpty()).getFirst().id();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PIVOT u ON k USING sum(v);",
        "/* it's */ pivot_wider t on s using sum(v) AS group, count(*) group by g order by g limit 1",
        "PIVOT t ON day USING max(v) GROUP BY g",
        "PIVOT t ON len(s), k IN (5, 7), (r).union GROUP BY g",
        "PIVOT u ON (k, g) USING sum(v)",
        ";WITH u AS (SELECT g, v % 5 AS k, v FROM t) PIVOT u ON k USING sum(v)",
        "WITH w AS (FROM u), SELECT 1 AS one, abs(2) AS two, * FROM (PIVOT w ON k USING sum(v))",
        "PIVOT u ON k * 1. USING sum(v) * 2. UNION ALL BY NAME PIVOT u ON -k USING sum(v)",
        "PIVOT u ON k::UNION(a BIGINT) USING sum(v)",
        "PIVOT u ON k + 1 IN (1, 6), g NOT IN (1) USING sum(v)",
        "PIVOT u ON k IN (SELECT k FROM u ORDER BY k DESC) USING sum(v)",
        "PIVOT u ON k IN (SELECT 1 WHERE false) USING sum(v)",
        "PIVOT u ON k IN few USING sum(v)",
        "PIVOT (FROM u WHERE v < 0) ON k USING sum(v)",
        "PIVOT u JOIN range(7) ON k = range LEFT JOIN range(3) r(v) USING (v) ON k GROUP BY g",
        "PIVOT u PIVOT (sum(v) FOR g IN (0 AS a, 1 AS b)) ON k USING sum(a), sum(b)",
        "PIVOT (PIVOT u ON g USING sum(v)) ON \"1\" USING sum(k)",
        "PIVOT u ON k GROUP BY g UNION ALL BY NAME PIVOT u ON -k GROUP BY g",
        "WITH p(a) AS MATERIALIZED (PIVOT u ON k GROUP BY g) PIVOT p ON a",
        "WITH RECURSIVE n(k) AS (SELECT 0 UNION SELECT k + 1 FROM n WHERE k < 6) PIVOT u NATURAL JOIN n ON k",
        "SELECT count(*) AS pivot FROM t JOIN (PIVOT u ON k) p ON t.v = p.v AND t.r.on = 1"
      })
  void itHasDuckDbsColumnsAndRunsInStages(String sql) throws SQLException, IOException {
    assertThat(value(cluster.queries().job(answersAsDuckDb(sql))).stages()).hasSizeGreaterThan(1);
  }

  @Test
  void itIsFoundInAnySurroundings() throws SQLException, IOException {
    var random = new Random(1);
    List<String> sources =
        List.of("u", "c", "c AS x", "c SEMI JOIN u ON c.v = u.k", "(FROM c ORDER BY v LIMIT 2)");
    List<String> columns =
        List.of(
            "k", "[k, g]", "k IN (0), g", "CASE WHEN k IN (5) THEN 'ON' END", "k IN (VALUES (5))");
    List<String> around =
        List.of(
            "(%s)",
            "FROM (%s) LIMIT 999",
            "FROM (WITH d AS (FROM c) FROM (%s))",
            "FROM (WITH e AS (%s), f AS (SELECT 1) FROM e)",
            "FROM (WITH c AS (SELECT 1) FROM c), (%s)");
    Function<List<String>, String> any = all -> all.get(random.nextInt(all.size()));
    for (int round = 0; round < 25; round++) {
      String pivot =
          "PIVOT "
              + any.apply(sources)
              + " ON "
              + any.apply(columns)
              + any.apply(List.of("", " USING sum(v)"));
      String sql =
          "WITH c AS (FROM u WHERE k > 0) "
              + any.apply(around).replace("%s", any.apply(around).replace("%s", pivot));
      answersAsDuckDb(sql.replace(" ", any.apply(List.of(" ", " /* ON ( */ ", " -- PIVOT é\n"))));
    }
  }

  /** DuckDB looks for the values in the view of that name, or fails without one. */
  @Test
  void aPivotInAWithClauseSeesTheQueriesAheadOfIt() throws IOException {
    assertThat(
            cluster
                .rows(
                    "WITH u AS (FROM u WHERE k > 0), p AS (PIVOT u ON k GROUP BY g) FROM p",
                    DIVIDED)
                .names())
        .containsExactly("g", "10", "5");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sales.parquet", "sales.csv"})
  void itFollowsItsFileAndComputesNoOtherColumnOfItsView(String file)
      throws SQLException, IOException {
    for (String value : List.of("old", "newer")) {
      write("SELECT 1 AS i, '" + value + "' AS k, 'no number' AS t", file);
      cluster.execute(
          "CREATE OR REPLACE VIEW sales AS SELECT i, k, t::INT AS n FROM '" + file + "'");

      assertThat(cluster.rows("PIVOT sales ON k GROUP BY i", Map.of()).names())
          .containsExactly("i", value);
    }
  }

  @Test
  void theSearchHasTheStatementsTime() throws IOException {
    assertThat(cluster.rows("PIVOT (SELECT now() AS k) ON k", Map.of()).values())
        .containsExactly(List.of(1L));
  }

  @Test
  void randomRowsStandUnderTheirOwnNames() throws IOException {
    for (int round = 0; round < 8; round++) {
      Rows rows =
          cluster.rows(
              "PIVOT (FROM range(4) r(k) ORDER BY random() LIMIT 3) ON k USING max(k)", Map.of());
      for (int i = 0; i < 3; i++) {
        assertThat(String.valueOf(rows.values().getFirst().get(i)))
            .isIn("null", rows.names().get(i));
      }
    }
  }

  @Test
  void itIsWrittenDescribedAndExplained() throws SQLException, IOException {
    String sql = "WITH c AS (FROM u) PIVOT c ON k USING max(v)";
    cluster.rows("COPY (" + sql + ") TO 'out.csv'", DIVIDED);
    assertThat(Files.readAllLines(data.resolve("out.csv")))
        .containsExactlyInAnyOrder("g,0,10,5", "0,88,86,", "1,,,89");
    answersAsDuckDb("DESCRIBE " + sql);
    for (String explain : List.of("EXPLAIN ANALYZE ", "EXPLAIN (ANALYZE) ")) {
      assertThat(cluster.rows(explain + sql, DIVIDED).values())
          .asString()
          .contains("stages")
          .doesNotContain("whole");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PIVOT u ON nope | nope",
        "PIVOT t ON s::INT | ::INT",
        "PIVOT u ON k, g USING sum(nope) | nope",
        "PIVOT u ON k USING sum(v) GROUP g | g"
      })
  void anErrorPointsIntoTheStatement(String sql, String place) {
    String message =
        ((Answer.UserFault<?>) cluster.queries().submit(cluster.request(sql, DIVIDED))).message();
    assertThat(
            ErrorText.place(message, sql).map(range -> sql.substring(range.start(), range.end())))
        .as(message)
        .hasValueSatisfying(marked -> assertThat(marked).endsWith(place));
  }

  @Test
  void tooManyValuesAreRefused() throws SQLException, IOException {
    assertThat(refusal("PIVOT range(300000) ON range"))
        .contains("fewer than 100000 values", "IN (...)");
    assertThat(refusal("PIVOT range(5) ON repeat(range::VARCHAR, 1000000)")).contains("characters");
    assertThat(refusal("PIVOT u ON k IN (FROM u)")).contains("a single column");
    assertThat(cluster.rows("SELECT current_setting('pivot_limit')::INT", Map.of()).values())
        .containsExactly(List.of(OpenPivot.TOO_MANY_VALUES));
  }

  @Test
  void theSearchEndsWithItsClient() {
    var gone = new AtomicBoolean();
    var answer =
        CompletableFuture.supplyAsync(
            () ->
                cluster
                    .queries()
                    .submit(cluster.request(ENDLESS + "77", Map.of()).until(gone::get)),
            Thread::startVirtualThread);
    JobId job = awaitValueJob("% 377");
    gone.set(true);
    assertThat(answer.join()).asString().contains("was cancelled");
    TestCluster.awaitState(cluster.queries(), job, JobState.CANCELLED);
  }

  @Test
  void aStatementWhoseConnectionBrokeRunsWhenItIsSentAgain() throws IOException {
    String sql = "PIVOT u ON k GROUP BY g";
    assertThat(cluster.queries().submit(cluster.request(sql, DIVIDED, "key").until(() -> true)))
        .asString()
        .contains("was cancelled");

    assertThat(cluster.rows(cluster.submit(sql, DIVIDED, "key")).values()).hasSize(2);
  }

  @Test
  void theSearchHasTheStatementsTimeout() {
    assertThat(
            cluster
                .queries()
                .submit(cluster.request(ENDLESS, Map.of("mangonel_statement_timeout_ms", "200"))))
        .asString()
        .contains("timeout");
  }

  /** Takes the only place for a running job. */
  private static JobId block() {
    return cluster.submit("SELECT max(hash(v, range)) FROM t, range(100000000000000)", DIVIDED);
  }

  /** Runs a PIVOT, whose files change while the job for its values waits. */
  private static JobId during(String files, Executable change) throws Throwable {
    JobId blocker = block();
    var job =
        CompletableFuture.supplyAsync(
            () -> cluster.submit("PIVOT '" + files + "' ON k USING max(v)", DIVIDED),
            Thread::startVirtualThread);
    awaitValueJob(files);
    change.execute();
    // This replaces the planner's table of these files.
    cluster.execute("EXPLAIN FROM '" + files + "'");
    assertThat(job).isNotDone();
    var _ = cluster.queries().cancel(blocker);
    return job.join();
  }

  @Test
  void valuesAndRowsAreOfTheSameFilesAndLines() throws Throwable {
    Path log = Files.writeString(data.resolve("log1.csv"), "k,v\na,1\n");
    Files.writeString(data.resolve("log2.csv"), "k,v\nb,2\n");
    JobId job =
        during(
            "log*.csv",
            () -> {
              Files.writeString(log, "a,8\nc,9\n", StandardOpenOption.APPEND);
              Files.writeString(data.resolve("log3.csv"), "k,v\nb,7.5\n");
            });
    assertThat(cluster.rows(job).values()).containsExactly(List.of(1L, 2L));
    assertThat(value(cluster.queries().job(job)).stages()).hasSizeGreaterThan(1);
  }

  @Test
  void aFileThatIsReplacedDuringTheSearchIsSearchedAgain() throws Throwable {
    write("SELECT 'a' AS k, 1 AS v", "p1.parquet");
    write("SELECT 'b' AS k, 2 AS v", "p2.parquet");
    Rows rows =
        cluster.rows(
            during("p*.parquet", () -> write("SELECT 'other' AS k, 3 AS v", "p2.parquet")));
    assertThat(valueJobs("p*.parquet")).hasSize(2);
    assertThat(rows.names()).containsExactly("a", "other");
    assertThat(rows.values()).containsExactly(List.of(1, 3));
  }

  @Test
  void aNewPlanFindsItsValuesWithoutAPlaceInLine() throws Throwable {
    write("SELECT 'a' AS k, 1 AS v", "q1.parquet");
    write("SELECT 'b' AS k, 2 AS v", "q2.parquet");
    var ahead = new ArrayList<JobId>();
    JobId job = during("q*.parquet", () -> ahead.add(block()));

    write("SELECT 'b' AS k, 3 AS v FROM range(9)", "q2.parquet");
    var _ = cluster.queries().cancel(ahead.getFirst());

    assertThat(cluster.rows(job).values()).containsExactly(List.of(1, 3));
  }

  @Test
  void itNeedsAnExecutor(@TempDir Path own) throws IOException {
    try (TestCluster empty = TestCluster.withoutExecutors(own, data, "memory", 100)) {
      assertThat(empty.queries().submit(empty.request(ENDLESS, Map.of())))
          .asString()
          .contains("no executor");
      assertThat(empty.queries().describe(empty.request(ENDLESS, Map.of())))
          .asString()
          .contains("no executor");
    }
  }

  @Test
  void aVariableThatNoSessionCanHoldIsRefused() {
    for (String value :
        List.of("repeat('x', 2000000)", "(SELECT repeat('x', 2000000) FROM u LIMIT 1)")) {
      assertThat(cluster.queries().submit(cluster.request("SET VARIABLE big = " + value, Map.of())))
          .asString()
          .contains("keep long lists of values in a file");
    }
  }
}
