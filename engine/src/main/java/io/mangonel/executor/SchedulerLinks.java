package io.mangonel.executor;

import io.mangonel.core.Bytes;
import io.mangonel.core.agent.AgentEffect;
import io.mangonel.core.agent.AgentEvent;
import io.mangonel.core.agent.AgentLimits;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.shuffle.ShuffleDirectory;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.Turns;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.scheduler.SchedulerClient;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import io.mangonel.wire.server.SmallOutputs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the agent's messages to schedulers, each once and on its own virtual thread. A message is
 * dropped if its call fails or too many are under way; the core repeats it later.
 *
 * <p>Beyond a few calls in flight, statuses share a call, because a call costs far more than its
 * content. A pause to gather them would delay every lone task.
 */
final class SchedulerLinks {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerLinks.class);

  private final ExecutorInfo self;
  private final ExecutorConfig config;
  private final SchedulerClient client;
  private final SchedulerDirectory directory;
  private final AgentEndpoint endpoint;
  private final ShuffleDirectory shuffle;
  private final Consumer<AgentEvent> agent;
  private final Consumer<String> refused;
  private final Runnable taken;
  private final LongSupplier clockMs;
  private final CountDownLatch registered = new CountDownLatch(1);
  private final Map<Route, Semaphore> routes = new ConcurrentHashMap<>();
  private final Turns<Incarnation, TaskUpdate> turns;
  private final List<Thread> goodbyes = new CopyOnWriteArrayList<>();

  private enum Kind {
    REGISTER,
    HEARTBEAT,
    OFFER,
    STATUSES,
    JOBS,
    LEAVE,
    GONE
  }

  private record Route(Incarnation scheduler, Kind kind) {}

  /**
   * @param agent takes the events that answers cause
   * @param refused is told when a scheduler will never accept this executor
   * @param taken is run when one has accepted it
   */
  SchedulerLinks(
      ExecutorInfo self,
      ExecutorConfig config,
      SchedulerClient client,
      SchedulerDirectory directory,
      AgentEndpoint endpoint,
      ShuffleDirectory shuffle,
      Consumer<AgentEvent> agent,
      Consumer<String> refused,
      Runnable taken,
      LongSupplier clockMs) {
    this.self = self;
    this.config = config;
    this.client = client;
    this.directory = directory;
    this.endpoint = endpoint;
    this.shuffle = shuffle;
    this.agent = agent;
    this.refused = refused;
    this.taken = taken;
    this.clockMs = clockMs;
    int waitingMax = WireLimits.STATUSES_PER_MESSAGE_MAX;
    this.turns = new Turns<>(ExecutorLimits.STATUS_TURNS_MAX, waitingMax);
  }

  /**
   * Opens when the first scheduler is known to have accepted this executor: by its answer to the
   * registration, or to a heartbeat when that answer came too late or was lost.
   */
  CountDownLatch registered() {
    return registered;
  }

  void send(Incarnation to, ToScheduler.Request message) {
    switch (message) {
      case Register register -> start(to, Kind.REGISTER, 1, peer -> register(peer, register));
      case Heartbeat beat -> start(to, Kind.HEARTBEAT, 1, peer -> heartbeat(to, peer, beat));
      case Offer offer -> start(to, Kind.OFFER, self.slots(), peer -> offer(peer, offer));
      case TaskUpdates updates -> statuses(to, updates);
      case Leaving last when last.gone() ->
          start(to, Kind.GONE, 1, peer -> client.leave(peer, last)).ifPresent(goodbyes::add);
      case Leaving leaving -> start(to, Kind.LEAVE, 1, peer -> client.leave(peer, leaving));
    }
  }

  private void register(HostPort peer, Register message) {
    var registration = new Registration(message, config.threads(), config.memoryBytes(), true);
    Reply<RegistrationAnswer> reply = client.registerExecutor(peer, registration);
    if (!(reply instanceof Reply.Answered<RegistrationAnswer> answered)) {
      LOG.warn("scheduler {} did not answer the registration: {}", peer, reply);
      return;
    }
    switch (answered.value()) {
      case RegistrationAnswer.Accepted accepted -> {
        LOG.info("registered with scheduler {} at {}", accepted.scheduler(), peer);
        directory.learn(accepted.schedulers());
        taken.run();
        registered.countDown();
      }
      case RegistrationAnswer.Refused refusal ->
          refused.accept("scheduler " + peer + " refuses this executor: " + refusal.message());
    }
  }

  private void heartbeat(Incarnation scheduler, HostPort peer, Heartbeat heartbeat) {
    if (client.heartbeat(peer, heartbeat) instanceof Reply.Answered<HeartbeatAnswer> answered) {
      directory.learn(answered.value().schedulers());
      boolean same = answered.value().scheduler().equals(scheduler);
      if (same && answered.value().registered()) {
        registered.countDown();
      } else if (same) {
        agent.accept(new AgentEvent.RegistrationAsked(scheduler));
      }
    }
  }

  void lookForSchedulers() {
    directory.lookNow();
  }

  void askJobs(AgentEffect.AskJobs effect) {
    start(
        effect.scheduler(),
        Kind.JOBS,
        1,
        peer -> {
          if (client.knownJobs(peer, effect.jobs())
              instanceof Reply.Answered<List<JobId>>(var known)) {
            agent.accept(new AgentEvent.JobsKnown(effect.jobs(), known));
          }
        });
  }

  /** Waits for the last message to each scheduler, up to {@code waitMs} for each. */
  void awaitGoodbyes(long waitMs) throws InterruptedException {
    for (Thread goodbye : goodbyes) {
      goodbye.join(waitMs);
    }
  }

  private void offer(HostPort peer, Offer offer) {
    Offer sent = offer.shifted(-clockMs.getAsLong());
    if (!self.pull()) {
      client.offerSlots(peer, sent);
    } else if (client.pollWork(peer, sent) instanceof Reply.Answered<LaunchBatch> answered) {
      try {
        endpoint.acceptPolled(answered.value(), offer.reservations());
      } catch (Reply.Rejection rejected) {
        LOG.warn("work polled from {} is not done: {}", peer, rejected.getMessage());
      }
    }
  }

  /**
   * Small answers and errors go at once: somebody waits for them (rule D12). The others go together
   * when many tasks end.
   */
  private void statuses(Incarnation scheduler, TaskUpdates message) {
    List<TaskUpdate> patient = new ArrayList<>();
    List<TaskUpdate> urgent = new ArrayList<>();
    for (TaskUpdate report : message.updates()) {
      if (!endpoint.carries(scheduler, report)) {
        (canWait(report) ? patient : urgent).add(report);
      }
    }
    if (!urgent.isEmpty()) {
      statuses(scheduler, peer -> report(peer, urgent));
    }
    if (!patient.isEmpty()) {
      statuses(scheduler, peer -> turns.send(scheduler, patient, some -> report(peer, some)));
    }
  }

  private void statuses(Incarnation scheduler, Consumer<HostPort> message) {
    var _ = start(scheduler, Kind.STATUSES, ExecutorLimits.STATUS_CALLS_MAX, message);
  }

  private static boolean canWait(TaskUpdate report) {
    return report.status().outcome() instanceof TaskOutcome.Succeeded(TaskOutput output)
        && output.inline().isEmpty();
  }

  private void report(HostPort peer, List<TaskUpdate> reports) {
    TaskUpdate.inMessages(reports, AgentLimits.MESSAGE_BYTES_MAX).forEach(some -> call(peer, some));
  }

  private void call(HostPort peer, List<TaskUpdate> reports) {
    var update =
        new TaskUpdates(self.id(), self.incarnation(), reports).shifted(-clockMs.getAsLong());
    if (client.updateTaskStatus(peer, update, smallOutputs(reports))
        instanceof Reply.Answered<StatusAnswer> answered) {
      List<TaskAttemptId> acknowledged = answered.value().acknowledged();
      if (!acknowledged.isEmpty()) {
        agent.accept(
            new AgentEvent.Received(new AcknowledgeStatuses(self.incarnation(), acknowledged)));
      }
    }
  }

  private Map<TaskAttemptId, Bytes> smallOutputs(List<TaskUpdate> reports) {
    var outputs = new SmallOutputs();
    for (TaskUpdate report : reports) {
      if (report.status().outcome() instanceof TaskOutcome.Succeeded(TaskOutput output)
          && output.files().size() == 1
          && outputs.hasRoom(output.files().getFirst().bytes())) {
        shuffle
            .exchanged(output.files().getFirst())
            .ifPresent(content -> outputs.offer(report.status().id(), content));
      }
    }
    return outputs.all();
  }

  private Optional<Thread> start(
      Incarnation scheduler, Kind kind, int atOnceMax, Consumer<HostPort> message) {
    HostPort peer = directory.addressOf(scheduler).orElse(null);
    if (peer == null) {
      return Optional.empty();
    }
    if (routes.size() > ExecutorLimits.SCHEDULERS_MAX * Kind.values().length) {
      // Most belong to schedulers that are gone.
      routes.clear();
    }
    Route route = new Route(scheduler, kind);
    Semaphore free = routes.computeIfAbsent(route, _ -> new Semaphore(atOnceMax));
    if (!free.tryAcquire()) {
      LOG.debug("{} to {} is dropped: the ones before it are still under way", kind, peer);
      return Optional.empty();
    }
    return Optional.of(
        Thread.ofVirtual()
            .name("to-scheduler")
            .start(() -> {
              try {
                message.accept(peer);
              } catch (IllegalStateException closing) {
                LOG.debug("{} to {} is dropped: {}", kind, peer, closing.getMessage());
              } finally {
                free.release();
              }
            }));
  }
}
