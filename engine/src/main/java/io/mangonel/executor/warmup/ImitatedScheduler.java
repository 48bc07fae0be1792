package io.mangonel.executor.warmup;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskStatus;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.scheduler.Follower;
import io.mangonel.wire.scheduler.SchedulerEndpoint;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Answers one executor as a scheduler does, and keeps the slots and statuses that it sends. It
 * decides nothing. This class is thread-safe.
 */
final class ImitatedScheduler implements SchedulerEndpoint {
  static final Incarnation SELF = new Incarnation("s-practice");

  private static final long WAIT_MAX_MS = 30_000;

  private final BlockingQueue<ExecutorReservation> slots = new LinkedBlockingQueue<>();
  private final BlockingQueue<ExecutorReservation> lanes = new LinkedBlockingQueue<>();
  private final BlockingQueue<TaskStatus> statuses = new LinkedBlockingQueue<>();
  private final Map<TaskAttemptId, Bytes> smallOutputs = new ConcurrentHashMap<>();
  private volatile @Nullable Registration executor;

  /** Returns the executor, which must have registered. */
  Registration executor() {
    return Objects.requireNonNull(executor, "registration");
  }

  /** Keeps a slot or a lane. A lane that is offered again replaces its earlier offer. */
  void keep(ExecutorReservation slot) {
    BlockingQueue<ExecutorReservation> kept = slot.lane() ? lanes : slots;
    kept.clear();
    kept.add(slot);
  }

  /** Takes the slot first, so that it is there when the status has been seen. */
  void ended(TaskUpdate update) {
    Optional.ofNullable(update.followUp()).ifPresent(this::keep);
    statuses.add(update.status());
  }

  /** Takes the slot that it keeps, if there is one. */
  Optional<ExecutorReservation> takeSlot() {
    return Optional.ofNullable(slots.poll());
  }

  ExecutorReservation awaitSlot() throws IOException {
    return await(slots, "slot");
  }

  ExecutorReservation awaitLane() throws IOException {
    return await(lanes, "lane");
  }

  /** Skips the statuses of earlier attempts, which an executor may repeat. */
  TaskStatus awaitStatus(TaskAttemptId id) throws IOException {
    TaskStatus status;
    do {
      status = await(statuses, "status");
    } while (!status.id().equals(id));
    return status;
  }

  /** Takes the copies that have come with statuses. */
  Map<TaskAttemptId, Bytes> takeSmallOutputs() {
    Map<TaskAttemptId, Bytes> copies = Map.copyOf(smallOutputs);
    smallOutputs.clear();
    return copies;
  }

  private static <T> T await(BlockingQueue<T> queue, String what) throws IOException {
    try {
      return Optional.ofNullable(queue.poll(WAIT_MAX_MS, TimeUnit.MILLISECONDS))
          .orElseThrow(() -> new IOException("no " + what + " came in " + WAIT_MAX_MS + " ms"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for a " + what + " was interrupted");
    }
  }

  @Override
  public SchedulerDescription describe() {
    return new SchedulerDescription(SELF, List.of());
  }

  @Override
  public RegistrationAnswer registerExecutor(Registration registration) {
    executor = registration;
    return new RegistrationAnswer.Accepted(SELF, List.of());
  }

  @Override
  public HeartbeatAnswer heartbeat(Heartbeat heartbeat) {
    return new HeartbeatAnswer(SELF, executor != null, List.of());
  }

  @Override
  public void leave(Leaving departure) {}

  @Override
  public List<JobId> knownJobs(List<JobId> jobs) {
    return jobs;
  }

  @Override
  public StatusAnswer updateTaskStatus(TaskUpdates update) {
    update.updates().forEach(this::ended);
    return new StatusAnswer(update.updates().stream().map(one -> one.status().id()).toList());
  }

  @Override
  public void keepOutputs(Map<TaskAttemptId, Bytes> copies) {
    smallOutputs.putAll(copies);
  }

  @Override
  public LaunchBatch pollWork(Offer offer) {
    return new LaunchBatch(
        new LaunchTasks(offer.incarnation(), SELF, List.of()), List.of(), List.of());
  }

  @Override
  public void offerSlots(Offer offer) {
    offer.reservations().forEach(this::keep);
  }

  @Override
  public void follow(Follower follower) {
    follower.end();
  }

  @Override
  public Sighting witness(Incarnation scheduler, HostPort address) {
    return Sighting.SILENT;
  }
}
