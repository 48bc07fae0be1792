package io.mangonel.flightsql;

import io.mangonel.core.Bytes;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.wire.AttachedRows;
import io.mangonel.wire.ResultNotices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** Sends rows to a client, no faster than it reads. */
final class ResultSender {
  private final BufferAllocator allocator;
  private final ResultSchemas schemas;

  ResultSender(BufferAllocator allocator, ResultSchemas schemas) {
    this.allocator = allocator;
    this.schemas = schemas;
  }

  /**
   * Sends all of {@code result} under exactly the schema that was promised.
   *
   * @return false when the client has left before the end
   */
  boolean send(ResultStream result, ServerStreamListener listener) throws IOException {
    try (ArrowStreamReader reader = new ArrowStreamReader(result.arrow(), allocator)) {
      VectorSchemaRoot source = reader.getVectorSchemaRoot();
      try (var writer =
          new BatchWriter(promised(result, source.getSchema()), allocator, listener)) {
        while (reader.loadNextBatch()) {
          if (!writer.write(source)) {
            return false;
          }
        }
        listener.completed();
        return true;
      }
    }
  }

  /** A result as a flight info carries it: see {@link AttachedRows}. */
  record Attachment(Schema schema, Bytes metadata) {}

  /** Passes on the batches of a result that is in memory, without decoding them. */
  Attachment attachment(ResultStream result) {
    try (result) {
      Schema made =
          MessageSerializer.deserializeSchema(new ReadChannel(Channels.newChannel(result.arrow())));
      return new Attachment(
          promised(result, made), Bytes.of(AttachedRows.metadata(result.arrow().readAllBytes())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Schema promised(ResultStream result, Schema made) {
    // The rows were made in the time zone of the job's settings.
    String timeZone = ResultSchemas.timeZone(made.getFields());
    Schema promised = ResultNotices.add(schemas.of(result.columns(), timeZone), result.notices());
    if (!ResultSchemas.sameLayout(promised.getFields(), made.getFields())) {
      throw new IllegalStateException("promised " + promised + ", the executor made " + made);
    }
    return promised;
  }

  /** Sends rows of texts. */
  void send(Handle.Rows rows, ServerStreamListener listener) {
    send(
        textSchema(rows.columns()),
        listener,
        root -> {
          for (int row = 0; row < rows.rows().size(); row++) {
            for (int column = 0; column < rows.columns().size(); column++) {
              byte[] text = rows.rows().get(row).get(column).getBytes(StandardCharsets.UTF_8);
              ((VarCharVector) root.getVector(column)).setSafe(row, text);
            }
          }
          root.setRowCount(rows.rows().size());
        });
  }

  /** Sends the rows that {@code fill} makes. */
  void send(Schema schema, ServerStreamListener listener, Consumer<VectorSchemaRoot> fill) {
    try (VectorSchemaRoot root = VectorSchemaRoot.create(schema, allocator)) {
      root.allocateNew();
      fill.accept(root);
      try (var writer = new BatchWriter(schema, allocator, listener)) {
        if (schema.getFields().isEmpty() || writer.write(root)) {
          listener.completed();
        }
      }
    }
  }

  static Schema textSchema(List<String> columns) {
    List<Field> fields = new ArrayList<>();
    for (String column : columns) {
      fields.add(Field.nullable(column, new ArrowType.Utf8()));
    }
    return new Schema(fields);
  }
}
