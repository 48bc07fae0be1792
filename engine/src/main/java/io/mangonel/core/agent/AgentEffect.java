package io.mangonel.core.agent;

import io.mangonel.core.message.ToScheduler;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import java.util.List;

/**
 * What an executor wants done, in the order decided. The shell performs each once and retries
 * nothing; a message to a scheduler that fails is repeated by the core when its time comes.
 */
public sealed interface AgentEffect {

  // Tasks.

  /**
   * Run it; answered by {@code TaskEnded}.
   *
   * @param inLane in the slot beside the others, for what is small
   */
  record RunTask(TaskLaunch launch, boolean inLane) implements AgentEffect {}

  /** Interrupt it; {@code TaskEnded} still follows, with whatever outcome it came to. */
  record InterruptTask(TaskAttemptId attempt) implements AgentEffect {}

  /** Delete all files of the job. Its tasks have been interrupted; late files go too. */
  record RemoveJobData(JobId job) implements AgentEffect {}

  // Answers to calls.

  /** Answers the call that brought a message. */
  record Respond(long call, ToScheduler.Response message) implements AgentEffect {}

  /** The request was meant for another run of this executor: answer so, with ours. */
  record AnswerOtherIncarnation(long call) implements AgentEffect {}

  // To schedulers.

  /** Sends a message. Its reservations are by this clock. */
  record Send(Incarnation scheduler, ToScheduler.Request message) implements AgentEffect {}

  /** A scheduler that is not known has spoken: see at once who is at the known addresses. */
  record LookForSchedulers() implements AgentEffect {}

  /** Ask which of these jobs are known; answered by {@code JobsKnown}. */
  record AskJobs(Incarnation scheduler, List<JobId> jobs) implements AgentEffect {
    public AskJobs {
      jobs = List.copyOf(jobs);
    }
  }

  /** The process may end. This comes once, after the last {@link ToScheduler.Leaving}. */
  record Drained() implements AgentEffect {}
}
