package io.mangonel.core.message;

import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskStatus;
import java.util.List;

/**
 * A message from an executor to a scheduler. It may arrive late, twice, out of order or never. It
 * names its sender, so that a scheduler can ignore earlier incarnations.
 */
public sealed interface ToScheduler {
  ExecutorId executor();

  Incarnation incarnation();

  /**
   * Returns this message with the expiry of each reservation moved by {@code byMs}. Clocks differ,
   * so a reservation travels with the time that it has left: the sender shifts the message by
   * {@code -nowMs}, and the receiver by its own {@code nowMs}.
   */
  default ToScheduler shifted(long byMs) {
    return this;
  }

  /** A message that the executor sends on its own initiative. */
  sealed interface Request extends ToScheduler {}

  /** A message that answers a {@link ToExecutor} message, on the same call. */
  sealed interface Response extends ToScheduler {}

  /**
   * Introduces an executor. It may register any number of times.
   *
   * @param outputs the attempts whose finished output it still serves (rule T12)
   */
  record Register(ExecutorInfo info, List<TaskAttemptId> outputs) implements Request {
    public Register {
      outputs = List.copyOf(outputs);
    }

    @Override
    public ExecutorId executor() {
      return info.id();
    }

    @Override
    public Incarnation incarnation() {
      return info.incarnation();
    }
  }

  /**
   * Shows that the executor is alive.
   *
   * @param attempts the attempts that run, or whose status is not acknowledged yet
   */
  record Heartbeat(ExecutorId executor, Incarnation incarnation, List<TaskAttemptId> attempts)
      implements Request {
    public Heartbeat {
      attempts = List.copyOf(attempts);
    }
  }

  /**
   * Says that the executor takes no more tasks. It may restart on its outputs, so they count until
   * a reader misses them or it has been away for too long.
   *
   * @param gone whether nothing runs there any more and the process is ending
   */
  record Leaving(ExecutorId executor, Incarnation incarnation, boolean gone) implements Request {}

  /**
   * Offers slots to a scheduler that waits for them, or that the executor polls. Expired or used
   * reservations do no harm.
   */
  record Offer(ExecutorId executor, Incarnation incarnation, List<ExecutorReservation> reservations)
      implements Request {
    public Offer {
      reservations = List.copyOf(reservations);
    }

    @Override
    public Offer shifted(long byMs) {
      var shifted = reservations.stream().map(slot -> slot.shifted(byMs)).toList();
      return new Offer(executor, incarnation, shifted);
    }
  }

  /**
   * Reports ended attempts. It is repeated until {@link ToExecutor.AcknowledgeStatuses} arrives.
   */
  record TaskUpdates(ExecutorId executor, Incarnation incarnation, List<TaskUpdate> updates)
      implements Request {
    public TaskUpdates {
      updates = List.copyOf(updates);
    }

    @Override
    public TaskUpdates shifted(long byMs) {
      var shifted = updates.stream().map(update -> update.shifted(byMs)).toList();
      return new TaskUpdates(executor, incarnation, shifted);
    }
  }

  /**
   * Answers {@link ToExecutor.ReserveSlots}.
   *
   * @param waiting how many more slots will be offered when they come free
   */
  record SlotsReserved(
      ExecutorId executor,
      Incarnation incarnation,
      long request,
      List<ExecutorReservation> granted,
      int waiting)
      implements Response {
    public SlotsReserved {
      granted = List.copyOf(granted);
    }

    @Override
    public SlotsReserved shifted(long byMs) {
      var shifted = granted.stream().map(slot -> slot.shifted(byMs)).toList();
      return new SlotsReserved(executor, incarnation, request, shifted, waiting);
    }
  }

  /** Answers each launch of a {@link ToExecutor.LaunchTasks}, in order. */
  record LaunchAnswered(
      ExecutorId executor, Incarnation incarnation, List<TaskLaunch.Answer> answers)
      implements Response {
    public LaunchAnswered {
      answers = List.copyOf(answers);
    }
  }

  /**
   * Answers {@link ToExecutor.AdoptJobs} with the inventory: what the executor has of the jobs.
   *
   * @param jobs the jobs that are adopted
   * @param refused the jobs for which the executor has seen a higher epoch, with that epoch
   * @param running the running attempts of the adopted jobs, and those whose status follows
   * @param ended their ended attempts whose output, if any, is still there, as far as they fit
   */
  record JobsAdopted(
      ExecutorId executor,
      Incarnation incarnation,
      List<JobId> jobs,
      List<JobEpoch> refused,
      List<TaskAttemptId> running,
      List<TaskStatus> ended)
      implements Response {
    public JobsAdopted {
      jobs = List.copyOf(jobs);
      refused = List.copyOf(refused);
      running = List.copyOf(running);
      ended = List.copyOf(ended);
    }
  }
}
