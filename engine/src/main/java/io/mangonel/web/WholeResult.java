package io.mangonel.web;

import io.mangonel.scheduler.query.ResultStream;
import java.io.IOException;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.OutOfMemoryException;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.jspecify.annotations.Nullable;

/** Reads the batches of a result, and fails if they end before the last row. */
final class WholeResult extends ArrowStreamReader {
  private final long expectedRows;
  private final boolean forParquet;
  private long readRows;
  private volatile @Nullable IOException failure;

  /**
   * @param forParquet whether it also fails for {@link ParquetMisfits}
   */
  WholeResult(ResultStream result, BufferAllocator allocator, boolean forParquet) {
    super(result.arrow(), allocator);
    this.expectedRows = result.rows();
    this.forParquet = forParquet;
  }

  @Override
  public boolean loadNextBatch() throws IOException {
    requireNoFailure();
    try {
      if (super.loadNextBatch()) {
        readRows += getVectorSchemaRoot().getRowCount();
        if (forParquet) {
          ParquetMisfits.refuse(getVectorSchemaRoot());
        }
        return true;
      }
      if (readRows != expectedRows) {
        fail(
            new IOException(
                "the result ended after " + readRows + " of " + expectedRows + " rows"));
      }
    } catch (IOException e) {
      fail(e);
    } catch (OutOfMemoryException e) {
      fail(new IOException("too many large results are read at a time; try again later", e));
    }
    requireNoFailure();
    return false;
  }

  /** Makes the next read fail. Any thread may call it. */
  void fail(IOException why) {
    failure = why;
  }

  /** Throws what a read has failed with: DuckDB, as the reader, passes on only a text. */
  void requireNoFailure() throws IOException {
    IOException known = failure;
    if (known != null) {
      throw known;
    }
  }
}
