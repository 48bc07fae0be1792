package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cluster.Rows;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskUsage;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A look-up that is prepared does all that its text does. */
final class PreparedLookUpsTest {
  private static final long BYTES = 256L << 20;
  private static final String FROM = " FROM \"input\" AS t0 WHERE ";
  private static final String BY_ID = "SELECT t0.c1 AS c0" + FROM + "t0.c0 = ";
  private static final String LISTED = "SELECT count(*) FROM duckdb_prepared_statements()";

  @TempDir Path directory;
  private TaskHarness executor;
  private Path file;
  private int jobs;

  @BeforeEach
  void start() throws Exception {
    executor = new TaskHarness(directory, BYTES, BYTES);
    file = executor.data.resolve("rows.parquet");
    write(
        "SELECT i, 'n' || i FROM (FROM range(100) UNION ALL FROM range(2147483640, 2147483660)) t(i)");
  }

  @AfterEach
  void stop() throws Exception {
    executor.close();
  }

  private void write(String rows) throws Exception {
    Rows.ofPlainDuckDb("COPY (FROM (%s) t(c0, c1)) TO '%s'".formatted(rows, file), "SELECT 1");
  }

  private TaskAttemptId nextJob() {
    return Plans.id("j" + jobs++, 0, 0);
  }

  private StagePlan stage(String sql) throws IOException {
    return Plans.result(sql, Plans.scan(file, 1));
  }

  private String answer(StagePlan plan) throws IOException {
    return executor.answer(plan, nextJob());
  }

  private void prepare(String sql) throws IOException {
    for (int run = 0; run <= PreparedLookUps.PLAIN_RUNS; run++) {
      executor.succeed(stage(sql), nextJob());
    }
  }

  private long preparedStatements() throws SQLException {
    try (var session = executor.engine.connect(new IdleConnections.Setup(List.of(), true));
        Statement statement = session.connection().createStatement();
        ResultSet row = statement.executeQuery(LISTED)) {
      session.markUnchanged();
      assertThat(row.next()).isTrue();
      return row.getLong(1);
    }
  }

  @Test
  void eachKeyFindsItsOwnRows() throws Exception {
    for (int key = 0; key < 20; key++) {
      String both = "SELECT count(*), max(t0.c0)" + FROM + "t0.c1 = 'n15' AND t0.c0 = " + key;
      assertThat(answer(stage(BY_ID + key))).isEqualTo("[[n" + key + "]]");
      assertThat(answer(stage(both))).isEqualTo(key == 15 ? "[[1, 15]]" : "[[0, null]]");
    }
    for (long key = 2_147_483_640L; key < 2_147_483_670L; key++) {
      assertThat(answer(stage("SELECT t0.c0" + FROM + "t0.c0 = " + key)))
          .isEqualTo(key < 2_147_483_660L ? "[[" + key + "]]" : "[]");
    }

    assertThat(preparedStatements()).isEqualTo(3);
  }

  @Test
  void aReplacedFileIsRead() throws Exception {
    prepare(BY_ID + 500);
    write("SELECT 500::BIGINT, 'new'");

    assertThat(answer(stage(BY_ID + 500))).isEqualTo("[[new]]");
    assertThat(preparedStatements()).isOne();
  }

  @Test
  void anErrorIsThatOfTheText() throws Exception {
    String sql = "SELECT CAST(t0.c1 AS INTEGER)" + FROM + "t0.c0 = ";
    Failure ofText = executor.fail(stage(sql + 50), nextJob());
    prepare(sql + 500);
    assertThat(preparedStatements()).isOne();

    assertThat(executor.fail(stage(sql + 50), nextJob())).isEqualTo(ofText);
    assertThat(answer(stage(sql + 500))).isEqualTo("[]");
  }

  @Test
  void itsUsageIsMeasured() throws Exception {
    TaskUsage ofText = executor.usage(stage(BY_ID + 42), nextJob());
    prepare(BY_ID + 42);

    TaskUsage prepared = executor.usage(stage(BY_ID + 42), nextJob());

    assertThat(prepared.cpuMicros()).isPositive();
    assertThat(prepared.readBytes()).isPositive().isEqualTo(ofText.readBytes());
  }

