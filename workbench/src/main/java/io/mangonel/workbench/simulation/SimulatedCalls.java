package io.mangonel.workbench.simulation;

import io.mangonel.core.agent.AgentEvent;
import io.mangonel.core.message.ToExecutor;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.LaunchAnswered;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.workbench.simulation.oracle.LaunchWatch;
import io.mangonel.workbench.simulation.world.World;
import java.util.function.Consumer;

/** Carries a scheduler's messages to executors over the simulated network. */
final class SimulatedCalls {
  private static final long UNANSWERED_CALL_MS = 300;

  private final SimulatedScheduler scheduler;
  private final Simulation simulation;
  private final World world;
  private final String address;
  private final LaunchWatch launches;

  SimulatedCalls(SimulatedScheduler scheduler, LaunchWatch launches) {
    this.scheduler = scheduler;
    this.simulation = scheduler.simulation();
    this.world = simulation.world;
    this.address = scheduler.address();
    this.launches = launches;
  }

  /** Tells an executor where the schedulers are. */
  void announce(ExecutorId to) {
    var schedulers = scheduler.member().addresses();
    deliver(to, executor -> executor.schedulersAnnounced(schedulers));
  }

  private void launch(ExecutorId to, LaunchTasks message) {
    launches.sent(to, message.launches());
    var ids = message.launches().stream().map(TaskLaunch::id).toList();
    if (simulation.executor(to).setup.pull() && world.random.nextBoolean()) {
      // The launches travel as the answer to a poll. Only heartbeats show whether they arrived.
      deliver(to, executor -> executor.polled(address, message));
      var accepted = ids.stream().<TaskLaunch.Answer>map(TaskLaunch.Answer.Accepted::new).toList();
      world.after(0, () -> scheduler.receive(new LaunchAnswered(to, message.target(), accepted)));
    } else {
      deliver(to, executor -> executor.called(address, message));
    }
  }

  void send(ExecutorId to, ToExecutor message) {
    switch (message) {
      case ReserveSlots ask ->
          call(to, ask, new Event.SlotsUnanswered(to, ask.target(), ask.request()));
      case LaunchTasks launch -> launch(to, launch);
      case AdoptJobs _ -> deliver(to, executor -> executor.called(address, message));
      case CancelReservations _, CancelTasks _, RemoveJobData _, AcknowledgeStatuses _ ->
          send(to, new AgentEvent.Received(message));
    }
  }

  void send(ExecutorId to, AgentEvent event) {
    deliver(to, executor -> executor.receive(event));
  }

  /** A call that is not delivered is reported as unanswered. */
  private void call(ExecutorId to, ToExecutor message, Event unanswered) {
    boolean sent = deliver(to, executor -> executor.called(address, message));
    if (!sent || simulation.executor(to).dead()) {
      world.after(UNANSWERED_CALL_MS, () -> scheduler.receive(unanswered));
    }
  }

  private boolean deliver(ExecutorId to, Consumer<SimulatedExecutor> action) {
    return simulation.network.send(
        address, to.value(), () -> action.accept(simulation.executor(to)));
  }
}
