package io.mangonel.executor.write;

import io.mangonel.planner.stage.WriteTarget;
import java.nio.file.Path;
import java.time.Duration;

/** What the statement asks for cannot be done; the message is for the user. */
public final class RefusedException extends Exception {
  private static final long serialVersionUID = 1;

  private enum Kind {
    OF_ACCESS,
    LEAVES_TARGET,
    OTHER
  }

  private final Kind kind;

  RefusedException(String message) {
    this(message, Kind.OTHER);
  }

  private RefusedException(String message, Kind kind) {
    super(message);
    this.kind = kind;
  }

  /** Returns whether it is certain that no attempt has published a file. */
  public boolean leavesTarget() {
    return kind == Kind.LEAVES_TARGET;
  }

  /** Returns whether an executor with other settings or mounts might not be refused. */
  public boolean isOfAccess() {
    return kind == Kind.OF_ACCESS;
  }

  static RefusedException ofAccess(String message) {
    return new RefusedException(message, Kind.OF_ACCESS);
  }

  static RefusedException ofFullDirectory(WriteTarget target) {
    return new RefusedException(
        "the directory '" + target.path() + "' is not empty: OVERWRITE or APPEND allows it",
        Kind.LEAVES_TARGET);
  }

  static RefusedException ofBusyDirectory(WriteTarget target, Duration waited) {
    return new RefusedException(
        """
        another statement or program has held the lock of '%s' for %s s, so nothing was written: \
        run the statement again when that has ended\
        """
            .formatted(target.path(), waited.toSeconds()),
        Kind.LEAVES_TARGET);
  }

  static RefusedException ofOtherVolume(Path directory) {
    return new RefusedException(
        "'"
            + directory
            + "' is on another volume than the target: write to it with a statement of its own",
        Kind.LEAVES_TARGET);
  }

  /** Returns the refusal of a task whose status could not name all of its files. */
  public static RefusedException ofTooManyFiles(int files, WriteTarget target) {
    return new RefusedException(
        """
        one task would write %s %s to '%s', which is more than it can report: partition by fewer \
        values, or APPEND them in several statements\
        """
            .formatted(files, target.inStore() ? "objects" : "files", target.path()));
  }
}
