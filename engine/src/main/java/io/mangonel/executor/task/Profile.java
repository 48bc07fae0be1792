package io.mangonel.executor.task;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskUsage;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.duckdb.DuckDBConnection;
import org.duckdb.ProfilerPrintFormat;
import org.jspecify.annotations.Nullable;

/** What DuckDB's profiler measured of a statement; {@link TaskOutput} defines the figures. */
record Profile(long spilledBytes, @Nullable TaskUsage usage) {
  private static final Pattern FIGURE = Pattern.compile("\"(\\w+)\": *([0-9][0-9.eE+-]*)");
  private static final double MICROS_PER_SECOND = 1e6;

  /**
   * Returns the profile of the connection's last statement.
   *
   * @param decodedBytes gives the bytes that count for decoded tables, by the scanned rows
   */
  static Profile of(DuckDBConnection connection, LongUnaryOperator decodedBytes)
      throws SQLException {
    Map<String, Double> figures = new HashMap<>();
    Matcher found = FIGURE.matcher(connection.getProfilingInformation(ProfilerPrintFormat.JSON));
    while (found.find()) {
      figures.put(found.group(1), Double.valueOf(found.group(2)));
    }
    Double seconds = figures.get("cpu_time");
    Double memory = figures.get("peak_buffer_memory");
    Double read = figures.get("total_bytes_read");
    long scannedRows = figures.getOrDefault("total_rows_scanned", 0.0).longValue();
    return new Profile(
        figures.getOrDefault("peak_temp_dir_size", 0.0).longValue(),
        seconds == null || memory == null || read == null
            ? null
            : new TaskUsage(
                Math.round(seconds * MICROS_PER_SECOND),
                memory.longValue(),
                read.longValue() + decodedBytes.applyAsLong(scannedRows)));
  }

  TaskOutput output(List<OutputFile> files, Bytes inline, long rows, long bytes) {
    return new TaskOutput(files, inline, rows, bytes, spilledBytes, usage);
  }
}
