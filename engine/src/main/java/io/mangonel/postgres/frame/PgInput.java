package io.mangonel.postgres.frame;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a connection's bytes into messages on Netty's thread, and hands them to the connection's own
 * thread. It answers requests for encryption, and stops reading while many messages wait.
 */
public final class PgInput extends ByteToMessageDecoder {
  private static final int SSL_REQUEST = 80_877_103;
  private static final int GSS_REQUEST = 80_877_104;
  private static final int WAITING_BYTES_MAX = 256 << 10;
  private static final int MESSAGE_OVERHEAD_BYTES = 100;

  private final Channel channel;
  private final @Nullable Supplier<SslHandler> tls;
  private final long stallMs;
  private final BlockingQueue<Supplier<PgMessage>> waiting = new LinkedBlockingQueue<>();
  private final AtomicInteger waitingBytes = new AtomicInteger();
  private final Set<Integer> negotiated = new HashSet<>();
  private volatile int messageBytesMax = PgLimits.LOGIN_MESSAGE_BYTES_MAX;
  private volatile boolean partial;
  private boolean started;
  private boolean broken;

  public PgInput(Channel channel, @Nullable Supplier<SslHandler> tls, long stallMs) {
    this.channel = channel;
    this.tls = tls;
    this.stallMs = stallMs;
  }

  /** Allows messages of the full size. */
  public void loggedIn() {
    messageBytesMax = PgLimits.MESSAGE_BYTES_MAX;
  }

  /**
   * Returns the next message, or nothing after the timeout.
   *
   * @throws PgException if the connection has ended or broken the protocol
   */
  public Optional<PgMessage> next(long timeoutMs) {
    for (long leftMs = timeoutMs; leftMs > 0; leftMs -= stallMs) {
      boolean begun = partial;
      Supplier<PgMessage> next = poll(Math.min(leftMs, stallMs));
      if (next != null) {
        PgMessage message = next.get();
        if (waitingBytes.getAndAdd(-message.remaining() - MESSAGE_OVERHEAD_BYTES)
            > WAITING_BYTES_MAX) {
          channel.eventLoop().execute(this::throttle);
        }
        return Optional.of(message);
      }
      if (begun && partial && leftMs >= stallMs) {
        throw new PgException(SqlState.PROTOCOL_VIOLATION, "the rest of a message did not arrive");
      }
    }
    return Optional.empty();
  }

  private @Nullable Supplier<PgMessage> poll(long timeoutMs) {
    try {
      return waiting.poll(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw PgException.shutdown();
    }
  }

  /**
   * Acts on the end of the connection. Many scripts just exit, so an orderly end counts as a
   * Terminate.
   */
  public void closed() {
    if (!broken && messageBytesMax == PgLimits.MESSAGE_BYTES_MAX) {
      var terminate = new PgMessage('X', new byte[0]);
      waiting.add(() -> terminate);
    }
    end(new PgException(SqlState.CONNECTION_FAILURE, "the client has left"));
  }

  /** Makes {@link #next} throw, behind the messages that wait. */
  public void end(PgException reason) {
    waiting.add(() -> {
      throw reason;
    });
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
    int header = started ? 1 : 0;
    partial = true;
    if (broken) {
      in.skipBytes(in.readableBytes());
    } else if (in.readableBytes() >= header + 4) {
      int length = in.getInt(in.readerIndex() + header);
      if (length < 4 || length > messageBytesMax) {
        refuse(
            started
                ? "a message has 4 to " + messageBytesMax + " bytes, not " + length
                : "this port speaks PostgreSQL's protocol");
      } else if (in.readableBytes() >= header + length) {
        char type = started ? (char) in.readUnsignedByte() : '\0';
        byte[] body = new byte[length - 4];
        in.skipBytes(4).readBytes(body);
        partial = in.isReadable();
        accept(type, body);
      }
    }
  }

  private void accept(char type, byte[] body) {
    int request = !started && body.length == 4 ? ByteBuffer.wrap(body).getInt() : 0;
    if (request != SSL_REQUEST && request != GSS_REQUEST) {
      started = true;
      waitingBytes.addAndGet(body.length + MESSAGE_OVERHEAD_BYTES);
      throttle();
      var message = new PgMessage(type, body);
      waiting.add(() -> message);
    } else if (partial || !negotiated.add(request)) {
      // Bytes that came before the handshake must not pass for encrypted ones.
      refuse("unexpected data after a request for encryption");
    } else if (request == SSL_REQUEST && tls != null) {
      var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'S'}));
      channel.pipeline().addFirst(tls.get());
    } else {
      var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'N'}));
    }
  }

  private void throttle() {
    channel.config().setAutoRead(waitingBytes.get() <= WAITING_BYTES_MAX);
  }

  private void refuse(String message) {
    broken = true;
    end(new PgException(SqlState.PROTOCOL_VIOLATION, message));
  }

  /** The inherited method would read on although reading is switched off. */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    discardSomeReadBytes();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    broken = true;
    var _ = context.close();
  }
}
