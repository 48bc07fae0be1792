package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies the messages of executors, and their silence, to their slots, tasks and jobs. Where a
 * method takes only an executor's id, the caller has checked the incarnation.
 *
 * <p>A scheduler announces itself to the executors that the store lists (rule T11), because all
 * schedulers that they know may be gone. On a shared store it does not acknowledge the status of a
 * job that it does not own; the executor then reports to the others in turn.
 */
final class ExecutorEvents {
  private final Committer committer;
  private final TaskManager tasks;
  private final ExecutorManager executors;
  private final Takeover takeover;
  private final JobLifecycle jobs;
  private final List<Effect> effects;
  private final UnreachableHolders holders;
  private final Lanes lanes = new Lanes();
  private final SpareSlots spares = new SpareSlots();
  private final Membership membership;

  /** The executors known only from the store, and when this scheduler last announced itself. */
  private final Map<ExecutorId, Long> announcedAtMs = new TreeMap<>();

  /**
   * @param effects receives the effects that need not wait for a commit
   */
  ExecutorEvents(
      Committer committer,
      TaskManager tasks,
      ExecutorManager executors,
      Takeover takeover,
      JobLifecycle jobs,
      Membership membership,
      List<Effect> effects) {
    this.committer = committer;
    this.tasks = tasks;
    this.executors = executors;
    this.takeover = takeover;
    this.jobs = jobs;
    this.membership = membership;
    this.effects = effects;
    this.holders = new UnreachableHolders(tasks, executors, OwnerLimits.EXECUTOR_SILENT_MS);
  }

  /** Adds an executor from the store. This scheduler announces itself there until it answers. */
  void loaded(ExecutorInfo info, long nowMs) {
    executors.register(info, nowMs);
    announce(info.id(), info.incarnation(), nowMs);
  }

  private void announce(ExecutorId id, Incarnation incarnation, long nowMs) {
    announcedAtMs.put(id, nowMs);
    effects.add(new Effect.Announce(id, incarnation));
  }

  void register(ExecutorInfo info, List<TaskAttemptId> outputs, long nowMs) {
    announcedAtMs.remove(info.id());
    executors
        .info(info.id())
        .filter(known -> !known.incarnation().equals(info.incarnation()))
        .ifPresent(known -> stoppedIfLeaving(known.id(), outputs, nowMs));
    var before = executors.register(info, nowMs);
    if (before.isPresent() && !before.get().incarnation().equals(info.incarnation())) {
      gone(
          info.id(),
          before.get().incarnation(),
          outputs,
          "executor " + info.id() + " restarted",
          nowMs);
    }
    if (before.isEmpty() || !before.get().equals(info)) {
      committer.add(new Change.ExecutorWritten(info), nowMs);
    }
    committer.afterCommit(new Effect.ExecutorAccepted(info.id(), info.incarnation()));
    takeover.registered(info.id(), info.incarnation(), nowMs);
    holders.settled(info.id());
  }

  void heartbeat(Heartbeat heartbeat, long nowMs) {
    ExecutorId id = heartbeat.executor();
    if (!executors.knows(id, heartbeat.incarnation())) {
      effects.add(new Effect.AskToRegister(id, heartbeat.incarnation()));
      return;
    }
    executors.heard(id, heartbeat.attempts(), nowMs);
    announcedAtMs.remove(id);
    holders.settled(id);
    for (TaskAttemptId attempt : heartbeat.attempts()) {
      tasks
          .find(attempt.job())
          .filter(job -> !job.adopting() && !job.wants(attempt))
          .ifPresent(job -> {
            var running = new ExecutionGraph.RunningTask(attempt, id, heartbeat.incarnation());
            jobs.cancel(job, List.of(running));
          });
    }
  }

