package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Has DuckDB write a shuffle's file for each partition with little sorting and little memory. What
 * it assumes of DuckDB decides the speed, and never where a row goes.
 *
 * <p>DuckDB puts the rows into 16 to 256 bins by the hash of the dividing column, and sorts each
 * bin that has several values. So a partition goes by a label whose hash has a bin to itself, as
 * far as there are bins.
 *
 * <p>By default DuckDB also holds a million rows for each partition before it writes any, and
 * spills them if they do not fit.
 */
public record PartitionedWrite(int partitions) {
  private static final String FLUSH_THRESHOLD = "partitioned_write_flush_threshold";
  private static final String OPEN_FILES = "partitioned_write_max_open_files";

  /** DuckDB's settings that such a write changes. No session may change them. */
  public static final List<String> SETTINGS = List.of(FLUSH_THRESHOLD, OPEN_FILES);

  /** Restores DuckDB's own settings. A connection keeps those of its last write by partitions. */
  public static final String AS_USUAL =
      SETTINGS.stream().map(name -> "RESET SESSION " + name).collect(Collectors.joining("; "));

  /** Has DuckDB write nothing until it has all rows. */
  public static final String AT_THE_END =
      AS_USUAL + "; " + EngineSettings.setStatement(FLUSH_THRESHOLD, Long.toString(1L << 50));

  static final String COLUMN = "label";

  /** The bits of a hash from here upwards, eight at most, are its bin. */
  private static final int BIN_SHIFT = 40;

  /** Rows that are written early need all files open, or each round would begin new ones. */
  private static final int OPEN_FILES_MAX = QueryPlan.SMALL_TASKS_MAX;

  private static final long DEFAULT_GROUP_ROWS = 1 << 20;

  /** Smaller row groups are slow to read, and their footers fill the writer's memory. */
  private static final long GROUP_ROWS_MIN = 8_192;

  /** DuckDB only estimates the number of partitions. This leaves room in one row group. */
  private static final long GROUP_ROWS_MAX = 98_304;

  /** Held values of 64 bytes then take a quarter of the memory. A task does not know their size. */
  private static final long MEMORY_BYTES_PER_VALUE = 256;

  /** Returns the statements that have a task with this much memory write while it reads. */
  public String early(double memoryBytes, int columns) {
    // DuckDB writes when the mean partition has twice the threshold, and stays below its files'
    // limit.
    long threshold = groupRows(memoryBytes, columns) / 2;
    return EngineSettings.setStatement(FLUSH_THRESHOLD, Long.toString(threshold))
        + "; "
        + EngineSettings.setStatement(OPEN_FILES, Integer.toString(OPEN_FILES_MAX + 1));
  }

  /** Returns about how many rows such a task holds at most. */
  public long heldRows(double memoryBytes, int columns) {
    return partitions * groupRows(memoryBytes, columns);
  }

  private long groupRows(double memoryBytes, int columns) {
    double fitting = memoryBytes / MEMORY_BYTES_PER_VALUE / Math.max(1, columns) / partitions;
    return partitions > OPEN_FILES_MAX
        ? DEFAULT_GROUP_ROWS
        : Math.clamp((long) fitting, GROUP_ROWS_MIN, GROUP_ROWS_MAX);
  }

  /** Returns the partition of a file that {@link TaskSql#copyPartitioned} has written. */
  public int partitionOf(Path file) {
    String directory = String.valueOf(file.getName(file.getNameCount() - 2));
    return Integer.parseInt(directory.substring(COLUMN.length() + 1)) % partitions;
  }

  /** Returns the SQL for the label of the partition that an expression gives. */
  String labelOf(String partition) {
    String labels = IntStream.range(0, partitions).mapToObj(this::label).toList().toString();
    return "CAST(%s AS INTEGER[])[CAST(%s AS BIGINT) + 1]"
        .formatted(Sql.literal(labels), partition);
  }

  /** Fewer bins go by the upper bits, so those must be the ones in which low numbers differ. */
  private int label(int partition) {
    byte bin = (byte) (Integer.reverse(partition) >>> (Integer.SIZE - Byte.SIZE));
    int label = partition;
    while ((byte) (hash(label) >>> BIN_SHIFT) != bin) {
      label = Math.addExact(label, partitions);
    }
    return label;
  }

  /** DuckDB's hash of an integer that is not negative. */
  private static long hash(long value) {
    long mixed = value;
    for (int round = 0; round < 2; round++) {
      mixed = (mixed ^ (mixed >>> Integer.SIZE)) * 0xd6e8feb86659fd93L;
    }
    return mixed ^ (mixed >>> Integer.SIZE);
  }
}
