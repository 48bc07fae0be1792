package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large table is not shuffled for an outer join that keeps a small one. */
class OuterJoinsTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lines l FULL JOIN events e ON l.c = e.b",
        "events e LEFT JOIN lines l ON l.c = e.b",
        "lines l RIGHT JOIN events e ON l.c = e.b AND l.b > 9 WHERE l.a IS NULL OR e.a > 7",
        "events e FULL JOIN lines l ON l.c = e.b + 3 WHERE coalesce(l.a, e.a) > 5",
        "lines l FULL JOIN (FROM events WHERE b > 2) e ON l.c = e.b",
        "lines l FULL JOIN events e ON nullif(l.c, 1) IS NOT DISTINCT FROM e.b"
      })
  void rowsWithoutAPartnerAreKeptOnce(String rows) throws SQLException, IOException {
    assertThat(isHalved(rows)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lines l FULL JOIN events e ON l.c::DOUBLE = e.b",
        "lines l FULL JOIN (FROM events WHERE random() < 2) e ON l.c = e.b",
        "lines l FULL JOIN events e ON l.c = e.b WHERE ln(coalesce(l.a + 1, abs(e.b))) > 1"
      })
  void floatsRandomRowsAndFiltersThatMayFailKeepTheJoin(String rows)
      throws SQLException, IOException {
    assertThat(isHalved(rows)).isFalse();
  }

  private static boolean isHalved(String rows) throws SQLException, IOException {
    String sql =
        "SELECT e.b, l.c, count(*), sum(l.a), sum(l.b), max(l.t), sum(e.a) FROM "
            + rows
            + " GROUP BY ALL";
    return MADE.answerAsIf(sql, 4, Map.of("lines", 1e8)).stages().stream()
        .anyMatch(stage -> stage.sql().contains("UNION ALL"));
  }
}
