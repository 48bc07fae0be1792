package io.mangonel.core.agent;

import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import java.util.List;

/**
 * A successful attempt of an earlier run of this executor, as its record in the work directory has
 * it: its files, if it has some, are still there (rule T12).
 *
 * @param epoch the highest epoch of its job that its record knows
 * @param inputs the producer attempts it read, as a status names them
 * @param output also one without rows, or a result that goes with its status
 */
public record Recovered(
    TaskAttemptId id, long epoch, List<TaskAttemptId> inputs, TaskOutput output) {
  public Recovered {
    inputs = List.copyOf(inputs);
  }

  /**
   * Whether a successful attempt leaves a record. Without one its end is known to this process and
   * its owner alone, and it runs again when both die before that is stored. Only the one task of a
   * small job does without: its client waits for no disk (rule D12), and to run it again is nothing
   * beside the deaths.
   *
   * @param alone whether its job has no other task
   * @param ranMs how long it took
   */
  public static boolean isLeftBy(TaskOutput output, boolean alone, long ranMs) {
    return !alone || !output.files().isEmpty() || ranMs >= AgentLimits.WORTH_A_RECORD_MS;
  }
}
