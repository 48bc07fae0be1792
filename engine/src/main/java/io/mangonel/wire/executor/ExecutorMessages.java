package io.mangonel.wire.executor;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.wire.HostPort;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The parts of the executor's service that the cores do not see: plans, addresses and files. */
public final class ExecutorMessages {
  private ExecutorMessages() {}

  /**
   * Launches together with what the executor needs to run them.
   *
   * @param plans the plan of each launched stage, once
   * @param peers every executor that the inputs of the launches name
   * @param exchange the URL of the folder into which the tasks upload their outputs, or empty
   * @param inputs copies of small inputs of the launches, by the attempts that made them
   */
  public record LaunchBatch(
      LaunchTasks message,
      List<PlanBytes> plans,
      List<Peer> peers,
      String exchange,
      Map<TaskAttemptId, Bytes> inputs) {
    public LaunchBatch {
      inputs = Map.copyOf(inputs);
      plans = List.copyOf(plans);
      peers = List.copyOf(peers);
    }

    /** Makes launches that fetch all their inputs. */
    public LaunchBatch(
        LaunchTasks message, List<PlanBytes> plans, List<Peer> peers, String exchange) {
      this(message, plans, peers, exchange, Map.of());
    }

    /** Makes launches whose outputs stay on their executor. */
    public LaunchBatch(LaunchTasks message, List<PlanBytes> plans, List<Peer> peers) {
      this(message, plans, peers, "");
    }
  }

  /**
   * The response to a launch.
   *
   * @param update the report of the task's end, or null if it travels in a call of its own
   */
  public record Launched(List<TaskLaunch.Answer> answers, @Nullable TaskUpdate update) {
    public Launched {
      answers = List.copyOf(answers);
    }

    /** Returns the response that accepts every launch of the batch. */
    public static Launched allOf(LaunchBatch batch) {
      return new Launched(
          batch.message().launches().stream()
              .<TaskLaunch.Answer>map(launch -> new TaskLaunch.Answer.Accepted(launch.id()))
              .toList(),
          null);
    }
  }

  /** A stage's plan, encoded by the planner; this package does not look inside. */
  public record PlanBytes(JobId job, int stage, Bytes plan) {}

  /** Where another executor can be reached, to read its partition files. */
  public record Peer(ExecutorId executor, HostPort address) {}

  /**
   * Where an executor keeps its partition files, for readers on the same machine.
   *
   * @param directory an absolute path
   * @param token the content of the token file in it: a reader that finds the same there sees the
   *     same directory, and not one of that name elsewhere
   */
  public record ShuffleDescription(
      String directory, String token, long diskFreeBytes, long diskTotalBytes) {}

  /**
   * A file of an executor.
   *
   * @param holder the executor that should have the file. Any other refuses, so that the file is
   *     not taken for lost
   * @param path the path in the {@code OutputFile}
   * @param checksum the checksum that the file must have to be sent, or {@code
   *     OutputFile.NO_CHECKSUM}
   * @param offset the number of bytes that the reader has already
   */
  public record FileRequest(ExecutorId holder, String path, long checksum, long offset) {
    /** Requests the whole file without a checksum; the reader verifies it. */
    public FileRequest(ExecutorId holder, String path) {
      this(holder, path, OutputFile.NO_CHECKSUM, 0);
    }
  }
}
