package io.mangonel.scheduler.warmup;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorEndpoint;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import io.mangonel.wire.scheduler.SchedulerEndpoint;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An executor whose tasks do nothing: some end at once, the others when their job is adopted by
 * another scheduler. It has a slot for each.
 */
final class ImitatedExecutor implements ExecutorEndpoint {
  private static final ExecutorId ID = new ExecutorId("imitated");
  private static final Incarnation INCARNATION = new Incarnation("imitated-1");
  private static final int SLOTS = 4;
  private static final long MEMORY_BYTES = 1L << 30;
  private static final long RESERVATION_MS = 60_000;

  private final Map<Incarnation, SchedulerEndpoint> schedulers = new ConcurrentHashMap<>();
  private final List<TaskLaunch> running = new ArrayList<>();
  private final Semaphore held = new Semaphore(0);
  private int ending;
  private long reservations;

  /** What it has to say to {@code scheduler} it says to {@code service}. */
  void join(Incarnation scheduler, SchedulerEndpoint service) {
    schedulers.put(scheduler, service);
  }

  /**
   * @param address where this is served
   */
  static Registration registration(HostPort address, String engineVersion) {
    var info =
        new ExecutorInfo(
            ID, INCARNATION, address.host(), address.port(), SLOTS, engineVersion, false);
    return new Registration(new Register(info, List.of()), 1, MEMORY_BYTES, true);
  }

  /** The next {@code tasks} end at once, later ones when their job is adopted. */
  synchronized void holdAfter(int tasks) {
    ending = tasks;
    held.drainPermits();
  }

  /** Waits until a task runs that will have to be adopted; false when none does in time. */
  boolean awaitHeld(long timeoutMs) throws InterruptedException {
    return held.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized SlotsReserved reserveSlots(ReserveSlots request) {
    List<ExecutorReservation> granted = new ArrayList<>();
    for (int i = 0; i < request.wanted(); i++) {
      reservations++;
      granted.add(
          new ExecutorReservation(
              "r" + reservations, ID, INCARNATION, Optional.empty(), RESERVATION_MS));
    }
    return new SlotsReserved(ID, INCARNATION, request.request(), granted, 0);
  }

  @Override
  public CompletableFuture<Launched> launchTasks(LaunchBatch batch, boolean awaitsStatus) {
    List<TaskLaunch> ended = new ArrayList<>();
    synchronized (this) {
      for (TaskLaunch launch : batch.message().launches()) {
        if (ending > 0) {
          ending--;
          ended.add(launch);
        } else {
          running.add(launch);
          held.release();
        }
      }
    }
    report(ended, batch.message().scheduler());
    return CompletableFuture.completedFuture(Launched.allOf(batch));
  }

  @Override
  public JobsAdopted adoptJobs(AdoptJobs adoption) {
    List<TaskLaunch> adopted;
    synchronized (this) {
      adopted = List.copyOf(running);
      running.clear();
      ending = Integer.MAX_VALUE;
    }
    report(adopted, adoption.scheduler());
    return new JobsAdopted(
        ID,
        INCARNATION,
        adoption.jobs().stream().map(JobEpoch::job).toList(),
        List.of(),
        adopted.stream().map(TaskLaunch::id).toList(),
        List.of());
  }

  /** The answer to that waits for the store, so it is a thread's own. */
  private void report(List<TaskLaunch> ended, Incarnation scheduler) {
    SchedulerEndpoint service = schedulers.get(scheduler);
    if (!ended.isEmpty() && service != null) {
      var reports = ended.stream().map(launch -> new TaskUpdate(status(launch), null)).toList();
      var update = new TaskUpdates(ID, INCARNATION, reports);
      Thread.ofVirtual().name("imitated").start(() -> service.updateTaskStatus(update));
    }
  }

  private static TaskStatus status(TaskLaunch launch) {
    var file = new OutputFile(OutputFile.ALL_PARTITIONS, launch.id() + "/0.parquet", 1, 1, 1);
    var output = new TaskOutput(List.of(file), Bytes.EMPTY, 1, 1);
    return new TaskStatus(
        launch.id(), ID, INCARNATION, launch.decisiveInputs(), new TaskOutcome.Succeeded(output));
  }

  @Override
  public void cancelReservations(CancelReservations cancel) {}

  @Override
  public void cancelTasks(CancelTasks cancel) {}

  @Override
  public void removeJobData(RemoveJobData removal) {}

  @Override
  public void acknowledgeStatuses(AcknowledgeStatuses acknowledgement) {}

  @Override
  public void schedulersAnnounced(List<HostPort> addresses) {}

  @Override
  public Sighting witness(Incarnation scheduler, HostPort address) {
    throw new Reply.Rejection("it sees nobody");
  }

  @Override
  public ShuffleDescription describeShuffle() {
    throw new Reply.Rejection("it has no files");
  }

  @Override
  public ExecutorId executor() {
    return ID;
  }

  @Override
  public Optional<Path> shuffleFile(String path) {
    return Optional.empty();
  }

  @Override
  public boolean isIntact(Path file, long checksum) {
    return false;
  }
}
