package io.mangonel.executor;

import io.mangonel.core.agent.AgentLimits;
import io.mangonel.executor.task.TaskLimits;
import io.mangonel.executor.work.WorkDirectory;
import io.mangonel.files.Disks;
import io.mangonel.shuffle.ShuffleLimits;
import java.nio.file.Path;

/**
 * The limits of the executor's shell.
 *
 * @param agent the limits of its core
 * @param task the limits of one attempt
 * @param spillBytesMax how much DuckDB may put into temporary files
 * @param fetchCacheBytesMax how much is kept of the files fetched from other executors
 * @param readInPlace whether files of executors on the same machine are read without a copy
 */
public record ExecutorLimits(
    AgentLimits agent,
    TaskLimits task,
    long spillBytesMax,
    long fetchCacheBytesMax,
    boolean readInPlace) {
  /** Callers block while this many events wait for the loop. */
  public static final int EVENTS_MAX = 10_000;

  /** The most events that the loop takes at once. */
  public static final int EVENTS_PER_ROUND = 500;

  /** A call waits this long for the loop's answer. */
  public static final long CALL_WAIT_MS = 5_000;

  /**
   * The launch of a light job waits this long for its status. With the slack of a bounded wait,
   * that is far less than the time after which a scheduler repeats a launch.
   */
  static final long LAUNCH_HELD_MS = 50;

  /** The first pause while no scheduler is known. It grows to {@link #DISCOVERY_MS}. */
  public static final long DISCOVERY_FIRST_MS = 50;

  /** The time between two questions to the same scheduler address. */
  public static final long DISCOVERY_MS = 1_000;

  /** A scheduler that has not answered for this long counts as dead until it answers. */
  public static final long SCHEDULER_GONE_MS = 10_000;

  /** This many scheduler addresses are remembered. */
  public static final int SCHEDULERS_MAX = 100;

  /**
   * The most status calls under way to one scheduler. Each waits for a commit, and the next small
   * answer must not wait behind it (rule D12). Heartbeats do not count.
   */
  public static final int STATUS_CALLS_MAX = 256;

  /** Beyond this many calls, statuses that nobody waits for are merged into the next call. */
  public static final int STATUS_TURNS_MAX = 4;

  /** Running tasks get this long to end when the executor stops. */
  public static final long STOP_MS = 5_000;

  /** Spilled data may take this share of the room on its disk when the executor starts. */
  private static final double SPILL_SHARE = 0.8;

  /**
   * Returns the limits for the disk of a work directory, which need not exist yet. The outputs of
   * an earlier run count as room, because they go with their jobs.
   */
  public static ExecutorLimits of(Path workDirectory) {
    Path existing = Disks.nearestExisting(workDirectory);
    long roomBytes = existing.toFile().getUsableSpace() + WorkDirectory.outputBytes(workDirectory);
    long assumedBytes = Math.max(1L << 30, roomBytes);
    long inMemoryBytes = MemoryShares.ofThisProcess().spillBytes(existing);
    return new ExecutorLimits(
        AgentLimits.DEFAULTS,
        TaskLimits.DEFAULTS.withCopiesBytesMax(Math.min(roomBytes, inMemoryBytes) / 4),
        Math.min((long) (assumedBytes * SPILL_SHARE), inMemoryBytes),
        Math.min(ShuffleLimits.CACHE_BYTES_DEFAULT, Math.min(assumedBytes, inMemoryBytes) / 4),
        true);
  }

  /**
   * Returns the default size of the decoded tables. It depends on the memory, because DuckDB does
   * not count what it holds for each block of a table.
   */
  public long decodedBytes(long memoryBytes) {
    return Math.min(spillBytesMax / 8, 2 * memoryBytes);
  }

  /** Returns limits for tests of executors that share no disk. */
  public ExecutorLimits withoutReadInPlace() {
    return with(agent, false);
  }

  /** Returns a copy with another {@link #agent}. */
  public ExecutorLimits withAgent(AgentLimits value) {
    return with(value, readInPlace);
  }

  private ExecutorLimits with(AgentLimits newAgent, boolean newReadInPlace) {
    return new ExecutorLimits(newAgent, task, spillBytesMax, fetchCacheBytesMax, newReadInPlace);
  }
}
