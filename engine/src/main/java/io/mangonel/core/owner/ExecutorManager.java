package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the executors and the attempts launched there. An executor without heartbeats first counts
 * as silent and gets no launches; later it is lost. One that cannot be called only counts as
 * silent.
 */
final class ExecutorManager {
  /** An attempt that was launched and has not been reported. */
  private record Launched(
      TaskLaunch launch, boolean accepted, int sends, long sentAtMs, long seenAtMs) {}

  private static final class Executor {
    ExecutorInfo info;
    long heardAtMs;
    long beatAtMs; // A heartbeat shows what runs there; a registration does not.
    final Map<TaskAttemptId, Launched> attempts = new TreeMap<>();

    /** Whether the executor has said that it takes no more tasks. */
    boolean leaving;

    /**
     * The time from which calls to it have failed, or 0. Its heartbeats prove only the other
     * direction, as with a firewall or a wrong address.
     */
    long failingSinceMs;

    Executor(ExecutorInfo info, long heardAtMs) {
      this.info = info;
      this.heardAtMs = heardAtMs;
    }
  }

  /** The executors and attempts whose deadlines a tick found to have passed. */
  record Findings(List<ExecutorInfo> lost, List<Found> missing, List<Found> unlaunchable) {}

  record Found(TaskAttemptId id, ExecutorId executor) {}

  private final Incarnation self;
  private final Map<ExecutorId, Executor> executors = new TreeMap<>();
  private final List<Effect> effects = new ArrayList<>();
  private final AdoptQuestion.Gathered questions = new AdoptQuestion.Gathered();
  private final SlotRequests slotRequests;

  ExecutorManager(Incarnation self) {
    this.self = self;
    this.slotRequests = new SlotRequests(self, effects);
  }