  /** Gives up a dead executor with its tasks and outputs. */
  private void lose(ExecutorId id, Incarnation incarnation, String reason, long nowMs) {
    if (executors.knows(id, incarnation)) {
      stoppedIfLeaving(id, List.of(), nowMs);
    }
    if (executors.remove(id, incarnation)) {
      announcedAtMs.remove(id);
      gone(id, incarnation, List.of(), reason, nowMs);
      committer.add(new Change.ExecutorDeleted(id), nowMs);
      takeover.lost(id, nowMs).forEach(job -> jobs.settle(job, nowMs));
      holders.settled(id);
    }
  }

  /** Marks an incarnation's running tasks as lost, and its outputs except {@code kept}. */
  private void gone(
      ExecutorId id, Incarnation incarnation, List<TaskAttemptId> kept, String reason, long nowMs) {
    var keptOfJobs = new TreeMap<JobId, List<TaskAttemptId>>();
    kept.forEach(one -> keptOfJobs.computeIfAbsent(one.job(), _ -> new ArrayList<>()).add(one));
    for (Job job : tasks.open()) {
      List<TaskAttemptId> own = keptOfJobs.getOrDefault(job.id, List.of());
      if (tasks.changed(
          job,
          graph -> graph.executorGone(id, incarnation, stillThere(graph, id, own), reason),
          nowMs)) {
        jobs.settle(job, nowMs);
      }
      executors.track(job, id, nowMs);
    }
    lanes.forget(id);
    spares.forget(id);
  }

  /**
   * Returns {@code kept} and the attempts of the executor's current incarnation, which a former
   * owner may have known before this scheduler did.
   */
  private List<TaskAttemptId> stillThere(
      ExecutionGraph graph, ExecutorId id, List<TaskAttemptId> kept) {
    Incarnation now = executors.info(id).map(ExecutorInfo::incarnation).orElse(null);
    var there = new ArrayList<>(kept);
    graph.running().stream()
        .filter(task -> task.executor().equals(id) && task.incarnation().equals(now))
        .forEach(task -> there.add(task.id()));
    return there;
  }

  /** Stops launching on an executor, and fails its attempts if it is gone. Its outputs stay. */
  void leaving(ExecutorId id, boolean gone, long nowMs) {
    stopped(id, executors.leaving(id, gone), nowMs);
  }

  /** An executor that was told to stop has not died of its tasks, however it ends (rule T14). */
  private void stoppedIfLeaving(ExecutorId id, List<TaskAttemptId> kept, long nowMs) {
    if (executors.isLeaving(id)) {
      var unfinished = new TreeSet<>(executors.leaving(id, true));
      kept.forEach(unfinished::remove);
      stopped(id, unfinished, nowMs);
    }
  }

  private void stopped(ExecutorId id, Collection<TaskAttemptId> attempts, long nowMs) {
    var reason = new Failure.Killed("executor " + id + " left");
    attempts.forEach(attempt -> attemptFailed(attempt, id, reason, nowMs));
  }

  void offered(ExecutorId id, List<ExecutorReservation> reservations, long nowMs) {
    executors.slotRequests().offered(id, reservations.size());
    fill(reservations, nowMs);
  }

  void reserved(
      ExecutorId id, long request, List<ExecutorReservation> granted, int waiting, long nowMs) {
    executors.callAnswered(id);
    executors.slotRequests().answered(id, request, waiting);
    int demand = tasks.demand();
    fill(granted, nowMs);
    if (demand > 0 && tasks.demand() == demand && waiting == 0) {
      executors.slotRequests().wasInVain(id, request);
    }
  }

  void unanswered(ExecutorId id, long request, long nowMs) {
    executors.callFailed(id, nowMs);
    executors.slotRequests().unanswered(id, request, nowMs);
  }

