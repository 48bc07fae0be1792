package io.mangonel.scheduler.peer;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.planner.database.LruCache;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.server.SmallOutputs;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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

  /** Returns the copies that some launches on an executor read, as far as they fit one message. */
  Map<TaskAttemptId, Bytes> readBy(List<TaskLaunch> launches, ExecutorId reader) {
    var found = new SmallOutputs();
    Set<List<InputLocation>> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (TaskLaunch launch : launches) {
      if (seen.add(launch.inputs())) { // Tasks of a stage that read the same share the list.
        launch.inputs().stream()
            .filter(input -> input.files().size() == 1 && !input.executor().equals(reader))
            .map(InputLocation::producer)
            .forEach(id -> copies.get(id).ifPresent(content -> found.offer(id, content)));
      }
    }
    return found.all();
  }
}
