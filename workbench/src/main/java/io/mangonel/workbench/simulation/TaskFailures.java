package io.mangonel.workbench.simulation;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.World;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The failures that cost a task an attempt. Some of them come again on every executor. */
final class TaskFailures {
  private static final int LASTING_EVERY = 4;

  private record Task(JobId job, int plan, int stage, int partition) {}

  private final World world;
  private final Map<Task, Failure> lasting = new HashMap<>();

  TaskFailures(World world) {
    this.world = world;
  }

  /** Decides whether an attempt fails. */
  Optional<Failure> of(TaskAttemptId id) {
    var task = new Task(id.job(), id.plan(), id.stage(), id.partition());
    if (lasting.containsKey(task) || !world.happens(Fault.TASK_FAILED)) {
      return Optional.ofNullable(lasting.get(task));
    }
    Failure failure =
        world.random.nextBoolean() ? ofStorage(id) : new Failure.ResourceExhausted("memory");
    if (world.random.nextInt(LASTING_EVERY) == 0) {
      world.count(Fault.TASK_FAILS_ALWAYS);
      lasting.put(task, failure);
    }
    return Optional.of(failure);
  }

  private static Failure ofStorage(TaskAttemptId id) {
    return (id.stage() + id.partition()) % 2 == 0
        ? new Failure.Io("disk")
        : new Failure.Inaccessible(Oracle.DENIED);
  }
}
