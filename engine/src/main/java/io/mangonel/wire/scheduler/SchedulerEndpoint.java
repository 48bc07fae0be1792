package io.mangonel.wire.scheduler;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.files.PathState;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import java.util.List;
import java.util.Map;

/**
 * The service that a scheduler offers to executors and other schedulers. Methods run on virtual
 * threads and may block within the deadline of their call ({@link WireLimits}). A {@link
 * Reply.Rejection} refuses the request with its message.
 */
public interface SchedulerEndpoint {
  /** Executors ask this of every address they know, about once a second. */
  SchedulerDescription describe();

  RegistrationAnswer registerExecutor(Registration registration);

  HeartbeatAnswer heartbeat(Heartbeat heartbeat);

  void leave(Leaving departure);

  /** Returns the jobs that have an owner or are still kept, by one read of the store (rule T13). */
  List<JobId> knownJobs(List<JobId> jobs);

  /** Returns what this scheduler sees at each path, or nothing if it does not look. */
  default List<PathState> lookAtPaths(List<String> paths) {
    return List.of();
  }

  /** Takes statuses. The call may return before their commit; they are then acknowledged later. */
  StatusAnswer updateTaskStatus(TaskUpdates update);

  /** Takes the copies of small outputs that come with statuses, ahead of the statuses. */
  default void keepOutputs(Map<TaskAttemptId, Bytes> copies) {}

  /**
   * Waits a little for work. Reservations of the offer that no launch uses are the executor's again
   * when they expire, or are cancelled.
   */
  LaunchBatch pollWork(Offer offer);

  /** Takes the slots. The scheduler cancels the reservations that it does not use. */
  void offerSlots(Offer offer);

  /** Sends news to another scheduler, at once and then for as long as both live. */
  void follow(Follower follower);

  /** Probes another scheduler and returns what this one saw. */
  Sighting witness(Incarnation scheduler, HostPort address);
}
