package io.mangonel.scheduler.peer;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.Turns;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the core's messages to executors and enqueues their responses. {@link #send} blocks until
 * the response or its deadline, so its callers use virtual threads.
 */
public final class ExecutorCalls {
  private static final Logger LOG = LoggerFactory.getLogger(ExecutorCalls.class);

  private static final String NO_ADDRESS = "its address is unknown";

  private final Supplier<List<HostPort>> schedulers;
  private final ExecutorClient client;
  private final ExecutorDirectory executors;
  private final LaunchBatches batches;

  /** Launches wait here for their call. The core never gets further ahead than fits. */
  private final Turns<Incarnation, TaskLaunch> turns =
      new Turns<>(ShellLimits.LAUNCH_CALLS_MAX, ShellLimits.LAUNCHES_WAITING_MAX);

  private final Set<TaskAttemptId> underWay = ConcurrentHashMap.newKeySet();

  /** The removals of jobs that end together are merged into one call. */
  private final Turns<Incarnation, JobEpoch> removals =
      new Turns<>(1, ShellLimits.REMOVALS_WAITING_MAX);

  /** So are the acknowledgements that no call of the executor waits for. */
  private final Turns<Incarnation, TaskAttemptId> acknowledgements =
      new Turns<>(1, ShellLimits.ACKNOWLEDGEMENTS_WAITING_MAX);

  /** The executors of which the log has warned in the last minute. */
  private final Cache<ExecutorId, HostPort> uncallable =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

  private final PollWaits polls;
  private final EventQueue events;
  private final Clock clock;

  /**
   * @param schedulers where all known schedulers listen, this one first
   */
  public ExecutorCalls(
      Supplier<List<HostPort>> schedulers,
      ExecutorClient client,
      ExecutorDirectory executors,
      LaunchBatches batches,
      PollWaits polls,
      EventQueue events,
      Clock clock) {
    this.schedulers = schedulers;
    this.client = client;
    this.executors = executors;
    this.batches = batches;
    this.polls = polls;
    this.events = events;
    this.clock = clock;
  }

  /**
   * Sends a message. Launches, removals and acknowledgements may be merged with others and sent by
   * another thread.
   */
  public void send(ExecutorId to, ToExecutor message) {
    switch (message) {
      case ReserveSlots request ->
          call(to, peer -> warned(to, peer, client.reserveSlots(peer, to, request)))
              .ifPresentOrElse(
                  this::received,
                  () ->
                      events.put(
                          new Event.SlotsUnanswered(to, request.target(), request.request())));
      case CancelReservations cancel -> call(to, peer -> client.cancelReservations(peer, cancel));
      // Such a call waits for its task, so it takes no turn. It holds a slot, which bounds them.
      case LaunchTasks light when batches.isLight(light) -> launch(to, light, this::awaitTask);
      case LaunchTasks(var target, var self, var launches) ->
          turns.send(target, launches, some -> launchOnce(to, new LaunchTasks(target, self, some)));
      case CancelTasks cancel -> call(to, peer -> client.cancelTasks(peer, cancel));
      case AdoptJobs adoption ->
          call(to, peer -> client.adoptJobs(peer, to, adoption)).ifPresent(this::received);
      case RemoveJobData(var target, var jobs) ->
          removals.send(target, jobs, some -> remove(to, new RemoveJobData(target, some)));
      case AcknowledgeStatuses(var target, var attempts) ->
          acknowledgements.send(
              target, attempts, some -> acknowledge(to, new AcknowledgeStatuses(target, some)));
    }
  }

  /** A repetition would only take the link from a large launch that is still under way. */
  private void launchOnce(ExecutorId to, LaunchTasks message) {
    List<TaskLaunch> fresh = new ArrayList<>();
    for (TaskLaunch launch : message.launches()) {
      if (underWay.add(launch.id())) {
        fresh.add(launch);
      }
    }
    try {
      if (!fresh.isEmpty()) {
        launch(
            to, new LaunchTasks(message.target(), message.scheduler(), fresh), this::awaitAnswers);
      }
    } finally {
      fresh.forEach(launch -> underWay.remove(launch.id()));
    }
  }

  /**
   * Sends launches without blocking, if that takes less time than starting a thread for it. Returns
   * whether it has done so.
   */
  public boolean sendAtOnce(ExecutorId to, LaunchTasks message) {
    Optional<LaunchBatch> batch = batches.quick(message);
    batch.ifPresent(quick -> launch(to, quick, this::awaitTask));
    return batch.isPresent();
  }

