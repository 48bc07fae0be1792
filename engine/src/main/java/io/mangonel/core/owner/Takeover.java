package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Restores stored jobs and finds out which of their tasks run (rules T5, T6). When the claims are
 * durable, each executor is asked for one inventory of all these jobs, including executors that
 * register meanwhile. The jobs launch nothing until every executor has answered or is lost, or the
 * time is up. Methods return the jobs that changed.
 *
 * <p>Slots are requested while the inventories are awaited, which saves a round trip. Questions are
 * batched while claims are in flight: one question for all jobs would wait for the last claim, and
 * one per claim would mean tens of thousands of calls.
 */
final class Takeover {
  /**
   * Jobs whose claims become durable within this time share one inventory request, as do jobs that
   * arrive during an earlier request. With many jobs and executors, the requests take most of a
   * takeover's time.
   */
  private static final long GATHER_MS = 100;

  /**
   * Waiting for more jobs saves inventory requests. This many requests are worth a wait of one
   * millisecond.
   */
  private static final int QUESTIONS_PER_MS = 5;

  /** Slots that others could use stand idle no longer than this for an executor that is silent. */
  private static final long KEEP_SLOTS_MS = 300;

  private final TaskManager tasks;
  private final ExecutorManager executors;
  private final OwnerLimits limits;
  private final Map<JobId, Job> adopting = new TreeMap<>();

  /** The jobs whose claims are durable and for which no inventory has been requested yet. */
  private final SortedMap<JobId, Job> gathered = new TreeMap<>();

  private final List<Round> rounds = new ArrayList<>();

  /** The statuses that arrived before the adoption of their jobs was complete. */
  private final List<TaskStatus> early = new ArrayList<>();

  /** Reservations for tasks that can be launched once executors have answered. */
  private final List<ExecutorReservation> slots = new ArrayList<>();

  private long gatheredSinceMs;

  /** Jobs that executors are asked about together. */
  private static final class Round {
    final SortedMap<JobId, Job> jobs;
    final List<JobId> ids;
    final AdoptQuestion question;

    /** The executors that have not answered. */
    final Set<ExecutorId> unheard = new TreeSet<>();

    /** The incarnations that were asked. */
    final Map<ExecutorId, Incarnation> asked = new TreeMap<>();

    /** The attempts that the restored graphs show as running on each executor. */
    final Map<ExecutorId, List<TaskAttemptId>> believed = new TreeMap<>();

    final long beganAtMs;
    long untilMs;
    long sentAtMs;

    Round(SortedMap<JobId, Job> gathered, long untilMs, long sentAtMs) {
      this.jobs = new TreeMap<>(gathered);
      this.ids = List.copyOf(jobs.keySet());
      this.question = AdoptQuestion.about(jobs.values());
      this.untilMs = untilMs;
      this.beganAtMs = sentAtMs;
      this.sentAtMs = sentAtMs;
      for (Job job : jobs.values()) {
        if (job.graph != null) {
          for (var task : job.graph.running()) {
            believed.computeIfAbsent(task.executor(), _ -> new ArrayList<>()).add(task.id());
          }
        }
      }
    }

    /** Whether an inventory of these jobs covers all jobs that are still in this round. */
    boolean isAnsweredBy(List<JobId> inventory) {
      if (jobs.isEmpty() || inventory.equals(ids)) {
        return true;
      }
      // With thousands of jobs and executors this must be quick. Most other inventories belong to
      // other rounds, or to this round together with others.
      int from = inventory.indexOf(jobs.firstKey());
      if (from < 0 || inventory.size() < jobs.size()) {
        return false;
      }
      int to = from + ids.size();
      return (to <= inventory.size() && inventory.subList(from, to).equals(ids))
          || new TreeSet<>(inventory).containsAll(jobs.keySet());
    }
  }

  Takeover(TaskManager tasks, ExecutorManager executors, OwnerLimits limits) {
    this.tasks = tasks;
    this.executors = executors;
    this.limits = limits;
  }

  /**
   * Rebuilds the graph from snapshot and log.
   *
   * @throws UnreadableRecordException if they are damaged, which leaves the job without a graph
   */
  void restore(Job job, StoredJob stored) {
    var plan = stored.plan();
    if (plan == null) {
      throw new IllegalArgumentException(job.id + " has no plan to restore");
    }
    ExecutionGraph graph = graph(stored, plan, limits);
    job.planEpoch = plan.epoch();
    if (!plan.engine().isEmpty()) {
      tasks.plannedFor(job, plan.engine());
    }
    job.planChunks = plan.firstChunk() + plan.chunks();
    job.graph = graph;
    job.failedWhenClaimed = job.needsNewPlan();
    job.log().resume(stored);
    job.plannedAtMs = plan.plannedAtMs();
    noteHolders(job, graph.executors());
    job.awaitsInventories = true;
    adopting.put(job.id, job);
  }

