package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.RowHints;
import io.mangonel.planner.stage.StagePlan;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Gives a {@link RowHints hint} for plain Parquet files that begin with a small one. A plan has
 * only their bytes, so the footer of the largest tells how many rows those are.
 */
record UnevenFiles(Connection connection, StagePlan plan, FilePlaces places, TaskStop stop) {
  /** Returns the same places, whose calls have the hints. */
  FilePlaces hinted() {
    return places.withParquet(this::source);
  }

  private ParquetCall.Source source(ParquetCall call) {
    ParquetCall.Source source = places.parquet().apply(call);
    long bytes = RowHints.overlooked(call.files(), FilePin::bytes);
    if (bytes == 0 || !source.equals(call.itself()) || !RowHints.matterTo(plan)) {
      return source;
    }
    try {
      return new ParquetCall.Source(source.sql(), source.typed(), rowsIn(bytes, call.files()));
    } catch (SQLException unreadable) {
      return source; // The statement reports the file's fault, if it needs that file.
    }
  }

  private long rowsIn(long bytes, List<FilePin> files) throws SQLException {
    FilePin largest = Collections.max(files, Comparator.comparingLong(FilePin::bytes));
    double times = (double) bytes / (double) largest.bytes();
    String select =
        "SELECT num_rows FROM system.main.parquet_file_metadata(%s)"
            .formatted(Sql.literal(places.path(largest)));
    try (Statement statement = stop.statement(connection);
        ResultSet footer = statement.executeQuery(select)) {
      return footer.next() ? Math.round(footer.getDouble(1) * times) : 0;
    } finally {
      stop.runs(null);
    }
  }
}
