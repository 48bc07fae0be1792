package io.mangonel.core.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Rule T13 on an executor that has more jobs than one question takes. */
final class JobSweepTest {
  @Test
  void oldJobsAreDroppedWhileNewOnesComeFasterThanItAsks() {
    var scheduler = new Incarnation("s");
    var schedulers = new TreeSet<>(List.of(scheduler));
    var sweep = new JobSweep(AgentLimits.DEFAULTS);
    NavigableMap<JobId, AgentJob> jobs = new TreeMap<>();
    List<JobId> dropped = new ArrayList<>();
    int made = 1_000_000;
    for (int round = 1; round <= 30; round++) {
      for (int i = 0; i < AgentLimits.SWEEP_JOBS_MAX + 1; i++) {
        jobs.put(new JobId("j" + made++), new AgentJob(scheduler));
      }
      long nowMs = round * AgentLimits.DEFAULTS.sweepMs();
      List<JobId> asked = sweep.tick(jobs, schedulers, nowMs).orElseThrow().jobs();
      dropped.addAll(sweep.answered(asked, List.of(), jobs, nowMs));
    }

    assertThat(dropped).contains(jobs.firstKey());
  }
}
