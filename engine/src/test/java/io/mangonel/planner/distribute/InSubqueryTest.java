package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A large subquery of IN is divided, and its NULLs count in every task. */
class InSubqueryTest {
  @RegisterExtension static final MadeTables TABLES = SalesTables.make();

  /** In most of these, one task has the only NULL or the only value. */
  static Stream<String> subqueries() {
    return Stream.of(
        "SELECT sale * 2 + 1 FROM sales",
        "SELECT nullif(sale * 2 + 1, 9001) FROM sales",
        "SELECT sale + 200 FROM sales",
        "SELECT sale FROM sales WHERE sale + random() < 1",
        "SELECT sale FROM sales WHERE sale + random() < 0",
        "SELECT nullif(sale, 0) FROM sales WHERE sale + random() < 1",
        "SELECT (sale * 3 + 1)::INTEGER FROM sales",
        "SELECT max(buyer) + sale FROM sales GROUP BY sale");
  }

  @ParameterizedTest
  @MethodSource("subqueries")
  void answersAreDuckDbs(String subquery) throws SQLException, IOException {
    TABLES.answerAsDuckDb("SELECT id, id NOT IN (" + subquery + ") FROM buyers", 2, 3);
    var _ =
        TABLES.answerAsIf(
            "SELECT id, id IN (" + subquery + ") FROM buyers WHERE kind = 7",
            3,
            Map.of("sales", 1e11));
  }

  @ParameterizedTest
  @CsvSource({"6e2, CASE WHEN", "1e8, UNION ALL"})
  void noTaskGetsAllOfTheSubquery(double buyers, String way) throws SQLException, IOException {
    QueryPlan plan =
        TABLES.answerAsIf(
            "SELECT id, id IN (SELECT DISTINCT sale * 9 FROM sales) FROM buyers",
            3,
            Map.of("sales", 6e8, "buyers", buyers));

    assertThat(plan.stages())
        .anyMatch(stage ->
            stage.tasks() == 3 && stage.sql().contains(" IN (") && stage.sql().contains(way));
  }

  @Test
  void aRowOfValuesMayBePartlyNull() throws SQLException, IOException {
    TABLES.answerAsDuckDb(
        "SELECT id, kind, (id, kind) IN (SELECT buyer, day FROM sales) FROM buyers", 3);
  }
}
