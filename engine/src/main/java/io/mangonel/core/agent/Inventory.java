package io.mangonel.core.agent;

import io.mangonel.core.agent.AgentJob.Attempt;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The attempts that a new owner is told of, in one message (rule T5). A status without room in it
 * is not lost. If it was acknowledged, the store has it. Otherwise its attempt is shown as running,
 * and the outbox repeats it.
 */
record Inventory(List<TaskAttemptId> running, List<TaskStatus> ended) {
  static Inventory of(List<AgentJob> jobs, long bytesMax) {
    List<Attempt> attempts =
        jobs.stream().flatMap(job -> job.attempts().values().stream()).toList();
    Set<TaskAttemptId> fitting = fitting(attempts, bytesMax);
    var running = new ArrayList<TaskAttemptId>();
    var ended = new ArrayList<TaskStatus>();
    for (Attempt attempt : attempts) {
      switch (attempt) {
        case Attempt.Running(var launch) -> running.add(launch.id());
        case Attempt.Ended(var status, boolean acknowledged, _) -> {
          if (fitting.contains(status.id())) {
            ended.add(status);
          } else if (!acknowledged) {
            running.add(status.id());
          }
        }
        case Attempt.Refused _ -> {}
      }
    }
    return new Inventory(running, ended);
  }

  /** The statuses that no owner has stored come first. */
  private static Set<TaskAttemptId> fitting(List<Attempt> attempts, long bytesMax) {
    var fitting = new TreeSet<TaskAttemptId>();
    long bytes = 0;
    for (boolean stored : List.of(false, true)) {
      for (Attempt attempt : attempts) {
        if (bytes <= bytesMax
            && attempt instanceof Attempt.Ended(var status, boolean acknowledged, _)
            && acknowledged == stored
            && !AgentJob.handedOver(status)) {
          bytes += status.estimatedBytes();
          if (bytes <= bytesMax) {
            fitting.add(status.id());
          }
        }
      }
    }
    return fitting;
  }
}
