package io.mangonel.workbench.simulation;

import io.mangonel.core.Bytes;
import io.mangonel.core.agent.AgentCore;
import io.mangonel.core.agent.AgentEffect;
import io.mangonel.core.agent.AgentEvent;
import io.mangonel.core.agent.AgentLimits;
import io.mangonel.core.agent.Recovered;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.World;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** An executor process: the agent's core and pretended tasks. A restart is another instance. */
final class SimulatedExecutor {
  private static final long TICK_MS = 50;
  private static final int TASK_MAX_MS = 400;
  private static final int SLOW_TASK_MAX_MS = 6_000;

  /** What an executor is made of; a restart changes none of it. */
  record Setup(ExecutorId id, int slots, boolean pull, AgentLimits limits) {}

  final AgentCore agent;
  final Setup setup;
  private final String engine;
  private final World world;
  private final Simulation simulation;
  private final Map<TaskAttemptId, Recovered> files = new TreeMap<>();
  private final Map<TaskAttemptId, TaskLaunch> running = new TreeMap<>();
  private final Map<TaskAttemptId, SimulatedBucket.Attempt> publications = new TreeMap<>();
  private final SimulatedProcess process;
  private final SimulatedDirectory directory;
  private final int outboxMax; // With what runs when it becomes full, and what was there before.
  private final Map<JobId, Long> epochs = new TreeMap<>(); // The highest it was told of a job.
  private final Map<Long, String> callers = new TreeMap<>(); // Who waits for an answer.
  private long calls;
  private int lanesMax; // Most tasks that were in lanes at the same time.

  /**
   * @param kept what an earlier run left in the work directory (rule T12)
   */
  SimulatedExecutor(Simulation simulation, Setup setup, int run, List<Recovered> kept) {
    this.simulation = simulation;
    this.world = simulation.world;
    this.process = new SimulatedProcess(world);
    this.setup = setup;
    this.engine = simulation.engine();
    var incarnation = new Incarnation(setup.id + "#" + run);
    var info = new ExecutorInfo(setup.id, incarnation, "h", 1, setup.slots, engine, setup.pull);
    this.agent = new AgentCore(info, setup.limits, kept);
    this.outboxMax = setup.limits.outboxMax() + setup.slots + kept.size();
    kept.forEach(file -> files.put(file.id(), file));
    this.directory = new SimulatedDirectory(simulation, this, process);
    world.after(world.random.nextInt((int) TICK_MS), this::tick);
  }

  // The process.

  void die() {
    simulation.oracle.reruns().down(files.keySet());
    process.die();
  }

  boolean dead() {
    return process.dead();
  }

  boolean stopped() {
    return process.stopped();
  }

  void jump(long byMs) {
    process.jump(agent.incarnation(), byMs);
  }

  /** Stands still; what arrives meanwhile it finds when it goes on. */
  void stop(long forMs) {
    process.stop(agent.incarnation(), forMs);
  }

  private void tick() {
    if (!process.dead()) {
      process.arrive(() -> step(new AgentEvent.Tick()));
      world.after(TICK_MS, this::tick);
    }
  }

  // What the oracle asks.

  int runningTasks() {
    return running.size();
  }

  boolean holds(TaskAttemptId id) {
    return process.up() && files.containsKey(id);
  }

  /** Jobs of which there are files. */
  Set<JobId> jobsWithFiles() {
    var jobs = new TreeSet<JobId>();
    files.keySet().forEach(id -> jobs.add(id.job()));
    return jobs;
  }

  /** What the next run on this work directory finds. */
  List<Recovered> kept() {
    return List.copyOf(files.values());
  }

  /** Some output is gone, as by a bad disk; nobody is told. */
  void loseSomeOutput() {
    if (!files.isEmpty() && world.happens(Fault.OUTPUT_LOST)) {
      var lost = world.pick(List.copyOf(files.keySet()));
      world.say("lost at " + agent.incarnation() + ": " + lost);
      files.remove(lost);
    }
  }

  // Requests of a scheduler. They return at once; answers travel back on their own.

  void called(String caller, ToExecutor message) {
    receive(new AgentEvent.Received(open(caller), message));
  }

  void polled(String caller, LaunchTasks message) {
    receive(new AgentEvent.Polled(open(caller), message));
  }

  /** Whether it can say what it sees at that address. */
  boolean knows(String address) {
    return directory.knows(address);
  }

  /** It is asked what it sees of a scheduler: of an address that it knows it says so. */
  void testify(Incarnation scheduler, String address, Consumer<Sighting> answer) {
    process.arrive(() -> {
      if (knows(address)) {
        var probe = new SimulatedProbe(simulation, process, setup.id.value(), setup.id::value);
        probe.testify(scheduler, address, answer);
      } else {
        answer.accept(Sighting.SILENT);
      }
    });
  }

