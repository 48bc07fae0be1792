package io.mangonel.cluster;

import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.scheduler.query.Submission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code json_execute_serialized_sql} on a cluster without a login. */
final class SerializedStatementsTest {
  private static final String CALL = "json_execute_serialized_sql(json_serialize_sql(TEXT))";

  private static final List<String> FORMS =
      List.of(
          "FROM " + CALL,
          "FROM system.main." + CALL,
          "FROM " + CALL.replace("TEXT", "/* a, */ TEXT -- b)\n"),
          "FROM run(TEXT)",
          "SELECT value_of(TEXT)",
          "FROM run_tree(json_serialize_sql(TEXT, format := true))",
          "FROM run_tree(replace(json_serialize_sql(TEXT), 'COPY_', '\\' || 'u0043OPY_'))",
          "FROM run($inner$FROM " + CALL + "$inner$)",
          "FROM query($inner$FROM " + CALL + "$inner$)",
          "FROM query('FROM ' || $inner$" + CALL + "$inner$)",
          "PIVOT run(TEXT) ON n USING max(n)",
          "SELECT max(n) FROM duckdb_schemas(), " + CALL,
          "SELECT max(n) FROM duckdb_schemas(), query($inner$FROM " + CALL + "$inner$)",
          "SELECT max(value_of(TEXT)) FROM duckdb_schemas()",
          // Planning has another value for this setting than the executors.
          "FROM run(if(current_setting('lock_configuration'), TEXT, 'SELECT 7 AS n'))");

  @Test
  void everyArgumentMayReadAndNoneMayWrite(@TempDir Path directory) throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    Path file = data.resolve("written.csv");
    String read = "$$SELECT 7 AS n WHERE 'COPY_QUERY' <> 'copy'$$";
    String write = "$$WITH c AS (COPY (SELECT 1) TO '" + file + "') SELECT 7 AS n FROM c$$";
    var softly = new SoftAssertions();
    try (var cluster = new TestCluster(directory, data, "memory", 1)) {
      cluster.execute("CREATE MACRO run(q) AS TABLE FROM " + CALL.replace("TEXT", "q"));
      cluster.execute("CREATE MACRO run_tree(t) AS TABLE FROM json_execute_serialized_sql(t)");
      cluster.execute("CREATE MACRO value_of(q) AS (FROM " + CALL.replace("TEXT", "q") + ")");
      for (String form : FORMS) {
        softly
            .assertThat(answer(cluster, form.replace("TEXT", read), Map.of()))
            .as(form)
            .isEqualTo("[[7]]");
        softly
            .assertThat(answer(cluster, form.replace("TEXT", write), Map.of()))
            .as(form)
            .contains("a query cannot write");
        softly.assertThat(Files.deleteIfExists(file)).as("%s wrote", form).isFalse();
      }
      var variable = Map.of("variable v", "(FROM " + CALL.replace("TEXT", write) + ")");
      softly.assertThat(answer(cluster, "SELECT 1", variable)).contains("a query cannot write");
      softly.assertThat(file).doesNotExist();

      cluster.execute("CREATE VIEW seven AS FROM " + CALL.replace("TEXT", read));
      softly.assertThat(answer(cluster, "FROM seven", Map.of())).isEqualTo("[[7]]");
      softly
          .assertThat(
              answer(cluster, "SELECT sql FROM duckdb_views() WHERE view_name = 'seven'", Map.of()))
          .contains("json_execute_serialized_sql(json_serialize_sql(");
    }
    softly.assertAll();
  }

  /** Returns the rows or the error. */
  private static String answer(TestCluster cluster, String sql, Map<String, String> settings)
      throws IOException {
    Answer<Submission> submitted = cluster.queries().submit(cluster.request(sql, settings));
    if (!(submitted instanceof Answer.Ok<Submission>(Submission.Job job))) {
      return submitted.toString();
    }
    Answer<ResultStream> result =
        cluster.queries().openResult(job.id(), TestCluster.ANSWER_WAIT_MS);
    if (!(result instanceof Answer.Ok<ResultStream>(var rows))) {
      return result.toString();
    }
    try (rows) {
      return Rows.of(List.of(), rows.arrow()).values().toString();
    }
  }
}