  /**
   * Opens the connection to an executor that has registered, so that no query waits for it. A
   * failure is left to the first request for slots, which tries again and warns.
   */
  public void connect(ExecutorId to) {
    if (!executors.polls(to)) {
      call(to, peer -> client.describeShuffle(peer));
    }
  }

  /** Tells an executor where the schedulers are. */
  public void announce(ExecutorId to) {
    call(to, peer -> client.announceSchedulers(peer, schedulers.get()));
  }

  /** A launch without an answer needs no event, because the core repeats it after a while. */
  private void launch(
      ExecutorId to, LaunchTasks message, BiConsumer<ExecutorId, LaunchBatch> call) {
    batches.of(to, message).forEach(batch -> launch(to, batch, call));
  }

  private void launch(ExecutorId to, LaunchBatch batch, BiConsumer<ExecutorId, LaunchBatch> call) {
    if (polls.answer(to, batch.message().target(), batch)) {
      // A polling executor never answers a batch; heartbeats show what it does not run.
      launched(to, batch.message().target(), Launched.allOf(batch));
    } else {
      call.accept(to, batch);
    }
  }

  private void awaitAnswers(ExecutorId to, LaunchBatch batch) {
    call(to, peer -> client.launchTasks(peer, batch))
        .ifPresent(answers -> received(new LaunchAnswered(to, batch.message().target(), answers)));
  }

  /**
   * Launches a task whose status comes with the answer if it is quick, which saves a call. This
   * does not block.
   */
  private void awaitTask(ExecutorId to, LaunchBatch batch) {
    Incarnation target = batch.message().target();
    var _ =
        executors
            .address(to)
            .map(peer -> client.launchAndAwait(peer, batch))
            .orElseGet(() -> CompletableFuture.completedFuture(new Reply.Unreachable<>(NO_ADDRESS)))
            .thenAccept(reply -> answer(to, reply).ifPresent(all -> launched(to, target, all)))
            .exceptionally(bug -> {
              LOG.error("the answer to a launch is lost by a bug", bug);
              return null;
            });
  }

  private void launched(ExecutorId to, Incarnation target, Launched launched) {
    List<Event> news = new ArrayList<>();
    news.add(event(new LaunchAnswered(to, target, launched.answers())));
    if (launched.update() != null) {
      news.add(event(new TaskUpdates(to, target, List.of(launched.update()))));
    }
    events.putSoon(news);
  }

  private void acknowledge(ExecutorId to, AcknowledgeStatuses message) {
    call(to, peer -> client.acknowledgeStatuses(peer, message));
    pause(ShellLimits.ACKNOWLEDGEMENT_PAUSE_MS);
  }

  private void remove(ExecutorId to, RemoveJobData removal) {
    call(to, peer -> client.removeJobData(peer, removal));
    pause(ShellLimits.REMOVAL_PAUSE_MS);
  }

  /**
   * Lets the next call cover all jobs that end in the meantime. No client waits for it, but small
   * queries wait for the processors.
   */
  private static void pause(long pauseMs) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
  }

  private void received(ToScheduler message) {
    events.put(event(message));
  }

  private Event event(ToScheduler message) {
    return new Event.Received(message.shifted(clock.nowMs()));
  }

  /** Returns the answer, or nothing if the executor's address is unknown or the call failed. */
  private <T> Optional<T> call(ExecutorId to, Function<HostPort, Reply<T>> call) {
    return answer(
        to, executors.address(to).map(call).orElseGet(() -> new Reply.Unreachable<>(NO_ADDRESS)));
  }

  private <T> Reply<T> warned(ExecutorId to, HostPort address, Reply<T> reply) {
    if (!(reply instanceof Reply.Answered<T>)
        && uncallable.asMap().putIfAbsent(to, address) == null) {
      LOG.warn(
          "executor {} cannot be called at {}; if it runs, check its --bind and the firewall: {}",
          to,
          address,
          reply);
    }
    return reply;
  }

  private static <T> Optional<T> answer(ExecutorId to, Reply<T> reply) {
    if (reply instanceof Reply.Answered<T>(T answer)) {
      return Optional.of(answer);
    }
    LOG.debug("a call to executor {} failed: {}", to, reply);
    return Optional.empty();
  }
}