  private long open(String caller) {
    callers.put(++calls, caller);
    return calls;
  }

  void schedulersAnnounced(List<String> addresses) {
    process.arrive(() -> directory.announced(addresses));
  }

  void receive(AgentEvent event) {
    process.arrive(() -> step(event));
  }

  private void step(AgentEvent event) {
    if (event instanceof AgentEvent.Received(_, AdoptJobs(var target, _, var jobs, _))
        && target.equals(agent.incarnation())) {
      jobs.forEach(job -> epochs.merge(job.job(), job.epoch(), Math::max));
    }
    agent.step(event, process.nowMs());
    for (AgentEffect effect : agent.ready()) {
      if (world.verbose && !(effect instanceof AgentEffect.Send(_, Heartbeat _))) {
        world.say(agent.incarnation() + " -> " + effect);
      }
      perform(effect);
    }
    Oracle.check(agent.freeSlots() >= 0, "more slots in use than there are");
    var inLane = running.values().stream().filter(SimulatedExecutor::inLane).toList();
    var schedulers = inLane.stream().map(launch -> launch.id().launcher()).distinct().count();
    Oracle.check(inLane.size() == schedulers, "more tasks than one in a scheduler's lane");
    Oracle.check(running.size() - inLane.size() <= setup.slots, "more tasks than slots");
    inLane.forEach(launch -> simulation.oracle.runsInLane(launch.id()));
    lanesMax = Math.max(lanesMax, inLane.size());
    if (agent.outboxSize() > outboxMax + lanesMax) {
      throw new AssertionError("T10: outbox of " + agent.outboxSize());
    }
  }

  private static boolean inLane(TaskLaunch launch) {
    return launch.reservation().contains("/lane/");
  }

  private void perform(AgentEffect effect) {
    ExecutorId id = agent.executor();
    switch (effect) {
      case AgentEffect.RunTask(var launch, boolean _) -> run(launch);
      case AgentEffect.InterruptTask(var attempt) ->
          end(attempt, new TaskOutcome.Failed(new Failure.Killed("interrupted")));
      case AgentEffect.RemoveJobData(var job) -> {
        files.keySet().removeIf(file -> file.job().equals(job));
        simulation.bucket(job).discardAll();
      }
      case AgentEffect.Respond(long call, var response) -> {
        if (response instanceof LaunchAnswered(_, _, var answers)
            && answers.stream().anyMatch(a -> !(a instanceof TaskLaunch.Answer.Accepted))) {
          world.count(Fault.LAUNCH_REJECTED);
        }
        answer(call, delivery(response));
      }
      case AgentEffect.AnswerOtherIncarnation(long call) -> callers.remove(call);
      case AgentEffect.Send(var to, var message) -> sendTo(to, delivery(message));
      case AgentEffect.AskJobs(var to, var jobs) ->
          sendTo(to, scheduler -> scheduler.jobsAsked(id, jobs));
      case AgentEffect.LookForSchedulers _ -> directory.lookSoon();
      case AgentEffect.Drained _ -> simulation.drained(this);
    }
  }

  /** Reservations travel with the time that they have left, because clocks differ. */
  private Consumer<SimulatedScheduler> delivery(ToScheduler message) {
    ToScheduler sent = message.shifted(-process.nowMs());
    return scheduler -> scheduler.receive(sent);
  }

  /** To whoever is then where that scheduler was found. */
  private void sendTo(Incarnation to, Consumer<SimulatedScheduler> message) {
    directory.addressOf(to).ifPresent(address -> sendTo(address, message));
  }

  private void sendTo(String address, Consumer<SimulatedScheduler> message) {
    simulation.network.send(
        setup.id.value(), address, () -> simulation.at(address).ifPresent(message));
  }

  /** Back on the line of the call. */
  private void answer(long call, Consumer<SimulatedScheduler> answer) {
    String address = callers.remove(call);
    if (address != null) {
      sendTo(address, answer);
    }
  }

  // Tasks.