  private void fill(List<ExecutorReservation> reservations, long nowMs) {
    var usable = new ArrayList<ExecutorReservation>();
    var unusable = new ArrayList<ExecutorReservation>();
    boolean mayLaunch = committer.mayLaunch(nowMs);
    for (var reservation : reservations) {
      boolean use = mayLaunch && executors.alive(reservation.executor(), nowMs);
      if (reservation.lane()) {
        lanes.hold(reservation);
      } else {
        (use ? usable : unusable).add(reservation);
      }
    }
    var filled = tasks.fillReservations(usable, executors, nowMs);
    executors.launch(filled.assigned(), nowMs);
    for (ExecutorReservation slot : filled.left()) {
      if (!takeover.keepSlot(slot, nowMs) && !keepSpare(slot, nowMs)) {
        unusable.add(slot);
      }
    }
    executors.cancelReservations(unusable);
  }

  /** Only a scheduler that is alone keeps slots, because another one could be waiting for them. */
  private boolean keepSpare(ExecutorReservation slot, long nowMs) {
    return membership.isAlone()
        && tasks.demand() == 0
        && !executors.polls(slot.executor())
        && spares.keep(slot, nowMs);
  }

  /**
   * Waiting tasks take spare slots. If some still wait then, all others are returned, because a
   * request must not wait for a slot that this scheduler holds itself.
   */
  void useSpares(long nowMs) {
    if (spares.isEmpty() || tasks.demand() + takeover.demand(nowMs) == 0) {
      return;
    }
    executors.cancelReservations(spares.takeDue(nowMs));
    fill(spares.take(tasks.demand(), executors.rooms(nowMs)), nowMs);
    if (tasks.demand() + takeover.demand(nowMs) > 0) {
      executors.cancelReservations(spares.takeAll());
    }
  }

  /** Jobs that were adopted take the slots that were found for them meanwhile. */
  void useKept(long nowMs) {
    var kept = takeover.takeSlots(nowMs);
    if (!kept.isEmpty()) {
      fill(
          kept.stream()
              .filter(slot -> slot.expiresAtMs() > nowMs)
              .filter(slot -> executors.knows(slot.executor(), slot.incarnation()))
              .toList(),
          nowMs);
    }
  }

  /** Small jobs that wait take the lanes that are held. */
  void useLanes(long nowMs) {
    if (lanes.isEmpty() || !tasks.wantsLane()) {
      return;
    }
    var usable =
        lanes.take(nowMs).stream()
            .filter(lane -> executors.knows(lane.executor(), lane.incarnation()))
            .filter(lane -> executors.alive(lane.executor(), nowMs))
            .toList();
    var filled = tasks.fillReservations(usable, executors, nowMs);
    filled.assigned().forEach(assignment -> lanes.use(assignment.reservation()));
    executors.launch(filled.assigned(), nowMs);
    filled.left().forEach(lanes::hold);
  }

  void launchAnswered(ExecutorId id, TaskLaunch.Answer answer, long nowMs) {
    executors.callAnswered(id);
    switch (answer) {
      case TaskLaunch.Answer.Accepted(var attempt) -> executors.launchAccepted(id, attempt, nowMs);
      case TaskLaunch.Answer.Rejected(var attempt, _, var message) ->
          notLaunched(id, attempt, message, nowMs);
      case TaskLaunch.Answer.StaleEpoch(var attempt, long highest) -> {
        notLaunched(id, attempt, "a higher epoch was seen: " + highest, nowMs);
        tasks
            .find(attempt.job())
            .filter(job -> !job.ended() && job.epoch <= highest)
            .ifPresent(job -> {
              job.epoch = highest + 1;
              jobs.claimAgain(job, nowMs);
            });
      }
    }
  }

  private void notLaunched(ExecutorId id, TaskAttemptId attempt, String message, long nowMs) {
    if (executors.awaitsLaunchAnswer(id, attempt)) {
      attemptFailed(attempt, id, new Failure.LaunchRejected(message), nowMs);
    }
  }

  private void attemptFailed(TaskAttemptId attempt, ExecutorId id, Failure failure, long nowMs) {
    executors.forget(id, attempt);
    tasks
        .find(attempt.job())
        .filter(job -> tasks.changed(job, graph -> graph.failed(attempt, failure), nowMs))
        .ifPresent(job -> jobs.settle(job, nowMs));
  }

