package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.memory.MemoryCeiling;
import io.mangonel.memory.ProcessMemory;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops tasks whose statement runs too long, or would get the process killed for its memory.
 * DuckDB's own timeout would wake a thread for each statement, which slows small ones, and its
 * memory limit misses the states of some aggregates. One thread looks while tasks run, and returns
 * their memory when no others follow. It is thread-safe.
 */
final class TaskWatch {
  private static final Logger LOG = LoggerFactory.getLogger(TaskWatch.class);

  /** A statement that has run for less has not filled the memory. */
  private static final long SUSPECT_FROM_MS = 10;

  /** Memory is returned after this long without a task, when no next one is likely to reuse it. */
  private static final long IDLE_MS = 2_000;

  /** Less growth is not worth returning. */
  private static final long RETURNED_BYTES_MIN = 64L << 20;

  private static final double SHORT_FROM_SHARE = 0.7;

  private static final double FULL_FROM_SHARE = 0.9;

  /** Less growth is no reason to make a result again. */
  private static final long RESULT_BYTES_MIN = 256L << 20;

  /** With what its limit does not count, DuckDB usually takes no more than so many times that. */
  private static final double UNCOUNTED_FACTOR = 1.5;

  /**
   * A process that stays full without tasks would fail every task for ever, while a kill cures it.
   * One end proves nothing, because another thread may still be freeing the task's memory.
   */
  private static final int ENDS_WHILE_FULL_MAX = 2;

  /**
   * What the watch needs of its executor.
   *
   * @param filesBytes gives the memory that its files take. That may be too much, up to the
   *     argument
   * @param stopOptional stops work that no query waits for, and returns at once
   * @param returnFreed gives the system the memory that tasks have freed
   */
  record Means(LongUnaryOperator filesBytes, Runnable stopOptional, Runnable returnFreed) {}

  private final long timeoutMs;
  private final long allBytes;
  private final long usedBytesMax;
  private final Means means;

  /** Guarded by this, as are the following fields. */
  private final Set<TaskStop> tasks = new HashSet<>();

  private final Set<TaskStop> shortOfMemory = new HashSet<>();
  private final Set<TaskStop> publishing = new HashSet<>();
  private boolean looking;
  private long added;

  /** What the process held when it last returned memory. */
  private long idleBytes = usedBytes();

  /** How often the last task has ended since the process became nearly full. */
  private int endsWhileFull;

  /**
   * @param allBytes the memory at which the process is killed
   */
  TaskWatch(long timeoutMs, long allBytes, Means means) {
    this.means = means;
    this.timeoutMs = timeoutMs;
    this.allBytes = allBytes;
    this.usedBytesMax = allBytes - ProcessMemory.reserveBytes(allBytes);
  }

  void add(TaskStop task) {
    MemoryCeiling.taskBegins();
    synchronized (this) {
      tasks.add(task);
      added++;
      if (!looking) {
        looking = true;
        Thread.ofVirtual().name("task-watch").start(this::look);
      }
    }
  }

  /** Notes that a task only renames files or completes uploads, so its stop would free nothing. */
  synchronized void publishes(TaskStop task) {
    publishing.add(task);
  }

  /**
   * Returns a task's freed memory if that was short, so that the next one is not stopped for it.
   *
   * @param outOfMemory whether the task has failed for a lack of memory
   */
  void remove(TaskStop task, boolean outOfMemory) {
    boolean wasShort;
    synchronized (this) {
      tasks.remove(task);
      publishing.remove(task);
      wasShort = shortOfMemory.remove(task);
    }
    if (wasShort || outOfMemory) {
      means.returnFreed.run();
    }
    if (wasShort) {
      noteEnd(usedBytes());
    }
    MemoryCeiling.taskEnded(outOfMemory);
  }

  private synchronized void noteEnd(long usedBytes) {
    if (tasks.isEmpty()) {
      endsWhileFull++;
    }
    noteUsed(usedBytes);
  }

  private synchronized void noteUsed(long usedBytes) {
    if (usedBytes < usedBytesMax * FULL_FROM_SHARE) {
      endsWhileFull = 0;
    }
  }

  private static long usedBytes() {
    return ProcessMemory.now().residentBytes();
  }

