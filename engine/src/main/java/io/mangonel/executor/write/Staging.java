package io.mangonel.executor.write;

import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.files.Durable;
import io.mangonel.files.FileProblem;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.shuffle.ShuffleDirectory;
import io.mangonel.shuffle.StagedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hidden directory beside a statement's target, in which each attempt has a directory of its
 * own. Who made a directory removes it, with the shuffle files of the attempt; who publishes, or
 * hears that the job is over, removes all.
 */
public final class Staging {
  /** No statement writes nothing for so long. */
  static final long ABANDONED_MS = Duration.ofDays(7).toMillis();

  /** A glob of the ids that schedulers make. A user's {@code .mangonel-backup} is no job's. */
  private static final String JOB_IDS =
      "00000000-000000-000-".replace("0", "[0-9]") + "[0-9a-f]".repeat(8);

  private static final int CREATE_TRIES_MAX = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Staging.class);

  private final WriteTarget target;
  private final Path root;
  private final DataDirectories directories;

  /**
   * @param dataDirectories where tasks may write
   * @throws RefusedException when the target is not in one of them, or its directory is not there
   */
  public Staging(WriteTarget target, JobId job, List<Path> dataDirectories)
      throws RefusedException {
    Path parent = Path.of(target.parent());
    Path path = Path.of(target.path());
    if (dataDirectories.stream().noneMatch(d -> parent.startsWith(d) && path.startsWith(d))) {
      throw RefusedException.ofAccess(
          path + " is not in a data directory of the executor (--data-dirs)");
    }
    if (!Files.isDirectory(parent)) {
      throw RefusedException.ofAccess(
          "there is no directory " + parent + " on the executor's machine");
    }
    this.directories = new DataDirectories(dataDirectories);
    requireInside(path);
    this.target = target;
    this.root = root(target, job);
  }

  /** Refuses a path that a symbolic link leads out of the data directories. */
  void requireInside(Path path) throws RefusedException {
    Optional<String> refusal = directories.linkOut(path);
    if (refusal.isPresent()) {
      throw new RefusedException(refusal.get());
    }
  }

  /** Returns the hidden directory of a job. */
  public static Path root(WriteTarget target, JobId job) {
    return Path.of(target.parent(), WriteTarget.HIDDEN + job.value());
  }

  private static Path staged(WriteTarget target, TaskAttemptId attempt, ShuffleDirectory shuffle) {
    return root(target, attempt.job())
        .resolve(attempt.stage() + "." + shuffle.attemptDirectory(attempt).getFileName());
  }

  /**
   * Deletes the files of a failed attempt without asking its note. When a cancel crosses a launch,
   * the job's removal can delete the note before the attempt has made its files.
   */
  public static void discard(WriteTarget target, TaskAttemptId attempt, ShuffleDirectory shuffle)
      throws IOException {
    if (Files.isDirectory(root(target, attempt.job()), LinkOption.NOFOLLOW_LINKS)) {
      StagedFiles.discard(staged(target, attempt, shuffle));
    }
  }

  WriteTarget target() {
    return target;
  }

  Path root() {
    return root;
  }

  /**
   * A new directory for an attempt's files, of which its shuffle directory tells.
   *
   * @param shuffle where the attempt has its directory
   * @throws IOException says in words why nothing can be made beside the target
   */
  public Path create(TaskAttemptId attempt, ShuffleDirectory shuffle) throws IOException {
    Path own = shuffle.createAttempt(attempt);
    Path staged = staged(target, attempt, shuffle);
    StagedFiles.note(own, staged);
    try {
      ShuffleDirectory.delete(staged);
      return createBesideOthers(staged);
    } catch (IOException failed) {
      String why = FileProblem.reason(root, failed);
      throw new IOException("cannot write to " + target.parent() + ": " + why, failed);
    }
  }

  /** Another attempt that is discarded removes the job's directory if it finds that empty. */
  private static Path createBesideOthers(Path staged) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        return Files.createDirectories(staged);
      } catch (NoSuchFileException removed) {
        if (tries == CREATE_TRIES_MAX) {
          throw removed;
        }
      }
    }
  }

  /**
   * Removes hidden directories of other jobs beside the target in which nothing has changed for
   * {@link #ABANDONED_MS}: their executors never came back. Whose they are nobody here knows, so
   * only their age tells.
   */
  void sweep() {
    Path parent = Path.of(target.parent());
    try (DirectoryStream<Path> hidden =
        Files.newDirectoryStream(parent, WriteTarget.HIDDEN + JOB_IDS)) {
      // Publishing has just changed the parent, which thus tells the time of the file server.
      long nowMs =
          Math.min(System.currentTimeMillis(), Files.getLastModifiedTime(parent).toMillis());
      long before = nowMs - ABANDONED_MS;
      for (Path directory : hidden) {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
            && newestMs(directory) < before) {
          LOG.info("removes {}, which nobody has written to for days", directory);
          ShuffleDirectory.delete(directory);
        }
      }
    } catch (IOException | DirectoryIteratorException | UncheckedIOException failed) {
      LOG.warn("cannot look for what is abandoned in {}: {}", parent, failed.getMessage());
    }
  }

  private static long newestMs(Path tree) throws IOException {
    long newest = 0;
    try (Stream<Path> walk = Files.walk(tree)) {
      for (Path path : (Iterable<Path>) walk::iterator) {
        newest = Math.max(newest, Files.getLastModifiedTime(path).toMillis());
      }
    }
    return newest;
  }

  /** Forces an attempt's files and their names to the disk: they count once their status does. */
  public static void force(Path staged) throws IOException {
    Durable.forceTree(staged);
    Durable.forceName(staged);
    Durable.forceName(staged.resolveSibling(""));
  }
}
