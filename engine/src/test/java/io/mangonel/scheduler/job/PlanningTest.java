package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.record.JobRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.RehearsedPlan;
import io.mangonel.rights.Access;
import io.mangonel.scheduler.loop.EventQueue;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What becomes of a stored statement, such as one that may have ended schedulers (rule T14). */
class PlanningTest {
  private static final JobRequest REQUEST =
      new JobRequest("SELECT 42", new TreeMap<>(), "/", "", "tester", "v", 1, "", 0);

  /**
   * @param shell what the process does that plans it first
   */
  private static Planning.Outcome suspect(String shell) {
    try (Planning planning = TestPlanning.open(shell, new EventQueue())) {
      var statement = new Planning.Statement(REQUEST);
      return planning.planSuspect(statement, new Planning.ClusterSize(1, 1));
    }
  }

  @Test
  void itIsPlannedHereAfterAnotherProcessSurvivedIt() {
    assertThat(suspect("exit 0"))
        .isInstanceOfSatisfying(
            Planning.Outcome.Planned.class,
            planned -> assertThat(planned.result()).isInstanceOf(PlanResult.Query.class));
  }

  @Test
  void whatEndsTheOtherProcessIsAnErrorOfTheStatement() {
    assertThat(suspect("echo " + RehearsedPlan.BEGUN + "; kill -SEGV $$"))
        .isInstanceOfSatisfying(
            Planning.Outcome.Planned.class,
            planned ->
                assertThat(planned.result())
                    .isInstanceOfSatisfying(
                        PlanResult.Rejected.class,
                        rejected -> assertThat(rejected.message()).contains("signal 11")));
  }

  @Test
  @Timeout(30)
  void theNewPlanOfAJobThatHasEndedIsGivenUp() {
    String endless =
        "SELECT (SELECT count(*) FROM duckdb_views()), max(hash(range)) FROM range(100000000000000)";
    try (Planning planning = TestPlanning.open("exit 0", new EventQueue())) {
      var statement =
          new Planning.Statement(
              REQUEST.asking(endless).forNewPlan(), List.of(), Access.OPEN, () -> true);

      assertThat(planning.plan(statement, new Planning.ClusterSize(1, 1)))
          .isEqualTo(Planning.ABANDONED);
    }
  }
}
