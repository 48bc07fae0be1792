package io.mangonel.web;

import io.mangonel.files.NamedPipe;
import io.mangonel.files.ScratchDirectory;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.memory.BufferAllocator;
import org.duckdb.DuckDBConnection;

/**
 * Turns a result into Parquet while it is sent. DuckDB writes only to paths, so it is given a named
 * pipe: a download takes no room on the scheduler's disk, and goes at the pace of its client.
 */
final class ParquetStream {
  /** Arrow carries these types as text, also in lists, but Parquet has them. */
  private static final Set<String> RESTORED_TYPES = Set.of("UUID", "JSON");

  private ParquetStream() {}

  /**
   * @throws SQLException when Parquet cannot hold a value of the result
   */
  static void write(
      WholeResult rows, List<ResultColumn> columns, BufferAllocator allocator, OutputStream out)
      throws IOException, SQLException {
    rows.getVectorSchemaRoot(); // A result that is lost fails here, with its own message.
    Path directory = ScratchDirectory.create("download");
    Path pipe = directory.resolve("pipe");
    try {
      NamedPipe.make(pipe);
      // Native calls and reads of a pipe would block the carrier of a virtual thread.
      try (ExecutorService threads = Executors.newCachedThreadPool()) {
        // While it is open for both, nobody waits to open the pipe, and its reader sees no end.
        try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
          var in = new FileInputStream(pipe.toFile());
          threads.execute(() -> pump(in, out, rows));
          var copied = threads.submit(() -> copy(rows, columns, allocator, pipe));
          copied.get();
        }
      }
      rows.requireNoFailure();
    } catch (ExecutionException e) {
      rows.requireNoFailure();
      if (e.getCause() instanceof SQLException refused) {
        throw refused;
      }
      throw new IOException("cannot write Parquet: " + e.getCause(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the download was interrupted", e);
    } finally {
      ScratchDirectory.release(directory);
    }
  }

  /** When the client has left, the pipe is still emptied, so that DuckDB reaches the failure. */
  private static void pump(InputStream in, OutputStream out, WholeResult rows) {
    try (in) {
      try {
        in.transferTo(out);
      } catch (IOException clientLeft) {
        rows.fail(clientLeft);
        in.transferTo(OutputStream.nullOutputStream());
      }
    } catch (IOException e) {
      rows.fail(e);
    }
  }

  private static boolean copy(
      WholeResult rows, List<ResultColumn> columns, BufferAllocator allocator, Path pipe)
      throws SQLException {
    try (ArrowArrayStream stream = ArrowArrayStream.allocateNew(allocator)) {
      Data.exportArrayStream(allocator, rows, stream);
      try (DuckDBConnection duckdb = ScratchDatabase.open();
          Statement statement = duckdb.createStatement()) {
        duckdb.registerArrowStream("answer", stream);
        // DuckDB limits row groups by bytes only with this setting. Its one thread keeps the order.
        statement.execute("SET preserve_insertion_order = false");
        return statement.execute(
            "COPY (SELECT %s FROM answer) TO %s (FORMAT parquet, USE_TMP_FILE false, ROW_GROUP_SIZE_BYTES %s)"
                .formatted(
                    selected(columns), Sql.literal(pipe.toString()), WebLimits.ROW_GROUP_BYTES));
      } finally {
        if (stream.snapshot().release != 0) {
          stream.release();
        }
      }
    }
  }

  private static String selected(List<ResultColumn> columns) {
    List<String> selected = new ArrayList<>();
    for (ResultColumn column : columns) {
      String cast =
          RESTORED_TYPES.contains(column.type().replace("[]", "")) ? "::" + column.type() : "";
      selected.add("#" + (selected.size() + 1) + cast + " AS " + Sql.identifier(column.name()));
    }
    return String.join(", ", selected);
  }
}
