package io.mangonel.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parameters that come as texts without a type, as psycopg and node-postgres send them. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PgUntypedValuesTest {
  private PgCluster cluster;
  private Connection client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new PgCluster(directory, false);
    client = cluster.connect("ada", "");
  }

  @AfterAll
  void stop() throws SQLException {
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({
    "PT1H30M, 01:30:00",
    "P1Y2M1W3D, 1 year 2 months 10 days",
    "PT-1M-0.5S, -00:01:00.5",
    "+1 day +01:00:00, 1 day 01:00:00",
    "1 day 01:00:00 ago, -1 day -01:00:00"
  })
  void intervals(String sent, String meant) throws SQLException {
    assertThat(answer("SELECT ?::interval::text", sent)).isEqualTo(meant);
  }

  @Test
  void onlyAsciiSpacesAroundAnElementAreLeftOut() throws SQLException {
    String sql = "SELECT array_to_string(?::text[], '|')";
    assertThat(answer(sql, "{ a\u3000 ,\t\u2003b}")).isEqualTo("a\u3000|\u2003b");
    assertThat(answer(sql, "{\u3000}")).isEqualTo("\u3000");
  }

  @ParameterizedTest
  @CsvSource({"> ALL, t", ">= ANY, t", "<> ANY, t", "= ALL, f", "= ANY, f", "<> ALL, t"})
  void anArrayOfTextsTakesEachComparison(String operator, String holds) throws SQLException {
    assertThat(answer("SELECT n " + operator + "(?) FROM (SELECT 'c' AS n)", "{a,b}"))
        .isEqualTo(holds);
  }

  @Test
  void aNullInAQuestionAboutTheCatalogueTakesTheTypeOfItsPlace() throws SQLException {
    assertThat(answer("SELECT count(*) > coalesce(?, 0) FROM pg_namespace", null)).isEqualTo("t");
  }

  @Test
  void theWidestIntegersCanBeSentBack() throws SQLException {
    for (String type : new String[] {"HUGEINT", "UHUGEINT"}) {
      String sql = "SELECT (~0::UHUGEINT) // " + (type.startsWith("U") ? 1 : 2) + "::UHUGEINT";
      String widest = PgCluster.run(client, sql).getFirst();
      assertThat(answer("SELECT '" + widest + "'::" + type + " = ?", widest)).isEqualTo("t");
    }
    assertThatThrownBy(() -> answer("SELECT 1::HUGEINT = ?", "9".repeat(39)))
        .hasMessageContaining("38 digits");
  }

  private String answer(String sql, @Nullable String value) throws SQLException {
    try (PreparedStatement statement = client.prepareStatement(sql)) {
      statement.setObject(1, value, Types.OTHER);
      return String.join(";", PgCluster.rows(statement.executeQuery()));
    }
  }
}
