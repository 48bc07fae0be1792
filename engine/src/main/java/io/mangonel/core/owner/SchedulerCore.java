package io.mangonel.core.owner;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.cancel.AbsentClients;
import io.mangonel.core.cancel.StoppingTasks;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.Commit;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.suspicion.PeerEvent;
import io.mangonel.core.suspicion.Reach;
import io.mangonel.core.suspicion.Suspicions;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One scheduler as a state machine: events go in, and a {@link Ready} comes out. It is confined to
 * the event loop's thread and uses no IO, clock or randomness, so a run is a function of its events
 * and can be replayed.
 *
 * <p>The shell calls {@code step} for a batch of events and then {@code ready()} once. It sends the
 * commit, performs the effects and enqueues every outcome as an event. Times are milliseconds since
 * 1970 by a clock that never goes back within the process.
 *
 * <p>At start-up the shell writes the key of a new incarnation with count 0, reads its creation
 * revision and makes a core. Before any other event it steps an {@code ExecutorLoaded} for each
 * registration and a {@code JobLoaded} for each queued or active job.
 */
public final class SchedulerCore {
  private final Incarnation self;
  private final Committer committer;
  private final Admission admission;
  private final TaskManager tasks;
  private final ExecutorManager executors;
  private final Takeover takeover;
  private final JobLifecycle jobs;
  private final JobIntake intake;
  private final ExecutorEvents executorEvents;
  private final Membership membership;
  private final Suspicions suspicions;
  private final Reach reach;
  private final AbsentClients absent = new AbsentClients();
  private final StoppingTasks stopping = new StoppingTasks();
  private final List<Effect> effects = new ArrayList<>();
  private long steppedAtMs;
  private long tickedAtMs;
  private boolean fencedTold;
  private String fencedWhy = " lost its key in the store";

  /**
   * @param self this scheduler's incarnation
   * @param fenceRevision creation revision of its key, whose count is 0
   * @param engine the engine version for which its shell plans
   */
  public SchedulerCore(Incarnation self, long fenceRevision, String engine, OwnerLimits limits) {
    this.self = self;
    this.committer = new Committer(fenceRevision);
    this.admission = new Admission(limits);
    this.tasks = new TaskManager(self, engine, committer, admission);
    this.executors = new ExecutorManager(self);
    this.takeover = new Takeover(tasks, executors, limits);
    this.jobs = new JobLifecycle(limits, committer, tasks, admission, executors, takeover, effects);
    this.intake = new JobIntake(limits, committer, tasks, admission, takeover, jobs, effects);
    this.membership = new Membership(self);
    this.executorEvents =
        new ExecutorEvents(committer, tasks, executors, takeover, jobs, membership, effects);
    this.suspicions = new Suspicions(self);
    this.reach = new Reach();
  }

  /**
   * Takes over the false alarms known to this process's previous incarnation (rule T2). Call it
   * before the first event.
   *
   * @param names the earlier incarnations of this process
   */
  public void inherit(Map<Incarnation, Long> suspicionOffUntilMs, List<Incarnation> names) {
    suspicions.inherit(suspicionOffUntilMs, names);
  }

  /** Notes that a peer wrongly took this process for dead (rule T2). Call it before any event. */
  public void cameBack(Incarnation suspectedBy, long nowMs) {
    suspicions.cameBack(suspectedBy, nowMs);
  }

  /** Returns the false alarms for the next incarnation to {@link #inherit}. */
  public Map<Incarnation, Long> suspicionOffUntilMs() {
    return suspicions.offUntilMs();
  }

