package io.mangonel.core.agent;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.agent.AgentJob.Attempt;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One executor as a state machine. It is the only authority over its slots: it grants reservations
 * and takes them back when they expire. It is confined to one thread and uses no IO, clock or
 * randomness.
 *
 * <p>The shell calls {@code step} for each event, then {@code ready()}, and performs the effects.
 * Times are milliseconds of a clock that never goes back within the process. The shell converts the
 * reservations in a message with {@link ToScheduler#shifted}.
 */
public final class AgentCore {
  private final ExecutorInfo info;
  private final ExecutorId executor;
  private final Incarnation incarnation;
  private final boolean pull;
  private final AgentLimits limits;
  private final SlotTable slots;
  private final JobTable jobs;
  private final TreeSet<Incarnation> schedulers = new TreeSet<>();

  /** The tasks that ended since the last {@link #ready}. They are reported together. */
  private final Map<Incarnation, List<TaskUpdate>> fresh = new TreeMap<>();

  private final List<AgentEffect> effects = new ArrayList<>();
  private final GoneSchedulers gone;
  private final Launches launches;
  private final JobSweep sweep;
  private final Drain drain;
  private @Nullable Incarnation polled; // This scheduler was polled last.
  private long heartbeatAtMs;
  private long lookAtMs;
  private long expiredReservations;
  private long steppedAtMs;
  private long tickedAtMs;

  /**
   * @param info the executor's registration
   * @param recovered the outputs that earlier runs left. They are offered with each registration
   *     and reported again, because this run does not know what was acknowledged
   */
  public AgentCore(ExecutorInfo info, AgentLimits limits, List<Recovered> recovered) {
    this.info = info;
    this.executor = info.id();
    this.incarnation = info.incarnation();
    this.pull = info.pull();
    this.limits = limits;
    this.slots = new SlotTable(executor, incarnation, info.slots());
    this.jobs = new JobTable(limits);
    this.gone = new GoneSchedulers(limits.goneSchedulersMax());
    this.launches = new Launches(executor, incarnation, this.slots, jobs, gone, effects);
    this.sweep = new JobSweep(limits);
    this.drain = new Drain(limits);
    recovered.forEach(this::recover);
  }

  private void recover(Recovered attempt) {
    var outcome = new TaskOutcome.Succeeded(attempt.output());
    jobs.recover(attempt, status(attempt.id(), attempt.inputs(), outcome));
  }

  /** A status that fits into no message would be repeated for ever. */
  private TaskStatus status(TaskAttemptId id, List<TaskAttemptId> inputs, TaskOutcome outcome) {
    var status = new TaskStatus(id, executor, incarnation, inputs, outcome);
    long bytes = status.estimatedBytes();
    return bytes > AgentLimits.MESSAGE_BYTES_MAX ? status.tooLarge(bytes) : status;
  }

  /**
   * Takes an event.
   *
   * @param nowMs the time, which must not be earlier than that of the previous step
   */
  public void step(AgentEvent event, long nowMs) {
    if (nowMs < steppedAtMs) {
      throw new IllegalArgumentException("time went back from " + steppedAtMs + " to " + nowMs);
    }
    steppedAtMs = nowMs;
    expiredReservations += slots.expire(nowMs);
    switch (event) {
      case AgentEvent.SchedulerFound(var scheduler) -> {
        gone.remove(scheduler);
        if (schedulers.add(scheduler)) {
          register(scheduler);
          jobs.reportAtOnce(scheduler);
        }
      }
      case AgentEvent.SchedulerGone(var scheduler) -> {
        schedulers.remove(scheduler);
        slots.forget(scheduler);
        gone.add(scheduler);
      }
      case AgentEvent.RegistrationAsked(var scheduler) -> register(scheduler);
      case AgentEvent.Received(long call, var message) -> receive(call, message, nowMs);
      case AgentEvent.Polled(long call, var request) -> launch(call, request, true, nowMs);
      case AgentEvent.TaskEnded(var attempt, var outcome) -> ended(attempt, outcome, nowMs);
      case AgentEvent.JobsKnown(var asked, var known) ->
          sweep.answered(asked, known, jobs.all(), nowMs).forEach(job -> drop(job, nowMs));
      case AgentEvent.DrainRequested() -> {
        if (drain.begin(nowMs)) {
          slots.close();
          schedulers.forEach(to -> send(to, new Leaving(executor, incarnation, false)));
        }
      }
      case AgentEvent.Tick() -> tick(nowMs);
    }
    slots
        .serveLine(schedulers, nowMs)
        .forEach((to, offer) -> send(to, new Offer(executor, incarnation, offer)));
  }

  private void receive(long call, ToExecutor message, long nowMs) {
    switch (message) {
      case ReserveSlots request -> requestSlots(call, request, nowMs);
      case CancelReservations(var scheduler, var reservations) ->
          reservations.forEach(reservation -> slots.release(scheduler, reservation));
      case LaunchTasks request -> launch(call, request, false, nowMs);
      case CancelTasks request -> cancel(request, nowMs);
      case AdoptJobs request -> adopt(call, request, nowMs);
      case RemoveJobData(var target, var removed) -> {
        if (target.equals(incarnation)) {
          removed.forEach(job -> remove(job.job(), job.epoch(), nowMs));
        }
      }
      case AcknowledgeStatuses(_, var attempts) -> attempts.forEach(jobs::acknowledge);
    }
  }

  private void launch(long call, LaunchTasks request, boolean polled, long nowMs) {
    heardFrom(request.scheduler(), nowMs);
    launches.take(call, request, polled, nowMs);
  }

  /** Drains what the steps since the last call decided. */
  public List<AgentEffect> ready() {
    var ready = new ArrayList<AgentEffect>();
    fresh.forEach((to, reports) -> report(to, reports, ready));
    fresh.clear();
    ready.addAll(effects);
    effects.clear();
    return ready;
  }

  public ExecutorId executor() {
    return executor;
  }

  public Incarnation incarnation() {
    return incarnation;
  }

  /** Counts the slots that neither run a task nor are reserved. */
  public int freeSlots() {
    return slots.free();
  }

  /** Counts the slots that are held for a scheduler and run no task. */
  public int reservedSlots() {
    return slots.reservedNow();
  }

  /** Counts the reservations that ever expired unused. Without faults there are none. */
  public long expiredReservations() {
    return expiredReservations;
  }

  /** Counts the statuses that are not acknowledged. */
  public int outboxSize() {
    return jobs.outbox();
  }

  /** Looks for an unknown caller: a restarted scheduler may call before it has been found. */
  private void heardFrom(Incarnation scheduler, long nowMs) {
    if (!schedulers.contains(scheduler) && nowMs >= lookAtMs) {
      lookAtMs = nowMs + AgentLimits.LOOK_MS;
      effects.add(new AgentEffect.LookForSchedulers());
    }
  }

  private void send(Incarnation to, ToScheduler.Request message) {
    effects.add(new AgentEffect.Send(to, message));
  }

  private void register(Incarnation scheduler) {
    send(scheduler, new Register(info, jobs.outputs()));
  }

  private void requestSlots(long call, ReserveSlots request, long nowMs) {
    heardFrom(request.scheduler(), nowMs);
    if (!request.target().equals(incarnation)) {
      effects.add(new AgentEffect.AnswerOtherIncarnation(call));
      return;
    }
    // A dead scheduler would neither use the slots nor return them.
    int wanted = gone.contains(request.scheduler()) ? 0 : request.wanted();
    var grant =
        slots.request(request.scheduler(), request.request(), wanted, request.ttlMs(), nowMs);
    effects.add(
        new AgentEffect.Respond(
            call,
            new SlotsReserved(
                executor, incarnation, request.request(), grant.granted(), grant.waiting())));
  }

  // Cancel, remove, adopt.

  private void cancel(CancelTasks request, long nowMs) {
    if (!request.target().equals(incarnation)) {
      return;
    }
    AgentJob job = jobs.find(request.job());
    for (TaskAttemptId id : request.attempts()) {
      if (job == null) {
        job = jobs.heard(request.job(), id.launcher(), nowMs);
      }
      if (request.epoch() < job.epoch) {
        return;
      }
      job.epoch = request.epoch();
      switch (job.attempts().get(id)) {
        case null ->
            jobs.put(
                job,
                id,
                new Attempt.Refused(
                    TaskLaunch.Reason.CANCELLED, "it was cancelled before it was launched"));
        case Attempt.Running _ -> effects.add(new AgentEffect.InterruptTask(id));
        case Attempt.Ended _, Attempt.Refused _ -> {}
      }
    }
  }

  private void remove(JobId id, long epoch, long nowMs) {
    AgentJob job = jobs.heard(id, incarnation, nowMs);
    if (epoch < job.epoch) {
      return;
    }
    job.epoch = epoch;
    job.removed = true;
    for (var entry : List.copyOf(job.attempts().entrySet())) {
      if (entry.getValue() instanceof Attempt.Running) {
        effects.add(new AgentEffect.InterruptTask(entry.getKey()));
      } else {
        jobs.acknowledge(entry.getKey());
        jobs.remove(job, entry.getKey());
      }
    }
    effects.add(new AgentEffect.RemoveJobData(id));
  }

  /** Removes a job that no scheduler knows. */
  private void drop(JobId id, long nowMs) {
    AgentJob job = jobs.find(id);
    if (job != null) {
      remove(id, job.epoch, nowMs);
    }
  }

  private void adopt(long call, AdoptJobs request, long nowMs) {
    heardFrom(request.scheduler(), nowMs);
    if (!request.target().equals(incarnation)) {
      effects.add(new AgentEffect.AnswerOtherIncarnation(call));
      return;
    }
    // The former owners will not use or return their slots, even if none of the jobs is here.
    request.gone().forEach(slots::forget);
    var adopted = new ArrayList<JobId>();
    var refused = new ArrayList<JobEpoch>();
    var held = new ArrayList<AgentJob>();
    for (var asked : request.jobs()) {
      AgentJob job = jobs.heard(asked.job(), request.scheduler(), nowMs);
      if (asked.epoch() < job.lowestOpenEpoch()) {
        refused.add(new JobEpoch(asked.job(), job.epoch));
        continue;
      }
      if (asked.epoch() > job.epoch && !job.owner.equals(request.scheduler())) {
        // The former owner has lost its key (rule D3), so it will not use or return its slots.
        slots.forget(job.owner);
      }
      job.ownedBy(request.scheduler(), asked.epoch());
      adopted.add(asked.job());
      held.add(job);
    }
    var inventory = Inventory.of(held, limits.inventoryBytes());
    effects.add(
        new AgentEffect.Respond(
            call,
            new JobsAdopted(
                executor, incarnation, adopted, refused, inventory.running(), inventory.ended())));
  }

  // The end of a task, and its report.

  private void report(Incarnation to, List<TaskUpdate> reports, List<AgentEffect> messages) {
    for (int from = 0; from < reports.size(); from += limits.outboxWindow()) {
      int until = Math.min(reports.size(), from + limits.outboxWindow());
      messages.add(
          new AgentEffect.Send(
              to, new TaskUpdates(executor, incarnation, reports.subList(from, until))));
    }
  }

  private void ended(TaskAttemptId id, TaskOutcome outcome, long nowMs) {
    AgentJob job = jobs.find(id.job());
    if (job == null || !(job.attempts().get(id) instanceof Attempt.Running(var launch))) {
      return;
    }
    boolean inLane = slots.ended(id);
    if (job.removed) {
      jobs.remove(job, id);
      effects.add(new AgentEffect.RemoveJobData(id.job()));
      heartbeatAtMs = nowMs; // Nothing else tells that the slot is free.
      return;
    }
    TaskStatus status = status(id, launch.decisiveInputs(), outcome);
    jobs.ended(job, status, nowMs + AgentLimits.STATUS_RETRY_MS);
    Incarnation to = recipient(job, nowMs);
    if (to != null) {
      var report = new TaskUpdate(status, followUp(job, id, inLane, nowMs));
      fresh.computeIfAbsent(to, _ -> new ArrayList<>()).add(report);
    }
  }

  /**
   * Keeps the slot for the job if no other scheduler waits, or if the job has less than its share.
   * The slots are shared equally among the active jobs and the waiting schedulers. A lane stays
   * with its scheduler.
   */
  private @Nullable ExecutorReservation followUp(
      AgentJob job, TaskAttemptId ended, boolean inLane, long nowMs) {
    if (inLane) {
      return slots.lanes().keep(job.owner, schedulers, nowMs).orElse(null);
    }
    JobId id = ended.job();
    if (!schedulers.contains(job.owner) || slots.free() == 0) {
      return null;
    }
    int others = pull ? schedulers.size() - 1 : slots.othersWaiting(job.owner);
    int share = slots.all() / (jobs.activeWith(job) + others);
    return others == 0 || job.runningTasks() + slots.reservedFor(id) < share
        ? slots.reserve(job.owner, Optional.of(id), AgentLimits.RESERVATION_TTL_MS, nowMs)
        : null;
  }

  /**
   * Returns the scheduler to report to, normally the job's owner. While the owner is out of reach,
   * the others take turns: one of them has taken the job over, and an executor that has restarted
   * since does not know which.
   */
  private @Nullable Incarnation recipient(AgentJob job, long nowMs) {
    if (schedulers.contains(job.owner) || schedulers.isEmpty()) {
      return schedulers.isEmpty() ? null : job.owner;
    }
    long turn = nowMs / AgentLimits.STATUS_RETRY_MS % schedulers.size();
    return schedulers.stream().skip(turn).findFirst().orElse(null);
  }

  // Time.

  private void tick(long nowMs) {
    long gapMs = tickedAtMs == 0 ? 0 : nowMs - tickedAtMs;
    tickedAtMs = nowMs;
    if (gapMs > AgentLimits.TICK_GAP_MS) {
      jobs.shift(gapMs);
      drain.shift(gapMs);
    }
    repeatStatuses(nowMs);
    if (nowMs >= heartbeatAtMs) {
      heartbeatAtMs = nowMs + AgentLimits.HEARTBEAT_MS;
      schedulers.forEach(to -> heartbeat(to, nowMs));
    }
    if (pull) {
      poll(nowMs);
    } else {
      for (LentLanes.Loan loan : slots.lanes().lend(schedulers, nowMs)) {
        send(loan.scheduler(), new Offer(executor, incarnation, List.of(loan.reservation())));
      }
    }
    sweep.tick(jobs.all(), schedulers, nowMs).ifPresent(effects::add);
    drainFurther(nowMs);
    jobs.forgetIdle(nowMs);
  }

  private void drainFurther(long nowMs) {
    switch (drain.due(jobs.busy(), jobs.outbox() > 0, nowMs)) {
      case NOTHING -> {}
      case INTERRUPT ->
          jobs.forEachOpen((_, attempt) -> {
            if (attempt instanceof Attempt.Running(var launch)) {
              effects.add(new AgentEffect.InterruptTask(launch.id()));
            }
          });
      case LEAVE -> {
        schedulers.forEach(to -> send(to, new Leaving(executor, incarnation, true)));
        effects.add(new AgentEffect.Drained());
      }
    }
  }

  private void repeatStatuses(long nowMs) {
    record Waiting(AgentJob job, TaskStatus status, long sendAtMs, Incarnation to) {}
    var waiting = new ArrayList<Waiting>();
    jobs.forEachOpen((job, attempt) -> {
      Incarnation to = recipient(job, nowMs);
      if (attempt instanceof Attempt.Ended(var status, _, long sendAtMs)
          && to != null
          && sendAtMs <= nowMs) {
        waiting.add(new Waiting(job, status, sendAtMs, to));
      }
    });
    // Statuses that nobody acknowledges must not keep the others out of every window.
    waiting.sort(Comparator.comparingLong(Waiting::sendAtMs));
    var due = new TreeMap<Incarnation, List<TaskUpdate>>();
    for (Waiting one : waiting) {
      var window = due.computeIfAbsent(one.to, _ -> new ArrayList<>());
      if (window.size() < limits.outboxWindow()) {
        window.add(new TaskUpdate(one.status, null));
        jobs.put(
            one.job,
            one.status.id(),
            new Attempt.Ended(one.status, false, nowMs + AgentLimits.STATUS_RETRY_MS));
      }
    }
    due.forEach((to, reports) -> send(to, new TaskUpdates(executor, incarnation, reports)));
  }

  private void heartbeat(Incarnation scheduler, long nowMs) {
    var attempts = new ArrayList<TaskAttemptId>();
    jobs.forEachOpen((job, attempt) -> {
      if (scheduler.equals(recipient(job, nowMs))) {
        switch (attempt) {
          case Attempt.Running(var launch) -> attempts.add(launch.id());
          case Attempt.Ended(var status, _, _) -> attempts.add(status.id());
          case Attempt.Refused _ -> {}
        }
      }
    });
    send(scheduler, new Heartbeat(executor, incarnation, attempts));
    if (drain.begun()) {
      send(scheduler, new Leaving(executor, incarnation, false));
    }
  }

  private void poll(long nowMs) {
    if (schedulers.isEmpty() || slots.free() == 0 || jobs.outboxFull()) {
      return;
    }
    Incarnation next = polled == null ? null : schedulers.higher(polled);
    polled = next == null ? schedulers.first() : next;
    var offer = new ArrayList<ExecutorReservation>();
    while (slots.free() > 0) {
      offer.add(slots.reserve(polled, Optional.empty(), AgentLimits.RESERVATION_TTL_MS, nowMs));
    }
    send(polled, new Offer(executor, incarnation, offer));
  }

  /** Encodes all state for comparing and hashing. Equal states give equal bytes. */
  public Bytes encode() {
    var out = new RecordWriter().text(executor.value()).text(incarnation.value()).flag(pull);
    slots.encode(out);
    out.list(schedulers, (o, scheduler) -> o.text(scheduler.value()));
    out.text(polled == null ? "" : polled.value());
    out.number(heartbeatAtMs).number(expiredReservations);
    out.number(tickedAtMs).number(lookAtMs);
    gone.encode(out);
    sweep.encode(out);
    drain.encode(out);
    jobs.encode(out);
    return out.toBytes();
  }
}
