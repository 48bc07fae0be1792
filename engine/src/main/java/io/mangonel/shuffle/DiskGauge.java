package io.mangonel.shuffle;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Measures the file system of a directory. A disk that hangs holds one thread, however often it is
 * asked.
 */
public final class DiskGauge {
  private static final long WAIT_MS = 500;
  private static final Space UNKNOWN = new Space(0, 0);

  private final Path directory;
  private CompletableFuture<Space> measuring = CompletableFuture.completedFuture(UNKNOWN);

  /** Both figures are 0 when they are unknown. */
  public record Space(long freeBytes, long totalBytes) {}

  DiskGauge(Path directory) {
    this.directory = directory;
  }

  public Space read() {
    try {
      return measure().get(WAIT_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return UNKNOWN;
    } catch (ExecutionException | TimeoutException e) {
      return UNKNOWN;
    }
  }

  private synchronized CompletableFuture<Space> measure() {
    if (measuring.isDone()) {
      var file = directory.toFile();
      try {
        measuring =
            CompletableFuture.supplyAsync(
                () -> new Space(file.getUsableSpace(), file.getTotalSpace()),
                Thread.ofPlatform().name("disk-gauge").daemon()::start);
      } catch (OutOfMemoryError withoutThread) {
        measuring = CompletableFuture.completedFuture(UNKNOWN);
      }
    }
    return measuring;
  }
}
