package io.mangonel.core.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.StageEdge;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.LogEntry;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Rule T14: whichever bit of a job's records is wrong, a scheduler can load the job. It leaves the
 * job alone, fails it, or goes on with it.
 */
final class DamagedJobsTest {
  private static final JobId JOB = new JobId("j1");
  private static final JobRequest REQUEST =
      new JobRequest("SELECT 1", new TreeMap<>(), "/", "session", "alice", "duckdb", 0, "");
  private static final List<StageSpec> STAGES =
      List.of(
          new StageSpec(0, 2, List.of(), true),
          new StageSpec(1, 1, List.of(new StageEdge(0, EdgeKind.HASH)), true));
  private static final StoredJob.Plan PLAN = new StoredJob.Plan(1, STAGES, 1, 0);
  private static final TaskAttemptId ATTEMPT =
      new TaskAttemptId(JOB, 0, 0, 1, 1, new Incarnation("s0"), 0);
  private static final List<GraphTransition> LOG =
      List.of(
          new GraphTransition.TaskLaunched(ATTEMPT, new ExecutorId("e"), new Incarnation("e#1")),
          new GraphTransition.TaskSucceeded(
              ATTEMPT,
              new TaskOutput(List.of(new OutputFile(0, "f", 10, 100, 7)), Bytes.EMPTY, 10, 100)));

  @Test
  void inItsStages() {
    flipEachBit(
        RecordCodec.encodePlan(PLAN), bytes -> job(RecordCodec.decodePlan(bytes), null, LOG));
  }

  @Test
  void inItsLog() {
    flipEachBit(
        RecordCodec.encodeLogEntry(new LogEntry("s0", 1, LOG, List.of(1L, 2L))),
        bytes -> job(PLAN, null, RecordCodec.decodeLogEntry(bytes).transitions()));
  }

  @Test
  void inItsSnapshot() {
    var graph = new ExecutionGraph(JOB, STAGES, OwnerLimits.DEFAULTS.graph());
    LOG.forEach(graph::apply);
    flipEachBit(graph.encode(), bytes -> job(PLAN, bytes, List.of()));
  }

  private static StoredJob job(
      StoredJob.Plan plan, @Nullable Bytes snapshot, List<GraphTransition> log) {
    return new StoredJob(JOB, 1, REQUEST, plan, snapshot, 0, 0, List.of(log), false);
  }

  private static void flipEachBit(Bytes record, Function<Bytes, StoredJob> read) {
    assertThat(endsWhenLoaded(read.apply(record))).isFalse();
    int ended = 0;
    for (int bit = 0; bit < record.length() * Byte.SIZE; bit++) {
      byte[] damaged = record.toByteArray();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      StoredJob job;
      try {
        job = read.apply(Bytes.of(damaged));
      } catch (UnreadableRecordException leftAlone) {
        continue;
      }
      ended += endsWhenLoaded(job) ? 1 : 0;
    }
    assertThat(ended).isPositive();
  }

  private static boolean endsWhenLoaded(StoredJob job) {
    var _ = JobView.stagesOf(job);
    var core = new SchedulerCore(new Incarnation("s"), 7, "duckdb", OwnerLimits.DEFAULTS);
    core.step(new Event.JobLoaded(job, false), 1_000);
    return Objects.requireNonNull(core.ready().commit()).changes().stream()
        .anyMatch(Change.JobEnded.class::isInstance);
  }
}
