package io.mangonel.wire.executor;

import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The service that an executor offers to schedulers and other executors. Methods run on virtual
 * threads and may block within the deadline of their call ({@link WireLimits}). A {@link
 * Reply.Rejection} refuses the request with its message.
 */
public interface ExecutorEndpoint {
  SlotsReserved reserveSlots(ReserveSlots request);

  /** The scheduler will not use these reservations. */
  void cancelReservations(CancelReservations cancel);

  /**
   * Gives one answer per launch, in order. Unlike the other methods, it runs on the transport's
   * thread and must not block.
   *
   * @param awaitsStatus whether the answer may wait a moment for the status of its single task
   */
  CompletableFuture<Launched> launchTasks(LaunchBatch batch, boolean awaitsStatus);

  void cancelTasks(CancelTasks cancel);

  JobsAdopted adoptJobs(AdoptJobs adoption);

  void removeJobData(RemoveJobData removal);

  /** Takes an owner's word that these statuses need not be repeated. */
  void acknowledgeStatuses(AcknowledgeStatuses acknowledgement);

  /** Tells the executor to register with the schedulers at these addresses. */
  void schedulersAnnounced(List<HostPort> schedulers);

  /** Probes a scheduler and returns what this executor saw. */
  Sighting witness(Incarnation scheduler, HostPort address);

  ShuffleDescription describeShuffle();

  /** Returns this executor's id. */
  ExecutorId executor();

  /**
   * The file behind a path as {@code OutputFile} has it; empty when there is none, or when the path
   * leads out of the shuffle directory.
   */
  Optional<Path> shuffleFile(String path);

  /** Whether the file still has this checksum. */
  boolean isIntact(Path file, long checksum) throws IOException;
}