  /**
   * @param shared whether an unknown job may belong to another scheduler, which must then
   *     acknowledge its statuses (rule T10)
   */
  void update(TaskUpdates updates, boolean shared, long nowMs) {
    var statuses = accepted(updates, shared, nowMs);
    statuses.forEach(status -> executors.forget(updates.executor(), status.id()));
    var changed = tasks.updateTaskStatuses(statuses, nowMs);
    changed.forEach(job -> jobs.settle(job, nowMs));
    committer.afterCommit(
        new Effect.Send(
            updates.executor(),
            new AcknowledgeStatuses(
                updates.incarnation(), statuses.stream().map(status -> status.id()).toList())));
    fill(
        updates.updates().stream()
            .flatMap(update -> Optional.ofNullable(update.followUp()).stream())
            .toList(),
        nowMs);
  }

  /**
   * Returns the statuses that can be applied now. Those of a job that still awaits inventories are
   * kept for later. An attempt from a higher epoch is left to the job's new owner. A scheduler that
   * has inherited an ended job acknowledges its statuses, because no other will.
   */
  private List<TaskStatus> accepted(TaskUpdates updates, boolean shared, long nowMs) {
    var accepted = new ArrayList<TaskStatus>();
    for (TaskUpdate update : updates.updates()) {
      TaskStatus status = update.status();
      Job job = tasks.find(status.id().job()).orElse(null);
      if (job != null && job.adopting()) {
        takeover.keepEarly(job, status);
      } else if (job == null
          ? !shared || jobs.retention().keeps(status.id().job())
          : status.id().launchEpoch() <= job.epoch) {
        accepted.add(holders.judged(status, nowMs));
      }
    }
    return accepted;
  }

  /**
   * Applies the statuses that arrived while their jobs awaited inventories. Waiting for the
   * executors to repeat them would delay these jobs.
   */
  void updateEarly(boolean shared, long nowMs) {
    var early = new TreeMap<ExecutorId, List<TaskUpdate>>();
    for (TaskStatus status : takeover.takeEarly()) {
      if (executors.knows(status.executor(), status.incarnation())) {
        early
            .computeIfAbsent(status.executor(), _ -> new ArrayList<>())
            .add(new TaskUpdate(status, null));
      }
    }
    early.forEach((id, updates) -> {
      Incarnation run = updates.getFirst().status().incarnation();
      update(new TaskUpdates(id, run, updates), shared, nowMs);
    });
  }

  /** Gives up silent executors and missing attempts, and repeats unanswered messages. */
  void tick(long nowMs) {
    executors.cancelReservations(membership.isAlone() ? spares.takeDue(nowMs) : spares.takeAll());
    var findings = executors.tick(nowMs);
    for (ExecutorInfo info : findings.lost()) {
      lose(
          info.id(),
          info.incarnation(),
          "executor " + info.id() + " stopped sending heartbeats",
          nowMs);
    }
    var lost = new Failure.ExecutorLost("the executor no longer reports the task");
    findings.missing().forEach(found -> attemptFailed(found.id(), found.executor(), lost, nowMs));
    var unanswered =
        new Failure.LaunchRejected("the executor did not confirm the start of the task");
    findings
        .unlaunchable()
        .forEach(found -> attemptFailed(found.id(), found.executor(), unanswered, nowMs));
    takeover.tick(nowMs).forEach(job -> jobs.settle(job, nowMs));
    List.copyOf(announcedAtMs.entrySet()).stream()
        .filter(entry -> nowMs - entry.getValue() >= OwnerLimits.ASK_MS)
        .flatMap(entry -> executors.info(entry.getKey()).stream())
        .forEach(info -> announce(info.id(), info.incarnation(), nowMs));
  }

  void encode(RecordWriter out) {
    out.list(announcedAtMs.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    holders.encode(out);
    lanes.encode(out);
    spares.encode(out);
  }
}
