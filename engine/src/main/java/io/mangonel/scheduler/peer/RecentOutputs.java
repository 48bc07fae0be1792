package io.mangonel.scheduler.peer;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.planner.database.LruCache;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.server.SmallOutputs;
import java.util.List;
import java.util.Map;

/**
 * The copies of {@link SmallOutputs} between their statuses and the launches that read them. A copy
 * that is forgotten costs its readers a fetch. This class is thread-safe.
 */
public final class RecentOutputs {
  private final LruCache<TaskAttemptId, Bytes> copies =
      new LruCache<>(
          ShellLimits.SMALL_OUTPUTS_MAX, ShellLimits.SMALL_OUTPUTS_BYTES_MAX, Bytes::length);

  void keep(Map<TaskAttemptId, Bytes> outputs) {
    outputs.forEach(copies::put);
  }

  /** Returns the copies of some inputs that an executor lacks, as far as they fit one message. */
  Map<TaskAttemptId, Bytes> readBy(List<InputLocation> inputs, ExecutorId reader) {
    var found = new SmallOutputs();
    inputs.stream()
        .filter(input -> input.files().size() == 1 && !input.executor().equals(reader))
        .map(InputLocation::producer)
        .forEach(id -> copies.get(id).ifPresent(content -> found.offer(id, content)));
    return found.all();
  }
}
