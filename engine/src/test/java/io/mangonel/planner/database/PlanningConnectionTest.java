package io.mangonel.planner.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlanningConnectionTest {
  @ParameterizedTest
  @ValueSource(strings = {"TimeZone", "variable ", "variable a"})
  void aRefusedSettingLeavesNothingForTheNextSession(String refused) throws SQLException {
    try (var connection = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      var settings = new TreeMap<>(Map.of("default_order", "desc", "variable pin", "1234"));
      connection.apply(settings);
      settings.put(refused, "(");
      assertThatThrownBy(() -> connection.apply(settings)).isInstanceOf(SQLException.class);

      connection.apply(new TreeMap<>());

      assertThat(
              connection
                  .rows("SELECT range, getvariable('pin') FROM range(2) ORDER BY 1")
                  .getFirst())
          .containsExactly("0", null);
    }
  }

  @Test
  void aVariableCannotReadThatOfTheLastSession() throws SQLException {
    try (var connection = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      connection.apply(new TreeMap<>(Map.of("variable pin", "1234")));

      connection.apply(new TreeMap<>(Map.of("variable pin", "getvariable('pin')")));

      assertThat(connection.rows("SELECT getvariable('pin')").getFirst()).containsOnlyNulls();
    }
  }
}
