package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cli.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Paths over odd directories lead to the files that their user means. */
class OddDirectoryTest {
  @TempDir Path directory;

  private static String answer(TestCluster cluster, String sql) throws IOException {
    return cluster.rows(sql, Map.of()).values().toString();
  }

  @Test
  void theNameOfADataDirectoryIsNoGlob() throws IOException {
    Path data = Files.createDirectories(directory.resolve("Reports [1]"));
    Files.writeString(data.resolve("x.csv"), "a\n1\n");
    Files.writeString(data.resolve("y.csv"), "a\n2\n");
    Files.writeString(
        Files.createDirectories(directory.resolve("Reports 1")).resolve("x.csv"), "a\n70\n");
    try (var cluster = new TestCluster(directory.resolve("cluster"), data, "memory", 2)) {
      assertThat(answer(cluster, "SELECT x.a FROM 'x.csv'")).isEqualTo("[[1]]");
      assertThat(answer(cluster, "FROM '" + data + "/x.csv'")).isEqualTo("[[1]]");
      assertThat(answer(cluster, "FROM '*.csv' ORDER BY a")).isEqualTo("[[1], [2]]");
      assertThat(answer(cluster, "SELECT filename FROM 'y.csv'"))
          .isEqualTo("[[" + data + "/y.csv]]");
      for (String glob : List.of("*.csv", data + "/*.csv")) {
        assertThat(answer(cluster, "SELECT count(*) FROM glob('" + glob + "')")).isEqualTo("[[2]]");
      }

      answer(
          cluster,
          "COPY (SELECT a, a AS k FROM '*.csv') TO 'out' (FORMAT parquet, PARTITION_BY k)");
      cluster.execute("CREATE VIEW v AS FROM read_parquet('out')");
      assertThat(answer(cluster, "SELECT a FROM v WHERE k = 2")).isEqualTo("[[2]]");

      assertThat(cluster.queries().submit(cluster.request("FROM '../Reports 1/x.csv'", Map.of())))
          .asString()
          .contains("outside the data directories");
    }
  }

  @Test
  void aPathMeansWhatItDoesToDuckDbOrIsRefused() throws Exception {
    Path data = Files.createDirectories(directory.resolve("data"));
    Path release = Files.createDirectories(data.resolve("releases/v2"));
    Files.createSymbolicLink(data.resolve("current"), release);
    Files.createSymbolicLink(data.resolve("beside"), data.resolve("releases"));
    Files.writeString(data.resolve("x.csv"), "a\n1\n");
    Files.writeString(data.resolve("releases/x.csv"), "a\n2\n");
    Programs.run(data, "mkfifo", "pipe.csv");
    try (var cluster = new TestCluster(directory.resolve("cluster"), data, "memory", 1)) {
      assertThat(answer(cluster, "FROM 'beside/../x.csv'")).isEqualTo("[[1]]");
      assertThat(answer(cluster, "FROM '" + "a/../".repeat(50_000) + "x.csv'")).isEqualTo("[[1]]");
      assertThat(answer(cluster, "FROM 'file://localhost" + data + "/x.csv'")).isEqualTo("[[1]]");
      assertThat(answer(cluster, "FROM glob('releases/*/')")).isEqualTo("[[" + release + "]]");
      Map.of(
              "FROM 'current/../x.csv'", "behind the symbolic link",
              "COPY (SELECT 3) TO 'current/../x.csv'", "behind the symbolic link",
              "COPY (SELECT 3) TO '~/out.csv'", "home directory",
              "FROM glob('~/*')", "home directory",
              "FROM read_csv('releases/*/')", "means directories",
              "FROM 'pipe.csv'", "is a pipe")
          .forEach((sql, words) ->
              assertThat(cluster.queries().submit(cluster.request(sql, Map.of())))
                  .as(sql)
                  .asString()
                  .contains(words));
    }
  }
}
