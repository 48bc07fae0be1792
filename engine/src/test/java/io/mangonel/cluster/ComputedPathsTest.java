package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

  private static String text(String sql) throws IOException {
    return cluster.rows(sql, Map.of()).values().toString();
  }
}