  private long filesBytes(long usedBytes) {
    return means.filesBytes.applyAsLong((long) (usedBytesMax * SHORT_FROM_SHARE) - usedBytes);
  }

  private void look() {
    long usedBytes = usedBytes();
    long filesBytes = filesBytes(usedBytes);
    try {
      do {
        TimeUnit.MILLISECONDS.sleep(
            ProcessMemory.nextLookMs(usedBytesMax - usedBytes - filesBytes));
        usedBytes = usedBytes();
        filesBytes = filesBytes(usedBytes);
        if (usedBytes + filesBytes > usedBytesMax * FULL_FROM_SHARE) {
          means.stopOptional.run();
        }
      } while (stopDue(usedBytes, filesBytes));
      returnFreedIfIdle();
    } catch (InterruptedException interrupted) {
      LOG.error("nobody looks after the time and memory of tasks any more");
    }
  }

  /** A later task has a thread of its own, which does this in turn. */
  private void returnFreedIfIdle() throws InterruptedException {
    long seen;
    synchronized (this) {
      if (looking) {
        return;
      }
      seen = added;
    }
    TimeUnit.MILLISECONDS.sleep(IDLE_MS);
    synchronized (this) {
      if (added != seen || usedBytes() < idleBytes + RETURNED_BYTES_MIN) {
        return;
      }
    }
    means.returnFreed.run();
    synchronized (this) {
      idleBytes = usedBytes();
    }
  }

  /** False when there is no task to look at: the next one starts another thread. */
  private synchronized boolean stopDue(long usedBytes, long filesBytes) {
    noteUsed(usedBytes);
    boolean full = usedBytes + filesBytes > usedBytesMax;
    boolean isShort = usedBytes > usedBytesMax * SHORT_FROM_SHARE;
    boolean ofFiles = full && !isShort;
    boolean overflows = full && endsWhileFull < ENDS_WHILE_FULL_MAX;
    for (TaskStop task : tasks) {
      long runsMs = task.runsMs();
      if (ofFiles || (isShort && runsMs > SUSPECT_FROM_MS)) {
        shortOfMemory.add(task);
      }
      if (runsMs > timeoutMs) {
        task.stop(
            new Failure.UserError("a task ran longer than " + timeoutMs / 1_000 + " seconds"));
      } else if (ofFiles && !publishing.contains(task)) {
        task.stop(outOfRoom(filesBytes));
      } else if (isOutgrown(task.result().growthBytes(usedBytes), usedBytes + filesBytes)) {
        task.restartAsStream();
      } else if (overflows && runsMs > SUSPECT_FROM_MS) {
        // Nothing tells whose memory it is, and a kill would end all tasks, too.
        task.stop(outOfMemory(usedBytes + filesBytes));
      }
    }
    looking = !tasks.isEmpty();
    return looking;
  }

  /**
   * Nothing tells the size of a result that is held. It is suspected of a growth that DuckDB's
   * limits do not explain, and of one that would soon have all tasks stopped.
   */
  private boolean isOutgrown(long growthBytes, long usedBytes) {
    return growthBytes > RESULT_BYTES_MIN
        && (usedBytes > usedBytesMax * FULL_FROM_SHARE
            || growthBytes - RESULT_BYTES_MIN > DuckDbEngine.allMemoryBytes() * UNCOUNTED_FACTOR);
  }

  /** It has the system's words for a full disk, for which the caches are emptied. */
  private Failure outOfRoom(long filesBytes) {
    return new Failure.ResourceExhausted(
        ("No space left on device: the work directory is on a tmpfs, where its files take %d of the %d MiB"
                + " of the machine or container. Put it on a disk, or add memory")
            .formatted(filesBytes >> 20, allBytes >> 20));
  }

  /** It begins with DuckDB's words, for which the job gets smaller tasks (rule D18). */
  private Failure outOfMemory(long usedBytes) {
    return new Failure.ResourceExhausted(
        ("Out of Memory Error: the executor holds %d of the %d MiB of its machine or container, so its tasks"
                + " were stopped. DuckDB's limit does not count everything: lower --memory or --threads,"
                + " or add memory")
            .formatted(usedBytes >> 20, allBytes >> 20));
  }
}
