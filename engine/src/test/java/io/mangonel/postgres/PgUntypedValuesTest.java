package io.mangonel.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.planner.postgres.PgType;
import io.mangonel.postgres.value.PgParameters;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

  @Test
  void anArrayOfFiftyThousandIdsIsTakenAndOneOfHalfAMillionRefused() throws SQLException {
    String sql = "SELECT count(*) FROM range(999990, 1000010) t(id) WHERE id = ANY(?::int8[])";
    assertThat(answer(sql, ids(50_000))).isEqualTo("10");
    assertThatThrownBy(() -> answer(sql, ids(500_000))).hasMessageContaining("an array's values");
  }

  private static String ids(int count) {
    return IntStream.range(1_000_000, 1_000_000 + count)
        .mapToObj(Integer::toString)
        .collect(Collectors.joining(",", "{", "}"));
  }

  @Test
  void theIntegersOfAnArrayAreExact() throws SQLException {
    String sql = "SELECT ?::int8[]";
    assertThat(answer(sql, "{-9223372036854775808, +007 ,NULL,\"1\"}"))
        .isEqualTo("{-9223372036854775808,7,NULL,1}");
    assertThat(answer(sql, "{}")).isEqualTo("{}");
    assertThat(answer(sql, "{NULL}")).isEqualTo("{NULL}");
    for (String wrong : new String[] {"{1.5}", "{\"1,2\"}", "{9223372036854775808}"}) {
      assertThatThrownBy(() -> answer(sql, wrong)).as(wrong).isInstanceOf(SQLException.class);
    }
  }

  @Test
  void aBinaryNumericWithAnAbsurdScaleIsRefusedAheadOfItsDigits() {
    for (short scale : new short[] {Short.MAX_VALUE, -1}) {
      var zero = ByteBuffer.allocate(8).putShort(6, scale);
      assertThatThrownBy(
              () -> PgParameters.literal(zero, PgType.Scalar.NUMERIC.type(), true, false))
          .hasMessageContaining("a numeric is finite");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"?", "?::text"})
  void aTextBehindManyFactorsStaysAText(String place) throws SQLException {
    int factors = 40;
    String sum = String.join(" + ", Collections.nCopies(factors, "n * ?"));
    String sql =
        "SELECT (%s)::int, s FROM (VALUES (2.0, '7'), (4.0, '007')) t(n, s) WHERE n * ? > 0 AND s = %s"
            .formatted(sum, place);
    try (PreparedStatement statement = client.prepareStatement(sql)) {
      for (int i = 1; i <= factors + 1; i++) {
        statement.setObject(i, "0.5", Types.OTHER);
      }
      statement.setObject(factors + 2, "007", Types.OTHER);
      assertThat(PgCluster.rows(statement.executeQuery())).containsExactly("80,007");
    }
  }

  private String answer(String sql, @Nullable String value) throws SQLException {
    try (PreparedStatement statement = client.prepareStatement(sql)) {
      statement.setObject(1, value, Types.OTHER);
      return String.join(";", PgCluster.rows(statement.executeQuery()));
    }
  }
}
