package io.mangonel.files;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** What this machine sees at a path. */
public enum PathState {
  UNREADABLE,
  MISSING,
  /** A directory without entries, as a mount point is before its mount. */
  EMPTY,
  /** A file, or a directory with entries. */
  FILLED;

  /**
   * @param ignored the beginning of the names that do not count as entries
   */
  public static PathState at(Path path, String ignored) {
    try {
      if (!Files.readAttributes(path, BasicFileAttributes.class).isDirectory()) {
        return FILLED;
      }
      try (DirectoryStream<Path> entries =
          Files.newDirectoryStream(
              path, entry -> !String.valueOf(entry.getFileName()).startsWith(ignored))) {
        return entries.iterator().hasNext() ? FILLED : EMPTY;
      }
    } catch (NoSuchFileException missing) {
      return MISSING;
    } catch (IOException | DirectoryIteratorException failed) {
      return UNREADABLE;
    }
  }
}
