package io.mangonel.executor.write;

import io.mangonel.planner.stage.WriteTarget;

/** What the statement asks for cannot be done; the message is for the user. */
public final class RefusedException extends Exception {
  private static final long serialVersionUID = 1;

  RefusedException(String message) {
    super(message);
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
