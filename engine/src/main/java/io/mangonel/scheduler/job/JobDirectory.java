package io.mangonel.scheduler.job;

import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.store.StoredState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that this scheduler knows, with their plans and waiting clients. Ended jobs are evicted
 * oldest first, and read from the store on demand. It is thread-safe.
 */
public final class JobDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(JobDirectory.class);

  private record Kept(JobId job, long bytes) {}

  private final Map<JobId, TrackedJob> jobs = new ConcurrentHashMap<>();
  private final Map<JobId, TrackedJob> foreign = new ConcurrentHashMap<>();

  /** The newest always stays, because its client is about to read it. */
  private final LruCache<JobId, Kept> ended =
      new LruCache<>(
          ShellLimits.ENDED_IN_MEMORY_MAX, ShellLimits.ENDED_PLAN_BYTES_MAX, Kept::bytes);

  private final StoredState store;
  private volatile boolean leaving;
  private volatile Consumer<TrackedJob> onEnd = _ -> {};

  public JobDirectory(StoredState store) {
    this.store = store;
  }

  /** Begins to track a new or loaded job. */
  public TrackedJob track(JobId id, JobRequest request, @Nullable PlannedQuery plan) {
    var job = new TrackedJob(id, request, plan);
    jobs.put(id, job);
    leaveIfAsked(job);
    return job;
  }

  /** Sends all waiting clients to other schedulers at once, because this process is stopping. */
  public void leave() {
    leaving = true;
    jobs.values().forEach(TrackedJob::leave);
    foreign.values().forEach(TrackedJob::leave);
  }

  private void leaveIfAsked(TrackedJob job) {
    if (leaving) {
      job.leave();
    }
  }

  /** Takes over another scheduler's job. Clients that wait for it here keep waiting. */
  public synchronized void adopt(JobId id, JobRequest request) {
    TrackedJob waited = foreign.remove(id);
    if (waited != null) {
      waited.forgetPlan(); // The former owner may have replaced it.
    }
    jobs.putIfAbsent(id, waited == null ? new TrackedJob(id, request, null) : waited);
  }

  /** Names a listener for the ends of jobs that were accepted. The event loop calls it. */
  public void onEnd(Consumer<TrackedJob> listener) {
    onEnd = listener;
  }

  /** A job that was never taken. */
  public void forget(JobId id) {
    jobs.remove(id);
  }

  public void end(JobId id, TerminalRecord record) {
    TrackedJob job = jobs.get(id);
    if (job != null) {
      if (job.end().complete(record) && job.rejection().isEmpty()) {
        onEnd.accept(job);
      }
      job.forgetOrigin();
      long bytes =
          job.plan().map(PlannedQuery::heapBytes).orElse(0L)
              + job.request().characters()
              + heapBytes(record);
      for (Kept gone : ended.put(id, new Kept(id, bytes))) {
        if (!gone.job.equals(id)) { // A second end only replaces its entry.
          jobs.remove(gone.job);
        }
      }
    }
  }

  private static long heapBytes(TerminalRecord end) {
    return end instanceof TerminalRecord.Finished(var parts, _)
        ? parts.stream().mapToLong(part -> part.output().inline().length()).sum()
        : end.characters();
  }

  /**
   * Takes over the waiting clients of an incarnation that lost its key. They are answered from the
   * store. A submit that was not accepted may be stored all the same.
   */
  public void inherit(JobDirectory lost) {
    var again =
        new TrackedJob.Acceptance.Left(
            "the scheduler lost its membership in the cluster; try again later");
    for (Map<JobId, TrackedJob> all : List.of(lost.jobs, lost.foreign)) {
      for (TrackedJob job : all.values()) {
        job.acceptance().complete(again);
        if (!job.end().isDone()) {
          foreign.putIfAbsent(job.id(), job);
        }
      }
    }
  }

  /** A job in memory. */
  public Optional<TrackedJob> inMemory(JobId id) {
    return Optional.ofNullable(jobs.get(id));
  }

  /** A job in memory, this scheduler's or another's. */
  public Optional<TrackedJob> tracked(JobId id) {
    return inMemory(id).or(() -> Optional.ofNullable(foreign.get(id)));
  }

  /** Finds a job in memory or in the store, even if it ended long ago. */
  public Optional<TrackedJob> find(JobId id) {
    TrackedJob job = jobs.get(id);
    if (job != null) {
      return Optional.of(job);
    }
    Optional<TrackedJob> over = ended(id);
    return over.isPresent() ? over : foreign(id);
  }

  /** Returns a job's request without beginning to follow another scheduler's job. */
  public Optional<JobRequest> request(JobId id) {
    // A job that ends meanwhile is found by the later look.
    return tracked(id)
        .map(TrackedJob::request)
        .or(() -> store.request(id))
        .or(() -> ended(id).map(TrackedJob::request));
  }

  private Optional<TrackedJob> ended(JobId id) {
    return store
        .ended(id)
        .map(record -> {
          var found = new TrackedJob(id, record.request(), null);
          found.end().complete(record.record());
          return found;
        });
  }

  /** A job that has not ended, and is another scheduler's. */
  private Optional<TrackedJob> foreign(JobId id) {
    if (!store.open(id)) {
      return ended(id); // It ended between the two looks, or never was.
    }
    Optional<TrackedJob> found = store.request(id).map(request -> foreignUnlessOurs(id, request));
    found.ifPresent(this::leaveIfAsked);
    return found;
  }

  /** A takeover may have brought the job here while the store was read. */
  private synchronized TrackedJob foreignUnlessOurs(JobId id, JobRequest request) {
    return inMemory(id)
        .orElseGet(() -> foreign.computeIfAbsent(id, _ -> new TrackedJob(id, request, null)));
  }

  /** Looks what became of jobs of other schedulers that somebody waits for. */
  public void lookAtForeign() {
    List.copyOf(foreign.values()).forEach(this::lookAt);
    while (foreign.size() > ShellLimits.FOREIGN_JOBS_MAX) {
      foreign.keySet().stream().min(Comparator.naturalOrder()).ifPresent(foreign::remove);
    }
  }

  /**
   * A light read that was answered ahead of the store may never have got there (rule D12). A write
   * may have ended well, in a record of a later version.
   */
  private static TerminalRecord over(TrackedJob job, Optional<StoredState.Ended> end) {
    boolean writes = end.isEmpty() && StatementHead.writes(job.request().sql());
    return end.map(StoredState.Ended::record)
        .orElseGet(() ->
            new TerminalRecord.Failed(
                "the state store has no record of job "
                    + job.id()
                    + (writes
                        ? " that this version can read: check the target before you write again"
                        : ": run the statement again"),
                !writes,
                job.request().submittedAtMs()));
  }

  /** Looks what became of a job of another scheduler; whether it has ended, or is gone. */
  public boolean lookAt(TrackedJob job) {
    Optional<StoredState.Ended> end = store.ended(job.id());
    if (end.isPresent() || !store.open(job.id())) {
      foreign.remove(job.id(), job);
      job.end().complete(over(job, end.or(() -> store.ended(job.id()))));
      return true;
    }
    if (job.plan().isEmpty()) {
      var _ = plan(job);
    }
    return false;
  }

  /** Whether it is another scheduler's, and somebody here has asked for it. */
  public boolean isForeign(TrackedJob job) {
    return foreign.containsKey(job.id());
  }

  /**
   * A job's plan; empty while it is not planned, when its details are gone, and when it has a
   * {@link TrackedJob#planFault}. Reads the store when it must.
   */
  public Optional<PlannedQuery> plan(TrackedJob job) {
    return planFrom(job, 0);
  }

  /** Returns the job's plan with this number, or empty if a later one has replaced it. */
  public Optional<PlannedQuery> plan(TrackedJob job, int number) {
    return planFrom(job, number).filter(plan -> plan.number() == number);
  }

  private Optional<PlannedQuery> planFrom(TrackedJob job, int number) {
    if (!job.hasPlanFrom(number)) {
      job.reading().lock(); // One thread reads the plan while the others wait.
      try {
        if (!job.hasPlanFrom(number) && job.planFault().isEmpty()) {
          readPlan(job);
        }
      } finally {
        job.reading().unlock();
      }
    }
    return job.plan();
  }

  /** The plan of a later version must not end this scheduler, and each that inherits the job. */
  private void readPlan(TrackedJob job) {
    try {
      store.planBody(job.id()).map(JobDirectory::decoded).ifPresent(job::plan);
    } catch (IllegalArgumentException | UnreadableRecordException unreadable) {
      LOG.warn("the plan of job {} is damaged, or needs a scheduler of a later version", job.id());
      job.planFault(String.valueOf(unreadable.getMessage()));
    }
  }

  private static PlannedQuery decoded(StoredState.PlanBody body) {
    PlannedQuery plan = PlannedQuery.decode(body.bytes());
    if (plan.stageBytes().size() != body.stages()) {
      throw new UnreadableRecordException(
          "it has %s stages, and its job %s".formatted(plan.stageBytes().size(), body.stages()));
    }
    return plan.withNumber(body.number());
  }
}
