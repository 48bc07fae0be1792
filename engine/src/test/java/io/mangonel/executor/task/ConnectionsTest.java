package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskUsage;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task gets the connection of an earlier one only if nothing of that one is left on it. */
final class ConnectionsTest {
  private static final long BYTES = 256L << 20;
  private static final String ONE = "SELECT 1 AS c0";

  @TempDir Path directory;

  @Test
  void onlyADeterministicStageThatSetsNothingPassesItsConnectionOn() throws Exception {
    String zone = EngineSettings.setStatement("TimeZone", "Pacific/Chatham");
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      long first = nextConnection(harness);
      harness.succeed(stage(ONE, List.of(), true), Plans.id("j", 0, 0));
      assertThat(nextConnection(harness)).isEqualTo(first);

      List<StagePlan> leaving =
          List.of(
              stage(ONE, List.of(zone), true),
              stage(ONE, List.of("SET VARIABLE v = 1"), true),
              stage("SELECT setseed(0.5) IS NULL AS c0", List.of(), false),
              stage("SELECT error('no') IS NULL AS c0", List.of(), true));
      for (StagePlan plan : leaving) {
        long used = nextConnection(harness);
        var _ = harness.run(plan, Plans.id("j", 1 + leaving.indexOf(plan), 0), new TaskStop());
        assertThat(nextConnection(harness)).as(plan.toString()).isNotEqualTo(used);
      }
    }
  }

  @Test
  void aTaskIsNotChargedForTheOneAheadOfIt() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      Path file = harness.data.resolve("wide.parquet");
      try (var session = harness.engine.connect();
          Statement statement = session.connection().createStatement()) {
        statement.execute("COPY (SELECT hash(i) AS h FROM range(2000000) t(i)) TO '" + file + "'");
      }
      String large = "SELECT count(DISTINCT h) AS c0 FROM '" + file + "'";

      TaskUsage much = usage(harness.succeed(Plans.result(large), Plans.id("j", 0, 0)));
      TaskUsage little = usage(harness.succeed(Plans.result(ONE), Plans.id("j", 1, 0)));

      assertThat(little.readBytes()).isZero();
      assertThat(little.peakMemoryBytes()).isLessThan(much.peakMemoryBytes() / 10);
      assertThat(little.cpuMicros()).isLessThan(much.cpuMicros());
    }
  }

  private static TaskUsage usage(TaskOutput output) {
    return Objects.requireNonNull(output.usage());
  }

  private static StagePlan stage(String sql, List<String> prelude, boolean deterministic) {
    return new StagePlan(
        0, 1, prelude, sql, List.of(), Plans.result(sql).output(), deterministic, 1);
  }

  private static long nextConnection(TaskHarness harness) throws SQLException {
    try (var session = harness.engine.connect();
        Statement statement = session.connection().createStatement();
        ResultSet row = statement.executeQuery("SELECT current_connection_id()")) {
      session.markUnchanged();
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }
}
