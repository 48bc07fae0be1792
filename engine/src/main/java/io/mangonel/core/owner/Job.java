package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.StageKind;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A job of this scheduler, from its submission to the end of its retention. */
final class Job {
  final JobId id;
  final long order;

  /** It is without its statement, variables and key once the job is unloaded. */
  JobRequest request;

  /** The executors that may hold data of this job, with the incarnation that was last used. */
  final Map<ExecutorId, Incarnation> holders = new TreeMap<>();

  /**
   * The ended attempts that inventories have reported. Each counts once its inputs are known to
   * count.
   */
  final Map<TaskAttemptId, TaskStatus> found = new TreeMap<>();

  /** Statuses that came while inventories were awaited; they are taken after those. */
  final Map<TaskAttemptId, TaskStatus> early = new TreeMap<>();

  /** Executors that a reader could not reach. */
  final Map<ExecutorId, UnreachableHolders.Unreached> unreached = new TreeMap<>();

  /** Partitions of the answer that clients wait for, before the job has ended. */
  final SortedSet<Integer> wantedRows = new TreeSet<>();

  long epoch;

  /** The epoch in which its plan was made: older attempts are of another plan. */
  long planEpoch;

  /** The engine version that its executors must have. {@link TaskManager} changes it. */
  String engine;

  /** The number of stored pieces of all its plans. */
  int planChunks;

  /** Whether it waits for a plan that replaces its graph (rules D13, D18, D20). */
  boolean replanning;

  /** Whether an earlier owner may have ended while it made that plan (rule T14). */
  boolean failedWhenClaimed;

  /**
   * The change for whose commit launches and adoptions wait. At first it is the change that made
   * the epoch (rule D4), or 0 if a claim did; later it is the change that divided the job (rule
   * D17) or began publishing (rule T16).
   */
  long epochChange;

  /** Whether the job is launched before it is stored (rule D12). Only its first owner does that. */
  boolean light;

  /** Accepted and answered ahead of the store, too. */
  boolean answersAhead;

  /** Whether the job is small enough to use a lane. */
  boolean small;

  /** Whether executors keep copies of its inputs. This is a hint, which a takeover loses. */
  boolean cached;

  /** Whether its client was told its end before that was durable. */
  boolean answered;

  /** The time at which the plan was made, or 0 without a plan. */
  long plannedAtMs;

  /** The time from which no executor has had the job's DuckDB version, or 0 while one has it. */
  long noExecutorSinceMs;

  /** The dead scheduler from which this one claimed the job, if it is known. */
  @Nullable Incarnation ownerBefore;

  /** Whether a new owner is still waiting to hear which tasks run (rule T5). */
  boolean awaitsInventories;

  /**
   * The number of tasks that can be launched. It also places the job among the jobs that want
   * slots.
   */
  int demand;

  /** The number of tasks that could be launched if no inventory were awaited. */
  int awaited;

  @Nullable ExecutionGraph graph;
  @Nullable TerminalRecord end;

  /** The change that holds {@link #end}. */
  long endChange;

  /** An estimate of the heap that the shell needs for its plan, or 0 if that is unknown. */
  long planHeapBytes;

  /**
   * The attempts that made its answer. They stand in for its graph and end once it is unloaded, and
   * are null until then.
   */
  private @Nullable List<TaskAttemptId> answeredBy;

  private final JobLog log = new JobLog();

  Job(JobId id, long order, long epoch, JobRequest request) {
    this.id = id;
    this.order = order;
    this.epoch = epoch;
    this.request = request;
    this.engine = request.fingerprint();
  }

  boolean ended() {
    return end != null || isUnloaded();
  }

  /** Drops what may be large of a job whose end is durable. The store has all of it (rule T15). */
  void unload() {
    answeredBy =
        end instanceof TerminalRecord.Finished(var parts, _)
            ? parts.stream().map(TerminalRecord.ResultPart::attempt).toList()
            : List.of();
    request = request.listedAs("");
    graph = null;
    end = null;
    found.clear();
    early.clear();
  }

  boolean isUnloaded() {
    return answeredBy != null;
  }

  /** Estimates the heap that it takes while it is open. */
  long openHeapBytes() {
    return request.characters() + planHeapBytes;
  }

  /** Whether it can no longer be stopped (rule T16). */
  boolean publishing() {
    return !ended() && graph != null && graph.publishing();
  }

  /** Whether an executor of this engine may run its tasks. Publishing only renames files. */
  boolean runsOn(String executorEngine) {
    return engine.equals(executorEngine) || publishing();
  }

  /** Whether it is known to change nothing but its own result. */
  boolean readsOnly() {
    ExecutionGraph planned = graph;
    return planned != null
        && IntStream.range(0, planned.stageCount())
            .allMatch(stage -> planned.spec(stage).kind() == StageKind.ROWS);
  }