  /** Drains the messages to executors. */
  List<Effect> takeEffects() {
    questions.take((id, asked) ->
        info(id)
            .map(i ->
                new Effect.Send(
                    id, new AdoptJobs(i.incarnation(), self, asked.jobs(), asked.gone())))
            .ifPresent(effects::add));
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  /**
   * Adds an executor or replaces its registration.
   *
   * @return the registration before, of the same or another incarnation
   */
  Optional<ExecutorInfo> register(ExecutorInfo info, long nowMs) {
    Executor known = executors.get(info.id());
    if (known == null) {
      executors.put(info.id(), new Executor(info, nowMs));
      return Optional.empty();
    }
    ExecutorInfo before = known.info;
    if (before.incarnation().equals(info.incarnation())) {
      known.info = info;
      known.heardAtMs = nowMs;
    } else {
      executors.put(info.id(), new Executor(info, nowMs));
      slotRequests.forget(info.id());
    }
    return Optional.of(before);
  }

  boolean remove(ExecutorId id, Incarnation incarnation) {
    if (!knows(id, incarnation)) {
      return false;
    }
    executors.remove(id);
    slotRequests.forget(id);
    return true;
  }

  boolean knows(ExecutorId id, Incarnation incarnation) {
    Executor executor = executors.get(id);
    return executor != null && executor.info.incarnation().equals(incarnation);
  }

  Optional<ExecutorInfo> info(ExecutorId id) {
    return Optional.ofNullable(executors.get(id)).map(executor -> executor.info);
  }

  /** The engine version of a known executor. */
  String fingerprint(ExecutorId id) {
    return executor(id).info.fingerprint();
  }

  /** Returns whether the executor may get launches. The caller has checked its incarnation. */
  boolean alive(ExecutorId id, long nowMs) {
    Executor executor = executors.get(id);
    return executor != null
        && !executor.leaving
        && !isSilent(executor, nowMs)
        && (executor.failingSinceMs == 0
            || nowMs - executor.failingSinceMs <= OwnerLimits.EXECUTOR_SILENT_MS);
  }

  private static boolean isSilent(Executor executor, long nowMs) {
    return nowMs - executor.heardAtMs > OwnerLimits.EXECUTOR_SILENT_MS;
  }

  /** Notes that a call to a known executor has got no answer. */
  void callFailed(ExecutorId id, long nowMs) {
    Executor executor = executor(id);
    if (executor.failingSinceMs == 0) {
      executor.failingSinceMs = nowMs;
    }
  }

  void callAnswered(ExecutorId id) {
    executor(id).failingSinceMs = 0;
  }

  /** Returns when a known executor was last heard from. */
  long heardAtMs(ExecutorId id) {
    return executor(id).heardAtMs;
  }

  /** Takes a heartbeat of the current incarnation. */
  void heard(ExecutorId id, List<TaskAttemptId> attempts, long nowMs) {
    Executor executor = executor(id);
    executor.heardAtMs = nowMs;
    executor.beatAtMs = nowMs;
    for (TaskAttemptId attempt : attempts) {
      executor.attempts.computeIfPresent(attempt, (_, launched) -> accepted(launched, nowMs));
    }
  }

  /** Moves the executors' deadlines after a pause of this process (rule T11). */
  void shiftDeadlines(long byMs, long nowMs) {
    for (Executor executor : executors.values()) {
      executor.heardAtMs = shifted(executor.heardAtMs, byMs, nowMs);
      if (executor.failingSinceMs > 0) {
        executor.failingSinceMs = shifted(executor.failingSinceMs, byMs, nowMs);
      }
      executor.attempts.replaceAll((_, a) ->
          new Launched(
              a.launch,
              a.accepted,
              a.sends,
              shifted(a.sentAtMs, byMs, nowMs),
              shifted(a.seenAtMs, byMs, nowMs)));
    }
  }

  /** Shifts a time, but not into the future: it may date from after the pause. */
  private static long shifted(long atMs, long byMs, long nowMs) {
    return Math.min(nowMs, atMs + byMs);
  }

  // Slots.

  SlotRequests slotRequests() {
    return slotRequests;
  }

  /**
   * Requests slots for {@code demand} tasks, first from the executors with the most room.
   *
   * @param avoided how many of the tasks avoid each executor
   */
  void reserveSlots(int demand, Map<ExecutorId, Integer> avoided, long nowMs) {
    var idle = new ArrayList<Executor>();
    for (Executor executor : executors.values()) {
      ExecutorId id = executor.info.id();
      if (!executor.info.pull() && !slotRequests.wantsSlots(id, nowMs) && alive(id, nowMs)) {
        idle.add(executor);
      }
    }
    if (!idle.isEmpty()) {
      idle.sort(Comparator.comparingInt(ExecutorManager::room).reversed());
      slotRequests.spread(
          demand, idle.stream().map(executor -> executor.info).toList(), avoided, nowMs);
    }
  }

  /** Returns the {@link #room} of each executor that takes requests for slots. */
  Map<ExecutorId, Integer> rooms(long nowMs) {
    var rooms = new TreeMap<ExecutorId, Integer>();
    inReach(nowMs).stream()
        .filter(id -> !polls(id))
        .forEach(id -> rooms.put(id, room(executor(id))));
    return rooms;
  }

  /** Counts the slots of all other executors that run no task of this scheduler. */
  int roomBeside(ExecutorId busy, long nowMs) {
    return inReach(nowMs).stream()
        .filter(id -> !id.equals(busy))
        .mapToInt(id -> Math.max(0, room(executor(id))))
        .sum();
  }

  /** Returns whether a known executor asks for its tasks by itself. */
  boolean polls(ExecutorId id) {
    return executor(id).info.pull();
  }

  /** Counts the slots that run no task of this scheduler. */
  private static int room(Executor executor) {
    return executor.info.slots() - executor.attempts.size();
  }

  void cancelReservations(List<ExecutorReservation> reservations) {
    var byExecutor = new TreeMap<ExecutorId, List<String>>();
    for (var reservation : reservations) {
      byExecutor
          .computeIfAbsent(reservation.executor(), _ -> new ArrayList<>())
          .add(reservation.id());
    }
    byExecutor.forEach(
        (id, list) -> effects.add(new Effect.Send(id, new CancelReservations(self, list))));
  }

  // Launches.

  void launch(List<TaskManager.Assignment> assignments, long nowMs) {
    var byExecutor = new TreeMap<ExecutorId, List<TaskLaunch>>();
    for (var assignment : assignments) {
      TaskLaunch launch = assignment.launch();
      ExecutorId id = assignment.reservation().executor();
      executor(id).attempts.put(launch.id(), new Launched(launch, false, 1, nowMs, nowMs));
      byExecutor.computeIfAbsent(id, _ -> new ArrayList<>()).add(launch);
    }
    byExecutor.forEach((id, launches) -> sendLaunches(executor(id), launches));
  }

  private void sendLaunches(Executor executor, List<TaskLaunch> launches) {
    effects.add(
        new Effect.Send(
            executor.info.id(), new LaunchTasks(executor.info.incarnation(), self, launches)));
  }

  void launchAccepted(ExecutorId id, TaskAttemptId attempt, long nowMs) {
    executor(id).attempts.computeIfPresent(attempt, (_, launched) -> accepted(launched, nowMs));
  }

  private static Launched accepted(Launched launched, long nowMs) {
    return new Launched(launched.launch, true, launched.sends, launched.sentAtMs, nowMs);
  }

  /** Tracks a running attempt that an inventory showed. */
  void adopt(ExecutorId id, TaskLaunch launch, long nowMs) {
    executor(id).attempts.put(launch.id(), new Launched(launch, true, 1, nowMs, nowMs));
  }

  /**
   * Tracks the attempts that still count as running on a restarted executor. They have ended there,
   * and their statuses are on the way.
   */
  void track(Job job, ExecutorId id, long nowMs) {
    Executor executor = executors.get(id);
    if (executor == null || job.graph == null) {
      return;
    }
    for (var task : job.graph.running()) {
      if (task.executor().equals(id)) {
        var launch = new TaskLaunch(task.id(), "", job.epoch, List.of());
        executor.attempts.putIfAbsent(task.id(), new Launched(launch, true, 1, nowMs, nowMs));
      }
    }
  }

  boolean isLeaving(ExecutorId id) {
    return executor(id).leaving;
  }

  /** Marks the executor as leaving. If it is gone, this returns its unreported attempts. */
  List<TaskAttemptId> leaving(ExecutorId id, boolean gone) {
    Executor executor = executor(id);
    executor.leaving = true;
    return gone ? List.copyOf(executor.attempts.keySet()) : List.of();
  }

  /** Forgets attempts and returns the effects that cancel them. */
  List<Effect> giveUp(Job job, List<ExecutionGraph.RunningTask> attempts) {
    var byExecutor = new TreeMap<ExecutorId, List<TaskAttemptId>>();
    for (var attempt : attempts) {
      forget(attempt.executor(), attempt.id());
      byExecutor.computeIfAbsent(attempt.executor(), _ -> new ArrayList<>()).add(attempt.id());
    }
    var cancels = new ArrayList<Effect>();
    byExecutor.forEach((id, ids) ->
        info(id)
            .map(info ->
                new Effect.Send(id, new CancelTasks(info.incarnation(), job.id, job.epoch, ids)))
            .ifPresent(cancels::add));
    return cancels;
  }

  /** Returns the effects that remove a job's data from its holders, apart from {@code except}. */
  List<Effect> dataOf(Job job, Set<ExecutorId> except) {
    var removals = new ArrayList<Effect>();
    for (ExecutorId id : job.holders.keySet()) {
      info(id)
          .filter(_ -> !except.contains(id))
          .map(
              info -> new Effect.Send(id, new RemoveJobData(info.incarnation(), job.id, job.epoch)))
          .ifPresent(removals::add);
    }
    return removals;
  }

  /** Returns the effects that remove the data of a job whose holders are no longer known. */
  List<Effect> dataEverywhere(JobId job, long epoch) {
    var removals = new ArrayList<Effect>();
    for (Executor executor : executors.values()) {
      var info = executor.info;
      removals.add(new Effect.Send(info.id(), new RemoveJobData(info.incarnation(), job, epoch)));
    }
    return removals;
  }

  /** Returns the engine versions of the executors in reach. */
  SortedSet<String> fingerprints(long nowMs) {
    var found = new TreeSet<String>();
    inReach(nowMs).forEach(id -> found.add(fingerprint(id)));
    return found;
  }

  /** Returns whether any known executor has this engine version, even a silent or leaving one. */
  boolean anyHas(String engine) {
    return executors.keySet().stream().anyMatch(id -> fingerprint(id).equals(engine));
  }

  /** Asks for an inventory: one question for all jobs of these steps (rule T5). */
  void adopt(ExecutorId id, AdoptQuestion question) {
    questions.add(id, question);
  }

  boolean tracks(ExecutorId id, TaskAttemptId attempt) {
    return executors.containsKey(id) && executor(id).attempts.containsKey(attempt);
  }

  /** The attempt has ended or was given up. */
  void forget(ExecutorId id, TaskAttemptId attempt) {
    Optional.ofNullable(executors.get(id)).ifPresent(known -> known.attempts.remove(attempt));
  }

  /** Whether the attempt was launched there and no answer came yet. */
  boolean awaitsLaunchAnswer(ExecutorId id, TaskAttemptId attempt) {
    Launched launched = executor(id).attempts.get(attempt);
    return launched != null && !launched.accepted;
  }

  /** Repeats unanswered messages, and returns the lost executors and attempts. */
  Findings tick(long nowMs) {
    var findings = new Findings(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (Executor executor : executors.values()) {
      if (nowMs - executor.heardAtMs > OwnerLimits.EXECUTOR_LOST_MS) {
        findings.lost.add(executor.info);
        continue;
      }
      slotRequests.tick(executor.info.id(), nowMs);
      tickLaunches(executor, nowMs, findings);
      if (executor.failingSinceMs > 0 && !isSilent(executor, nowMs)) {
        slotRequests.probe(executor.info, nowMs);
      }
    }
    return findings;
  }

  private void tickLaunches(Executor executor, long nowMs, Findings findings) {
    var repeated = new ArrayList<TaskLaunch>();
    for (var entry : executor.attempts.entrySet()) {
      Launched launched = entry.getValue();
      if (launched.accepted) {
        if (nowMs - launched.seenAtMs > OwnerLimits.MISSING_ATTEMPT_MS
            && executor.beatAtMs > launched.seenAtMs) {
          findings.missing.add(new Found(entry.getKey(), executor.info.id()));
        }
      } else if (nowMs - launched.sentAtMs >= OwnerLimits.LAUNCH_RETRY_MS) {
        if (launched.sends >= OwnerLimits.LAUNCH_SENDS_MAX) {
          findings.unlaunchable.add(new Found(entry.getKey(), executor.info.id()));
          if (!executor.info.pull()) {
            callFailed(executor.info.id(), nowMs);
          }
        } else {
          repeated.add(launched.launch);
          entry.setValue(
              new Launched(launched.launch, false, launched.sends + 1, nowMs, launched.seenAtMs));
        }
      }
    }
    if (!repeated.isEmpty()) {
      sendLaunches(executor, repeated);
    }
  }

  List<ExecutorInfo.View> views(long nowMs) {
    return executors.values().stream()
        .map(executor ->
            new ExecutorInfo.View(
                executor.info,
                alive(executor.info.id(), nowMs),
                executor.attempts.size(),
                nowMs - executor.heardAtMs))
        .toList();
  }

  /** Returns the executors that may get launches. */
  List<ExecutorId> inReach(long nowMs) {
    return executors.keySet().stream().filter(id -> alive(id, nowMs)).toList();
  }

  /**
   * Counts the executors that are neither silent nor leaving (rule T3). Failed calls do not count,
   * because a peer without jobs makes none, and would always seem the better owner.
   */
  int heardFrom(long nowMs) {
    return (int)
        executors.values().stream().filter(each -> !each.leaving && !isSilent(each, nowMs)).count();
  }

  /** Returns a live view of the ids of all known executors. */
  Set<ExecutorId> ids() {
    return Collections.unmodifiableSet(executors.keySet());
  }

  private Executor executor(ExecutorId id) {
    Executor executor = executors.get(id);
    if (executor == null) {
      throw new IllegalStateException("unknown executor " + id);
    }
    return executor;
  }

  void encode(RecordWriter out) {
    slotRequests.encode(out);
    out.list(
        executors.values(),
        (o, executor) -> {
          o.bytes(RecordCodec.encodeExecutor(executor.info))
              .number(executor.heardAtMs)
              .number(executor.beatAtMs);
          o.flag(executor.leaving).number(executor.failingSinceMs);
          o.list(
              executor.attempts.entrySet(),
              (p, entry) -> {
                entry.getKey().write(p);
                var launched = entry.getValue();
                p.text(launched.launch.reservation()).flag(launched.accepted);
                p.number(launched.sends).number(launched.sentAtMs).number(launched.seenAtMs);
              });
        });
  }
}