  private void run(TaskLaunch launch) {
    simulation.oracle.reruns().started(launch.id());
    simulation.oracle.runsOn(launch.id(), engine);
    long heard = epochs.getOrDefault(launch.id().job(), 0L);
    Oracle.check(launch.epoch() >= heard, "T8: older than epoch " + heard + ": " + launch.id());
    running.put(launch.id(), launch);
    // What publishes has no statement that could hang, and by rule T16 nobody can cancel it.
    if (!simulation.oracle.publishes(launch.id()) && world.happens(Fault.TASK_HANGS)) {
      return;
    }
    int longest = world.happens(Fault.TASK_SLOW) ? SLOW_TASK_MAX_MS : TASK_MAX_MS;
    int durationMs = 1 + world.random.nextInt(longest);
    SimulatedBucket bucket = simulation.bucket(launch.id().job());
    if (simulation.oracle.writes(launch.id())) {
      bucket.begin(launch.id());
    } else if (simulation.oracle.publishes(launch.id())) {
      publications.put(launch.id(), bucket.publish(launch, process, durationMs));
    }
    world.after(durationMs, () -> process.arrive(() -> end(launch.id(), outcome(launch))));
  }

  /** Reads what it was told to read, if that is still where it was. */
  private TaskOutcome outcome(TaskLaunch launch) {
    if (!running.containsKey(launch.id())) {
      return new TaskOutcome.Failed(new Failure.Killed("gone"));
    }
    boolean publishes = simulation.oracle.publishes(launch.id()); // Files that anybody sees.
    for (InputLocation input : launch.inputs()) {
      if (input.files().stream().anyMatch(OutputFile::inExchange)) {
        if (!input.files().stream().allMatch(simulation.exchange::read)) {
          return new TaskOutcome.Failed(new Failure.FetchFailed(input.producer(), "no object"));
        }
      } else if (!publishes && !input.files().isEmpty() && !reaches(input)) {
        if (isSilent(input.executor())) {
          world.count(Fault.HOLDER_UNREACHABLE);
          if (simulation.executor(input.executor()).process.up()) {
            simulation.oracle.reruns().cutOff(input.producer());
          }
          return new TaskOutcome.Failed(
              new Failure.HolderUnreachable(input.producer(), "no answer"));
        }
        world.count(Fault.FETCH_FAILED);
        return new TaskOutcome.Failed(new Failure.FetchFailed(input.producer(), "not there"));
      }
    }
    Optional<Failure> failure = simulation.failures.of(launch.id());
    if (failure.isPresent()) {
      return new TaskOutcome.Failed(failure.get());
    }
    if (world.happens(Fault.INPUT_CHANGED)) {
      return new TaskOutcome.Failed(new Failure.InputChanged("/f", "input file /f changed"));
    }
    if (world.happens(Fault.USER_ERROR)) {
      return new TaskOutcome.Failed(new Failure.UserError("division by zero"));
    }
    SimulatedBucket.Attempt publication = publications.remove(launch.id());
    if (publication != null && !publication.finish()) {
      return new TaskOutcome.Failed(new Failure.UserError("an upload is lost"));
    }

    boolean alone = simulation.oracle.isOneTask(launch.id());
    TaskOutput output = output(launch.id(), alone);
    boolean kept = Recovered.isLeftBy(output, alone, 0);
    simulation.oracle.wrote(launch, output, kept);
    if (kept) {
      var inputs = launch.decisiveInputs();
      files.put(launch.id(), new Recovered(launch.id(), launch.epoch(), inputs, output));
    }
    return new TaskOutcome.Succeeded(output);
  }

  /**
   * Returns a file, inline rows or nothing. A job's only task mostly has inline rows, except in
   * runs with an exchange.
   */
  private TaskOutput output(TaskAttemptId id, boolean alone) {
    int chance = world.random.nextInt(4);
    if (alone && chance > (simulation.exchange.used() ? 2 : 0)) {
      return new TaskOutput(List.of(), Bytes.of(new byte[1]), 1, 1);
    }
    if (!alone && chance == 0 && !simulation.oracle.writes(id)) {
      return new TaskOutput(List.of(), Bytes.EMPTY, 0, 0);
    }
    String path =
        simulation.exchange.used() && !simulation.oracle.writes(id)
            ? simulation.exchange.upload(id)
            : id.toString();
    var file = new OutputFile(OutputFile.ALL_PARTITIONS, path, 1, 1, 7);
    return new TaskOutput(List.of(file), Bytes.EMPTY, 1, 1);
  }

  /** The other answers, and has it. */
  private boolean reaches(InputLocation input) {
    return !isSilent(input.executor()) && simulation.holds(input.executor(), input.producer());
  }

  private boolean isSilent(ExecutorId other) {
    return !simulation.executor(other).process.up()
        || !simulation.network.bothWays(setup.id.value(), other.value());
  }

  private void end(TaskAttemptId id, TaskOutcome outcome) {
    if (!process.dead() && running.remove(id) != null) {
      if (outcome instanceof TaskOutcome.Failed) {
        simulation.bucket(id.job()).discard(id);
      }
      world.after(0, () -> receive(new AgentEvent.TaskEnded(id, outcome)));
    }
  }
}
