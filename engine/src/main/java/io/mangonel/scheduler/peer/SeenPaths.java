package io.mangonel.scheduler.peer;

import io.mangonel.files.PathState;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.Reply;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tells executors what this scheduler sees in its data directories. A share that hangs keeps the
 * thread that looks, so that is never a carrier of virtual threads, and only a few look at once.
 */
public final class SeenPaths {
  private final DataDirectories directories;
  private final Semaphore free = new Semaphore(ShellLimits.PATH_LOOKS_MAX);

  public SeenPaths(DataDirectories directories) {
    this.directories = directories;
  }

  /**
   * @throws Reply.Rejection if the file system does not answer in time
   */
  public List<PathState> look(List<String> paths) {
    var look = new FutureTask<>(() -> paths.stream().map(directories::state).toList());
    try {
      if (free.tryAcquire(ShellLimits.PATH_LOOK_MS, TimeUnit.MILLISECONDS)) {
        start(look);
        return look.get(ShellLimits.PATH_LOOK_MS, TimeUnit.MILLISECONDS);
      }
      throw new Reply.Rejection("the data directories hang");
    } catch (TimeoutException | ExecutionException failed) {
      throw new Reply.Rejection("the data directories do not answer: " + failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new Reply.Rejection("the scheduler stops");
    }
  }

  private void start(Runnable look) {
    try {
      Thread.ofPlatform()
          .daemon()
          .name("paths")
          .start(() -> {
            look.run();
            free.release();
          });
    } catch (OutOfMemoryError refused) {
      free.release();
      throw new Reply.Rejection("the system refuses a thread");
    }
  }
}
