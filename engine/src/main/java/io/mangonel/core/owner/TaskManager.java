package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.ExecutorShare;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.owner.FairOrder.Place;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds this scheduler's jobs. It assigns their tasks to reservations, applies statuses, and passes
 * every change of a graph to the committer.
 */
final class TaskManager {
  /** Each slot of a call asks so many jobs for their turn. A takeover fills thousands at once. */
  private static final int TOUCHED_JOBS_MAX = 8;

  /** A reservation and the task that got it. */
  record Assignment(ExecutorReservation reservation, TaskLaunch launch) {}

  /**
   * @param left reservations that no task wants
   */
  record Assignments(List<Assignment> assigned, List<ExecutorReservation> left) {}

  /**
   * A reservation that looks for a task.
   *
   * @param fingerprint the engine version of its executor
   * @param able the executors of that version that take tasks now
   */
  private record Slot(
      ExecutorReservation reservation,
      String fingerprint,
      Supplier<Set<ExecutorId>> able,
      Supplier<ExecutorShare> share) {}

  private final Incarnation self;
  private final String engine;
  private final Committer committer;
  private final Admission admission;
  private final Map<JobId, Job> jobs = new TreeMap<>();
  private final FairOrder fairOrder = new FairOrder(); // Jobs with a task to launch.
  private final FairOrder smallOrder = new FairOrder(); // These jobs may use a lane.
  private final Map<JobId, Long> choosy =
      new TreeMap<>(); // These have tasks that avoid an executor.
  private final TreeSet<JobId> open = new TreeSet<>(); // Jobs that have not ended.
  private final Map<String, Integer> openOf = new TreeMap<>(); // It counts jobs by fingerprint.
  private final Map<String, Integer> openOfUser = new TreeMap<>();
  private int demand;
  private int awaited;
  private final Map<String, JobId> submits =
      new TreeMap<>(); // The keys are principal and idempotency key.
  private long submitted;
  private long openHeapBytes;
  private final Map<String, Long> openHeapBytesOfUser = new TreeMap<>();

  TaskManager(Incarnation self, String engine, Committer committer, Admission admission) {
    this.self = self;
    this.engine = engine;
    this.committer = committer;
    this.admission = admission;
  }

  /** The engine version for which this scheduler plans. */
  String engine() {
    return engine;
  }

  /** Adds a job with a new id, as the last in order of submission. */
  Job add(JobId id, long epoch, JobRequest request) {
    var job = new Job(id, submitted++, epoch, request);
    jobs.put(id, job);
    open.add(id);
    countHeap(job, job.openHeapBytes());
    openOfUser.merge(request.principal(), 1, Integer::sum);
    openOf.merge(request.fingerprint(), 1, Integer::sum);
    submitKey(request).ifPresent(key -> submits.put(key, id));
    return job;
  }

  /** Notes the engine version for which an open job's plan was made. */
  void plannedFor(Job job, String version) {
    openOf.computeIfPresent(job.engine, (_, n) -> n == 1 ? null : n - 1);
    openOf.merge(version, 1, Integer::sum);
    job.engine = version;
  }

  /** Notes the heap that an open job's plan takes. */
  void planTakes(Job job, long heapBytes) {
    countHeap(job, heapBytes - job.planHeapBytes);
    job.planHeapBytes = heapBytes;
  }

  private void countHeap(Job job, long more) {
    String user = job.request.principal();
    openHeapBytes += more;
    openHeapBytesOfUser.merge(user, more, Long::sum);
    openHeapBytesOfUser.remove(user, 0L);
  }

  private static Optional<String> submitKey(JobRequest request) {
    return request.idempotencyKey().isEmpty()
        ? Optional.empty()
        : Optional.of(request.principal() + '\0' + request.idempotencyKey());
  }

  /** The job that the same principal asked for under the same idempotency key. */
  Optional<Job> submitted(JobRequest request) {
    return submitKey(request).map(submits::get).flatMap(this::find);
  }

  Optional<Job> find(JobId id) {
    return Optional.ofNullable(jobs.get(id));
  }

  Collection<Job> all() {
    return jobs.values();
  }

  /** Jobs that have not ended. */
  List<Job> open() {
    return open.stream().map(jobs::get).toList();
  }

  int openCount() {
    return open.size();
  }

  int openCount(String user) {
    return openOfUser.getOrDefault(user, 0);
  }

  /** Estimates the heap that the statements and plans of the open jobs take. */
  long openHeapBytes() {
    return openHeapBytes;
  }

  long openHeapBytes(String user) {
    return openHeapBytesOfUser.getOrDefault(user, 0L);
  }

  /** The engine versions that the open jobs were planned for. */
  Set<String> openFingerprints() {
    return openOf.keySet();
  }

