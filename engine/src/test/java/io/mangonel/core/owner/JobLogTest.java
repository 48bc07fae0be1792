package io.mangonel.core.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.StageEdge;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When a job's log is replaced by a snapshot. */
class JobLogTest {
  private static final JobId JOB = new JobId("j1");
  private static final int TASKS = 100;
  private static final ExecutorId EXECUTOR = new ExecutorId("e");
  private static final Incarnation RUN = new Incarnation("e#1");
  private static final OwnerLimits LIMITS = OwnerLimits.DEFAULTS;

  private final JobLog log = new JobLog();
  private final List<List<GraphTransition>> entries = new ArrayList<>();
  private final ExecutionGraph graph =
      new ExecutionGraph(
          JOB,
          List.of(
              new StageSpec(0, TASKS, List.of(), true),
              new StageSpec(1, 1, List.of(new StageEdge(0, EdgeKind.HASH)), true)),
          LIMITS.graph());

  @Test
  void manyTasksGetOne() {
    runFirstStage(1);

    assertThat(log.wantsSnapshot(LIMITS, graph)).isTrue();
  }

  @Test
  void theFilesOfAWideShuffleAreNotStoredAgainUnlessTheyAreLost() {
    runFirstStage(TASKS);
    assertThat(log.wantsSnapshot(LIMITS, graph)).isFalse();
    assertThat(ExecutionGraph.decode(graph.encode(), LIMITS.graph()).listedBytes())
        .isEqualTo(graph.listedBytes());

    store(new GraphTransition.ExecutorGone(EXECUTOR, RUN, List.of(), "killed"));
    assertThat(log.wantsSnapshot(LIMITS, graph)).isTrue();
  }

  @Test
  void aNewOwnerCountsTheFilesThatItInherits() {
    runFirstStage(TASKS);
    var request = new JobRequest("SELECT 1", new TreeMap<>(), "/", "s", "p", "duckdb", 0, "");
    var resumed = new JobLog();

    resumed.resume(new StoredJob(JOB, 1, request, null, null, 0, 0, entries, false));

    assertThat(resumed.size()).isCloseTo(log.size(), withinPercentage(15));
    assertThat(resumed.wantsSnapshot(LIMITS, graph)).isFalse();
    var _ = resumed.snapshot(JOB, 2, Bytes.of(new byte[7]), LIMITS);
    assertThat(resumed.size()).isEqualTo(7);
  }

  private void runFirstStage(int filesOfTask) {
    for (int task = 0; task < TASKS; task++) {
      var id = new TaskAttemptId(JOB, 0, 0, task, 1, new Incarnation("s"), 0);
      List<OutputFile> files =
          IntStream.range(0, filesOfTask)
              .mapToObj(to -> new OutputFile(to, "x".repeat(100) + to, 1, 1, 1))
              .toList();
      store(new GraphTransition.TaskLaunched(id, EXECUTOR, RUN));
      store(new GraphTransition.TaskSucceeded(id, new TaskOutput(files, Bytes.EMPTY, 1, 1)));
    }
  }

  private void store(GraphTransition transition) {
    graph.apply(transition);
    entries.add(List.of(transition));
    var _ = log.nextSequence();
    log.grew(Committer.sizeOf(transition));
  }
}
