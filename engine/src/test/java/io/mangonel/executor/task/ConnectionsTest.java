package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cluster.Rows;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskUsage;
import io.mangonel.executor.task.IdleConnections.Setup;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A task gets the connection of an earlier one only if nothing of that one is left on it. */
final class ConnectionsTest {
  private static final long BYTES = 256L << 20;
  private static final String ONE = "SELECT 1 AS c0";

  @TempDir Path directory;

  @Test
  void aStageThatSetsSomethingOrFailsLeavesNoPlainConnection() throws Exception {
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
  void aConnectionWithSettingsServesOnlyStagesWithTheSame() throws Exception {
    String sql = "SELECT hour(to_timestamp(43200)) AS c0, current_connection_id() AS c1";
    String eastern = EngineSettings.setStatement("TimeZone", "Etc/GMT-3");
    StagePlan east = stage(sql, List.of(eastern), true);
    StagePlan west =
        stage(sql, List.of(EngineSettings.setStatement("TimeZone", "Etc/GMT+5")), true);
    StagePlan withVariable = stage(sql, List.of(eastern, "SET VARIABLE v = 1"), true);
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      String inEast = harness.answer(east, Plans.id("j", 0, 0));
      String inWest = harness.answer(west, Plans.id("j", 1, 0));
      String once = harness.answer(withVariable, Plans.id("j", 2, 0));

      assertThat(inEast).startsWith("[[15, ");
      assertThat(inWest).startsWith("[[7, ");
      assertThat(harness.answer(east, Plans.id("j", 3, 0))).isEqualTo(inEast);
      assertThat(harness.answer(west, Plans.id("j", 4, 0))).isEqualTo(inWest);
      assertThat(harness.answer(withVariable, Plans.id("j", 5, 0)))
          .startsWith("[[15, ")
          .isNotIn(once, inEast);
      assertThat(
              harness.answer(
                  Plans.result("SELECT current_setting('TimeZone')"), Plans.id("j", 6, 0)))
          .doesNotContain("GMT-", "GMT+");
    }
  }

  @Test
  void aPrintedStagePassesItsConnectionOnUnlessItUsesRandomNumbers() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      long first = nextConnection(harness);
      harness.succeed(printed("FROM input ORDER BY c0"), Plans.id("j", 1, 0));
      assertThat(nextConnection(harness)).isEqualTo(first);

      for (String sql :
          List.of(
              "SELECT SetSeed(0.5) IS NULL FROM input",
              "SELECT random() FROM input",
              "SELECT uuidv7() FROM input",
              "FROM input USING SAMPLE 5")) {
        long used = nextConnection(harness);
        harness.succeed(printed(sql), Plans.id("j" + used, 1, 0));
        assertThat(nextConnection(harness)).as(sql).isNotEqualTo(used);
      }
    }
  }

  @Test
  void fewExchangedRowsAreLimitedOnAKeptConnectionWithoutSecondScans() throws Exception {
    String sql =
        "SELECT current_setting('late_materialization_max_rows') AS c0,"
            + " current_connection_id() AS c1 FROM input ORDER BY input.c0 LIMIT 1";
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      InputLocation few = rows(harness, 10_000);
      InputLocation many = rows(harness, 10_001);

      String first = harness.answer(printed(sql), Plans.id("j", 1, 0), few);

      assertThat(first).startsWith("[[0, ");
      assertThat(harness.answer(printed(sql), Plans.id("j", 1, 1), many)).startsWith("[[50, ");
      assertThat(harness.answer(printed(sql), Plans.id("j", 1, 2), few)).isEqualTo(first);
    }
  }

  private static InputLocation rows(TaskHarness harness, int count) {
    TaskAttemptId id = Plans.id("j", 0, count);
    String sql = "SELECT range AS c0, 'x' AS c1 FROM range(" + count + ")";
    TaskOutput output = harness.succeed(Plans.stage(0, 1, sql, Plans.oneOutput()), id);
    return new InputLocation(id, harness.work.executor(), output.files(), true);
  }

  @Test
  void aCallInAReadersOptionsUsesUpTheConnection() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      Path file = harness.data.resolve("one.parquet");
      Rows.ofPlainDuckDb("COPY (SELECT 1::BIGINT AS c0, 'a' AS c1) TO '" + file + "'", ONE);
      var plain = (StageInput.Scan) Plans.scan(file, 1);
      var seeding =
          new StageInput.Scan(
              plain.name(),
              plain.function(),
              ", binary_as_string = (setseed(0.5) IS NULL)",
              plain.columns(),
              plain.splits(),
              plain.files(),
              null);
      long used = nextConnection(harness);

      harness.succeed(
          Plans.stage(0, 1, "FROM input", Plans.oneOutput(), seeding), Plans.id("j", 0, 0));

      assertThat(nextConnection(harness)).isNotEqualTo(used);
    }
  }

  /** A new one must be examined, because {@link Traces} names those that use their connection. */
  @Test
  void duckDbHasNoUnknownVolatileFunction() throws Exception {
    String names =
        """
        currval current_connection_id current_query current_query_id current_transaction_id error
        gen_random_uuid nextval random setseed setval sleep_ms stats uuid uuidv4 uuidv7 vector_type write_log
        """;
    List<String> found = new ArrayList<>();
    try (var harness = new TaskHarness(directory, BYTES, BYTES);
        var session = harness.engine.connect(Setup.PLAIN);
        Statement statement = session.connection().createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT DISTINCT function_name FROM duckdb_functions()"
                    + " WHERE has_side_effects OR stability = 'VOLATILE'")) {
      while (rows.next()) {
        found.add(rows.getString(1));
      }
    }

    assertThat(found).containsExactlyInAnyOrder(names.split("\\s"));
  }

  private static StagePlan printed(String sql) {
    var inputs = List.of(Plans.exchange(0, EdgeKind.ALL, 1));
    return new StagePlan(1, 1, List.of(), sql, inputs, Plans.result(sql).output(), false, 1);
  }

  @Test
  void aTaskIsNotChargedForTheOneAheadOfIt() throws Exception {
    try (var harness = new TaskHarness(directory, BYTES, BYTES)) {
      Path file = harness.data.resolve("wide.parquet");
      try (var session = harness.engine.connect(Setup.PLAIN);
          Statement statement = session.connection().createStatement()) {
        statement.execute("COPY (SELECT hash(i) AS h FROM range(2000000) t(i)) TO '" + file + "'");
      }
      String large = "SELECT count(DISTINCT h) AS c0 FROM '" + file + "'";

      TaskUsage much = harness.usage(Plans.result(large), Plans.id("j", 0, 0));
      TaskUsage little = harness.usage(Plans.result(ONE), Plans.id("j", 1, 0));

      assertThat(little.readBytes()).isZero();
      assertThat(little.peakMemoryBytes()).isLessThan(much.peakMemoryBytes() / 10);
      assertThat(little.cpuMicros()).isLessThan(much.cpuMicros());
    }
  }

  private static StagePlan stage(String sql, List<String> prelude, boolean deterministic) {
    return new StagePlan(
        0, 1, prelude, sql, List.of(), Plans.result(sql).output(), deterministic, 1);
  }

  private static long nextConnection(TaskHarness harness) throws SQLException {
    try (var session = harness.engine.connect(Setup.PLAIN);
        Statement statement = session.connection().createStatement();
        ResultSet row = statement.executeQuery("SELECT current_connection_id()")) {
      session.markUnchanged();
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }
}
