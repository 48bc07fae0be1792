package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.Commit;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.executor.task.Plans;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.Keyspace;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobDirectoryTest {
  private static final JobRequest REQUEST =
      new JobRequest("FROM '*.parquet'", new TreeMap<>(), "/", "", "tester", "v", 1, "", 0);

  @Test
  void aWaitThatIsOverLeavesNothingAtItsJob() {
    var job = new TrackedJob(new JobId("j"), REQUEST, null);

    assertThat(job.awaitEnd(1)).isFalse();
    assertThat(job.awaitPlan(1)).isFalse();
    assertThat(job.awaitRows(0, 1)).isEmpty();
    Thread.currentThread().interrupt();
    assertThat(job.awaitEnd(60_000)).isFalse();
    assertThat(Thread.interrupted()).isTrue();

    // The timer's thread tidies up beside the one that it wakes.
    await().until(() -> job.end().getNumberOfDependents() == 0);
    assertThat(job.rows().of(0).getNumberOfDependents()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 300, 200", "10000, 30, 10", "200000, 3, 1"})
  void endedJobsStayWhileTheirPlansFit(int files, int ended, int kept) {
    List<FilePin> pins =
        IntStream.range(0, files)
            .<FilePin>mapToObj(file -> new FilePin.Fixed("/d/%06d.parquet".formatted(file), 1, 1))
            .toList();
    var stage = Plans.result("FROM '*.parquet'", new StageInput.Files(pins));
    var plan = PlannedQuery.of(new QueryPlan(List.of(stage), List.of(), null, false));
    List<JobId> ids = IntStream.range(0, ended).mapToObj(job -> new JobId("j" + job)).toList();
    try (StateBackend store = MemoryStateBackend.open()) {
      var jobs = new JobDirectory(new StoredState(store));
      for (JobId id : ids) {
        jobs.track(id, REQUEST, plan);
        jobs.end(id, new TerminalRecord.Finished(List.of(), 2));
      }

      assertThat(ids.stream().filter(id -> jobs.inMemory(id).isPresent()))
          .containsExactlyElementsOf(ids.subList(ended - kept, ended));
    }
  }

  @ParameterizedTest
  @CsvSource({"false, 1, its body is missing", "true, 2, 'it has 1 stages, and its job 2'"})
  void aPlanThatDoesNotFitItsJobHasAFault(boolean withBody, int stages, String fault) {
    var id = new JobId("j");
    var stage = Plans.result("SELECT 1");
    var plan = PlannedQuery.of(new QueryPlan(List.of(stage), List.of(), null, false));
    List<StageSpec> specs =
        IntStream.range(0, stages).mapToObj(i -> new StageSpec(i, 1, List.of(), true)).toList();
    try (StateBackend store = MemoryStateBackend.open()) {
      var changes = new ArrayList<Change>(List.of(new Change.JobCreated(id, 1, REQUEST)));
      if (withBody) {
        changes.add(new Change.PlanChunkWritten(id, 0, plan.body()));
      }
      changes.add(new Change.PlanWritten(id, new StoredJob.Plan(1, specs, 1, 50)));
      var fenced = FencedStore.registerAlone(store, new Incarnation("a"), "h:1", 5, 60_000);
      assertThat(fenced.commit(new Commit(0, changes))).isEqualTo(Commit.Outcome.DONE);
      var jobs = new JobDirectory(new StoredState(store));
      TrackedJob job = jobs.track(id, REQUEST, null);

      assertThat(jobs.plan(job)).isEmpty();
      assertThat(job.planFault().orElseThrow()).contains(fault);
    }
  }

  @Test
  void aSubmitThatWasOpenWhenTheKeyWasLostIsNotCalledRefused() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var fenced = new JobDirectory(new StoredState(store));
      TrackedJob job = fenced.track(new JobId("j"), REQUEST, null);
      new JobDirectory(new StoredState(store)).inherit(fenced);

      assertThat(job.acceptance().getNow(null)).isInstanceOf(TrackedJob.Acceptance.Left.class);
    }
  }

  @Test
  void aWriteOfALaterVersionIsAwaitedAndNobodyIsToldToRepeatIt() {
    var id = new JobId("j");
    var copy = new JobRequest("COPY t TO 'x'", new TreeMap<>(), "/", "", "tester", "v", 1, "", 0);
    Bytes later = new RecordWriter().number(99).toBytes();
    try (StateBackend store = MemoryStateBackend.open()) {
      store.put(Keyspace.ACTIVE_JOBS, "header/j", later);
      store.put(Keyspace.ACTIVE_JOBS, "stages/j", later);
      var jobs = new JobDirectory(new StoredState(store));
      TrackedJob job = jobs.track(id, copy, null);
      assertThat(jobs.lookAt(job)).isFalse();
      assertThat(job.planFault().orElseThrow()).contains("format version 99");

      store.delete(Keyspace.ACTIVE_JOBS, "header/j");
      store.put(Keyspace.COMPLETED_JOBS, "j", later);
      assertThat(jobs.lookAt(job)).isTrue();
      assertThat(job.end().join())
          .isInstanceOfSatisfying(
              TerminalRecord.Failed.class,
              failed -> {
                assertThat(failed.retryable()).isFalse();
                assertThat(failed.message()).contains("check the target");
              });
    }
  }

  @Test
  void aJobThatIsTakenOverWhileItIsLookedUpIsNotForeign() {
    var id = new JobId("j");
    var request = new JobRequest("SELECT 1", new TreeMap<>(), "/", "", "tester", "v", 1, "", 0);
    var directory = new AtomicReference<JobDirectory>();
    try (StateBackend store = MemoryStateBackend.open()) {
      store.put(Keyspace.QUEUED_JOBS, "header/j", Bytes.EMPTY);
      store.put(Keyspace.QUEUED_JOBS, "request/j", RecordCodec.encodeRequest(request));
      StateBackend overtaken =
          Reflection.newProxy(
              StateBackend.class,
              (_, method, arguments) -> {
                Objects.requireNonNull(directory.get()).adopt(id, request);
                return method.invoke(store, arguments);
              });
      var jobs = new JobDirectory(new StoredState(overtaken));
      directory.set(jobs);

      assertThat(jobs.isForeign(jobs.find(id).orElseThrow())).isFalse();
    }
  }
}
