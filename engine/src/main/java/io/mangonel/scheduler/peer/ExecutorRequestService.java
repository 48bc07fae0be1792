package io.mangonel.scheduler.peer;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.files.PathState;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.state.StateException;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.scheduler.Follower;
import io.mangonel.wire.scheduler.SchedulerEndpoint;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves the calls of executors and other schedulers, and hands their messages to the core. Each
 * call waits for its answer on its own virtual thread.
 */
public final class ExecutorRequestService implements SchedulerEndpoint {
  private final Host host;
  private final Clock clock;
  private final EventQueue events;
  private final ExecutorDirectory executors;
  private final StatusWaits statuses;
  private final PollWaits polls;
  private final RecentOutputs outputs;

  /**
   * The scheduler behind the service.
   *
   * @param engineVersion DuckDB's version in this process: executors must have the same
   * @param schedulers where all known schedulers listen, this one included
   * @param knownJobs selects the jobs that the store shows as open or still kept
   * @param paths looks into its data directories
   * @param follow takes another scheduler that stays connected
   * @param testify probes another scheduler
   */
  public record Host(
      Incarnation self,
      String engineVersion,
      Supplier<List<HostPort>> schedulers,
      UnaryOperator<List<JobId>> knownJobs,
      SeenPaths paths,
      Consumer<Follower> follow,
      BiFunction<Incarnation, HostPort, Sighting> testify) {}

  public ExecutorRequestService(
      Host host,
      Clock clock,
      EventQueue events,
      ExecutorDirectory executors,
      StatusWaits statuses,
      PollWaits polls,
      RecentOutputs outputs) {
    this.host = host;
    this.clock = clock;
    this.events = events;
    this.executors = executors;
    this.statuses = statuses;
    this.polls = polls;
    this.outputs = outputs;
  }

  @Override
  public SchedulerDescription describe() {
    return new SchedulerDescription(host.self, host.schedulers.get());
  }

  @Override
  public RegistrationAnswer registerExecutor(Registration registration) {
    ExecutorInfo info = registration.message().info();
    if (!info.fingerprint().equals(host.engineVersion)) {
      return new RegistrationAnswer.Refused(
          "executor %s runs DuckDB %s, but this scheduler plans with DuckDB %s: use the same version"
              .formatted(registration.executor(), info.fingerprint(), host.engineVersion));
    }

    Optional<ExecutorInfo> twin = executors.learnUnlessTwin(info);
    if (twin.isPresent()) {
      return new RegistrationAnswer.Refused(
          ("the executor at %s:%s has the id %s, too: if its work directory was copied,"
                  + " stop one of them and give it an empty one")
              .formatted(twin.get().host(), twin.get().port(), info.id()));
    }
    executors.learn(
        info.id(),
        new ExecutorDirectory.Capacity(
            registration.threads(), registration.memoryBytes(), registration.keepsOrder()));
    executors.expectRegistration(info.id(), info.incarnation());
    enqueue(registration.message());
    if (!executors.awaitRegistration(info.id(), info.incarnation())) {
      throw new Reply.Rejection("the registration is not durable yet: register again");
    }
    return new RegistrationAnswer.Accepted(host.self, host.schedulers.get());
  }

  @Override
  public HeartbeatAnswer heartbeat(Heartbeat heartbeat) {
    enqueue(heartbeat);
    // This returns once the core has taken the heartbeat and its effects are performed.
    events.ask(core -> core.self());
    boolean registered = !executors.takeUnknown(heartbeat.executor(), heartbeat.incarnation());
    return new HeartbeatAnswer(host.self, registered, host.schedulers.get());
  }

  @Override
  public void leave(Leaving departure) {
    enqueue(departure);
  }

  @Override
  public List<JobId> knownJobs(List<JobId> jobs) {
    try {
      return host.knownJobs.apply(jobs);
    } catch (StateException silent) {
      throw new Reply.Rejection(String.valueOf(silent.getMessage()));
    }
  }

  @Override
  public List<PathState> lookAtPaths(List<String> paths) {
    return host.paths.look(paths);
  }

  @Override
  public StatusAnswer updateTaskStatus(TaskUpdates update) {
    List<TaskAttemptId> attempts =
        update.updates().stream().map(report -> report.status().id()).toList();
    long call = statuses.open(attempts);
    boolean taken = events.offer(received(update));
    return new StatusAnswer(taken ? statuses.await(call) : statuses.abandon(call));
  }

  @Override
  public void keepOutputs(Map<TaskAttemptId, Bytes> copies) {
    outputs.keep(copies);
  }

  @Override
  public LaunchBatch pollWork(Offer offer) {
    var poll = polls.open(offer.executor(), offer.incarnation());
    enqueue(offer);
    return polls.await(offer.executor(), offer.incarnation(), host.self, poll);
  }

  /** Takes every offer. The core cancels the reservations that it does not use. */
  @Override
  public void offerSlots(Offer offer) {
    enqueue(offer);
  }

  @Override
  public void follow(Follower follower) {
    host.follow.accept(follower);
  }

  @Override
  public Sighting witness(Incarnation scheduler, HostPort address) {
    return host.testify.apply(scheduler, address);
  }

  private Event received(ToScheduler message) {
    return new Event.Received(message.shifted(clock.nowMs()));
  }

  private void enqueue(ToScheduler message) {
    if (!events.offer(received(message))) {
      throw new Reply.Rejection("the scheduler is overloaded");
    }
  }
}
