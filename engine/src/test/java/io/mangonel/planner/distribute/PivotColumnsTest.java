package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.text.DefinitionKind;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A PIVOT without its values reads only what it needs to find its columns. */
class PivotColumnsTest {
  @TempDir Path directory;

  /** Each view is a scope of its own, so the oldest ones are dropped meanwhile. */
  @ParameterizedTest
  @ValueSource(strings = {"sales.parquet", "sales.csv"})
  void otherColumnsOfItsViewAreNotComputed(String name) throws SQLException {
    Path file = directory.resolve(name);
    try (Database database = new Database();
        Planner planner = Planner.open(List.of(directory))) {
      database.execute("COPY (SELECT i, 'no number' AS t FROM range(9) r(i)) TO '" + file + "'");
      int views = name.endsWith("csv") ? 1 : PlannerLimits.SCOPES_MAX + 3;
      for (int first = 0; first < views; first++) {
        String create =
            "CREATE VIEW v AS SELECT i, i %% 2 + %d AS k, t::INT AS n FROM '%s'"
                .formatted(first, file);
        var view = new Definition(DefinitionKind.VIEW, Definition.MAIN, "v", create, false);
        String sql = "PIVOT v ON k USING count(*) GROUP BY i";

        PlanResult result =
            planner.plan(new PlanRequest(sql, new TreeMap<>(), List.of(view), "/", 2, 2));

        assertThat(result).isInstanceOf(PlanResult.Query.class);
        assertThat(((PlanResult.Query) result).plan().columns())
            .extracting(QueryPlan.ResultColumn::name)
            .containsExactlyInAnyOrder("i", String.valueOf(first), String.valueOf(first + 1));
      }
    }
  }
}
