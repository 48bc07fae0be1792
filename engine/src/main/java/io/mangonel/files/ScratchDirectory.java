package io.mangonel.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Directories below the temporary directory that last at most as long as their process. The process
 * holds a lock in each, so the next start can recognize and delete those that {@code kill -9} left.
 */
public final class ScratchDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(ScratchDirectory.class);
  private static final String PREFIX = "mangonel-";
  private static final String LOCK = "scratch.lock";

  /** This process's locks. A sweep must not open these files: closing one releases its lock. */
  private static final Map<Path, FileChannel> HELD = new HashMap<>();

  private static final List<Runnable> LAST_USES = new CopyOnWriteArrayList<>();

  private static boolean deletesAtExit;

  private ScratchDirectory() {}

  /** Creates a directory that is deleted when the process exits, also by a signal. */
  public static Path create(String purpose) throws IOException {
    return claim(name(purpose));
  }

  /** Works like {@link #create}, where libraries are unpacked: another place may be noexec. */
  public static Path createForLibraries(String purpose) throws IOException {
    return claim(given().resolve(name(purpose).getFileName()));
  }

  /**
   * Returns an unused name for a directory that is created by {@link #claim} if it is ever needed.
   */
  public static Path name(String purpose) {
    return temporary().resolve(PREFIX + purpose + "-" + UUID.randomUUID());
  }

  /** Creates the directory of such a name, unless this process has it and it is still there. */
  public static synchronized Path claim(Path directory) throws IOException {
    if (HELD.containsKey(directory)) {
      if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
        return directory;
      }
      release(directory);
    }
    sweep();
    if (!deletesAtExit) {
      Runtime.getRuntime().addShutdownHook(new Thread(ScratchDirectory::atExit, "temporary files"));
      deletesAtExit = true;
    }
    Files.createDirectory(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      lock(directory);
    } catch (IOException failed) {
      release(directory); // The name can then be claimed again.
      throw failed;
    }
    return directory;
  }

  private static void lock(Path directory) throws IOException {
    // The file gets its name only when it is locked, so that no sweep finds it free before.
    Path unnamed = directory.resolve(LOCK + ".new");
    FileChannel lock =
        FileChannel.open(unnamed, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    HELD.put(directory, lock);
    lock.lock();
    Files.move(unnamed, directory.resolve(LOCK));
  }

  /** Deletes a directory of {@link #create} before the process exits. */
  public static synchronized void release(Path directory) throws IOException {
    try (var _ = HELD.remove(directory)) {
      delete(directory);
    }
  }

  /** Runs an action when the process exits, while the directories still exist. */
  public static void beforeDeletion(Runnable action) {
    LAST_USES.add(action);
  }

  private static void atExit() {
    try {
      LAST_USES.forEach(Runnable::run);
    } finally {
      deleteHeld();
    }
  }

  private static synchronized void deleteHeld() {
    HELD.keySet().forEach(ScratchDirectory::delete);
  }

  /** Deletes this user's directories whose processes are gone. */
  public static synchronized void sweep() {
    Stream.of(given(), temporary()).distinct().forEach(ScratchDirectory::sweep);
  }

  private static void sweep(Path place) {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(place, PREFIX + "*")) {
      for (Path directory : found) {
        if (!HELD.containsKey(directory) && isAbandoned(directory)) {
          delete(directory);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.debug("the temporary directory is not swept: {}", e.toString());
    }
  }

  /** Returns where the directories are made. */
  public static Path temporary() {
    Path given = given();
    return given.equals(Path.of("/tmp")) ? onDisk(given, Path.of("/var/tmp")) : given;
  }

  private static Path given() {
    return Path.of(System.getProperty("java.io.tmpdir")).toAbsolutePath().normalize();
  }

  /** Many systems keep {@code /tmp} in memory, where spilling would free none. */
  static Path onDisk(Path standard, Path forLargeFiles) {
    return Disks.isMemory(standard)
            && Files.isWritable(forLargeFiles)
            && !Disks.isMemory(forLargeFiles)
        ? forLargeFiles
        : standard;
  }

  private static boolean isAbandoned(Path directory) {
    try {
      if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
          || !Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)
              .getName()
              .equals(System.getProperty("user.name"))) {
        return false;
      }
      try (FileChannel lock = FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE)) {
        return lock.tryLock() != null;
      }
    } catch (IOException notOurs) {
      return false;
    }
  }

  /** The lock goes last, so that the next sweep finishes a deletion that was interrupted. */
  private static void delete(Path directory) {
    Path lock = directory.resolve(LOCK);
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        if (!path.equals(lock)) {
          Files.deleteIfExists(path);
        }
      }
      Files.deleteIfExists(lock);
      Files.deleteIfExists(directory);
    } catch (IOException | UncheckedIOException e) {
      LOG.debug("{} stays until the next sweep: {}", directory, e.toString());
    }
  }
}
