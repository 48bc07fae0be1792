package io.mangonel.shuffle;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The prefixes in object stores that this executor has yet to clean up. The directory of a job or
 * an attempt that uploads has a note with its prefix. Removing the directory moves the note here,
 * where it outlasts restarts and a store that is away.
 */
public final class DiscardQueue {
  private static final String NOTE = "uploads";

  private final Path directory;
  private final Semaphore added = new Semaphore(0);

  DiscardQueue(Path directory) {
    this.directory = directory;
  }

  /**
   * Notes that a prefix is to be cleaned up when the directory of this job or attempt is removed.
   */
  public static void note(Path owner, String prefix) throws IOException {
    if (isNoted(owner)) {
      return;
    }
    Path fresh = Files.createTempFile(Files.createDirectories(owner), NOTE, ".new");
    // A channel would refuse the interrupted thread of a cancelled task.
    try (var out = new FileOutputStream(fresh.toFile())) {
      out.write(prefix.getBytes(StandardCharsets.UTF_8));
      out.getFD().sync();
    }
    Files.move(fresh, owner.resolve(NOTE), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Takes a note back, because its prefix is clean. */
  public static void forget(Path owner) throws IOException {
    Files.deleteIfExists(owner.resolve(NOTE));
  }

  public static boolean isNoted(Path owner) {
    return Files.exists(owner.resolve(NOTE));
  }

  /** Queues the note of a directory that is about to be removed, if it has one. */
  public synchronized void add(Path owner) throws IOException {
    if (isNoted(owner)) {
      Files.move(
          owner.resolve(NOTE),
          Files.createDirectories(directory).resolve(UUID.randomUUID().toString()));
      wake();
    }
  }

  /**
   * Returns the queued files. Each holds a prefix, and the caller deletes it when that is clean.
   */
  public List<Path> entries() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }

  /** Ends the current or the next {@link #await}. */
  public void wake() {
    added.release();
  }

  /** Waits until an entry is added or the time is over. */
  public void await(long waitMs) throws InterruptedException {
    if (added.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
      added.drainPermits();
    }
  }
}
