package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Parameters wherever DuckDB takes one: {@code clients/parameters.txt}, a statement and its values
 * a line, by the Flight SQL JDBC driver and by DuckDB's own.
 */
class ParameterPlacesTest {
  private static final Path CASES = Path.of("src/test/resources/clients/parameters.txt");
  private static final String VIEW = "CREATE VIEW held AS SELECT i FROM range(4) t(i)";

  @TempDir Path directory;

  @Test
  void theyWorkAsInDuckDb() throws Exception {
    Files.writeString(directory.resolve("numbers.csv"), "a,b\n1,x\n2,y\n");
    List<String> wrong = new ArrayList<>();
    List<String> cases = cases();
    // The loader stays open: threads of the driver load classes after its connection has ended.
    var loader =
        new URLClassLoader(JdbcDriverTest.driverJars(), ClassLoader.getPlatformClassLoader());
    try (ClientCluster cluster = new ClientCluster(directory);
        Connection connection =
            JdbcDriverTest.newDriver(loader)
                .connect(
                    "jdbc:arrow-flight-sql://127.0.0.1:" + cluster.port() + "/?useEncryption=false",
                    new Properties());
        Connection plain = DriverManager.getConnection("jdbc:duckdb:")) {
      execute(connection, VIEW);
      execute(plain, VIEW);
      for (String one : cases) {
        List<String> expected = answer(plain, one);
        List<String> given = answer(connection, one);
        if (!given.equals(expected)) {
          wrong.add(one + "\n  gives " + given + "\n  and not " + expected);
        }
      }
      String failing = "SELECT a + ?, b::INTEGER\nFROM '" + directory + "/numbers.csv' | 1";
      assertThat(answer(connection, failing).getFirst())
          .contains("LINE 1: SELECT a + ?, b::INTEGER\n" + " ".repeat(23) + "^".repeat(9));
    }
    assertThat(cases).hasSizeGreaterThan(40);
    assertThat(wrong).isEmpty();
  }

  private List<String> cases() throws IOException {
    return Files.readAllLines(CASES).stream()
        .map(line -> line.replace("{dir}", directory.toString()))
        .toList();
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static List<String> answer(Connection connection, String line) {
    String[] parts = line.split(" \\| ", -1);
    List<String> rows = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(parts[0])) {
      for (int i = 1; i < parts.length; i++) {
        statement.setObject(i, value(parts[i]));
      }
      try (ResultSet result = statement.executeQuery()) {
        int columns = result.getMetaData().getColumnCount();
        while (result.next()) {
          var row = new ArrayList<String>();
          for (int i = 1; i <= columns; i++) {
            row.add(String.valueOf(result.getObject(i)));
          }
          rows.add(String.join("|", row));
        }
      }
      return Collections.unmodifiableList(rows);
    } catch (SQLException e) {
      return List.of("an error: " + e.getMessage());
    }
  }

  private static Object value(String text) {
    if (text.matches("\\d+")) {
      return Integer.valueOf(text);
    }
    return text.matches("\\d+\\.\\d+") ? (Object) Double.valueOf(text) : text;
  }
}
