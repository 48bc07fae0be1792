package io.mangonel.planner.bind;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.SessionSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ConstantQueriesTest {
  @Test
  void aPlanThatHasUsedItsTimeGetsOnlyKnownAnswers() {
    try (var binder = StatementBinder.open(List.of())) {
      var queries = new ConstantQueries(binder);
      var ask = queries.within(Duration.ZERO, new TreeMap<>());

      assertThat(ask.apply("SELECT 1")).contains("1");
      assertThat(ask.apply("SELECT 2")).isEmpty();
      assertThat(ask.apply("SELECT 1")).contains("1");
      assertThat(queries.forPlan(new TreeMap<>()).apply("SELECT 2")).contains("2");
    }
  }

  @Test
  void aUsersTimeLimitDoesNotStayOnTheConnection() throws Exception {
    String slow = "SELECT count(*) FROM range(1500) WHERE sleep_ms(1) IS NULL";
    var limited =
        new TreeMap<>(
            Map.of(SessionSettings.UNTRUSTED, "", SessionSettings.STATEMENT_TIMEOUT, "1"));
    try (var binder = StatementBinder.open(List.of())) {
      assertThat(new ConstantQueries(binder).forPlan(limited).apply(slow)).isEmpty();

      List<?> rows = binder.with((_, connection) -> connection.rows(slow));

      assertThat(rows).hasToString("[[1500]]");
    }
  }
}
