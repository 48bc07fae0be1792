package io.mangonel.executor.task;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.wire.HostPort;
import java.util.List;
import java.util.Map;

/**
 * What a task needs beside its launch.
 *
 * @param peers addresses of the executors whose files it reads
 * @param exchange the URL of the folder into which it uploads its output, or empty
 * @param keys the credentials of its statement
 * @param refusal why it has no credentials and must fail, or empty
 * @param copies of small inputs, by the attempts that made them
 */
public record TaskWork(
    StagePlan plan,
    Map<ExecutorId, HostPort> peers,
    String exchange,
    List<ScopedKeys> keys,
    String refusal,
    Map<TaskAttemptId, Bytes> copies) {
  public TaskWork {
    copies = Map.copyOf(copies);
    peers = Map.copyOf(peers);
  }

  /** Makes the work of a task whose output stays on its executor. */
  public TaskWork(StagePlan plan, Map<ExecutorId, HostPort> peers) {
    this(plan, peers, "");
  }

  /** Makes the work of a task that uses its executor's credentials. */
  public TaskWork(StagePlan plan, Map<ExecutorId, HostPort> peers, String exchange) {
    this(plan, peers, exchange, List.of(), "", Map.of());
  }
}