  /** Takes every executor for a holder of a job's data, because no graph names them. */
  void mayBeAnywhere(Job job) {
    noteHolders(job, executors.ids());
  }

  private void noteHolders(Job job, Iterable<ExecutorId> ids) {
    for (ExecutorId id : ids) {
      executors.info(id).ifPresent(info -> job.holders.put(id, info.incarnation()));
    }
  }

  /**
   * The graph of a stored job: its snapshot and the log after it.
   *
   * @throws UnreadableRecordException if the records are damaged, or do not fit each other
   */
  static ExecutionGraph graph(StoredJob stored, StoredJob.Plan plan, OwnerLimits limits) {
    var snapshot = stored.snapshot();
    try {
      ExecutionGraph graph =
          snapshot == null
              ? new ExecutionGraph(stored.job(), plan.stages(), limits.graph())
              : ExecutionGraph.decode(snapshot, limits.graph());
      if (!graph.job().equals(stored.job())) {
        throw new IllegalArgumentException("its snapshot is of job " + graph.job());
      }
      stored.log().forEach(entry -> entry.forEach(graph::apply));
      graph.takeObsolete(); // Whatever still runs, inventories show.
      return graph;
    } catch (RuntimeException damaged) {
      // The graph checks its invariants, and a replay changes nothing but the new graph.
      throw new UnreadableRecordException(damaged);
    }
  }

  /**
   * Begins the adoption of a job whose epoch is durable and may thus be shown to executors (rule
   * D4).
   */
  void claimed(Job job, long nowMs) {
    if (!adopting.containsKey(job.id) || roundOf(job.id).isPresent()) {
      return;
    }
    if (gathered.isEmpty()) {
      gatheredSinceMs = nowMs;
    }
    gathered.put(job.id, job);
  }

  private Optional<Round> roundOf(JobId job) {
    return rounds.stream().filter(round -> round.jobs.containsKey(job)).findFirst();
  }

  /**
   * Asks about the jobs that were gathered.
   *
   * @param claiming whether the store was not yet read for other claims
   */
  void askAboutGathered(boolean claiming, long nowMs) {
    gathered.values().removeIf(Job::ended);
    boolean moreToCome = claiming || awaitsClaims();
    long gatherMs = GATHER_MS + executors.ids().size() / QUESTIONS_PER_MS;
    boolean gathering = nowMs - gatheredSinceMs < gatherMs || !rounds.isEmpty();
    if (gathered.isEmpty() || (moreToCome && gathering)) {
      return;
    }
    var round = new Round(gathered, nowMs + OwnerLimits.ADOPT_MS, nowMs);
    gathered.clear();
    rounds.add(round);
    executors.ids().forEach(id -> ask(round, id));
    // An executor that runs a task of the job but has not registered here gets the same time to
    // answer.
    round.unheard.addAll(round.believed.keySet());
  }

  /** Whether claims of jobs that were restored are not durable yet. */
  private boolean awaitsClaims() {
    int asked = rounds.stream().mapToInt(round -> round.jobs.size()).sum();
    return adopting.size() > gathered.size() + asked;
  }

  private void ask(Round round, ExecutorId id) {
    round.unheard.add(id);
    executors.info(id).ifPresent(info -> round.asked.put(id, info.incarnation()));
    executors.adopt(id, round.question);
  }

  /** An executor that registers meanwhile is asked too, unless this incarnation was. */
  void registered(ExecutorId id, Incarnation incarnation, long nowMs) {
    for (Round round : rounds) {
      if (nowMs < round.untilMs && !incarnation.equals(round.asked.get(id))) {
        forgetFound(round, id);
        ask(round, id);
      }
    }
  }

  List<Job> lost(ExecutorId id, long nowMs) {
    var changed = new ArrayList<Job>();
    for (Round round : List.copyOf(rounds)) {
      round.asked.remove(id);
      forgetFound(round, id);
      if (round.unheard.remove(id) && finishIfHeard(round, nowMs)) {
        changed.addAll(round.jobs.values());
      }
    }
    return changed;
  }

