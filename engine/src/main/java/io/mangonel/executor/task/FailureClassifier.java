package io.mangonel.executor.task;

import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.executor.write.RefusedException;
import io.mangonel.files.Disks;
import io.mangonel.files.Shortage;
import io.mangonel.input.InputException;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.shuffle.ShuffleReader;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides what an error of DuckDB means for the task. The kind of the error decides; of the text
 * only the parts count that cannot be a user's value or file name.
 */
final class FailureClassifier {
  /** The system's words for an input that the user has to put right. */
  private static final List<String> MISSING =
      List.of("No such file or directory", "Permission denied", "Is a directory");

  /** A report is kept in the store. */
  static final int MESSAGE_CHARS_MAX = 64 << 10;

  private FailureClassifier() {}

  /**
   * @param told the error as the user is to read it
   * @param shuffleInputs absolute paths of the shuffle files the task read, and their producers
   */
  static Failure classify(
      DuckDbError error, String told, Map<String, TaskAttemptId> shuffleInputs) {
    String message = Failure.shortened(told, MESSAGE_CHARS_MAX);
    Optional<Failure> ofShuffle =
        shuffleInputs.entrySet().stream()
            .filter(input -> error.text().contains(input.getKey()))
            .findFirst()
            .map(input -> new Failure.FetchFailed(input.getValue(), message));
    return switch (error.kind()) {
      case "INTERRUPT" -> new Failure.Killed(message);
      case "Out of Memory" -> new Failure.ResourceExhausted(message);
      case "IO", "" ->
          Shortage.isCauseIn(error.text())
              ? new Failure.ResourceExhausted(message)
              : ofShuffle.orElse(
                  isMissing(error) ? new Failure.Inaccessible(message) : new Failure.Io(message));
      // "Invalid" is the kind of what a library throws inside DuckDB, such as the reader of
      // footers.
      case "FATAL", "INTERNAL", "Invalid" -> ofShuffle.orElse(new Failure.Io(message));
      case "Invalid Input" -> ofShuffle.orElse(new Failure.UserError(message));
      case "Permission" -> new Failure.Inaccessible(message);
      default -> new Failure.UserError(message);
    };
  }

  static boolean isFullDisk(Failure failure) {
    return failure instanceof Failure.ResourceExhausted
        && Shortage.OF_DISK.stream().anyMatch(failure.message()::contains);
  }

  /**
   * Returns whether a disk is full on which the caches may lie. The target of a COPY may be
   * another.
   *
   * @param caches a path in the work directory
   */
  static boolean cachesMayHelp(Failure failure, StagePlan plan, Path caches) {
    return isFullDisk(failure)
        && (!(plan.output() instanceof StageOutput.Write write)
            || write.target().inStore()
            || !failure
                .message()
                .contains(Path.of(write.target().parent(), WriteTarget.HIDDEN).toString())
            || Disks.mayShareRoom(Path.of(write.target().parent()), caches));
  }

  /** Adds where a disk is full. Java's errors of a write name no file. */
  static Failure placed(Failure fullDisk, ExecutorId executor, Path workDirectory) {
    String disk =
        fullDisk.message().contains("/") ? "" : ", whose work directory is " + workDirectory;
    return new Failure.ResourceExhausted("on " + executor + disk + ": " + fullDisk.message());
  }

  /** Decides what a failure to get an input means for the task. */
  static Failure ofInput(IOException failed) {
    String message = String.valueOf(failed.getMessage());
    if (failed instanceof ObjectStoreException store) {
      return switch (store.kind()) {
        case CHANGED, MISSING -> new Failure.InputChanged("", message);
        case DENIED -> new Failure.Inaccessible(message);
        case UNAVAILABLE -> new Failure.Io(message);
      };
    }
    if (failed instanceof InputException) {
      if (isShortage(failed.getCause())) {
        return new Failure.ResourceExhausted(message);
      }
      return failed.getCause() instanceof FileSystemException
          ? new Failure.Inaccessible(message)
          : new Failure.UserError(message);
    }
    return classify(
        DuckDbError.of(failed),
        "an input cannot be copied to the work directory: " + message,
        Map.of());
  }

  static Failure ofRefusal(RefusedException refused) {
    String message = String.valueOf(refused.getMessage());
    return refused.isOfAccess()
        ? new Failure.Inaccessible(message)
        : new Failure.UserError(message);
  }

  /** Tells a limit of this machine from other failures to get an earlier stage's file. */
  static Failure ofFetch(Failure failure) {
    return switch (failure) {
      case Failure.Io(String message) when Shortage.isCauseIn(message) ->
          new Failure.ResourceExhausted(message);
      // The reader itself lacks descriptors or memory, which says nothing about the file.
      case Failure.FetchFailed(_, String message)
          when message.startsWith(ShuffleReader.UNREADABLE) && Shortage.isCauseIn(message) ->
          new Failure.ResourceExhausted(message);
      default -> failure;
    };
  }

  private static boolean isShortage(@Nullable Throwable cause) {
    return cause instanceof OutOfMemoryError
        || (cause instanceof IOException && Shortage.isCauseIn(String.valueOf(cause.getMessage())));
  }

  private static boolean isMissing(DuckDbError error) {
    return error.kind().equals("IO")
        && (MISSING.stream().anyMatch(error.text().strip()::endsWith)
            || error.text().startsWith("No files found that match"));
  }
}
