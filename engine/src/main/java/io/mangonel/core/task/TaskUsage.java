package io.mangonel.core.task;

/**
 * The resources that an attempt used, as DuckDB's profiler measured them.
 *
 * @param cpuMicros time in DuckDB's operators, summed over threads. It is taken by the clock, so it
 *     includes an operator's waits for a disk or a core
 * @param peakMemoryBytes the most buffer memory that the executor's DuckDB held meanwhile, for all
 *     its tasks
 * @param readBytes the bytes read from files, including shuffle files and an estimate for decoded
 *     tables
 */
public record TaskUsage(long cpuMicros, long peakMemoryBytes, long readBytes) {
  /** The usage of both: times and reads add up, peaks do not. */
  public TaskUsage plus(TaskUsage other) {
    return new TaskUsage(
        cpuMicros + other.cpuMicros,
        Math.max(peakMemoryBytes, other.peakMemoryBytes),
        readBytes + other.readBytes);
  }
}
