package io.mangonel.core.message;

import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import java.util.List;

/**
 * A message from a scheduler to an executor. It may arrive late, twice, out of order or never.
 *
 * <p>{@code scheduler} is the sender. {@code target} is the incarnation of the executor that the
 * message is meant for; any other incarnation refuses it.
 */
public sealed interface ToExecutor {

  /**
   * Asks for slots. The response is {@link ToScheduler.SlotsReserved}.
   *
   * @param request identifies the request, so that a repetition gets the same response
   * @param wanted replaces the number that the scheduler wanted before; 0 ends its wait
   * @param ttlMs how long the reservations, and the wait for the rest, last
   */
  record ReserveSlots(
      Incarnation target, Incarnation scheduler, long request, int wanted, long ttlMs)
      implements ToExecutor {}

  /** Returns unused reservations by their ids. If the message is lost, they expire. */
  record CancelReservations(Incarnation scheduler, List<String> reservations)
      implements ToExecutor {
    public CancelReservations {
      reservations = List.copyOf(reservations);
    }
  }

  /** Starts attempts on reserved slots. The response is {@link ToScheduler.LaunchAnswered}. */
  record LaunchTasks(Incarnation target, Incarnation scheduler, List<TaskLaunch> launches)
      implements ToExecutor {
    public LaunchTasks {
      launches = List.copyOf(launches);
    }
  }

  /**
   * Interrupts attempts of a job. An attempt whose launch has not arrived yet will be refused.
   * Heartbeats show whether the message had its effect.
   */
  record CancelTasks(Incarnation target, JobId job, long epoch, List<TaskAttemptId> attempts)
      implements ToExecutor {
    public CancelTasks {
      attempts = List.copyOf(attempts);
    }
  }

  /**
   * Makes the sender the owner of jobs and raises their epochs. The response is {@link
   * ToScheduler.JobsAdopted}.
   *
   * @param gone the former owners, which have lost their keys
   */
  record AdoptJobs(
      Incarnation target, Incarnation scheduler, List<JobEpoch> jobs, List<Incarnation> gone)
      implements ToExecutor {
    public AdoptJobs {
      jobs = List.copyOf(jobs);
      gone = List.copyOf(gone);
    }
  }

  /** Stops the jobs and deletes their files. If the message is lost, a sweep does it (rule T13). */
  record RemoveJobData(Incarnation target, List<JobEpoch> jobs) implements ToExecutor {
    public RemoveJobData {
      jobs = List.copyOf(jobs);
    }

    public RemoveJobData(Incarnation target, JobId job, long epoch) {
      this(target, List.of(new JobEpoch(job, epoch)));
    }
  }

  /** Lets the executor forget statuses, because they are durable or do not matter. */
  record AcknowledgeStatuses(Incarnation target, List<TaskAttemptId> attempts)
      implements ToExecutor {
    public AcknowledgeStatuses {
      attempts = List.copyOf(attempts);
    }
  }
}