  /** Whether the graph has finished or failed, so that only the end remains to be recorded. */
  boolean isOver() {
    return graph != null && (graph.finished() || graph.failure().isPresent()) && !needsNewPlan();
  }

  /** Returns whether its graph has failed and another plan may still give the answer. */
  boolean needsNewPlan() {
    return graph != null
        && graph.replaceable()
        && graph.plan() + 1 < OwnerLimits.PLANS_MAX
        && planChunks != StoredJob.Plan.CHUNKS_UNKNOWN;
  }

  /** Whether any task of the job runs or has run. */
  boolean hasBegun() {
    return graph != null && graph.runningTasks() + graph.successfulTasks() > 0;
  }

  boolean adopting() {
    return awaitsInventories && !ended();
  }

  /**
   * Whether the attempt need not be cancelled, because the graph shows it as running or as the
   * winner.
   */
  boolean wants(TaskAttemptId attempt) {
    if (answeredBy != null) {
      return answeredBy.contains(attempt);
    }
    return graph != null && (graph.isWinner(attempt) || (!ended() && graph.isRunning(attempt)));
  }

  JobLog log() {
    return log;
  }

  JobView view(JobView.Line line) {
    var stages = graph == null ? List.<JobView.StageView>of() : JobView.stagesOf(graph);
    return new JobView(line, stages);
  }

  /**
   * @param stopping its tasks that were told to stop and still run
   * @param executorWaitMs how long it may be without an executor
   */
  JobView.Line line(long durable, Admission.Wait wait, int stopping, long executorWaitMs) {
    // Its client was told this end (rules D5, D12).
    TerminalRecord shown = answered || durable >= endChange ? end : null;
    boolean stops = stopping > 0 && shown != null && !(shown instanceof TerminalRecord.Finished);
    var phase =
        switch (shown) {
          case null -> open(wait != Admission.Wait.NOTHING);
          case TerminalRecord.Finished _ -> JobView.Phase.FINISHED;
          case TerminalRecord.Failed _ -> JobView.Phase.FAILED;
          case TerminalRecord.Cancelled _ ->
              stops ? JobView.Phase.RUNNING : JobView.Phase.CANCELLED;
        };
    int tasks = graph == null ? 0 : graph.taskCount();
    int won = graph == null ? 0 : graph.successfulTasks();
    String notice = null;
    if (shown != null && stops) {
      notice = JobView.stopping(shown, stopping);
    } else if (!ended() && noExecutorSinceMs > 0) {
      notice = JobView.withoutExecutor(publishing() ? 0 : executorWaitMs);
    } else if (wait == Admission.Wait.SHUFFLE_ROOM) {
      notice = JobView.WITHOUT_SHUFFLE_ROOM;
    }
    return new JobView.Line(
        id, phase, epoch, request, plannedAtMs, tasks, won, shown, stops ? stopping : 0, notice);
  }

  private JobView.Phase open(boolean waits) {
    if (graph == null) {
      return JobView.Phase.PLANNING;
    }
    if (graph.publishing()) {
      return JobView.Phase.PUBLISHING;
    }
    return waits ? JobView.Phase.QUEUED : JobView.Phase.RUNNING;
  }

  void encode(RecordWriter out) {
    out.flag(light)
        .flag(answersAhead)
        .flag(small)
        .flag(answered)
        .flag(replanning)
        .flag(failedWhenClaimed)
        .flag(isUnloaded())
        .number(planHeapBytes)
        .number(planChunks);
    out.text(ownerBefore == null ? "" : ownerBefore.value());
    out.text(engine)
        .text(id.value())
        .number(order)
        .number(epoch)
        .number(planEpoch)
        .number(epochChange)
        .flag(awaitsInventories);
    out.number(endChange).number(plannedAtMs).number(noExecutorSinceMs);
    log.encode(out);
    out.bytes(RecordCodec.encodeRequest(request));
    out.list(holders.entrySet(), (o, e) -> o.text(e.getKey().value()).text(e.getValue().value()));
    out.list(found.keySet(), (o, id) -> id.write(o));
    out.list(early.keySet(), (o, id) -> id.write(o));
    out.list(wantedRows, (o, partition) -> o.number(partition));
    out.list(
        unreached.entrySet(),
        (o, e) ->
            o.text(e.getKey().value())
                .text(e.getValue().incarnation().value())
                .text(e.getValue().reader().value())
                .number(e.getValue().sinceMs()));
    out.flag(graph != null);
    if (graph != null) {
      out.bytes(graph.encode());
    }
    out.flag(end != null);
    if (end != null) {
      out.bytes(RecordCodec.encodeTerminalRecord(end));
    }
  }
}
