package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.JobId;
import io.mangonel.executor.task.IdleConnections.Setup;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.stage.TaskTerms;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LimitedEnginesTest {
  @TempDir Path directory;

  private DuckDbEngine withoutSpill(long memoryMib) throws SQLException {
    return DuckDbEngine.open(
        new DuckDbEngine.Config(1, memoryMib << 20, directory, 0, List.of(directory)));
  }

  private static TaskTerms terms(long memoryMib) {
    long any = TaskTerms.UNLIMITED;
    return new TaskTerms(memoryMib << 20, any, any, any, false, List.of());
  }

  /** Asks each DuckDB for its limit. */
  private static String limitsMib(DuckDbEngine... engines) throws SQLException {
    var limits = new ArrayList<String>();
    for (DuckDbEngine engine : engines) {
      try (var connection = new PlanningConnection(engine.connectUnmeasured())) {
        limits.add(
            String.valueOf(
                connection.rows("SELECT current_setting('memory_limit')").getFirst().getFirst()));
      }
    }
    return String.join(" ", limits).replace(".0 MiB", "");
  }

  @Test
  void allInstancesTogetherHaveTheExecutorsMemory() throws Exception {
    try (DuckDbEngine shared = withoutSpill(600)) {
      var engines = new LimitedEngines(shared);
      try (var large = engines.borrow(new JobId("large"), terms(4_000), new TaskStop())) {
        assertThat(limitsMib(shared, large.engine())).isEqualTo("300 300");
        try (var small = engines.borrow(new JobId("small"), terms(100), new TaskStop())) {
          engines.borrow(new JobId("small"), terms(100), new TaskStop()).close();
          assertThat(limitsMib(shared, large.engine(), small.engine())).isEqualTo("250 250 100");
        }
        try (var session = shared.connect(Setup.PLAIN)) {
          shared.replace(session.instance());
        }
        assertThat(limitsMib(shared, large.engine())).isEqualTo("300 300");
      }
      assertThat(limitsMib(shared)).isEqualTo("600");
    }
  }

  @Test
  void aJobWaitsForMemoryThatCannotBeSpilledUnlessItIsStopped() throws Exception {
    try (DuckDbEngine shared = withoutSpill(64);
        var holder = new PlanningConnection(shared.connectUnmeasured())) {
      holder.execute("CREATE TABLE held AS SELECT hash(range) FROM range(5000000)");
      var engines = new LimitedEngines(shared);
      var stop = new TaskStop();
      var stopped = waiting(engines, stop);
      stop.stop(new Failure.Killed("cancelled"));
      stop.end();
      assertThatThrownBy(() -> stopped.get(1, TimeUnit.MINUTES))
          .hasMessageContaining("waited for memory");
      assertThat(limitsMib(shared)).isEqualTo("64");

      var patient = waiting(engines, new TaskStop());
      holder.execute("DROP TABLE held");
      try (var loan = patient.get(1, TimeUnit.MINUTES)) {
        assertThat(limitsMib(shared, loan.engine())).isEqualTo("32 32");
      }
    }
  }

  private static FutureTask<LimitedEngines.Loan> waiting(LimitedEngines engines, TaskStop stop) {
    var loan = new FutureTask<>(() -> engines.borrow(new JobId("j"), terms(64), stop));
    Thread thread = Thread.ofPlatform().daemon().start(loan);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> loan.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    assertThat(loan).isNotDone();
    return loan;
  }
}
