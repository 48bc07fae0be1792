package io.mangonel.wire;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.VectorUnloader;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;

/** Cuts Arrow batches by their size in bytes. */
public final class ArrowBatches {
  /** The header of an IPC message has two longs for each vector and for each buffer. */
  private static final long HEADER_ENTRY_BYTES = 2L * Long.BYTES;

  /** Takes a batch, which is valid during the call, and returns whether it wants more. */
  @FunctionalInterface
  public interface Sink<E extends Exception> {
    boolean take(ArrowRecordBatch batch) throws E;
  }

  private ArrowBatches() {}

  /**
   * Passes rows on, in order, in batches of at most {@code bytesMax} or of a single row. Rows can
   * differ widely in size, so a batch that is too large is halved and measured again.
   *
   * @return false when the sink wants no more
   */
  public static <E extends Exception> boolean cut(
      VectorSchemaRoot rows, long bytesMax, Sink<E> sink) throws E {
    int count = rows.getRowCount();
    try (ArrowRecordBatch batch = new VectorUnloader(rows).getRecordBatch()) {
      if (count <= 1 || bytes(batch) <= bytesMax) {
        return sink.take(batch);
      }
    }
    int half = count / 2;
    try (VectorSchemaRoot first = rows.slice(0, half);
        VectorSchemaRoot second = rows.slice(half, count - half)) {
      return cut(first, bytesMax, sink) && cut(second, bytesMax, sink);
    }
  }

  private static long bytes(ArrowRecordBatch batch) {
    return batch.computeBodyLength()
        + HEADER_ENTRY_BYTES * (batch.getNodes().size() + batch.getBuffers().size());
  }
}
