package io.mangonel.executor.write;

import io.mangonel.planner.stage.WriteTarget;

/** What the statement asks for cannot be done; the message is for the user. */
public final class RefusedException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean leavesTarget;

  RefusedException(String message) {
    this(message, false);
  }

  private RefusedException(String message, boolean leavesTarget) {
    super(message);
    this.leavesTarget = leavesTarget;
  }

  /** Returns whether it is certain that no attempt has published a file. */
  public boolean leavesTarget() {
    return leavesTarget;
  }

  static RefusedException ofFullDirectory(WriteTarget target) {
    return new RefusedException(
        "the directory '" + target.path() + "' is not empty: OVERWRITE or APPEND allows it", true);
  }

  /** Returns the refusal of a task whose status could not name all of its files. */
  public static RefusedException ofTooManyFiles(int files, WriteTarget target) {
    return new RefusedException(
        """
        one task would write %s %s to '%s', which is more than it can report: partition by fewer \
        values, or APPEND them in several statements"""
            .formatted(files, target.inStore() ? "objects" : "files", target.path()));
  }
}
