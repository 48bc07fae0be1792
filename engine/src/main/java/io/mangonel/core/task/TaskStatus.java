package io.mangonel.core.task;

import java.util.List;

/**
 * An executor's report about the end of an attempt, repeated until an owner acknowledges it (rule
 * T10).
 *
 * @param inputs the producer attempts it read, as its launch named them, that cannot be made again
 *     with the same rows (rule T7)
 */
public record TaskStatus(
    TaskAttemptId id,
    ExecutorId executor,
    Incarnation incarnation,
    List<TaskAttemptId> inputs,
    TaskOutcome outcome) {
  /** The numbers and framing of an attempt's id, or of a file, take no more. */
  private static final int ENTRY_BYTES = 64;

  public TaskStatus {
    inputs = List.copyOf(inputs);
  }

  /** Returns about its size in a message. Texts that are not ASCII take up to three times that. */
  public long estimatedBytes() {
    long idBytes = ENTRY_BYTES + (long) id.job().value().length() + id.launcher().value().length();
    return (inputs.size() + 2) * idBytes
        + switch (outcome) {
          case TaskOutcome.Failed(var failure) -> failure.message().length();
          case TaskOutcome.Succeeded(var output) ->
              output.inline().length()
                  + output.files().stream()
                      .mapToLong(file -> ENTRY_BYTES + file.path().length())
                      .sum();
        };
  }

  /** Returns the failure that stands for a success whose status has too many bytes. */
  public TaskStatus tooLarge(long bytes) {
    var failure =
        new Failure.ResourceExhausted(
            "the task's status has " + bytes + " bytes, which is too large to store");
    return new TaskStatus(id, executor, incarnation, inputs, new TaskOutcome.Failed(failure));
  }
}
