package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlannerLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Optional;

/**
 * The version of a local file, for caches of what was read of it.
 *
 * @param changedMs the time of the inode's change, which no program can set
 */
record FileVersion(long inode, long changedMs) {
  /** Returns whether an input is a local file. */
  static boolean existsFor(FilePin file) {
    return !(file instanceof FilePin.Converted converted ? converted.original() : file).needsCopy();
  }

  /**
   * Returns empty if the file is gone or has just changed, because it could change again within the
   * same tick of the clock.
   */
  static Optional<FileVersion> settled(String path) {
    try {
      var attributes = Files.readAttributes(Path.of(path), "unix:ctime,ino");
      long changedMs = ((FileTime) Objects.requireNonNull(attributes.get("ctime"))).toMillis();
      long inode = (Long) Objects.requireNonNull(attributes.get("ino"));
      return System.currentTimeMillis() - changedMs > PlannerLimits.LISTING_SETTLED_MS
          ? Optional.of(new FileVersion(inode, changedMs))
          : Optional.empty();
    } catch (IOException gone) {
      return Optional.empty();
    }
  }
}
