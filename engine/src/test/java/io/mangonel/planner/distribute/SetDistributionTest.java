package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large table is not shuffled to look a few rows up in it, or if it is sorted like the other. */
class SetDistributionTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT b FROM events EXCEPT SELECT b FROM lines",
        "SELECT b, c FROM events INTERSECT SELECT b, c FROM lines",
        "SELECT t FROM lines INTERSECT VALUES ('w1'), ('w1'), (NULL), ('x')",
        "SELECT count(*) FROM (SELECT (random() * 99)::BIGINT FROM heads EXCEPT SELECT a FROM lines)"
      })
  void theLargeSideSendsOnlyTheRowsOfTheSmallOne(String sql) throws SQLException, IOException {
    assertThat(looksUp(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT b FROM events GROUP BY b HAVING min(a) < max(a) EXCEPT SELECT b FROM lines",
        "SELECT b FROM lines EXCEPT SELECT b FROM events",
        "SELECT b FROM events EXCEPT ALL SELECT b FROM lines"
      })
  void allRowsAreSentIfTheyCountOrASizeIsGuessed(String sql) throws SQLException, IOException {
    assertThat(looksUp(sql)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"EXCEPT", "EXCEPT ALL", "INTERSECT", "INTERSECT ALL"})
  void tablesThatAreSortedByAColumnAreComparedInPlace(String operator)
      throws SQLException, IOException {
    String sql = "SELECT c, a FROM lines " + operator + " SELECT c, a FROM heads";

    assertThat(MADE.answerAsIf(sql, 2, Map.of("lines", 1e8, "heads", 4e7)).stages())
        .singleElement()
        .matches(stage -> stage.tasks() == 2 && !stage.sql().contains("hash("));
    MADE.answerAsDuckDb(sql, 2, 3);
    MADE.answerAsDuckDb("SELECT c, a FROM lines " + operator + " SELECT a, c FROM heads", 2, 3);
  }

  private static boolean looksUp(String sql) throws SQLException, IOException {
    return MADE.answerAsIf(sql, 4, Map.of("lines", 1e8)).stages().stream()
        .anyMatch(stage -> stage.sql().contains("SEMI JOIN"));
  }
}
