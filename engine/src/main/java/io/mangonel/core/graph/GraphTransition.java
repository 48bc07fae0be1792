package io.mangonel.core.graph;

import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import java.util.List;

/**
 * One change of an {@link ExecutionGraph}. A graph is the fold of its transitions, so a log of
 * them, or a snapshot and the log after it, restores it exactly.
 */
public sealed interface GraphTransition {
  /** An attempt was assigned to an executor; it reads the current outputs of its producers. */
  record TaskLaunched(TaskAttemptId id, ExecutorId executor, Incarnation incarnation)
      implements GraphTransition {}

  /** A running attempt became the winner of its partition. */
  record TaskSucceeded(TaskAttemptId id, TaskOutput output) implements GraphTransition {}

  /** A running attempt has failed. The kind of {@code failure} decides what follows. */
  record TaskFailed(TaskAttemptId id, Failure failure) implements GraphTransition {}

  /**
   * An executor incarnation is gone with its running attempts and its outputs, except {@code kept}.
   * A kept attempt that still counts as running has ended there, and its status will follow.
   */
  record ExecutorGone(
      ExecutorId executor, Incarnation incarnation, List<TaskAttemptId> kept, String reason)
      implements GraphTransition {
    public ExecutorGone {
      kept = List.copyOf(kept);
    }
  }

  /**
   * A client gets rows of this partition of the answer, and has all earlier partitions. These rows
   * are never made again in another form.
   */
  record RowsSent(int partition) implements GraphTransition {}

  /**
   * The files of the present winners are what the statement writes (rule T16): this is the
   * manifest. From here on nothing takes a winner back, and the job is not cancelled.
   */
  record PublishingBegun() implements GraphTransition {}

  /** The exchange has lost the part of the answer that this winner made (rule T18). */
  record PartLost(TaskAttemptId id, String reason) implements GraphTransition {}

  /** No executor is left with the engine version that the plan was made for (rule D20). */
  record EngineGone(String engine) implements GraphTransition {}

  default void write(RecordWriter out) {
    switch (this) {
      case TaskLaunched(var id, var executor, var incarnation) -> {
        id.write(out.number(1));
        out.text(executor.value()).text(incarnation.value());
      }
      case TaskSucceeded(var id, var output) -> {
        id.write(out.number(2));
        output.write(out);
      }
      case TaskFailed(var id, var failure) -> {
        id.write(out.number(3));
        failure.write(out);
      }
      case ExecutorGone(var executor, var incarnation, var kept, var reason) ->
          out.number(4)
              .text(executor.value())
              .text(incarnation.value())
              .list(kept, (o, id) -> id.write(o))
              .text(reason);
      case RowsSent(int partition) -> out.number(7).number(partition);
      case EngineGone(var engine) -> out.number(9).text(engine);
      case PublishingBegun() -> out.number(6);
      case PartLost(var id, var reason) -> {
        id.write(out.number(8));
        out.text(reason);
      }
    }
  }

  static GraphTransition read(RecordReader in) {
    int kind = in.integer();
    return switch (kind) {
      case 1 ->
          new TaskLaunched(
              TaskAttemptId.read(in), new ExecutorId(in.text()), new Incarnation(in.text()));
      case 2 -> new TaskSucceeded(TaskAttemptId.read(in), TaskOutput.read(in));
      case 3 -> new TaskFailed(TaskAttemptId.read(in), Failure.read(in));
      case 4 ->
          new ExecutorGone(
              new ExecutorId(in.text()),
              new Incarnation(in.text()),
              in.list(TaskAttemptId::read),
              in.text());
      case 5 -> new RowsSent(0); // Logs in which an answer has one partition use this form.
      case 6 -> new PublishingBegun();
      case 7 -> new RowsSent(in.integer());
      case 8 -> new PartLost(TaskAttemptId.read(in), in.text());
      case 9 -> new EngineGone(in.text());
      default -> throw new UnreadableRecordException("transition of kind " + kind);
    };
  }
}
