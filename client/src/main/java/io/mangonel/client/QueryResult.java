package io.mangonel.client;

import io.mangonel.wire.ResultNotices;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a statement, batch by batch. When the connection breaks the rest comes from another
 * scheduler, each row once and in order: a result is the same each time it is read, so what was
 * taken before is passed over. One thread reads it; {@link #cancel} may be called from any.
 */
public final class QueryResult implements AutoCloseable {
  private final ClientSession session;
  private final String key;
  private FlightInfo info;

  private @Nullable Batches stream;
  private @Nullable VectorSchemaRoot batch;
  private @Nullable VectorSchemaRoot slice;
  private @Nullable Schema streamed;
  private long takenRows;
  private long seenRows;
  private boolean ended;

  QueryResult(ClientSession session, String key, FlightInfo info) {
    this.session = session;
    this.key = key;
    this.info = info;
  }

  /** The id of the job; empty for a statement that needed none, like {@code SET}. */
  public String jobId() {
    byte[] id = info.getAppMetadata();
    return id == null ? "" : new String(id, StandardCharsets.UTF_8);
  }

  /** The columns; none for a statement that only changes something. */
  public Schema schema() {
    return info.getSchemaOptional().orElse(new Schema(List.of()));
  }

  /**
   * Returns what the user should know about how the statement's files are read. A job that is
   * planned again has other notices, which come with its rows.
   */
  public List<String> notices() {
    return ResultNotices.of(streamed == null ? schema() : streamed);
  }

  /** As the scheduler answered. */
  public FlightInfo info() {
    return info;
  }

  /**
   * Goes to the next batch, and at first waits for the end of the job.
   *
   * @return false at the end
   * @throws ClientException when the job has failed, or nobody answers for too long
   */
  public boolean next() {
    if (ended) {
      return false;
    }
    release();
    boolean more = advanceOrSendAgain();
    if (!more) {
      ended = true;
      closeStream();
      session.ended(key);
    }
    return more;
  }

  /** A job that went with its scheduler, before any row of it came, is started once more. */
  private boolean advanceOrSendAgain() {
    for (int again = 0; ; again++) {
      try {
        return session.exchange(jobId(), this::advance);
      } catch (ClientException e) {
        boolean lost =
            e.getCause() instanceof FlightRuntimeException failure
                && LinkFailures.isNeverStored(failure);
        if (!lost || takenRows > 0 || again == ClientLimits.SENDINGS_AGAIN_MAX) {
          throw e;
        }
        info = session.sendAgain(key).orElseThrow(() -> e);
      }
    }
  }

  private boolean advance(SchedulerLink link) {
    try {
      Batches open = stream;
      if (open == null) {
        open = link.batches(info);
        stream = open;
        seenRows = 0;
        if (session.isUnwanted(key)) {
          var _ = link.cancel(info);
        }
      }
      while (open.next()) {
        VectorSchemaRoot root = open.root();
        streamed = root.getSchema();
        int rows = root.getRowCount();
        int known = (int) Math.min(rows, takenRows - seenRows);
        seenRows += rows;
        if (known < rows || rows == 0) {
          takenRows = Math.max(takenRows, seenRows);
          slice = known == 0 ? null : root.slice(known, rows - known);
          batch = slice == null ? root : slice;
          return true;
        }
      }
      return false;
    } catch (RuntimeException | Error e) {
      closeStream(); // Before its connection.
      throw e;
    }
  }

  /**
   * The batch that {@link #next} went to; it is gone with the next call, or when this is closed.
   */
  public VectorSchemaRoot batch() {
    VectorSchemaRoot current = batch;
    if (current == null) {
      throw new IllegalStateException("there is no batch: call next() first");
    }
    return current;
  }

  /**
   * All rows that are left, each a value per column as Arrow gives it. Arrow gives a large unsigned
   * integer as a negative one, and a date as a count; {@link #readValues} does not.
   */
  public List<List<@Nullable Object>> readAll() {
    return read(FieldVector::getObject);
  }

  /**
   * Returns all rows that are left, with the values as the JDK's classes. An unsigned integer has
   * the next wider class, up to {@code BigInteger}, and {@code TIMESTAMPTZ} is an {@code Instant}.
   * Infinite dates and timestamps, and the time 24:00, are their class's {@code MAX} or {@code
   * MIN}. Structs and maps are ordered maps. An interval stays Arrow's {@code PeriodDuration}.
   */
  public List<List<@Nullable Object>> readValues() {
    return read(JavaValues::of);
  }

  private List<List<@Nullable Object>> read(
      BiFunction<FieldVector, Integer, @Nullable Object> value) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    while (next()) {
      for (int row = 0; row < batch().getRowCount(); row++) {
        List<@Nullable Object> values = new ArrayList<>();
        for (FieldVector vector : batch().getFieldVectors()) {
          values.add(value.apply(vector, row));
        }
        rows.add(values);
      }
    }
    return rows;
  }

  /**
   * Asks for the end of the job; whoever reads then gets a {@link ClientException}. It does nothing
   * once the session has started another statement.
   */
  public void cancel() {
    session.cancel(key);
  }

  private void release() {
    batch = null;
    VectorSchemaRoot sliced = slice;
    slice = null;
    if (sliced != null) {
      sliced.close();
    }
  }

  private void closeStream() {
    release();
    Batches open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }

  /** Ends reading, and leaves the job as it is. */
  public void leave() {
    closeStream();
    session.left(key);
  }

  /** Ends reading. A job whose last row has not come is asked to end. */
  @Override
  public void close() {
    closeStream();
    if (!ended) {
      Interrupts.deferring(() -> session.cancel(key));
    }
    session.left(key);
  }
}
