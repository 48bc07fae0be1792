package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.bind.Binding;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.bind.StatementContext;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.rights.Access;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the planner keeps of one statement serves the next only where it fits. */
class RepeatedPlanningTest {
  private static final String SQL = "SELECT customer, count(*) FROM 'orders/*.parquet' GROUP BY 1";

  @TempDir Path directory;

  private StagePlan firstStage(Planner planner, String mode, int slots) {
    var settings = new TreeMap<>(Map.of(SessionSettings.JOIN_MODE, mode));
    var request = new PlanRequest(SQL, settings, List.of(), directory.toString(), slots, slots);
    return ((PlanResult.Query) planner.plan(request)).plan().stages().getFirst();
  }

  @Test
  void settingsSlotsAndFilesEachGiveNewStages() throws Exception {
    PlannerFiles.write(directory);
    try (var planner = Planner.open(List.of(directory))) {
      StagePlan first = firstStage(planner, "hash", 2);
      assertThat(first.tasks()).isEqualTo(2);
      assertThat(firstStage(planner, "hash", 2).sql()).isSameAs(first.sql());

      assertThat(firstStage(planner, "auto", 2).tasks()).isOne();
      assertThat(firstStage(planner, "hash", 1).tasks()).isOne();
      Files.copy(directory.resolve("orders/1.parquet"), directory.resolve("orders/3.parquet"));
      assertThat(firstStage(planner, "hash", 2).inputs().getFirst().pins()).hasSize(3);
    }
  }

  @Test
  void aSampleThatGainsAColumnGivesTheEstimatesOfANewOne() throws Exception {
    PlannerFiles.write(directory);
    var settings = new TreeMap<>(Map.of(SessionSettings.JOIN_MODE, "hash"));
    Function<String, PlanRequest> where =
        filter ->
            new PlanRequest(
                "SELECT price FROM 'big.parquet' WHERE " + filter,
                settings,
                List.of(),
                directory.toString(),
                2,
                2);
    try (var planner = Planner.open(List.of(directory))) {
      var _ = planner.plan(where.apply("id % 2 = 0"));

      // The two conditions hold in the same rows, one in seven.
      var both = (PlanResult.Query) planner.plan(where.apply("id % 7 = 0 AND customer = 0"));

      assertThat(both.plan().stages().getFirst().estimatedRows()).isBetween(42_000.0, 44_000.0);
    }
  }

  @Test
  void aHundredStatementsOverDifferentViewsAreAllKept() throws Exception {
    try (var planner = Planner.open(List.of(directory));
        var binder = StatementBinder.open(List.of(directory))) {
      List<StatementContext> contexts = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        var create = request("CREATE VIEW v AS SELECT " + i + " AS n");
        var view = ((PlanResult.Create) planner.plan(create)).definition();
        contexts.add(Planner.context(create, List.of(view)));
      }
      Function<StatementContext, Binding.Bound> bound =
          context -> (Binding.Bound) binder.bind("FROM v", context);
      List<Binding.Bound> first = contexts.stream().map(bound).toList();

      assertThat(bound.apply(contexts.getFirst()).planJson())
          .isNotNull()
          .isSameAs(first.getFirst().planJson());
    }
  }

  /** The next statement is planned on the connection that has just seen the macro. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "glob(p) AS TABLE SELECT '{d}/big.parquet' AS file | FROM glob('{d}/*')",
        "json_serialize_sql(s) AS '{}' | SELECT json_serialize_sql('')",
        "json_serialize_plan(s, optimize := true) AS '{}' | SELECT json_serialize_plan('')"
      })
  void aMacroDoesNotReplaceThePlannersOwnCalls(String macro, String call) throws Exception {
    PlannerFiles.write(directory);
    String here = directory.toString();
    try (var planner = Planner.open(List.of(directory))) {
      var created =
          (PlanResult.Create) planner.plan(request("CREATE MACRO " + macro.replace("{d}", here)));
      var calling =
          new PlanRequest(
              call.replace("{d}", here),
              new TreeMap<>(),
              List.of(created.definition()),
              here,
              2,
              2);
      assertThat(((PlanResult.Query) planner.plan(calling)).plan().fallback()).isNull();

      var next = (PlanResult.Query) planner.plan(request("FROM 'order[s]/**/*.parquet'"));

      assertThat(next.plan().stages().getFirst().inputs().getFirst().pins())
          .hasSize(2)
          .allMatch(pin -> pin.path().contains("/orders/"));
    }
  }

  private PlanRequest request(String sql) {
    return new PlanRequest(sql, new TreeMap<>(), List.of(), directory.toString(), 2, 2);
  }

  @Test
  void namesThatComeFromTheTimeAreNotKept() {
    String sql = "PIVOT range(60) r(s) ON s IN (second(now())) USING sum(s)";
    try (var planner = Planner.open(List.of(directory))) {
      for (long second = 1; second <= 2; second++) {
        var request =
            new PlanRequest(
                sql,
                new TreeMap<>(),
                Definitions.of(List.of()),
                "/",
                1,
                1,
                second * 1_000,
                true,
                Access.OPEN);
        assertThat(((PlanResult.Query) planner.plan(request)).plan().columns().getFirst().name())
            .isEqualTo(Long.toString(second));
      }
    }
  }
}
