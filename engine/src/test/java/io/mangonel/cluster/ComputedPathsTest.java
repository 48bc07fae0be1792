package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.scheduler.query.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Local paths and readers' options that are expressions get their values in each statement. */
class ComputedPathsTest {
  @TempDir static Path work;
  @TempDir static Path data;
  private static TestCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    for (String name : List.of("a", "b")) {
      Path directory = Files.createDirectory(data.resolve(name));
      Files.writeString(data.resolve(name + ".csv"), "n\n" + name + "\n");
      Rows.ofPlainDuckDb(
          "COPY (SELECT '%s' AS n) TO '%s/0.parquet'".formatted(name, directory), "SELECT 1");
    }
    cluster = new TestCluster(work, data, "memory", 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aViewOverADirectoryKeepsItsExpression() throws IOException {
    cluster.execute("SET VARIABLE p = '" + data + "/a'");
    cluster.execute("CREATE VIEW chosen AS FROM read_parquet(getvariable('p'))");
    cluster.execute("SET VARIABLE p = '" + data + "/b'");

    assertThat(text("FROM chosen")).isEqualTo("[[b]]");
  }

  @Test
  void aRelativePathIsInTheClientsDirectory() throws IOException {
    assertThat(text("SELECT n FROM read_csv(lower('A') || '.csv', header = true)"))
        .isEqualTo("[[a]]");
    assertThat(text("FROM read_parquet([lower('B') || '/0.parquet'])")).isEqualTo("[[b]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"epoch_ms(now())", "current_timestamp"})
  void anOptionFollowsTheClock(String time) throws IOException {
    String sql = "FROM read_csv('a.csv', names = [" + time + "::VARCHAR])";
    List<String> first = cluster.rows(sql, Map.of()).names();

    await().until(() -> !cluster.rows(sql, Map.of()).names().equals(first));
  }

  @Test
  void aViewKeepsTheClockInItsOptions() throws IOException {
    cluster.execute(
        "CREATE VIEW marked AS FROM read_csv('a.csv', header = true, nullstr = [today()::VARCHAR])");

    assertThat(text("FROM marked")).isEqualTo("[[a]]");
    assertThat(text("SELECT sql FROM duckdb_views() WHERE view_name = 'marked'"))
        .contains("today()");
  }

  /** The percentages make tasks read a copy of the file, whose path must not show. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "filename = 'true'::BOOLEAN",
        "\"FileName\" := NOT false",
        "filename => getvariable('named')",
        "filename = \"filename\"",
        "filename = 'file' || 'name'",
        "filename = now() IS DISTINCT FROM NULL",
        "filename = false",
        "filename = 1, union_by_name = 'no'"
      })
  void aSwitchMayBeSpeltInManyWays(String options) throws IOException {
    Files.writeString(data.resolve("rates0.csv"), "id,rate\n1,5%\n2,7%\n");
    Files.writeString(data.resolve("rates1.csv"), "id,rate,more\n3,5%,1%\n4,7%,2%\n");
    cluster.execute("SET VARIABLE named = true");

    assertThat(text("SELECT min(filename), count(*) FROM read_csv('rates*.csv', " + options + ")"))
        .isEqualTo("[[" + data + "/rates0.csv, 4]]");
  }

  @Test
  void aSwitchThatDuckDbRefusesIsRefused() {
    for (String options :
        List.of("header = 'maybe'", "header = (SELECT true)", "header = nope(1)")) {
      assertThat(
              cluster
                  .queries()
                  .submit(cluster.request("FROM read_csv('a.csv', " + options + ")", Map.of())))
          .as(options)
          .isInstanceOf(Answer.UserFault.class);
    }
  }

  private static String text(String sql) throws IOException {
    return cluster.rows(sql, Map.of()).values().toString();
  }
}