  /**
   * Takes an event. A fenced core ignores all.
   *
   * @param nowMs the time, which must not be earlier than that of the previous step
   */
  public void step(Event event, long nowMs) {
    if (nowMs < steppedAtMs) {
      throw new IllegalArgumentException("time went back from " + steppedAtMs + " to " + nowMs);
    }
    steppedAtMs = nowMs;
    if (committer.fenced()) {
      return;
    }
    switch (event) {
      case Event.JobQueued queued -> intake.queue(queued, nowMs);
      case Event.JobSubmitted(var id, var plan) ->
          jobs.planning(id).ifPresent(job -> jobs.submit(job, plan, nowMs));
      case Event.JobDivided(var id, var plan) ->
          jobs.open(id).ifPresent(job -> jobs.divide(job, plan, nowMs));
      case Event.PlanningFailed(var id, var message, boolean retryable) ->
          jobs.planning(id).ifPresent(job -> jobs.planningFailed(job, message, retryable, nowMs));
      case Event.CancelRequested(var id, var reason) ->
          jobs.open(id)
              .filter(job -> !job.publishing())
              .ifPresent(job -> jobs.end(job, new TerminalRecord.Cancelled(reason, nowMs), nowMs));
      case Event.OfClients said -> clients(said, nowMs);
      case Event.Received(var message) -> receive(message, nowMs);
      case Event.SlotsUnanswered(var id, var run, long request) ->
          ifKnown(id, run, () -> executorEvents.unanswered(id, request, nowMs));
      case Event.CommitAnswered(long count, var outcome) -> {
        committer.answered(count, outcome, nowMs);
        jobs.epochsDurable(nowMs);
      }
      case Event.FenceRead read -> fenceRead(read);
      case Event.FenceUnreadable() -> committer.fenceUnreadable(nowMs);
      case Event.StoreMeasured store -> tasks.admitted(admission.measured(store));
      case Event.OfCluster said -> cluster(said, nowMs);
      case Event.JobLoaded(var stored, boolean claimed) ->
          intake.load(stored, claimed, membership.ownerBefore(stored.job()), nowMs);
      case Event.EndedJobLoaded(var id, long epoch) -> jobs.loadEnded(id, epoch, nowMs);
      case Event.ExecutorLoaded(var info) -> executorEvents.loaded(info, nowMs);
      case Event.Tick() -> tick();
    }
  }

  private void receive(ToScheduler message, long nowMs) {
    switch (message) {
      case Register(var info, var outputs) -> executorEvents.register(info, outputs, nowMs);
      case Heartbeat heartbeat -> heartbeat(heartbeat, nowMs);
      case Leaving(var id, var run, boolean gone) ->
          ifKnown(id, run, () -> executorEvents.leaving(id, gone, nowMs));
      case Offer(var id, var run, var reservations) ->
          ifKnown(id, run, () -> executorEvents.offered(id, reservations, nowMs));
      case SlotsReserved(var id, var run, long request, var granted, int waiting) ->
          ifKnown(id, run, () -> executorEvents.reserved(id, request, granted, waiting, nowMs));
      case LaunchAnswered(var id, var run, var answers) ->
          ifKnown(
              id,
              run,
              () -> answers.forEach(answer -> executorEvents.launchAnswered(id, answer, nowMs)));
      case TaskUpdates updates ->
          ifKnown(
              updates.executor(),
              updates.incarnation(),
              () -> executorEvents.update(updates, membership.shared(), nowMs));
      case JobsAdopted adopted -> {
        takeover.outrun(adopted).forEach(job -> jobs.claimAgain(job, nowMs));
        takeover.adopted(adopted, nowMs).forEach(job -> jobs.settle(job, nowMs));
      }
    }
  }

  private void heartbeat(Heartbeat heartbeat, long nowMs) {
    stopping.heard(heartbeat.executor(), heartbeat.attempts());
    executorEvents.heartbeat(heartbeat, nowMs);
  }

  private void clients(Event.OfClients said, long nowMs) {
    switch (said) {
      case Event.ClientsLeft(var id, boolean ticketUnused) -> clientsLeft(id, ticketUnused);
      case Event.ClientReturned(var id) -> absent.returned(id);
      case Event.RowsWanted(var id, int partition) ->
          jobs.open(id).ifPresent(job -> jobs.wantRows(job, partition, nowMs));
      case Event.RowsLost(var attempt, var reason) ->
          jobs.open(attempt.job()).ifPresent(job -> jobs.loseRows(job, attempt, reason, nowMs));
      case Event.ReadingBegins(var id) -> jobs.retention().readingBegins(id, nowMs);
      case Event.ReadingEnds(var id) -> jobs.retention().readingEnds(id, nowMs);
    }
  }

  private void clientsLeft(JobId id, boolean ticketUnused) {
    jobs.open(id)
        .ifPresent(job -> {
          boolean resumable = !job.request.idempotencyKey().isEmpty();
          absent.left(id, resumable || ticketUnused, steppedAtMs);
        });
  }