  private static void forgetFound(Round round, ExecutorId id) {
    for (Job job : round.jobs.values()) {
      job.found.values().removeIf(status -> status.executor().equals(id));
    }
  }

  List<Job> adopted(JobsAdopted inventory, long nowMs) {
    ExecutorId id = inventory.executor();
    if (!executors.knows(id, inventory.incarnation())) {
      return List.of();
    }
    var changed = new ArrayList<Job>();
    for (Round round : List.copyOf(rounds)) {
      if (!inventory.refused().isEmpty()) {
        round.jobs.values().removeIf(Job::ended); // Its removal may have overtaken the question.
      }
      if (round.unheard.contains(id) && round.isAnsweredBy(inventory.jobs())) {
        round.unheard.remove(id);
        var touched = hear(round, inventory, nowMs);
        changed.addAll(finishIfHeard(round, nowMs) ? round.jobs.values() : touched);
      }
    }
    return Collections.unmodifiableList(changed);
  }

  /** Applies an inventory to the round's jobs, and returns those that have attempts in it. */
  private List<Job> hear(Round round, JobsAdopted inventory, long nowMs) {
    ExecutorId id = inventory.executor();
    var touched = new TreeMap<JobId, Job>();
    for (TaskStatus status : inventory.ended()) {
      Job job = round.jobs.get(status.id().job());
      if (job != null && ofPlan(job, status.id())) {
        job.found.put(status.id(), TaskManager.bounded(status));
        touched.put(job.id, job);
      }
    }
    for (Job job : touched.values()) {
      // All are tried again, because another inventory may just have shown an attempt's inputs.
      for (TaskStatus status : List.copyOf(job.found.values())) {
        tasks.changed(job, graph -> graph.adoptEnded(status), nowMs);
      }
    }
    var running = new TreeSet<>(inventory.running());
    for (TaskAttemptId attempt : running) {
      Job job = round.jobs.get(attempt.job());
      if (job != null && ofPlan(job, attempt)) {
        touched.put(job.id, job);
        tasks.changed(
            job, graph -> graph.adoptRunning(attempt, id, inventory.incarnation()), nowMs);
      }
    }
    touched.values().forEach(job -> job.holders.put(id, inventory.incarnation()));
    trackRunning(round, id, running, touched, nowMs);
    return List.copyOf(touched.values());
  }

  /**
   * Keeps a status until its job has all inventories. If there is no room, the executor repeats it
   * anyway.
   */
  void keepEarly(Job job, TaskStatus status) {
    if (job.graph != null && job.early.size() < job.graph.taskCount()) {
      job.early.put(status.id(), status);
    }
  }

  /**
   * Keeps a slot that {@link TaskManager#awaited} tasks may need. Asking for slots only after the
   * inventories would cost each job another round trip.
   */
  boolean keepSlot(ExecutorReservation slot, long nowMs) {
    return slots.size() < awaited(nowMs) && slots.add(slot);
  }

  /** Tasks for which slots are still to be found. */
  int demand(long nowMs) {
    return Math.max(0, awaited(nowMs) - slots.size());
  }

  /** Tasks that can be launched once executors have answered, if that may be soon. */
  private int awaited(long nowMs) {
    boolean soon = rounds.stream().allMatch(round -> nowMs - round.beganAtMs < KEEP_SLOTS_MS);
    return soon ? tasks.awaited() : 0;
  }

  /** Drains the slots that were kept, as soon as some can be used or none will be. */
  List<ExecutorReservation> takeSlots(long nowMs) {
    if (slots.isEmpty() || (tasks.demand() == 0 && slots.size() <= awaited(nowMs))) {
      return List.of();
    }
    var taken = List.copyOf(slots);
    slots.clear();
    return taken;
  }

  /** Drains the kept statuses of jobs whose adoption is complete. */
  List<TaskStatus> takeEarly() {
    if (early.isEmpty()) {
      return List.of();
    }
    var taken = List.copyOf(early);
    early.clear();
    return taken;
  }

  /**
   * Returns the jobs under adoption for which an executor has seen a higher epoch (rule D11). They
   * are claimed above that epoch, and then all executors are asked again.
   */
  List<Job> outrun(JobsAdopted inventory) {
    var outrun = new ArrayList<Job>();
    if (executors.knows(inventory.executor(), inventory.incarnation())) {
      for (var refused : inventory.refused()) {
        Job job = adopting.get(refused.job());
        if (job != null && !job.ended() && job.epoch <= refused.epoch()) {
          job.epoch = refused.epoch() + 1;
          job.found.clear();
          gathered.remove(job.id);
          leaveRound(job);
          outrun.add(job);
        }
      }
    }
    return outrun;
  }

