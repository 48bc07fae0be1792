package io.mangonel.web;

import io.mangonel.files.NamedPipe;
import io.mangonel.files.ScratchDirectory;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.ir.Types;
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
import java.util.stream.Stream;
import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.memory.BufferAllocator;
import org.duckdb.DuckDBConnection;

/**
 * Turns a result into Parquet while it is sent. DuckDB writes only to paths, so it is given a named
 * pipe: a download takes no room on the scheduler's disk, and goes at the pace of its client.
 */
final class ParquetStream {
  /** Arrow carries these types as text, also in lists and structs, but Parquet has them. */
  private static final Set<DataType> RESTORED_TYPES =
      Set.of(new DataType.Simple("UUID"), new DataType.Simple("JSON"));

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
      DataType type = TypeText.parse(column.clientType());
      String cast = needsCast(type) ? "::" + exact(type).sql() : "";
      selected.add("#" + (selected.size() + 1) + cast + " AS " + Sql.identifier(column.name()));
    }
    return String.join(", ", selected);
  }

  /** Parquet needs the names that Arrow has given to the fields of an unnamed struct. */
  private static boolean needsCast(DataType type) {
    return withParts(type).anyMatch(RESTORED_TYPES::contains)
        && withParts(type).noneMatch(ParquetStream::isUnnamed);
  }

  private static boolean isUnnamed(DataType type) {
    return type instanceof DataType.Struct(var fields)
        && fields.stream().allMatch(field -> field.name().isEmpty());
  }

  private static Stream<DataType> withParts(DataType type) {
    Stream<DataType> parts =
        switch (type) {
          case DataType.Simple _, DataType.Decimal _, DataType.EnumOf _, DataType.Union _ ->
              Stream.empty();
          case DataType.ListOf list -> Stream.of(list.element());
          case DataType.ArrayOf array -> Stream.of(array.element());
          case DataType.MapOf map -> Stream.of(map.key(), map.value());
          case DataType.Struct struct -> struct.fields().stream().map(DataType.Field::type);
        };
    return Stream.concat(Stream.of(type), parts.flatMap(ParquetStream::withParts));
  }

  /** Leaves each HUGEINT the decimal that it is in Arrow, because DuckDB would write a double. */
  private static DataType exact(DataType type) {
    return switch (type) {
      case DataType.Simple _ when type.equals(Types.HUGEINT) -> new DataType.Decimal(38, 0);
      case DataType.Simple _, DataType.Decimal _, DataType.EnumOf _, DataType.Union _ -> type;
      case DataType.ListOf list -> new DataType.ListOf(exact(list.element()));
      case DataType.ArrayOf array -> new DataType.ArrayOf(exact(array.element()), array.size());
      case DataType.MapOf map -> new DataType.MapOf(exact(map.key()), exact(map.value()));
      case DataType.Struct struct ->
          new DataType.Struct(
              struct.fields().stream()
                  .map(field -> new DataType.Field(field.name(), exact(field.type())))
                  .toList());
    };
  }
}