  /** Cancels the reading jobs whose clients have left. A job that writes goes on. */
  private void endAbandoned() {
    for (JobId id : absent.due(steppedAtMs)) {
      jobs.open(id)
          .ifPresent(job -> {
            if (job.graph == null) {
              absent.left(id, false, steppedAtMs); // Whether it writes is not known yet.
            } else if (job.readsOnly()) {
              var record = new TerminalRecord.Cancelled(AbsentClients.REASON, steppedAtMs);
              jobs.end(job, record, steppedAtMs);
            }
          });
    }
  }

  private void cluster(Event.OfCluster said, long nowMs) {
    switch (said) {
      case Event.SchedulersListed(var present, var successions) -> {
        membership.listed(present);
        suspicions.listed(present, successions, nowMs);
        reach.listed(present);
        if (!present.contains(self)) {
          committer.doubt();
        }
      }
      case Event.OfPeer(var event) -> {
        suspicions.take(event, () -> executors.inReach(nowMs), nowMs);
        if (event instanceof PeerEvent.Heard heard) {
          reach.heard(heard, nowMs);
        }
      }
      case Event.OrphansKnown(var orphans) -> claim(orphans, false, nowMs);
      case Event.OrphansListed(var orphans) -> claim(orphans, true, nowMs);
      case Event.OrphansUnreadable() -> membership.orphansUnreadable();
      case Event.ClaimAnswered(var claimed) -> membership.claimed(claimed);
    }
  }

  private void claim(List<Event.Orphan> orphans, boolean all, long nowMs) {
    boolean blind = reach.blind(executorsInReach(), nowMs);
    effects.addAll(
        membership.orphans(orphans, all, job -> tasks.find(job).isPresent(), blind, nowMs));
  }

  private void fenceRead(Event.FenceRead read) {
    committer
        .fenceRead(read.createRevision(), read.count(), read.holders(), steppedAtMs)
        .forEach(holder -> intake.taken(holder, steppedAtMs));
    jobs.epochsDurable(steppedAtMs);
  }

  /** Drains what the steps since the last call decided. */
  public Ready ready() {
    if (committer.fenced()) {
      effects.clear();
      if (!fencedTold) {
        effects.add(new Effect.Fenced(self + fencedWhy));
        fencedTold = true;
      }
      return new Ready(null, effects);
    }
    executorEvents.updateEarly(membership.shared(), steppedAtMs);
    reconcile();
    if (membership.takeListOrphans(steppedAtMs)) {
      effects.add(new Effect.ListOrphans());
    }
    if (admission.space().takeTrim(steppedAtMs)) {
      effects.add(new Effect.TrimStore(membership.isFirst()));
    }
    Commit commit = committer.nextCommit(steppedAtMs).orElse(null);
    effects.addAll(committer.release());
    takeover.askAboutGathered(membership.claims(), steppedAtMs);
    effects.addAll(executors.takeEffects());
    suspicions.takeEffects().forEach(wanted -> effects.add(new Effect.OfPeer(wanted)));
    if (committer.takeReadFence()) {
      effects.add(new Effect.ReadFence());
    }
    effects.forEach(this::note);
    var ready = new Ready(commit, effects);
    effects.clear();
    return ready;
  }

  private void note(Effect effect) {
    if (effect instanceof Effect.Send(var executor, CancelTasks(_, _, _, var attempts))) {
      stopping.told(executor, attempts);
    } else if (effect instanceof Effect.Send(var executor, AcknowledgeStatuses(_, var attempts))) {
      stopping.ended(executor, attempts);
    }
  }

  /**
   * Replaces {@link #ready} while this scheduler stops. It commits the decisions already made and
   * releases the effects that waited for them, but begins nothing new.
   */
  public Ready remaining() {
    effects.clear();
    if (committer.fenced()) {
      return new Ready(null, List.of());
    }
    committer.hurry(steppedAtMs);
    return new Ready(committer.nextCommit(steppedAtMs).orElse(null), committer.release());
  }

  /** Returns whether every decision is durable or can no longer be committed by this scheduler. */
  public boolean settled() {
    return committer.settled();
  }

