package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first rows of a small table's outer join with a large one need no search of all of that. */
class JoinPreviewTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  private static final Map<String, Double> SIZES = Map.of("lines", 1e8);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "events e LEFT JOIN lines l ON l.c = e.b LIMIT 10",
        "(FROM lines WHERE b > 9) l RIGHT JOIN events e ON l.c = e.b AND l.a + e.c > 3 LIMIT 9 OFFSET 5",
        "events e FULL JOIN lines l ON l.c = e.b LIMIT 10",
        "heads h JOIN events e USING (a) LEFT JOIN lines l ON l.c = h.c LIMIT 10"
      })
  void oneSmallTaskStopsAtTheFirstPartners(String rows) throws SQLException, IOException {
    QueryPlan plan = MADE.answerAsIf(counting(rows), 4, SIZES);

    assertThat(plan.stages()).hasSize(1);
    assertThat(plan.small()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "events e LEFT JOIN lines l ON l.c = e.b WHERE l.a IS NULL LIMIT 10",
        "events e LEFT JOIN lines l ON l.a = e.a LIMIT 100",
        "events e LEFT JOIN lines l ON l.c = e.b ORDER BY l.b LIMIT 10",
        "events e LEFT JOIN (SELECT c, max(b) FROM lines GROUP BY c) l ON l.c = e.b LIMIT 10",
        "lines k LEFT JOIN lines l ON l.c = k.b LIMIT 10"
      })
  void tasksShareASearchThatMayBeLong(String rows) throws SQLException, IOException {
    assertThat(MADE.answerAsIf(counting(rows), 4, SIZES).stages()).hasSizeGreaterThan(1);
  }

  /** Rule D17 asks for a plan in the same way. */
  @Test
  void aStatementThatMustBeDividedIs() throws SQLException {
    DistributeRequest sized =
        MADE.requestAsIf(counting("events e LEFT JOIN lines l ON l.c = e.b LIMIT 10"), 4, SIZES);

    assertThat(
            MadeTables.plan(Planning.request(sized.relation(), sized.tables(), 4, JoinMode.AUTO))
                .stages())
        .hasSizeGreaterThan(1);
  }

  private static String counting(String rows) {
    return "SELECT count(*) FROM (FROM " + rows + ")";
  }
}
