package io.mangonel.core.agent;

import io.mangonel.core.agent.AgentJob.Attempt;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;

/** Decides which launches an executor accepts (rules T8 to T10). */
final class Launches {
  private final ExecutorId executor;
  private final Incarnation incarnation;
  private final SlotTable slots;
  private final JobTable jobs;
  private final GoneSchedulers gone;
  private final List<AgentEffect> effects;

  /**
   * @param effects receives the effects
   */
  Launches(
      ExecutorId executor,
      Incarnation incarnation,
      SlotTable slots,
      JobTable jobs,
      GoneSchedulers gone,
      List<AgentEffect> effects) {
    this.executor = executor;
    this.incarnation = incarnation;
    this.slots = slots;
    this.jobs = jobs;
    this.gone = gone;
    this.effects = effects;
  }

  /** Answers each launch and runs the accepted ones. */
  void take(long call, LaunchTasks request, boolean polled, long nowMs) {
    var answers = new ArrayList<TaskLaunch.Answer>();
    for (TaskLaunch launch : request.launches()) {
      TaskLaunch.Answer answer = answer(request, launch, nowMs);
      answers.add(answer);
      if (polled) {
        reportRejected(launch, answer, nowMs);
      }
    }
    effects.add(new AgentEffect.Respond(call, new LaunchAnswered(executor, incarnation, answers)));
  }

  private TaskLaunch.Answer answer(LaunchTasks request, TaskLaunch launch, long nowMs) {
    if (!request.target().equals(incarnation)) {
      return new TaskLaunch.Answer.Rejected(
          launch.id(),
          TaskLaunch.Reason.OTHER_INCARNATION,
          "this is " + incarnation + ", not " + request.target());
    }
    if (gone.contains(request.scheduler())) {
      return new TaskLaunch.Answer.Rejected(
          launch.id(),
          TaskLaunch.Reason.NO_RESERVATION,
          "scheduler " + request.scheduler() + " is gone");
    }
    return launch(launch, request.scheduler(), nowMs);
  }

  /**
   * Reports a rejected launch as a status, because the scheduler hears no response after a poll.
   */
  private void reportRejected(TaskLaunch launch, TaskLaunch.Answer answer, long nowMs) {
    String why =
        switch (answer) {
          case TaskLaunch.Answer.Accepted _ -> "";
          case TaskLaunch.Answer.Rejected(_, _, var message) -> message;
          case TaskLaunch.Answer.StaleEpoch(_, long highest) ->
              "a higher epoch was seen: " + highest;
        };
    AgentJob job = jobs.find(launch.id().job());
    boolean ran = job != null && job.ran(launch.id());
    // If the outbox is full, heartbeats show that the attempt does not run.
    if (!why.isEmpty() && job != null && !job.removed && !ran && !jobs.outboxFull()) {
      var rejected = new TaskOutcome.Failed(new Failure.LaunchRejected(why));
      jobs.ended(
          job, new TaskStatus(launch.id(), executor, incarnation, List.of(), rejected), nowMs);
    }
  }

  private TaskLaunch.Answer launch(TaskLaunch launch, Incarnation scheduler, long nowMs) {
    AgentJob job = jobs.heard(launch.id().job(), scheduler, nowMs);
    Attempt known = job.attempts().get(launch.id());
    if (known instanceof Attempt.Refused(var reason, var message)) {
      return new TaskLaunch.Answer.Rejected(launch.id(), reason, message);
    }
    if (known != null) {
      return new TaskLaunch.Answer.Accepted(launch.id());
    }
    if (launch.epoch() < job.lowestOpenEpoch()) {
      slots.release(scheduler, launch.reservation());
      return new TaskLaunch.Answer.StaleEpoch(launch.id(), job.epoch);
    }
    job.ownedBy(scheduler, launch.epoch());
    if (jobs.outboxFull()) {
      slots.release(scheduler, launch.reservation());
      return refuse(
          job,
          launch,
          TaskLaunch.Reason.OUTBOX_FULL,
          jobs.outbox() + " statuses are unacknowledged");
    }
    if (!slots.consume(scheduler, launch.reservation(), launch.id())) {
      return refuse(
          job,
          launch,
          TaskLaunch.Reason.NO_RESERVATION,
          "reservation " + launch.reservation() + " is not live");
    }
    jobs.put(job, launch.id(), new Attempt.Running(launch));
    effects.add(new AgentEffect.RunTask(launch, slots.lanes().runs(launch.id())));
    return new TaskLaunch.Answer.Accepted(launch.id());
  }

  private TaskLaunch.Answer refuse(
      AgentJob job, TaskLaunch launch, TaskLaunch.Reason reason, String message) {
    jobs.put(job, launch.id(), new Attempt.Refused(reason, message));
    return new TaskLaunch.Answer.Rejected(launch.id(), reason, message);
  }
}
