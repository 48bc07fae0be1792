package io.mangonel.core.owner;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.JobPlan;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Leads the jobs that {@link JobIntake} took in from their plan to their end, and forgets them
 * after their retention.
 */
final class JobLifecycle {
  private static final String TOO_MANY_FILES =
      "the statement has written more files than can be published: partition by fewer values";

  private final OwnerLimits limits;
  private final Committer committer;
  private final TaskManager tasks;
  private final Admission admission;
  private final ExecutorManager executors;
  private final Takeover takeover;
  private final List<Effect> effects;
  private final Retention retention;
  private final JobDeadlines deadlines;
  private final LongTasks longTasks;

  /** The last epoch of each job that an earlier scheduler has ended. */
  private final Map<JobId, Long> endedBefore = new TreeMap<>();

  /** Jobs whose epoch is not durable yet, by the change that makes it. */
  private final TreeSet<EpochMade> awaitingEpoch = new TreeSet<>();

  /**
   * The job is part of the key, because several jobs that begin to publish may wait for the same
   * change.
   */
  private record EpochMade(long change, JobId job) implements Comparable<EpochMade> {
    private static final Comparator<EpochMade> ORDER =
        Comparator.comparingLong(EpochMade::change).thenComparing(EpochMade::job);

    @Override
    public int compareTo(EpochMade other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * @param effects receives the effects that need not wait for a commit
   */
  JobLifecycle(
      OwnerLimits limits,
      Committer committer,
      TaskManager tasks,
      Admission admission,
      ExecutorManager executors,
      Takeover takeover,
      List<Effect> effects) {
    this.limits = limits;
    this.committer = committer;
    this.tasks = tasks;
    this.admission = admission;
    this.executors = executors;
    this.takeover = takeover;
    this.effects = effects;
    this.retention = new Retention(limits);
    this.deadlines = new JobDeadlines(tasks);
    this.longTasks = new LongTasks(tasks, executors, admission, committer);
  }

  /** Adds a job to those that this scheduler owns. */
  Job begin(JobId id, long epoch, JobRequest request) {
    Job job = tasks.add(id, epoch, request);
    deadlines.add(job);
    return job;
  }

  /** Drops a job that never reached the store. */
  void discard(Job job) {
    if (job.light) {
      stopLight(job);
    }
    awaitingEpoch.remove(new EpochMade(job.epochChange, job.id));
    deadlines.remove(job);
    longTasks.remove(job);
    retention.drop(job.id);
    tasks.drop(job);
  }

  /** Stops a light job, which may have been launched before it was stored. */
  private void stopLight(Job job) {
    effects.addAll(executors.dataOf(job, Set.of()));
    if (job.graph != null) {
      job.graph.running().forEach(task -> executors.forget(task.executor(), task.id()));
    }
  }

  /**
   * Claims a job under a higher epoch, after the store was restored from a backup (rule D11). The
   * commit proves that the job is still ours.
   */
  void claimAgain(Job job, long nowMs) {
    job.light = false;
    job.answersAhead = false;
    madeEpoch(job, committer.add(new Change.JobClaimed(job.id, job.epoch), nowMs));
  }

  void madeEpoch(Job job, long change) {
    job.epochChange = change;
    awaitingEpoch.add(new EpochMade(change, job.id));
    tasks.refresh(job);
  }

  /** Lets the jobs whose epochs have become durable be launched and adopted. */
  void epochsDurable(long nowMs) {
    while (!awaitingEpoch.isEmpty() && awaitingEpoch.first().change <= committer.durable()) {
      EpochMade made = awaitingEpoch.pollFirst();
      var job = tasks.find(made.job);
      if (job.isPresent()
          && job.get().epochChange == made.change) { // The epoch may have risen again.
        tasks.refresh(job.get());
        takeover.claimed(job.get(), nowMs);
      }
    }
  }

  /** The job, if it still waits for its plan. */
  Optional<Job> planning(JobId id) {
    return open(id).filter(job -> job.graph == null || job.replanning);
  }

  /** The job, if it has not ended. */
  Optional<Job> open(JobId id) {
    return tasks.find(id).filter(job -> !job.ended());
  }

  /** Stores a job's plan and queues the job for admission. */
  void submit(Job job, JobPlan plan, long nowMs) {
    submit(job, plan, nowMs, nowMs);
  }

  private void submit(Job job, JobPlan plan, long plannedAtMs, long nowMs) {
    String engine = tasks.engine();
    int firstChunk = job.planChunks;
    for (Bytes chunk : plan.body().chunks(limits.planChunkBytes())) {
      committer.add(job, new Change.PlanChunkWritten(job.id, job.planChunks++, chunk), nowMs);
    }
    ExecutionGraph old = job.graph;
    ExecutionGraph graph =
        old == null
            ? new ExecutionGraph(job.id, plan.stages(), limits.graph())
            : old.next(plan.stages());
    var stored =
        new StoredJob.Plan(
            job.epoch,
            plan.stages(),
            job.planChunks - firstChunk,
            plannedAtMs,
            graph.plan(),
            firstChunk,
            engine.equals(job.request.fingerprint()) ? "" : engine);
    if (old == null) {
      committer.add(job, new Change.PlanWritten(job.id, stored), nowMs);
    } else {
      cancel(job, old.running());
      replacePlan(job, stored, graph, nowMs);
    }
    job.planEpoch = job.epoch;
    tasks.plannedFor(job, engine);
    tasks.planTakes(job, plan.heapBytes());
    job.plannedAtMs = plannedAtMs;
    job.graph = graph;
    job.small = plan.small();
    job.cached = plan.cached();
    if (old == null) {
      tasks.admitted(admission.raiseLimit(job.request));
    }
    tasks.admitted(admission.enter(job, plan.stages(), false));
    tasks.refresh(job);
    if (job.light) {
      longTasks.add(job, nowMs);
    }
  }

  /**
   * Replaces the one task of a job by stages (rule D17). These wait until their plan is durable, so
   * the shell reads it from the store, and never launches with one that was not taken.
   */
  void divide(Job job, JobPlan plan, long nowMs) {
    if (longTasks.mayDivide(job, plan.stages())) {
      submit(job, plan, job.plannedAtMs, nowMs);
      madeEpoch(job, committer.gathered());
    }
  }

  /** Asks for a new plan once the old one's failure is durable (rules D13, D18, D20). */
  private void planAgain(Job job, ExecutionGraph old, long nowMs) {
    if (!job.replanning) {
      job.replanning = true;
      boolean suspect =
          job.failedWhenClaimed && job.epoch - job.planEpoch >= OwnerLimits.UNSUSPECTED_CLAIMS_MAX;
      committer.answerAfterCommit(
          new Effect.PlanJob(
              job.id, job.request, suspect, old.plan() + 1, old.exhaustion(), old.inputChanged()),
          nowMs);
    }
  }

  private void replacePlan(Job job, StoredJob.Plan plan, ExecutionGraph graph, long nowMs) {
    job.replanning = false;
    job.light = false;
    job.answersAhead = false;
    job.found.clear();
    job.unreached.clear();
    for (Change change : job.log().snapshot(job.id, job.epoch, graph.encode(), limits)) {
      committer.add(
          change instanceof Change.SnapshotWritten snapshot
              ? new Change.PlanReplaced(plan, snapshot)
              : change,
          nowMs);
    }
  }

  /** Ends a job that gets no plan. If it had one, the error begins with the failure of that. */
  void planningFailed(Job job, String message, boolean retryable, long nowMs) {
    var record =
        Optional.ofNullable(job.graph)
            .flatMap(old -> errorWithoutNewPlan(old, message))
            .map(error -> new TerminalRecord.Failed(error, true, nowMs))
            .orElseGet(() -> new TerminalRecord.Failed(message, retryable, nowMs));
    end(job, record, nowMs);
  }

  /** A task's lack of a resource is reported alone, because most such jobs have no other plan. */
  private static Optional<String> errorWithoutNewPlan(ExecutionGraph old, String reason) {
    String more =
        old.exhaustion().isPresent()
            ? ""
            : ", and the statement cannot be planned again: " + reason;
    return old.failure().map(failed -> failed.message() + more);
  }

  /**
   * Cancels a job's obsolete attempts after a change of its graph, and ends the job if it is over.
   */
  void settle(Job job, long nowMs) {
    ExecutionGraph graph = job.graph;
    if (graph == null || job.ended()) {
      return;
    }
    cancel(job, graph.takeObsolete());
    if (graph.bytesToPublish() > limits.publishedBytesMax()) {
      // Publishing cannot be cancelled, and its launch would never arrive (rule T16).
      end(job, new TerminalRecord.Failed(TOO_MANY_FILES, false, nowMs), nowMs);
      return;
    }
    if (tasks.changed(job, ExecutionGraph::beginPublishing, nowMs)) {
      madeEpoch(
          job, committer.gathered()); // Every later owner must know which files are being renamed.
    }
    var failure = graph.failure();
    if (job.needsNewPlan()) {
      planAgain(job, graph, nowMs);
    } else if (failure.isPresent()) {
      var failed = failure.get();
      end(job, new TerminalRecord.Failed(failed.message(), failed.retryable(), nowMs), nowMs);
    } else if (graph.finished()) {
      var parts = graph.result().stream().map(JobLifecycle::part).toList();
      end(job, bounded(new TerminalRecord.Finished(parts, nowMs)), nowMs);
    } else {
      sendRows(job, graph, nowMs);
      if (job.log().wantsSnapshot(limits, graph)) {
        job.log()
            .snapshot(job.id, job.epoch, graph.encode(), limits)
            .forEach(change -> committer.add(job, change, nowMs));
      }
    }
  }

  private static TerminalRecord.ResultPart part(ExecutionGraph.Winner won) {
    return new TerminalRecord.ResultPart(won.id(), won.executor(), won.output());
  }

  /** Has a part of the answer made again, because the exchange has lost it. */
  void loseRows(Job job, TaskAttemptId attempt, String reason, long nowMs) {
    if (tasks.changed(job, graph -> graph.partLost(attempt, reason), nowMs)) {
      settle(job, nowMs);
    }
  }

  /** A client waits for the rows of a partition of the answer. */
  void wantRows(Job job, int partition, long nowMs) {
    job.wantedRows.add(partition);
    settle(job, nowMs);
  }

  /**
   * Rows go out while the job runs, once it is durable which attempt made them, and that they are
   * with a client: no other attempt takes their place (rules D5, T7).
   */
  private void sendRows(Job job, ExecutionGraph graph, long nowMs) {
    for (int partition : List.copyOf(job.wantedRows)) {
      graph
          .winner(graph.rootId(), partition)
          .ifPresent(won -> {
            job.wantedRows.remove(partition);
            tasks.changed(job, changed -> changed.markRowsSent(partition), nowMs);
            committer.answerAfterCommit(new Effect.RowsReady(job.id, part(won)), nowMs);
          });
    }
  }

  /**
   * Fails a job whose end record fits in no commit, because it would block all later changes (rule
   * D9).
   */
  private TerminalRecord bounded(TerminalRecord.Finished finished) {
    int bytes = RecordCodec.encodeTerminalRecord(finished).length();
    if (bytes <= OwnerLimits.COMMIT_BYTES_MAX) {
      return finished;
    }
    String message =
        ("the list of the result's %d parts takes %d bytes, and the limit is %d;"
                + " write the result to files with COPY")
            .formatted(finished.result().size(), bytes, OwnerLimits.COMMIT_BYTES_MAX);
    return new TerminalRecord.Failed(message, false, finished.endedAtMs());
  }

  void end(Job job, TerminalRecord end, long nowMs) {
    // A record that fits in no commit would end this scheduler, and each next owner (rule D9).
    TerminalRecord record =
        end instanceof TerminalRecord.Failed(String message, boolean retryable, long atMs)
            ? new TerminalRecord.Failed(
                Failure.shortened(message, Failure.STORED_CHARACTERS_MAX), retryable, atMs)
            : end;
    int all = job.graph == null ? 0 : job.graph.taskCount();
    int done = job.graph == null ? 0 : job.graph.successfulTasks();
    job.end = record;
    deadlines.remove(job);
    longTasks.remove(job);
    job.endChange =
        committer.add(
            job, new Change.JobEnded(job.id, job.epoch, record, job.plannedAtMs, all, done), nowMs);
    tasks.refresh(job);
    boolean files =
        record instanceof TerminalRecord.Finished(var parts, _)
            && parts.stream().anyMatch(part -> !part.output().files().isEmpty());
    long bytes = job.request.characters() + job.log().size() + record.characters();
    retention.keep(job.id, job.endChange, bytes, files, nowMs);
    if (job.graph != null) {
      cancel(job, job.graph.running());
    }
    switch (record) {
      case TerminalRecord.Finished finished -> {
        finished(job, finished, nowMs);
        removeIntermediateData(job, finished);
      }
      case TerminalRecord.Failed failed -> {
        committer.answerAfterCommit(new Effect.JobFailed(job.id, failed), nowMs);
        removeData(job);
      }
      case TerminalRecord.Cancelled cancelled -> {
        committer.answerAfterCommit(new Effect.JobCancelled(job.id, cancelled), nowMs);
        removeData(job);
      }
    }
  }

  /** Rule D5, and its exception for rows that came with the status of a light job (rule D12). */
  private void finished(Job job, TerminalRecord.Finished finished, long nowMs) {
    var told = new Effect.JobFinished(job.id, finished);
    if (job.answersAhead && inline(finished)) {
      job.answered = true;
      effects.add(told);
    } else {
      committer.answerAfterCommit(told, nowMs);
    }
  }

  private static boolean inline(TerminalRecord.Finished finished) {
    return finished.result().stream().allMatch(part -> part.output().files().isEmpty());
  }

  /** Stops attempts that are not needed, once the commit that gives them up is done. */
  void cancel(Job job, List<ExecutionGraph.RunningTask> attempts) {
    executors.giveUp(job, attempts).forEach(committer::afterCommit);
  }

  private void removeData(Job job) {
    executors.dataOf(job, Set.of()).forEach(committer::afterCommit);
  }

  /**
   * Removes shuffle files once the job's end is durable, because nothing runs again. An executor
   * that holds a file of the result keeps all its files of the job until the retention ends.
   */
  private void removeIntermediateData(Job job, TerminalRecord.Finished finished) {
    var holders = new TreeSet<ExecutorId>();
    for (var part : finished.result()) {
      if (part.output().onExecutor()) {
        holders.add(part.executor());
      }
    }
    executors.dataOf(job, holders).forEach(committer::afterCommit);
  }

  /**
   * Keeps a job that ended under another scheduler. Its retention restarts, because its readers are
   * unknown.
   */
  void loadEnded(JobId id, long epoch, long nowMs) {
    retention.keep(id, 0, 0, true, nowMs);
    endedBefore.put(id, epoch);
  }

  Retention retention() {
    return retention;
  }

  private void forgetEnded(long nowMs) {
    for (JobId id : retention.due(committer.durable(), admission.space().pressed(), nowMs)) {
      committer.add(new Change.JobForgotten(id), nowMs);
      Long epoch = endedBefore.remove(id);
      if (epoch != null) {
        executors.dataEverywhere(id, epoch).forEach(committer::afterCommit);
      }
      tasks
          .find(id)
          .ifPresent(job -> {
            removeData(job);
            tasks.forget(job);
          });
    }
  }

  /** Fails, divides, unloads and forgets the jobs whose time for that has come. */
  void tick(long nowMs) {
    Set<String> inReach = executors.fingerprints(nowMs);
    if (inReach.contains(tasks.engine())) {
      giveUpPlansOfGoneEngines(nowMs);
    }
    deadlines.tick(inReach, nowMs, (job, failed) -> end(job, failed, nowMs));
    longTasks.tick(nowMs).ifPresent(job -> effects.add(new Effect.DivideJob(job.id, job.request)));
    forgetEnded(nowMs);
    retention
        .toUnload(committer.durable(), nowMs)
        .forEach(id -> tasks.find(id).ifPresent(tasks::unload));
  }

  /**
   * Rule D20. Two engines may hash a value differently, so neither a plan nor its finished tasks
   * carry over. The inventories come first, because they may show that the job is complete.
   */
  private void giveUpPlansOfGoneEngines(long nowMs) {
    for (String other : List.copyOf(tasks.openFingerprints())) {
      if (!executors.anyHas(other)) {
        for (Job job : tasks.open()) {
          if (job.engine.equals(other)
              && !job.adopting()
              && tasks.changed(job, graph -> graph.giveUp(other), nowMs)) {
            job.noExecutorSinceMs = 0; // The wait for the former engine is over.
            settle(job, nowMs);
          }
        }
      }
    }
  }

  void shiftDeadlines(long byMs, long nowMs) {
    deadlines.shift(byMs, nowMs);
  }

  void encode(RecordWriter out) {
    retention.encode(out);
    out.list(endedBefore.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    out.list(awaitingEpoch, (o, made) -> o.number(made.change).text(made.job.value()));
    deadlines.encode(out);
    longTasks.encode(out);
  }
}
