package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Windows of one SELECT are divided even if their partitions have no key in common. */
class WindowStepsTest {
  @RegisterExtension static final MadeTables MADE = new MadeTables(4, ComposedQueries.TABLES);

  static Stream<String> divided() {
    return Stream.of(
        """
        lag(a) OVER (PARTITION BY b ORDER BY a, c), rank() OVER (PARTITION BY t ORDER BY b);
        rank() OVER (PARTITION BY t ORDER BY b), sum(a) OVER (), max(b) OVER (PARTITION BY t ORDER BY a);
        rank() OVER (PARTITION BY b, c ORDER BY a), rank() OVER (PARTITION BY t, c ORDER BY a),
          rank() OVER (PARTITION BY t, b ORDER BY a);
        sum(b) OVER (PARTITION BY t[:2] ORDER BY a), sum(b) OVER (PARTITION BY b % 7 ORDER BY a);
        sum(b) OVER (PARTITION BY t ORDER BY a), sum(b) OVER (PARTITION BY a ORDER BY c);
        count(DISTINCT b) OVER (PARTITION BY c), median(a) OVER (PARTITION BY t)
        """
            .split(";"));
  }

  @ParameterizedTest
  @MethodSource("divided")
  void noWindowRunsInOneTask(String sql) throws SQLException, IOException {
    assertThat(windows(sql)).isNotEmpty().allMatch(stage -> stage.tasks() > 1);
    MADE.answerAsDuckDb(select(sql), 2, 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"row_number() OVER ()", "rank() OVER (ORDER BY b)", "median(a) OVER ()"})
  void aWindowOverAllRowsKeepsTheOthersInItsTask(String call) throws SQLException {
    assertThat(windows(call + ", rank() OVER (PARTITION BY t ORDER BY b)"))
        .extracting(StagePlan::tasks)
        .containsExactly(1);
  }

  @Test
  void callsWithACommonKeyShareAShuffle() throws SQLException {
    assertThat(
            windows(
                """
                rank() OVER (PARTITION BY b ORDER BY a), rank() OVER (PARTITION BY t ORDER BY a),
                rank() OVER (PARTITION BY c, b ORDER BY a)
                """))
        .hasSize(2);
  }

  private static String select(String calls) {
    return "SELECT *, " + calls + " FROM lines";
  }

  private static List<StagePlan> windows(String calls) throws SQLException {
    return MADE.plan(select(calls)).stages().stream()
        .filter(stage -> stage.sql().contains(" OVER ("))
        .toList();
  }
}