  /** Puts held slots to use and matches the slot requests to the current demand. */
  private void reconcile() {
    if (!committer.mayLaunch(steppedAtMs)) {
      return;
    }
    executorEvents.useLanes(steppedAtMs);
    executorEvents.useKept(steppedAtMs);
    executorEvents.useSpares(steppedAtMs);
    int demand = tasks.demand() + takeover.demand(steppedAtMs);
    if (demand > 0) {
      executors.reserveSlots(demand, tasks.avoided(executors, steppedAtMs), steppedAtMs);
    } else if (!membership.isAlone()) {
      // Alone it stays in line, as a queue of small jobs empties and fills many times a second.
      executors.slotRequests().stopWaiting(steppedAtMs);
    }
  }

  /** Runs the action only if this is the executor's registered incarnation. */
  private void ifKnown(ExecutorId id, Incarnation incarnation, Runnable action) {
    if (executors.knows(id, incarnation)) {
      action.run();
    }
  }

  // Time.

  private void tick() {
    long gap = tickedAtMs == 0 ? 0 : steppedAtMs - tickedAtMs;
    tickedAtMs = steppedAtMs;
    if (gap > OwnerLimits.TICK_GAP_MS) {
      executors.shiftDeadlines(gap, steppedAtMs);
      takeover.shiftDeadlines(gap, steppedAtMs);
      jobs.shiftDeadlines(gap, steppedAtMs);
      absent.shiftDeadlines(gap);
      reach.stoodStill();
    }
    committer.tick(steppedAtMs);
    executorEvents.tick(steppedAtMs);
    stopping.retain(executors.ids());
    stopping.byJob().keySet().forEach(job -> jobs.retention().stops(job, steppedAtMs));
    jobs.tick(steppedAtMs);
    endAbandoned();
    suspicions.tick(() -> executors.inReach(steppedAtMs), steppedAtMs);
    if (reach.useless(executorsInReach(), steppedAtMs) && tasks.openCount() > 0) {
      fencedWhy = " hears from far fewer executors than its peers, and hands its jobs over";
      committer.giveUp();
    }
  }

  // Views.

  public Incarnation self() {
    return self;
  }

  /** Returns a job that has not ended, or is within its retention and not unloaded. */
  public Optional<JobView> job(JobId job) {
    return tasks
        .find(job)
        .filter(found -> !found.isUnloaded())
        .map(found -> found.view(line(found, stopping.byJob())));
  }

  /** Returns those of the ended jobs whose result and details are still kept. */
  public Set<JobId> kept(Set<JobId> ended) {
    var kept = new TreeSet<>(ended);
    kept.removeIf(job -> !jobs.retention().keeps(job));
    return kept;
  }

  /** Selects the jobs that this scheduler has, including those that are not stored yet. */
  public Set<JobId> held(Set<JobId> ids) {
    var held = new TreeSet<>(ids);
    held.removeIf(job -> tasks.find(job).isEmpty());
    return held;
  }

  /** Lists the jobs that {@link #job} finds, in order of submission and without their tasks. */
  public List<JobView.Line> jobs() {
    Map<JobId, Integer> byJob = stopping.byJob();
    return tasks.all().stream()
        .filter(job -> !job.isUnloaded())
        .sorted(Comparator.comparingLong(job -> job.order))
        .map(job -> line(job, byJob))
        .toList();
  }

  private JobView.Line line(Job job, Map<JobId, Integer> stoppingByJob) {
    int stops = stoppingByJob.getOrDefault(job.id, 0);
    return job.line(
        committer.durable(), admission.waitOf(job.id), stops, OwnerLimits.EXECUTOR_WAIT_MS);
  }

  public List<ExecutorInfo.View> executors() {
    return executors.views(steppedAtMs).stream()
        .map(view -> view.andStopping(stopping.at(view.info().id())))
        .toList();
  }

  /** Counts the executors that this scheduler hears from. Its peers are told (rule T3). */
  public int executorsInReach() {
    return executors.heardFrom(steppedAtMs);
  }

  /** Encodes all state for comparing and hashing. Equal states give equal bytes. */
  public Bytes encode() {
    var out = new RecordWriter().text(self.value()).number(tickedAtMs).flag(fencedTold);
    committer.encode(out);
    admission.encode(out);
    tasks.encode(out);
    executors.encode(out);
    jobs.encode(out);
    takeover.encode(out);
    executorEvents.encode(out);
    membership.encode(out);
    suspicions.encode(out);
    reach.encode(out);
    absent.encode(out);
    stopping.encode(out);
    return out.toBytes();
  }
}
