package io.mangonel.shuffle;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Tracks the files that an attempt writes at its statement's target. A note in the attempt's
 * directory says where they are, so that they are deleted with it.
 */
public final class StagedFiles {
  private static final String NOTE = "staged";

  /** The directory beside the staged files into which OVERWRITE moves the old ones. */
  public static final String REPLACED = "replaced";

  /** The file beside that directory which stops a late attempt of a job that has failed. */
  public static final String ENDED = "ended";

  private StagedFiles() {}

  /**
   * Records where an attempt stages its files. Call it before they are written.
   *
   * @param attempt the attempt's directory
   * @param staged the directory of its files
   */
  public static void note(Path attempt, Path staged) throws IOException {
    // A torn note would name another directory, which would then be deleted.
    Path fresh = Files.writeString(attempt.resolve(NOTE + ".new"), staged.toString());
    try (FileChannel file = FileChannel.open(fresh, StandardOpenOption.WRITE)) {
      file.force(true);
    }
    Files.move(fresh, attempt.resolve(NOTE), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns where the attempt of this directory staged its files. */
  public static Optional<Path> of(Path attempt) throws IOException {
    Path note = attempt.resolve(NOTE);
    if (!Files.isRegularFile(note)) {
      return Optional.empty();
    }
    String staged = Files.readString(note);
    return staged.isEmpty() ? Optional.empty() : Optional.of(Path.of(staged));
  }

  /**
   * Deletes the files of the attempt and of all others of its job, which is over. If it failed
   * after OVERWRITE had moved old files, they and the new ones stay.
   */
  static void deleteJob(Path attempt) throws IOException {
    Path staged = of(attempt).orElse(null);
    if (staged == null || staged.getParent() == null) {
      return;
    }
    Path root = staged.getParent();
    try {
      // A late attempt makes its directory for old files first, and then looks for this file.
      Files.write(root.resolve(ENDED), new byte[0]);
    } catch (IOException unwritable) {
      // The fault that failed the job may last, and must not keep its other files from going.
    }
    // A file system that gives no answer may hold the old files, too.
    if (!Files.notExists(root.resolve(REPLACED))) {
      return;
    }
    try (var children = Files.newDirectoryStream(root, child -> !child.endsWith(ENDED))) {
      for (Path child : children) {
        ShuffleDirectory.delete(child);
      }
    } catch (NoSuchFileException | NotDirectoryException gone) {
      return;
    } catch (DirectoryIteratorException unreadable) {
      throw unreadable.getCause();
    }
    try {
      ShuffleDirectory.delete(root);
    } catch (DirectoryNotEmptyException marked) {
      // Another executor has begun the same clean-up, and ends it.
    }
  }

  /** Deletes the files of an attempt, and their job's hidden directory if they were its last. */
  static void delete(Path attempt) throws IOException {
    Optional<Path> staged = of(attempt);
    if (staged.isPresent()) {
      discard(staged.get());
    }
  }

  /**
   * Deletes a directory of staged files, and its job's hidden directory if it was the last in it.
   */
  public static void discard(Path staged) throws IOException {
    ShuffleDirectory.delete(staged);
    Path root = staged.getParent();
    if (root != null) {
      try {
        Files.deleteIfExists(root);
      } catch (DirectoryNotEmptyException others) {
        // They have their own owners.
      }
    }
  }
}
