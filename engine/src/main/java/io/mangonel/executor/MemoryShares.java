package io.mangonel.executor;

import io.mangonel.files.Disks;
import io.mangonel.memory.ProcessMemory;
import java.nio.file.Path;

/**
 * Divides the memory of a machine or cgroup, so that the heap, DuckDB and spilled data fit
 * together.
 *
 * @param heapBytes the most that the JVM's heap may take
 */
public record MemoryShares(long allBytes, long heapBytes) {
  /** The JVM's code and threads, and the libraries. */
  private static final long FIXED_BYTES = 256L << 20;

  /**
   * DuckDB's limit does not count its vectors and the buffers of files, for which the rest is left.
   */
  private static final double DUCKDB_SHARE = 0.7;

  private static final double SPILL_SHARE = 0.1;

  public static MemoryShares ofThisProcess() {
    return new MemoryShares(ProcessMemory.allBytes(), Runtime.getRuntime().maxMemory());
  }

  public long duckDbBytes() {
    return (long) (freeBytes() * DUCKDB_SHARE);
  }

  /**
   * Returns the most that may be spilled to a directory as far as memory goes: the files of a tmpfs
   * are memory.
   */
  long spillBytes(Path directory) {
    return Disks.isMemory(directory) ? (long) (freeBytes() * SPILL_SHARE) : Long.MAX_VALUE;
  }

  /** A heap that may take nearly everything never does in an executor. */
  private long freeBytes() {
    return Math.max(allBytes / 4, allBytes - heapBytes - FIXED_BYTES);
  }
}