  /** Forgets a job whose retention has ended. */
  void forget(Job job) {
    jobs.remove(job.id);
    forgetKey(job);
  }

  /** Leaves an ended job to the store, which also decides about a submit under its key. */
  void unload(Job job) {
    forgetKey(job);
    job.unload();
  }

  private void forgetKey(Job job) {
    submitKey(job.request).ifPresent(key -> submits.remove(key, job.id));
  }

  /** Removes a job that never reached the store. */
  void drop(Job job) {
    job.end = new TerminalRecord.Cancelled("not created", 0);
    refresh(job);
    forget(job);
  }

  /** Tasks that could be launched now. */
  int demand() {
    return demand;
  }

  /** Counts the tasks that could be launched if their jobs did not await inventories. */
  int awaited() {
    return awaited;
  }

  /** Returns, for each avoided executor, how many launchable tasks avoid it. */
  Map<ExecutorId, Integer> avoided(ExecutorManager executors, long nowMs) {
    var counts = new TreeMap<ExecutorId, Integer>();
    choosy.replaceAll((_, sinceMs) -> sinceMs == 0 ? nowMs : sinceMs);
    for (JobId id : choosy.keySet()) {
      Job job = find(id).orElseThrow();
      if (job.graph != null && mayWait(job, nowMs)) {
        job.graph
            .avoided(able(executors, job.engine, nowMs))
            .forEach((executor, tasks) -> counts.merge(executor, tasks, Integer::sum));
      }
    }
    return counts;
  }

  /** Whether its tasks may still wait for executors that have not tried them. */
  private boolean mayWait(Job job, long nowMs) {
    long sinceMs = choosy.getOrDefault(job.id, 0L);
    return sinceMs == 0 || nowMs - sinceMs < OwnerLimits.ELSEWHERE_MS;
  }

  private static Set<ExecutorId> able(ExecutorManager executors, String fingerprint, long nowMs) {
    var able = new TreeSet<>(executors.inReach(nowMs));
    able.removeIf(id -> !executors.fingerprint(id).equals(fingerprint));
    return able;
  }

  /** Whether a task waits that a lane may run. */
  boolean wantsLane() {
    return !smallOrder.isEmpty();
  }

  /**
   * Updates the job's demand for slots. Call it after any change to the tasks that it can launch.
   */
  void refresh(Job job) {
    place(job);
    if (job.ended() && open.remove(job.id)) {
      countHeap(job, -job.openHeapBytes());
      openOf.computeIfPresent(job.engine, (_, n) -> n == 1 ? null : n - 1);
      openOfUser.computeIfPresent(job.request.principal(), (_, n) -> n == 1 ? null : n - 1);
      admitted(admission.leave(job));
    }
  }

  /** Lets jobs that have left the line ask for slots. */
  void admitted(List<JobId> started) {
    started.forEach(id -> find(id).ifPresent(this::place));
  }

  private void place(Job job) {
    int pending = mayRun(job) && job.graph != null ? job.graph.pendingTasks() : 0;
    int now = job.adopting() ? 0 : pending;
    demand += now - job.demand;
    job.demand = now;
    awaited += pending - now - job.awaited;
    job.awaited = pending - now;
    int running = job.ended() || job.graph == null ? 0 : job.graph.runningTasks();
    fairOrder.update(job, running, now > 0);
    smallOrder.update(job, job.small ? running : 0, job.small && now > 0);
    if (now > 0 && job.graph != null && job.graph.choosy()) {
      choosy.putIfAbsent(job.id, 0L);
    } else {
      choosy.remove(job.id);
    }
  }

  /** A new owner launches nothing until it knows which tasks run already. */
  private boolean launchable(Job job) {
    return mayRun(job) && !job.adopting();
  }

  /** Returns whether admission lets the job run. */
  private boolean mayRun(Job job) {
    return !job.ended() && !admission.waits(job.id) && epochHolds(job);
  }

  /** Rule D4, and its exception for jobs that only read (rule D12). */
  private boolean epochHolds(Job job) {
    return job.light || committer.durable() >= job.epochChange;
  }

  /**
   * Assigns tasks to reservations. A reservation tries the job that it is tied to and the first
   * jobs touched in this call, if it is their turn, and then all jobs in the {@link FairOrder}. A
   * lane is only for small jobs.
   */
  Assignments fillReservations(
      List<ExecutorReservation> reservations, ExecutorManager executors, long nowMs) {
    var assigned = new ArrayList<Assignment>();
    var left = new ArrayList<ExecutorReservation>();
    var touched = new ArrayList<Job>();
    for (ExecutorReservation reservation : reservations) {
      String fingerprint = executors.fingerprint(reservation.executor());
      Supplier<Set<ExecutorId>> able = () -> able(executors, fingerprint, nowMs);
      var slot =
          new Slot(
              reservation,
              fingerprint,
              able,
              () -> shareOf(reservation.executor(), able.get(), executors));
      var launch = fill(slot, touched, nowMs);
      launch.ifPresentOrElse(
          task -> assigned.add(new Assignment(reservation, task)), () -> left.add(reservation));
    }
    return new Assignments(assigned, left);
  }

