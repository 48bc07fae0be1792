package io.mangonel.core.script;

import io.mangonel.core.Bytes;
import io.mangonel.core.agent.AgentCore;
import io.mangonel.core.agent.AgentEffect;
import io.mangonel.core.agent.AgentEvent;
import io.mangonel.core.agent.AgentLimits;
import io.mangonel.core.agent.Recovered;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Drives an executor's agent by text: two slots unless told, an outbox of two. */
final class AgentScript {
  private static final Incarnation SELF = new Incarnation("e1#1");
  private static final AgentLimits LIMITS =
      new AgentLimits(
          /* goneSchedulersMax= */ 2,
          /* outboxMax= */ 2,
          /* outboxWindow= */ 10,
          /* inventoryBytes= */ 500,
          /* drainMs= */ 5_000,
          /* drainReportMs= */ 1_000,
          /* sweepMs= */ 60_000,
          /* sweepGraceMs= */ 180_000);

  private AgentCore agent = agent(2, List.of());
  private long nowMs = 1_000;

  String apply(String line) {
    var w = Words.of(line);
    if (w.at(0).equals("slots")) {
      agent = agent((int) w.number(1), List.of());
      return "free " + agent.freeSlots() + "\n";
    }
    if (w.at(0).equals("restart")) {
      return restart(w);
    }
    if (w.at(0).equals("tick")) {
      nowMs += w.number(1);
    }
    agent.step(event(w), nowMs);
    var out = new StringBuilder();
    agent.ready().forEach(effect -> out.append(text(effect)).append('\n'));
    return out + "free " + agent.freeSlots() + "\n";
  }

  /** Another run, which finds these attempts in its work directory. */
  private String restart(Words w) {
    long epoch = Long.parseLong(w.named("epoch", "1"));
    var recovered =
        w.attempts(1).stream()
            .map(id -> new Recovered(id, epoch, List.of(), Words.output(id)))
            .toList();
    agent = agent(2, recovered);
    return "outbox " + agent.outboxSize() + "\n";
  }

  private static AgentCore agent(int slots, List<Recovered> recovered) {
    var info = new ExecutorInfo(new ExecutorId("e1"), SELF, "h", 1, slots, "duckdb", false);
    return new AgentCore(info, LIMITS, recovered);
  }

  private static AgentEvent launch(Words w) {
    long epoch = Long.parseLong(w.named("epoch", "1"));
    var launch = new TaskLaunch(Words.attempt(w.at(2)), w.at(3), epoch, List.of());
    var target = new Incarnation(w.named("target", SELF.value()));
    var message = new LaunchTasks(target, w.incarnation(1), List.of(launch));
    return Boolean.parseBoolean(w.named("polled", "false"))
        ? new AgentEvent.Polled(0, message)
        : new AgentEvent.Received(message);
  }

  private static AgentEvent event(Words w) {
    return switch (w.at(0)) {
      case "found" -> new AgentEvent.SchedulerFound(w.incarnation(1));
      case "gone" -> new AgentEvent.SchedulerGone(w.incarnation(1));
      case "reserve" ->
          new AgentEvent.Received(
              new ReserveSlots(
                  new Incarnation(w.named("target", SELF.value())),
                  w.incarnation(1),
                  w.number(2),
                  (int) w.number(3),
                  1_000));
      case "return" -> new AgentEvent.Received(new CancelReservations(w.incarnation(1), w.from(2)));
      case "launch" -> launch(w);
      case "cancel" ->
          new AgentEvent.Received(
              new CancelTasks(
                  SELF, w.job(1), Long.parseLong(w.named("epoch", "1")), w.attempts(2)));
      case "adopt" ->
          new AgentEvent.Received(
              new AdoptJobs(
                  SELF,
                  w.incarnation(1),
                  List.of(new JobEpoch(w.job(2), w.number(3))),
                  Stream.of(w.named("gone", ""))
                      .filter(one -> !one.isEmpty())
                      .map(Incarnation::new)
                      .toList()));
      case "remove" ->
          new AgentEvent.Received(
              new RemoveJobData(SELF, w.job(1), Long.parseLong(w.named("epoch", "1"))));
      case "ack" -> new AgentEvent.Received(new AcknowledgeStatuses(SELF, w.attempts(1)));
      case "succeeded" -> {
        var id = Words.attempt(w.at(1));
        int bytes = Integer.parseInt(w.named("bytes", "3"));
        var output =
            w.words().contains("inline")
                ? new TaskOutput(List.of(), Bytes.of(new byte[bytes]), 1, bytes)
                : Words.output(id);
        yield new AgentEvent.TaskEnded(id, new TaskOutcome.Succeeded(output));
      }
      case "failed" ->
          new AgentEvent.TaskEnded(
              Words.attempt(w.at(1)), new TaskOutcome.Failed(new Failure.Io("disk")));
      case "known" ->
          new AgentEvent.JobsKnown(
              w.from(1).stream().map(JobId::new).toList(),
              Arrays.stream(w.named("known", "").split(",", -1))
                  .filter(job -> !job.isEmpty())
                  .map(JobId::new)
                  .toList());
      case "drain" -> new AgentEvent.DrainRequested();
      case "tick" -> new AgentEvent.Tick();
      default -> throw new IllegalArgumentException("unknown command: " + w);
    };
  }

  private static String text(AgentEffect effect) {
    return switch (effect) {
      case AgentEffect.RunTask(var launch, boolean inLane) ->
          "run " + launch.id() + (inLane ? " in the lane" : "");
      case AgentEffect.InterruptTask(var id) -> "interrupt " + id;
      case AgentEffect.RemoveJobData(var job) -> "remove-data " + job;
      case AgentEffect.Respond(_, SlotsReserved(_, _, long request, var granted, int waiting)) ->
          "answer "
              + request
              + ": granted "
              + granted.stream().map(r -> r.id()).toList()
              + " waiting "
              + waiting;
      case AgentEffect.Respond(_, LaunchAnswered(_, _, var answers)) -> "answer " + answers;
      case AgentEffect.Respond(
              _,
              JobsAdopted(_, _, var jobs, var refused, var running, var ended)) ->
          "inventory of "
              + jobs
              + " refused "
              + refused
              + " running "
              + running
              + " ended "
              + ended.stream().map(s -> s.id()).toList();
      case AgentEffect.AnswerOtherIncarnation _ -> "answer other incarnation";
      case AgentEffect.Send(var to, Register(_, var outputs)) ->
          "register at " + to + " " + outputs;
      case AgentEffect.Send(var to, Heartbeat(_, _, var attempts)) ->
          "beat to " + to + " " + attempts;
      case AgentEffect.Send(var to, Offer(_, _, var list)) ->
          "offer to " + to + " " + list.stream().map(r -> r.id()).toList();
      case AgentEffect.AskJobs(var to, var jobs) -> "ask " + to + " about " + jobs;
      case AgentEffect.LookForSchedulers _ -> "look for schedulers";
      case AgentEffect.Send(var to, Leaving(_, _, boolean gone)) ->
          (gone ? "say gone to " : "say leaving to ") + to;
      case AgentEffect.Drained _ -> "drained";
      case AgentEffect.Send(var to, TaskUpdates(_, _, var reports)) ->
          "report to " + to + " " + reports.stream().map(AgentScript::text).toList();
    };
  }

  private static String text(TaskUpdate report) {
    var followUp = report.followUp();
    return report.status().id()
        + (followUp == null
            ? ""
            : " with " + followUp.id() + followUp.job().map(job -> " for " + job).orElse(""));
  }
}
