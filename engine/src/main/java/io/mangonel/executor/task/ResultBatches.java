package io.mangonel.executor.task;

import io.mangonel.wire.ArrowBatches;
import java.io.IOException;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.WriteChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.util.VectorSchemaRootAppender;
import org.jspecify.annotations.Nullable;

/**
 * Writes the batches of a result in sizes that suit its readers. DuckDB's limit does not count a
 * batch, and the width of its rows is not known ahead, so DuckDB gives few rows at a time. Narrow
 * rows are joined here, because every batch costs a client about 0.4 ms.
 *
 * <p>The sizes depend on the rows alone, so a part that is made again has the same (rule T7).
 */
final class ResultBatches implements AutoCloseable {
  /** DuckDB computes rows in batches of this size, so it has had the memory for one. */
  static final int EXPORTED_ROWS = 2_048;

  /** A batch of half again this size still reaches a client in one message. */
  private static final long JOINED_BYTES_MAX = 2L << 20;

  /** A scheduler holds one whole batch in memory for each client that reads. */
  private static final long BYTES_MAX = 32L << 20;

  private final WriteChannel stream;
  private final BufferAllocator allocator;
  private final int rowsMax;

  /** The rows that wait for more. It is made when the first do. */
  private @Nullable VectorSchemaRoot held;

  /**
   * @param rowsMax the most rows of a written batch
   */
  ResultBatches(WriteChannel stream, BufferAllocator allocator, int rowsMax) {
    this.stream = stream;
    this.allocator = allocator;
    this.rowsMax = rowsMax;
  }

  /** Takes the next rows, and needs them only during the call. */
  void add(VectorSchemaRoot rows) throws IOException {
    boolean isOnly = held == null && rows.getRowCount() < EXPORTED_ROWS;
    if (isOnly || !areFlat(rows) || bytes(rows) > JOINED_BYTES_MAX / 2) {
      flush();
      write(rows);
      return;
    }
    if (held == null) {
      held = VectorSchemaRoot.create(rows.getSchema(), allocator);
      held.allocateNew();
    }
    VectorSchemaRootAppender.append(false, held, rows);
    if (held.getRowCount() + EXPORTED_ROWS > rowsMax || bytes(held) > JOINED_BYTES_MAX) {
      flush();
    }
  }

  /** Writes the rows that wait. */
  void flush() throws IOException {
    if (held != null && held.getRowCount() > 0) {
      write(held);
      held.getFieldVectors().forEach(FieldVector::reset);
      held.setRowCount(0);
    }
  }

  private void write(VectorSchemaRoot rows) throws IOException {
    ArrowBatches.cut(
        rows,
        BYTES_MAX,
        part -> {
          MessageSerializer.serialize(stream, part);
          return true;
        });
  }

  /** Arrow's appender copies raw memory, and is trusted with these plain layouts only. */
  private static boolean areFlat(VectorSchemaRoot rows) {
    return rows.getFieldVectors().stream()
        .allMatch(column ->
            column instanceof BaseFixedWidthVector || column instanceof BaseVariableWidthVector);
  }

  private static long bytes(VectorSchemaRoot rows) {
    return rows.getFieldVectors().stream()
        .mapToLong(column ->
            column instanceof BaseVariableWidthVector texts
                ? texts.sizeOfValueBuffer() + (long) Integer.BYTES * rows.getRowCount()
                : column.getBufferSize())
        .sum();
  }

  @Override
  public void close() {
    if (held != null) {
      held.close();
    }
  }
}
