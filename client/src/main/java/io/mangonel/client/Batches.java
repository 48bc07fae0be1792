package io.mangonel.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageMetadataResult;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Schema;

/** The rows of an answer, from the first. Close it ahead of its {@link SchedulerLink}. */
public sealed interface Batches extends AutoCloseable {
  /** Waits for the next batch, and returns false at the end. */
  boolean next();

  /** Returns the current batch, which is gone with the next call. */
  VectorSchemaRoot root();

  @Override
  void close();

  /** Rows that come with a call of their own. */
  final class Streamed implements Batches {
    private final SchedulerLink link;
    private final FlightStream stream;

    Streamed(SchedulerLink link, FlightStream stream) {
      this.link = link;
      this.stream = stream;
    }

    @Override
    public boolean next() {
      return link.next(stream);
    }

    @Override
    public VectorSchemaRoot root() {
      return Interrupts.keeping(stream::getRoot);
    }

    @Override
    public void close() {
      link.close(stream);
    }
  }

  /** Rows that came with the flight info. */
  final class Attached implements Batches {
    private final ReadChannel messages;
    private final BufferAllocator allocator;
    private final VectorSchemaRoot root;
    private final OpenAnswers open;

    Attached(Schema schema, InputStream batches, BufferAllocator allocator, OpenAnswers open) {
      this.open = open;
      this.messages = new ReadChannel(Channels.newChannel(batches));
      this.allocator = allocator;
      this.root = VectorSchemaRoot.create(schema, allocator);
    }

    @Override
    public boolean next() {
      return open.next(this, this::load);
    }

    private boolean load() {
      try {
        MessageMetadataResult head = MessageSerializer.readMessage(messages);
        if (head == null) {
          return false;
        }
        var body =
            MessageSerializer.readMessageBody(messages, head.getMessageBodyLength(), allocator);
        try (ArrowRecordBatch batch = MessageSerializer.deserializeRecordBatch(head, body)) {
          new VectorLoader(root).load(batch);
        }
        return true;
      } catch (IOException damaged) {
        throw CallStatus.INTERNAL
            .withDescription("the rows of the answer are damaged: " + damaged.getMessage())
            .withCause(damaged)
            .toRuntimeException();
      }
    }

    @Override
    public VectorSchemaRoot root() {
      return root;
    }

    @Override
    public void close() {
      open.close(this);
    }
  }
}
