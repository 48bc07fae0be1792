package io.mangonel.planner.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A statement on a planning connection sees the macros that its borrower asked for, and no more.
 */
class SearchPathTest {
  private static final String CALL = "SELECT lower('A')";
  private static final String OWN = "memory.own";

  @Test
  void theNextBorrowerSeesNoMacros() throws Exception {
    try (var database = PlanningDatabase.open(List.of())) {
      PlanningConnection first = withMacro(database);
      first.searchIn(OWN);
      assertThat(first.rows(CALL)).containsExactly(List.of("macro"));
      database.giveBack(first);

      PlanningConnection next = database.take();

      assertThat(next).isSameAs(first);
      assertThat(next.rows(CALL)).containsExactly(List.of("a"));
    }
  }

  @Test
  void aPlanIsMadeWithTheLatestPath() throws Exception {
    try (var database = PlanningDatabase.open(List.of())) {
      PlanningConnection connection = withMacro(database);
      assertThat(connection.serializePlan(CALL)).doesNotContain("\"macro\"");
      connection.searchIn(OWN);
      assertThat(connection.serializePlan(CALL)).contains("\"macro\"");
      connection.searchIn(PlanningDatabase.NO_DEFINITIONS);
      assertThat(connection.serializePlan(CALL)).doesNotContain("\"macro\"");
    }
  }

  private static PlanningConnection withMacro(PlanningDatabase database) throws Exception {
    PlanningConnection connection = database.take();
    connection.execute("CREATE SCHEMA " + OWN);
    connection.execute("CREATE MACRO " + OWN + ".lower(s) AS 'macro'");
    return connection;
  }
}
