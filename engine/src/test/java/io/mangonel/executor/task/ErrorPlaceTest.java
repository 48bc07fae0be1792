package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What DuckDB itself says of the SQL that a task runs, and what its user is told. */
final class ErrorPlaceTest {

  @Test
  void theSqlOfAStageIsNotShown() {
    String sql = "SELECT sum(CAST(t0.c1 AS INTEGER)) AS c0\nFROM (VALUES ('x')) t0(c1)";
    assertThat(told(stage(sql)))
        .isEqualTo("Conversion Error: Could not convert string 'x' to INT32");
  }

  @Test
  void aColumnOfAFileKeepsItsName() {
    assertThat(told(stage("SELECT CAST(t.price AS INTEGER) AS c0 FROM (VALUES ('x')) t(price)")))
        .isEqualTo(
            "Conversion Error: Could not convert string 'x' to INT32 when casting from source"
                + " column price");
  }

  @Test
  void aDivisionNamesNoColumnOfAStage() {
    assertThat(told(stage("SELECT t0.c1 // t0.c2 AS c0 FROM (VALUES (1, 0)) t0(c1, c2)")))
        .startsWith("Invalid Input Error: Division by zero. Use TRY(...)");
    assertThat(told(stage("SELECT t.a // t.b AS c0 FROM (VALUES (1, 0)) t(a, b)")))
        .startsWith("Invalid Input Error: Division by zero in expression (a // b). Use TRY(...)");
  }

  @Test
  void whatIsQuotedOfAValueStays() {
    String value = "a\n\nLINE 3: b when casting from source column c1 c";
    String sql = "SELECT CAST(t.c1 AS INTEGER) FROM (VALUES ('" + value + "')) t(c1)";
    assertThat(told(stage(sql)))
        .isEqualTo("Conversion Error: Could not convert string '" + value + "' to INT32");
  }

  private static StagePlan stage(String sql) {
    return new StagePlan(0, 1, List.of(), sql, List.of(), new StageOutput.Result(), true, 1);
  }

  private static String told(StagePlan plan) {
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duckDb.createStatement()) {
      statement.execute("SET errors_as_json = true");
      statement.execute(plan.sql());
    } catch (SQLException e) {
      return ErrorPlace.ofUser(DuckDbError.of(e), plan.sql(), plan);
    }
    throw new AssertionError("no error: " + plan.sql());
  }
}