  private void leaveRound(Job job) {
    rounds.forEach(round -> round.jobs.remove(job.id));
    rounds.removeIf(round -> round.jobs.isEmpty());
  }

  private static boolean ofPlan(Job job, TaskAttemptId id) {
    return id.launchEpoch() >= job.planEpoch;
  }

  /**
   * An attempt that a graph shows as running on this executor either runs there or never started.
   */
  private void trackRunning(
      Round round, ExecutorId id, Set<TaskAttemptId> running, Map<JobId, Job> touched, long nowMs) {
    var believed = new TreeSet<>(running);
    believed.addAll(round.believed.getOrDefault(id, List.of()));
    for (TaskAttemptId attempt : believed) {
      Job job = round.jobs.get(attempt.job());
      if (job == null || !runsAt(job, attempt, id)) {
        continue;
      }
      touched.put(job.id, job);
      if (running.contains(attempt)) {
        executors.adopt(id, new TaskLaunch(attempt, "", job.epoch, List.of()), nowMs);
      } else {
        tasks.changed(job, graph -> notThere(graph, attempt), nowMs);
      }
    }
  }

  private static boolean runsAt(Job job, TaskAttemptId attempt, ExecutorId id) {
    return job.graph != null
        && job.graph.isRunning(attempt)
        && job.graph
            .runningTask(attempt.stage(), attempt.partition())
            .filter(task -> task.executor().equals(id))
            .isPresent();
  }

  private static List<GraphTransition> notThere(ExecutionGraph graph, TaskAttemptId id) {
    return graph.failed(
        id, new Failure.LaunchRejected("no executor reported the task after the takeover"));
  }

  /** Extends the executors' time to answer after a pause of this process (rule T11). */
  void shiftDeadlines(long byMs, long nowMs) {
    for (Round round : rounds) {
      round.untilMs = Math.min(nowMs + OwnerLimits.ADOPT_MS, round.untilMs + byMs);
    }
  }

  List<Job> tick(long nowMs) {
    var changed = new ArrayList<Job>();
    adopting.values().removeIf(Job::ended);
    for (Round round : List.copyOf(rounds)) {
      round.jobs.values().removeIf(Job::ended);
      if (round.jobs.isEmpty()) {
        rounds.remove(round);
      } else if (nowMs >= round.untilMs) {
        round.unheard.clear();
        finish(round, nowMs);
        changed.addAll(round.jobs.values());
      } else if (nowMs - round.sentAtMs >= OwnerLimits.ASK_MS) {
        round.sentAtMs = nowMs;
        round.unheard.forEach(id -> executors.adopt(id, round.question));
      }
    }
    return changed;
  }

  private boolean finishIfHeard(Round round, long nowMs) {
    if (round.unheard.isEmpty()) {
      finish(round, nowMs);
      return true;
    }
    return false;
  }

  private void finish(Round round, long nowMs) {
    rounds.remove(round);
    for (Job job : round.jobs.values()) {
      adopting.remove(job.id);
      job.found.clear();
      early.addAll(job.early.values());
      job.early.clear();
      job.awaitsInventories = false;
      if (job.graph != null && !job.ended()) {
        for (var task : job.graph.running()) {
          if (!executors.tracks(task.executor(), task.id())) {
            tasks.changed(job, graph -> notThere(graph, task.id()), nowMs);
          }
        }
      }
      tasks.refresh(job);
    }
  }

  void encode(RecordWriter out) {
    out.list(adopting.keySet(), (o, id) -> o.text(id.value()));
    out.list(gathered.keySet(), (o, id) -> o.text(id.value())).number(gatheredSinceMs);
    out.list(early, (o, status) -> status.id().write(o));
    out.list(slots, (o, slot) -> o.text(slot.id()).number(slot.expiresAtMs()));
    out.list(
        rounds,
        (o, round) -> {
          o.list(round.jobs.keySet(), (p, id) -> p.text(id.value()));
          round.question.encode(o);
          o.list(round.unheard, (p, id) -> p.text(id.value()));
          o.list(
              round.asked.entrySet(),
              (p, e) -> p.text(e.getKey().value()).text(e.getValue().value()));
          o.number(round.beganAtMs).number(round.untilMs).number(round.sentAtMs);
        });
  }
}