  @Test
  void itCanBeStopped() throws Exception {
    String sql =
        "SELECT max(hash(i, t0.c0)) FROM range(4000000000000) r(i), \"input\" AS t0 WHERE t0.c1 = ";
    prepare(sql + "'z42'");
    assertThat(preparedStatements()).isOne();
    var stop = new TaskStop();
    var outcome = executor.start(stage(sql + "'n42'"), nextJob(), stop);
    await().until(() -> stop.runsMs() > 100);

    stop.stop(new Failure.Killed("enough"));

    assertThat(outcome.get(1, TimeUnit.MINUTES)).isInstanceOf(TaskOutcome.Failed.class);
  }

  @Test
  void otherStatementsNeitherSeeNorUseUpThePreparedOnes() throws Exception {
    prepare(BY_ID + 42);

    assertThat(answer(Plans.result(LISTED))).isEqualTo("[[0]]");
    assertThat(answer(after("SET VARIABLE v = 1", BY_ID + 42))).isEqualTo("[[n42]]");
    assertThat(preparedStatements()).isOne();
  }

  private StagePlan after(String setting, String sql) throws IOException {
    return new StagePlan(
        0, 1, List.of(setting), sql, stage(sql).inputs(), new StageOutput.Result(), true, 1);
  }

  /**
   * Returns the hour of an instant in a zone that is this far ahead, and the connection's number.
   */
  private List<String> hourAndConnection(int hours) throws IOException {
    String zone = EngineSettings.setStatement("TimeZone", "Etc/GMT%+d".formatted(-hours));
    String sql = "SELECT hour(to_timestamp(43200)), current_connection_id()" + FROM + "t0.c0 = 1";
    return List.of(answer(after(zone, sql)).replaceAll("[^\\d,]", "").split(",", -1));
  }

  @Test
  void aConnectionServesOnlyLookUpsWithItsSettings() throws Exception {
    List<String> east = hourAndConnection(3);
    List<String> west = hourAndConnection(-5);
    assertThat(east.getFirst()).isEqualTo("15");
    assertThat(west.getFirst()).isEqualTo("7");

    for (int run = 0; run <= PreparedLookUps.PLAIN_RUNS; run++) {
      assertThat(hourAndConnection(3)).isEqualTo(east);
      assertThat(hourAndConnection(-5)).isEqualTo(west);
    }
    assertThat(answer(Plans.result("SELECT current_setting('TimeZone')")))
        .doesNotContain("GMT-", "GMT+");
  }

  @Test
  void theConnectionThatWasIdleLongestIsClosed() throws Exception {
    List<String> oldest = hourAndConnection(-9);
    List<String> second = hourAndConnection(-8);
    for (int zone = 2; zone <= IdleConnections.SET_UP_MAX; zone++) {
      var _ = hourAndConnection(zone - 9);
    }

    assertThat(hourAndConnection(-8)).isEqualTo(second);
    assertThat(hourAndConnection(-9)).isNotEqualTo(oldest).startsWith("3");
  }

  @Test
  void connectionsOfOtherStagesDoNotPushThoseOfLookUpsOut() throws Exception {
    prepare(BY_ID + 42);

    for (int zone = 0; zone <= IdleConnections.SET_UP_MAX; zone++) {
      var settings =
          List.of(EngineSettings.setStatement("TimeZone", "Etc/GMT%+d".formatted(zone - 9)));
      try (var session = executor.engine.connect(new IdleConnections.Setup(settings, false))) {
        session.markUnchanged();
      }
    }

    assertThat(preparedStatements()).isOne();
  }

  @Test
  void theOldestAreClosed() throws Exception {
    for (int shape = 0; shape < PreparedLookUps.SHAPES_MAX + 3; shape++) {
      prepare("SELECT " + shape + FROM + "t0.c0 = 1");
    }

    assertThat(preparedStatements()).isEqualTo(PreparedLookUps.SHAPES_MAX);
  }

  @Test
  void theyAreMadeAgainAfterAFatalErrorOfDuckDb() throws Exception {
    prepare(BY_ID + 42);
    executor.engine.replace(executor.engine.instance());
    assertThat(preparedStatements()).isZero();

    prepare(BY_ID + 42);

    assertThat(answer(stage(BY_ID + 43))).isEqualTo("[[n43]]");
    assertThat(preparedStatements()).isOne();
  }
}
