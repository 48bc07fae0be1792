package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.JobState;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A name means what it does in DuckDB, whatever else the planner or a file calls by it. */
class CapturedNamesTest {
  private static final Map<String, String> DIVIDED = Map.of("mangonel_join_mode", "hash");

  @TempDir static Path work;
  @TempDir static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    Rows.ofPlainDuckDb(
        inFiles(
            """
            COPY (SELECT i AS id, i % 7 AS k FROM range(60) t(i)) TO '$d/u.parquet';
            COPY (SELECT i AS id, 'doc' || i AS filename, i % 3 AS file_index, i % 2 AS file_row_group_number,
              {'st': {'a': i}} AS mangonel, {'a': -i} AS st
              FROM range(90) t(i)) TO '$d/docs.parquet';
            COPY (SELECT i AS id, i + 1 AS next FROM range(9) t(i)) TO '$d/rounds_t0.parquet';
            COPY (SELECT 1 AS id, 2 AS p) TO '$d/hive' (FORMAT csv, PARTITION_BY p)
            """),
        "SELECT 1");
    cluster = new TestCluster(work, data, "memory", 2);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String inFiles(String sql) {
    return sql.replace("$u", "'$d/u.parquet'")
        .replace("$docs", "'$d/docs.parquet'")
        .replace("$d", data.toString());
  }

  private static JobId answersAsDuckDb(String setup, String sql) throws Exception {
    JobId job = cluster.submit(inFiles(sql), DIVIDED);
    cluster.rows(job).assertSameAs(Rows.ofPlainDuckDb(setup, inFiles(sql)));
    return job;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM $docs d WHERE EXISTS (FROM $u u WHERE u.id = d.id AND filename LIKE '%u.parquet')",
        "SELECT d.id FROM $docs d, LATERAL (FROM $u u WHERE u.id = d.id AND filename LIKE '%u.parquet')",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u, range(1) WHERE filename LIKE '%u.parquet')",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u WHERE file_index = 0)",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u WHERE file_row_group_number = 0)",
        "SELECT k AS file_row_number FROM $u, range(1) WHERE file_row_number = 3",
        "SELECT k AS file_row_number FROM $u WHERE file_row_number < 3 AND EXISTS (FROM $docs)",
        "SELECT DISTINCT filename FROM $u AS filename",
        "SELECT u.to_json() AS j, filename FROM $u u",
        "SELECT u.to_json() AS j, u.filename FROM $u u, range(1)",
        "SELECT k AS file_index, rank() OVER (ORDER BY file_index) FROM $u",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u, range(1) WHERE filename.contains('/u.'))",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u, unnest([filename]) f(n) WHERE n < 'a')",
        "SELECT mangonel.st.a FROM $docs",
        "WITH RECURSIVE w(n) AS (SELECT 0::BIGINT UNION ALL"
            + " SELECT next FROM w JOIN '$d/rounds_t0.parquet' ON id = n) FROM w"
      })
  void hiddenColumnsAndOurOwnNames(String sql) throws Exception {
    answersAsDuckDb("SELECT 1", sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT k, max(id) AS filename FROM $u JOIN (FROM $docs) USING (id) GROUP BY k ORDER BY filename",
        "SELECT filename, count(*) FROM $u t(id, filename) GROUP BY 1",
        "SELECT count(*) FROM $docs JOIN range(9) r(id) USING (id) WHERE filename < 'doc3'",
        "SELECT k FROM $u u WHERE EXISTS (FROM $docs d WHERE d.id = u.id AND filename < 'doc3')"
      })
  void ordinaryColumnsOfSuchNamesLeaveAStatementItsPlan(String sql) throws Exception {
    JobId job = answersAsDuckDb("SELECT 1", sql);
    assertThat(TestCluster.awaitState(cluster.queries(), job, JobState.COMPLETED).stages())
        .noneMatch(stage -> stage.sql().contains(".parquet"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          date_trunc | (p, t) AS DATE '2000-01-01' | age(today()) > to_years(-1), date_trunc(1, 2) FROM $u
          timezone | (t) AS 'UTC' | age(today()) > to_years(-1), timezone(1) FROM $u
          typeof | (x, y) AS x | age(today()) > to_years(-1), typeof(1, 2) FROM $u
          list_value | (a) AS 'mine' | list_value(1) FROM read_csv('$d/hive/*/*') LIMIT (SELECT 1)
          """)
  void aUsersMacroIsOnlyForItsUser(String name, String rest, String query) throws Exception {
    String create = "CREATE MACRO " + name + rest;
    cluster.execute(create);
    try {
      answersAsDuckDb(create, "SELECT " + query);
    } finally {
      cluster.execute("DROP MACRO " + name);
    }
  }
}
