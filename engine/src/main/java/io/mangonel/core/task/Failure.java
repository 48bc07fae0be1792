package io.mangonel.core.task;

import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.Texts;
import io.mangonel.core.UnreadableRecordException;

/** Why a task attempt did not succeed. The kind alone decides what happens next. */
public sealed interface Failure {
  /** The store keeps this much of an error, which is twice what DuckDB's errors are cut to. */
  int STORED_CHARACTERS_MAX = 128 << 10;

  /** Ends the message of a job that fails after it may have begun to publish. */
  String PARTLY_PUBLISHED =
      ". Some of the job's files may be visible: check the target before you write again";

  /** Returns the beginning of a long message. DuckDB quotes values, however long they are. */
  static String shortened(String message, int charactersMax) {
    return message.length() <= charactersMax
        ? message
        : Texts.start(message, charactersMax) + "... (" + message.length() + " characters in all)";
  }

  /** Returns it with a message that fits into a commit, whatever an executor has sent (rule D9). */
  default Failure stored() {
    String cut = shortened(message(), STORED_CHARACTERS_MAX);
    return switch (this) {
      case UserError _ -> new UserError(cut);
      case Inaccessible _ -> new Inaccessible(cut);
      case ResourceExhausted _ -> new ResourceExhausted(cut);
      case Io _ -> new Io(cut);
      case FetchFailed(var producer, _) -> new FetchFailed(producer, cut);
      case InputChanged(var path, _) -> new InputChanged(path, cut);
      case Killed _ -> new Killed(cut);
      // These quote nothing of a user's.
      case HolderUnreachable _, ExecutorLost _, LaunchRejected _ -> this;
    };
  }

  /** Returns a one-line message for the user. */
  String message();

  /** The statement or its data is wrong: the job fails at once with DuckDB's message. */
  record UserError(String message) implements Failure {}

  /**
   * This executor does not find, or may not use, a file that the task needs. That may be a fault of
   * its own, so the owner stores it as {@link Io} while another can be tried, and then as {@link
   * UserError}.
   */
  record Inaccessible(String message) implements Failure {}

  /** Memory, disk or another resource ran out, so another executor should try. */
  record ResourceExhausted(String message) implements Failure {}

  /** Storage or the engine failed in a way another try may not. */
  record Io(String message) implements Failure {}

  /** The output of {@code producer} could not be read and counts as lost. */
  record FetchFailed(TaskAttemptId producer, String message) implements Failure {}

  /**
   * The executor that holds the output of {@code producer} did not answer, so the output may still
   * exist. This costs no attempt and is never stored. The owner waits for that executor or gives
   * the output up.
   */
  record HolderUnreachable(TaskAttemptId producer, String message) implements Failure {}

  /** The executor is gone with all that ran on it. */
  record ExecutorLost(String message) implements Failure {}

  /** Interrupted on request. */
  record Killed(String message) implements Failure {}

  /** The executor never started the task. This costs no attempt. */
  record LaunchRejected(String message) implements Failure {}

  /** An input file differs from the one the plan pinned: the job fails, naming it. */
  record InputChanged(String path, String message) implements Failure {}

  /** Returns its name in metrics and in the history of a job. */
  default String kind() {
    return switch (this) {
      case UserError _, Inaccessible _ -> "USER_ERROR";
      case ResourceExhausted _ -> "RESOURCE_EXHAUSTED";
      case Io _ -> "IO";
      case FetchFailed _ -> "FETCH_FAILED";
      case HolderUnreachable _ -> "HOLDER_UNREACHABLE";
      case ExecutorLost _ -> "EXECUTOR_LOST";
      case Killed _ -> "KILLED";
      case LaunchRejected _ -> "LAUNCH_REJECTED";
      case InputChanged _ -> "INPUT_CHANGED";
    };
  }

  default void write(RecordWriter out) {
    switch (this) {
      case UserError(var message) -> out.number(1).text(message);
      case Inaccessible(var message) -> out.number(10).text(message);
      case ResourceExhausted(var message) -> out.number(2).text(message);
      case Io(var message) -> out.number(3).text(message);
      case FetchFailed(var producer, var message) -> {
        producer.write(out.number(4));
        out.text(message);
      }
      case ExecutorLost(var message) -> out.number(5).text(message);
      case Killed(var message) -> out.number(6).text(message);
      case LaunchRejected(var message) -> out.number(7).text(message);
      case InputChanged(var path, var message) -> out.number(8).text(path).text(message);
      case HolderUnreachable(var producer, var message) -> {
        producer.write(out.number(9));
        out.text(message);
      }
    }
  }

  static Failure read(RecordReader in) {
    int kind = in.integer();
    return switch (kind) {
      case 1 -> new UserError(in.text());
      case 2 -> new ResourceExhausted(in.text());
      case 3 -> new Io(in.text());
      case 4 -> new FetchFailed(TaskAttemptId.read(in), in.text());
      case 5 -> new ExecutorLost(in.text());
      case 6 -> new Killed(in.text());
      case 7 -> new LaunchRejected(in.text());
      case 8 -> new InputChanged(in.text(), in.text());
      case 9 -> new HolderUnreachable(TaskAttemptId.read(in), in.text());
      case 10 -> new Inaccessible(in.text());
      default -> throw new UnreadableRecordException("failure of kind " + kind);
    };
  }
}
