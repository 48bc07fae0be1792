package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.Answer;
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
            COPY (SELECT 1 AS id, 2 AS "f\u0131lename") TO '$d/.dot.parquet';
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
        "SELECT DISTINCT filename FROM $u, (SELECT 1 AS one) filename",
        "SELECT * RENAME (k AS file_index) FROM $u, range(1) WHERE file_index = 0",
        "SELECT id FROM $docs WHERE id IN (SELECT id FROM $u"
            + " WHERE EXISTS (FROM range(1) r(n) WHERE n = file_index))",
        "SELECT k::VARCHAR AS rowid, rowid.typeof() AS t FROM $u",
        "SELECT id AS filename FROM '$d/.dot.parquet' WHERE filename::VARCHAR LIKE '%dot%'",
        "SELECT id FROM $u dot WHERE EXISTS (FROM '$d/.dot.parquet' WHERE dot.id = 7)",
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
  @ValueSource(
      strings = {
        "TABLE $u UNION ALL SELECT u.* FROM $u",
        "SELECT column_name, n FROM (DESCRIBE $u), (SELECT count(*) AS n FROM $u)",
        "SELECT CASE (SELECT max(k) FROM $u) WHEN 1 THEN 'a' WHEN 6 THEN 'b' END AS c FROM $docs",
        "SELECT CASE (SELECT max(k) FROM read_parquet($u || '')) WHEN 1 THEN 1 WHEN 6 THEN 2 END AS c",
        "SELECT CASE (FROM query($$SELECT max(k) FROM $u$$)) WHEN 1 THEN 1 WHEN 6 THEN 2 END AS c",
        "SELECT sum(k) OVER w a, min(k) OVER w b FROM $u WINDOW w AS (ORDER BY id IN (SELECT k FROM $u))",
        "SELECT\u00A0count(*) AS n FROM $u,$docs",
        "\uFEFFSELECT\u3000k, filename FROM read_parquet($u)",
        "SELECT k FROM read_parquet(E'$d/\\x75.parquet')",
        "FROM query(E'SELECT length(''a\\nb'') AS n\\nFROM ''$d/u.parquet''')",
        "FROM query('SELECT k '\n'FROM ''$d/u.parquet'''\n' WHERE id < 3')",
        "FROM query_table(E'$d/\\x75.parquet')",
        "FROM query(format($$FROM '$d/{}.parquet'$$, 'u'))",
        "FROM query(printf($$FROM '$d/%s.parquet'$$, 'u'))",
        "FROM query(replace($$FROM $u$$, '/u.', '/docs.'))",
        "SELECT t.id FROM read_csv('$d/hive/*/*')\"t\""
      })
  void aFileIsFoundWhereItIsWritten(String sql) throws Exception {
    answersAsDuckDb("SELECT 1", sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT k FROM'u.parquet'WHERE id < 9",
        "FROM (SELECT b.k FROM range(2), LATERAL read_parquet('u.parquet') b)",
        "SELECT read_parquet.k FROM system.main.read_parquet('u.parquet')",
        "FROM query(format($$FROM 'u.parquet' WHERE k = '{}'$$, replace('3.', '.', '')))"
      })
  void aRelativePathIsInTheClientsDirectory(String sql) throws Exception {
    cluster
        .rows(sql, DIVIDED)
        .assertSameAs(Rows.ofPlainDuckDb(inFiles(sql.replace("'u.parquet'", "$u"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          FROM query((SELECT q FROM read_csv('$d/hive/*/*', nullstr = 'NA'))) | cannot contain subqueries
          FROM read_csv('$d/hive/*/*') WITH ORDINALITY | use row_number()
          COPY ($u) TO 'u.csv' | a query expected
          COPY () TO 'u.csv' | a query expected
          """)
  void whatCannotRunSaysWhy(String sql, String reason) {
    assertThat(cluster.queries().submit(cluster.request(inFiles(sql), DIVIDED)))
        .isInstanceOf(Answer.UserFault.class)
        .asString()
        .contains(reason);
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
