package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.client.MangonelClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nothing outside the data directories is read, listed or written, also not through a symbolic
 * link.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataDirectoriesTest {
  @TempDir static Path directory;
  private Path data;
  private Path outside;
  private ClientCluster cluster;
  private MangonelClient client;

  @BeforeAll
  void start() throws IOException {
    // The data directory is itself reached by a link, as mounts often are.
    data =
        Files.createSymbolicLink(
            directory.resolve("data"), Files.createDirectory(directory.resolve("disk")));
    outside = Files.createDirectory(directory.resolve("outside"));
    Files.writeString(outside.resolve("secret.csv"), "a\n1\n");
    Files.writeString(
        Files.createDirectories(data.resolve("mixed/k=0")).resolve("a.csv"), "a\n1\n");
    Files.createSymbolicLink(data.resolve("mixed/k=1"), outside);
    Files.createSymbolicLink(data.resolve("file.csv"), outside.resolve("secret.csv"));
    Files.createSymbolicLink(
        Files.createDirectory(data.resolve("good")).resolve("in"), data.resolve("mixed/k=0"));
    Files.createSymbolicLink(data.resolve("latest"), Files.createDirectory(data.resolve("today")));
    cluster = new ClientCluster(data);
    client = MangonelClient.connect("127.0.0.1:" + cluster.port());
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
  }

  private int rowsOf(String statements) {
    int rows = 0;
    for (String sql : statements.split(";", -1)) {
      try (var result =
          client.execute(
              sql.replace("{in}", data.toString()).replace("{out}", outside.toString()))) {
        rows = result.readAll().size();
      }
    }
    return rows;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM '{in}/file.csv'",
        "FROM '{in}/mixed/*/*.csv'",
        "FROM '{in}/mixed/k=1/*.csv'",
        "SELECT filename FROM read_csv('{in}/mixed' || '/*/*', columns = {'a': 'INT'}, auto_detect = false)",
        "FROM glob('{in}/mixed/*/*')",
        "FROM system.main.\"GLOB\"(['{in}/mixed' || '/*/*'])",
        "SELECT filename FROM read_text('{in}/mixed/*/*')",
        "SELECT count(*) FROM read_blob('{in}/*/*/*.csv')",
        "FROM query('FROM gl' || 'ob(''{in}/mixed/*/*'')')",
        "SUMMARIZE FROM glob('{in}/mixed/*/*')",
        "PIVOT glob('{in}/mixed/*/*') ON file",
        "SET VARIABLE names = (SELECT list(file) FROM glob('{in}/mixed/*/*'))",
        "SET VARIABLE p = '{in}/mixed/*/*'; FROM glob(getvariable('p'))",
        "CREATE MACRO ls(p) AS TABLE FROM glob(p); FROM ls('{in}/mixed/*/*')",
        "CREATE VIEW listed AS FROM glob('{in}/mixed/*/*'); FROM listed",
        "FROM glob('{out}/*')",
        "FROM read_text('{out}/*')",
        "FROM parquet_metadata('{out}/*')",
        "FROM sniff_csv('{in}/file.csv')",
        "FROM query('FROM read_csv(''{out}/*'')')",
        "DESCRIBE FROM read_csv('{out}' || '/*')",
        "COPY (SELECT 1) TO '{in}/mixed/k=1/new.csv'",
        "COPY (SELECT 1) TO '{in}/mixed/k=1/' (OVERWRITE)",
        "COPY (SELECT 1 AS k, 2 AS a) TO '{in}/mixed' (PARTITION_BY k, APPEND)",
      })
  void isRefusedWithTheOptionThatAllowsIt(String sql) {
    assertThatThrownBy(() -> rowsOf(sql))
        .hasMessageContaining("--data-dirs")
        .hasMessageNotContaining("secret");
    assertThat(outside.toFile().list()).containsExactly("secret.csv");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM '{in}/good/in/a.csv'",
        "FROM '{in}/good/*/*.csv'",
        "FROM glob('{in}/good' || '/*/*.csv')",
        "FROM read_text('{in}/mixed/k=0/*.csv')",
        "COPY (SELECT 1) TO '{in}/good/in/b.json'",
        "COPY (SELECT 1) TO '{in}/latest/'; COPY (SELECT 2 AS a) TO '{in}/latest/' (OVERWRITE);"
            + " FROM '{in}/today/*.csv'",
        "WITH t AS (SELECT 1), query(s) AS (SELECT 'a') FROM query WHERE s GLOB (s || '*')"
      })
  void whatStaysInsideIsAllowed(String sql) {
    assertThat(rowsOf(sql)).isOne();
  }

  @Test
  void aTextThatRunsItselfIsRefused() {
    assertThatThrownBy(() ->
            rowsOf(
                "SET VARIABLE v = 'FROM query(getvariable(''v''))';"
                    + " SET VARIABLE w = (FROM query(getvariable('v')))"))
        .hasMessageContaining("less deeply");
    assertThatThrownBy(() ->
            rowsOf(
                "SET VARIABLE v = 'FROM query(getvariable(''v''))';"
                    + " SET VARIABLE w = (PIVOT query(getvariable('v')) ON a IN (1))"))
        .hasMessageContaining("nest more than");
  }
}
