package io.mangonel.scheduler.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.JobPlanning;
import io.mangonel.scheduler.job.TestPlanning;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the loop hears of a job that its former owner had stored without a plan. */
class FirstPlanTest {
  @Test
  void aCatalogueThatCannotBeReadFailsTheJobAndNotItsScheduler() throws InterruptedException {
    var job = new JobId("j");
    var request = new JobRequest("SELECT 42", new TreeMap<>(), "/", "", "tester", "v", 1, "", 0);
    var unanswered = new EventQueue();
    unanswered.close();
    try (var events = new EventQueue();
        StateBackend store = MemoryStateBackend.open();
        var planning = TestPlanning.open("exit 0", unanswered)) {
      new JobPlanning(
              planning,
              _ -> {
                throw new StateException("etcd does not answer");
              },
              new JobDirectory(new StoredState(store)),
              events,
              () -> true)
          .planJob(new Effect.PlanJob(job, request, false, 0, Optional.empty(), false));

      assertThat(events.take(0))
          .extracting(item -> ((EventQueue.Item.Step) item).event())
          .containsExactly(new Event.PlanningFailed(job, "the state store does not answer", true));
    }
  }
}
