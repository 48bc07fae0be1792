package io.mangonel.scheduler.peer;

import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.PlannedQuery;
import io.mangonel.scheduler.job.TaskKeys;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.state.StateException;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Peer;
import io.mangonel.wire.executor.ExecutorMessages.PlanBytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Adds plans and addresses to launches, and splits them into messages of bounded size. */
public final class LaunchBatches {
  /** The estimated size of a launch without its plan and its inputs. */
  private static final int LAUNCH_BYTES = 1 << 10;

  /** The estimated size of an input without its files. */
  private static final int INPUT_BYTES = 256;

  private static final int FILE_BYTES = 128;

  private static final int QUICK_BYTES_MAX = 32 << 10;

  private final TaskKeys keys;
  private final JobDirectory jobs;
  private final ExecutorDirectory executors;
  private final RecentOutputs outputs;
  private final EventQueue events;
  private final String exchange;

  /**
   * @param exchange the URL of the folder into which tasks upload their outputs, or empty
   */
  public LaunchBatches(
      TaskKeys keys,
      JobDirectory jobs,
      ExecutorDirectory executors,
      RecentOutputs outputs,
      EventQueue events,
      String exchange) {
    this.events = events;
    this.keys = keys;
    this.jobs = jobs;
    this.executors = executors;
    this.outputs = outputs;
    this.exchange = exchange;
  }

  /** Launches whose plan is gone are left out: their job has ended, or has a later plan. */
  List<LaunchBatch> of(ExecutorId to, LaunchTasks message) {
    List<LaunchBatch> batches = new ArrayList<>();
    List<TaskLaunch> launches = new ArrayList<>();
    Map<String, PlanBytes> plans = new LinkedHashMap<>();
    Map<String, Integer> attempts = new HashMap<>();
    int bytes = 0;
    for (TaskLaunch launch : message.launches()) {
      Optional<PlanBytes> plan = plan(launch);
      if (plan.isEmpty()) {
        cancelIfUnreadable(launch.id().job());
        continue;
      }
      int own = LAUNCH_BYTES + bytesOfInputs(launch);
      // A launch with very many inputs may need a whole message.
      if (!launches.isEmpty() && bytes + own >= WireLimits.BATCH_BYTES_MAX) {
        batches.add(batch(to, message, launches, plans));
        launches.clear();
        plans.clear();
        attempts.clear();
        bytes = 0;
      }
      launches.add(launch);
      bytes += own;
      // A stage's tasks share one plan, and that of the latest attempt has new credentials.
      String stage = launch.id().job() + "/" + launch.id().stage();
      if (launch.id().attempt() > attempts.getOrDefault(stage, -1)) {
        attempts.put(stage, launch.id().attempt());
        bytes += plans.put(stage, plan.get()) == null ? plan.get().plan().length() : 0;
      }
    }
    if (!launches.isEmpty()) {
      batches.add(batch(to, message, launches, plans));
    }
    return batches;
  }

  /**
   * The launch would otherwise be repeated, and keep its slot. A job that publishes ignores it, and
   * waits for a later version (rule T16).
   */
  private void cancelIfUnreadable(JobId job) {
    jobs.inMemory(job)
        .flatMap(TrackedJob::planFault)
        .map(fault -> fault + "; run the statement again")
        .ifPresent(reason -> events.put(new Event.CancelRequested(job, reason)));
  }

  /** Returns whether this is the only task of a light job, and nothing else. */
  boolean isLight(LaunchTasks message) {
    return lightPlan(message).isPresent();
  }

  /** Returns the batch of a light launch, if it is small and needs nothing but memory. */
  Optional<LaunchBatch> quick(LaunchTasks message) {
    return lightPlan(message)
        .filter(plan -> plan.number() == message.launches().getFirst().id().plan())
        .filter(plan -> !TaskKeys.areNeededBy(plan.plan().stages().getFirst()))
        .map(plan -> plan.stageBytes().getFirst())
        .filter(stage -> stage.length() <= QUICK_BYTES_MAX)
        .map(stage -> {
          TaskAttemptId id = message.launches().getFirst().id();
          var plans = List.of(new PlanBytes(id.job(), id.stage(), stage));
          return new LaunchBatch(message, plans, List.of(), exchange, Map.of());
        });
  }

  private Optional<PlannedQuery> lightPlan(LaunchTasks message) {
    return message.launches().size() == 1
        ? jobs.inMemory(message.launches().getFirst().id().job())
            .flatMap(TrackedJob::plan)
            .filter(plan -> plan.jobPlan().light())
        : Optional.empty();
  }

  private int bytesOfInputs(TaskLaunch launch) {
    return launch.inputs().stream()
        .mapToInt(input -> INPUT_BYTES + (FILE_BYTES + exchange.length()) * input.files().size())
        .sum();
  }

  private LaunchBatch batch(
      ExecutorId to, LaunchTasks whole, List<TaskLaunch> launches, Map<String, PlanBytes> plans) {
    List<Peer> peers = new ArrayList<>();
    List<InputLocation> inputs = inputs(launches);
    for (ExecutorId producer :
        inputs.stream().map(InputLocation::executor).distinct().sorted().toList()) {
      executors.address(producer).ifPresent(address -> peers.add(new Peer(producer, address)));
    }
    return new LaunchBatch(
        new LaunchTasks(whole.target(), whole.scheduler(), launches),
        List.copyOf(plans.values()),
        peers,
        exchange,
        outputs.readBy(inputs, to));
  }

  private Optional<PlanBytes> plan(TaskLaunch launch) {
    int stage = launch.id().stage();
    try {
      return jobs.inMemory(launch.id().job())
          .flatMap(job ->
              jobs.plan(job, launch.id().plan())
                  .flatMap(plan -> keys.keyed(job.request(), plan, launch.id())))
          .map(bytes -> new PlanBytes(launch.id().job(), stage, bytes));
    } catch (StateException unanswered) {
      return Optional.empty(); // The core repeats a launch that has no answer.
    }
  }

  private static List<InputLocation> inputs(List<TaskLaunch> launches) {
    Set<List<InputLocation>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<InputLocation> inputs = new ArrayList<>();
    for (TaskLaunch launch : launches) {
      if (seen.add(launch.inputs())) { // Tasks of a stage that read the same share the list.
        inputs.addAll(launch.inputs());
      }
    }
    return inputs;
  }
}