  private Optional<TaskLaunch> fill(Slot slot, List<Job> touched, long nowMs) {
    var first = new ArrayList<Job>();
    slot.reservation.job().flatMap(this::find).ifPresent(first::add);
    first.addAll(touched);
    FairOrder order = slot.reservation.lane() ? smallOrder : fairOrder;
    first.removeIf(job -> !order.hasTurn(job));
    for (Job job : first) {
      var launch = launch(job, slot, nowMs);
      if (launch.isPresent()) {
        return touch(job, touched, launch);
      }
    }
    for (Place place : order) {
      var job = find(place.job()).orElseThrow();
      var launch = launch(job, slot, nowMs);
      if (launch.isPresent()) { // The job has moved in the order, so the iteration must end.
        return touch(job, touched, launch);
      }
    }
    return Optional.empty();
  }

  private static Optional<TaskLaunch> touch(
      Job job, List<Job> touched, Optional<TaskLaunch> launch) {
    if (touched.size() < TOUCHED_JOBS_MAX && !touched.contains(job)) {
      touched.add(job);
    }
    return launch;
  }

  private static ExecutorShare shareOf(
      ExecutorId executor, Set<ExecutorId> able, ExecutorManager executors) {
    int rank = List.copyOf(able).indexOf(executor);
    int slots =
        able.stream().mapToInt(id -> executors.info(id).map(ExecutorInfo::slots).orElse(0)).sum();
    return rank < 0 ? ExecutorShare.ALL : new ExecutorShare(rank, able.size(), slots);
  }

  private Optional<TaskLaunch> launch(Job job, Slot slot, long nowMs) {
    ExecutionGraph graph = job.graph;
    ExecutorReservation reservation = slot.reservation;
    if (graph == null || !launchable(job) || !job.runsOn(slot.fingerprint)) {
      return Optional.empty();
    }
    if (reservation.lane() && !job.small) {
      return Optional.empty();
    }
    Supplier<Set<ExecutorId>> able = mayWait(job, nowMs) ? slot.able : Set::of;
    var launched =
        graph.launchNext(
            reservation.executor(),
            reservation.incarnation(),
            job.epoch,
            self,
            able,
            job.cached ? slot.share.get() : ExecutorShare.ALL);
    if (launched.isEmpty()) {
      return Optional.empty();
    }
    record(job, List.of(launched.get()), nowMs);
    job.holders.put(reservation.executor(), reservation.incarnation());
    TaskAttemptId id = launched.get().id();
    return Optional.of(
        new TaskLaunch(id, reservation.id(), job.epoch, graph.inputs(id.stage(), id.partition())));
  }

  /**
   * Applies each status separately. A stale or unknown status changes nothing.
   *
   * @return the jobs that changed
   */
  List<Job> updateTaskStatuses(List<TaskStatus> statuses, long nowMs) {
    var changed = new ArrayList<Job>();
    for (TaskStatus status : statuses) {
      find(status.id().job())
          .filter(job -> changed(job, graph -> graph.update(bounded(status)), nowMs))
          .ifPresent(changed::add);
    }
    return changed;
  }

  /** Makes a failure of a success whose record would fit in no commit (rule D9). */
  static TaskStatus bounded(TaskStatus status) {
    if (status.outcome() instanceof TaskOutcome.Succeeded(var output)) {
      int bytes = Committer.sizeOf(new GraphTransition.TaskSucceeded(status.id(), output));
      if (bytes > OwnerLimits.TRANSITION_BYTES_MAX) {
        return status.tooLarge(bytes);
      }
    }
    return status;
  }

  /** Lets {@code change} act on the job's graph, if it has one and has not ended. */
  boolean changed(Job job, Function<ExecutionGraph, List<GraphTransition>> change, long nowMs) {
    if (job.ended() || job.graph == null) {
      return false;
    }
    var transitions = change.apply(job.graph);
    record(job, transitions, nowMs);
    return !transitions.isEmpty();
  }

  private void record(Job job, List<? extends GraphTransition> transitions, long nowMs) {
    transitions.forEach(transition -> committer.add(job, transition, nowMs));
    if (!transitions.isEmpty()) {
      refresh(job);
    }
  }

  void encode(RecordWriter out) {
    out.number(submitted);
    fairOrder.encode(out);
    smallOrder.encode(out);
    out.list(choosy.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    out.list(jobs.values(), (o, job) -> job.encode(o));
  }
}
