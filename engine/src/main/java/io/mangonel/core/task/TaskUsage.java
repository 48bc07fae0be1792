package io.mangonel.core.task;

/**
 * What DuckDB's profiler measured of an attempt.
 *
 * @param cpuMicros time in DuckDB's operators, summed over threads. It is taken by the clock, so it
 *     includes an operator's waits for a disk or a core
 * @param peakMemoryBytes the most buffer memory that the executor's DuckDB held meanwhile, for all
 *     its tasks
 * @param readBytes read from files, those of earlier stages included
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
