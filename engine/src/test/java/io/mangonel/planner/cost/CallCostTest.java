package io.mangonel.planner.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The tables of functions' costs agree with DuckDB's catalogue. */
class CallCostTest {
  @Test
  void duckDbHasEachFunction() throws SQLException {
    Set<String> known = new HashSet<>();
    try (var connection = DriverManager.getConnection("jdbc:duckdb:");
        var statement = connection.createStatement();
        var rows =
            statement.executeQuery(
                "SELECT function_name FROM duckdb_functions()"
                    + " WHERE function_type IN ('scalar', 'aggregate')")) {
      while (rows.next()) {
        known.add(rows.getString(1));
      }
    }

    assertThat(CallCost.FUNCTIONS_NS.keySet()).isNotEmpty().allMatch(known::contains);
    assertThat(LightCalls.FUNCTIONS_NS.keySet()).isNotEmpty().allMatch(known::contains);
    assertThat(LightCalls.AGGREGATES_NS.keySet()).isNotEmpty().allMatch(known::contains);
    assertThat(OrderCost.HOLDING_ALL_VALUES).allMatch(known::contains);
  }
}
