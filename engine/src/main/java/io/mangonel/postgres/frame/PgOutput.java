package io.mangonel.postgres.frame;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;

/**
 * Writes the server's messages, no faster than the client reads. The connection's thread uses it.
 */
public final class PgOutput {
  private static final int FLUSH_BYTES = 64 << 10;
  private static final long LAST_MESSAGE_MS = 1_000;

  private final Channel channel;
  private final long stallMs;
  private final PgBuffer buffer = new PgBuffer();
  private ChannelFuture written;
  private int complete;

  public PgOutput(Channel channel, long stallMs) {
    this.channel = channel;
    this.stallMs = stallMs;
    this.written = channel.newSucceededFuture();
  }

  /**
   * Starts a message and returns where its body goes. A message that an error left unfinished is
   * dropped.
   */
  public PgBuffer begin(char type) {
    buffer.truncate(complete);
    return buffer.put(type).int32(0);
  }

  public void end() {
    buffer.set(complete + 1, buffer.size() - complete - 1);
    complete = buffer.size();
    if (complete >= FLUSH_BYTES) {
      write();
    }
  }

  /** Writes a message that consists of strings. */
  public void message(char type, String... strings) {
    PgBuffer body = begin(type);
    for (String string : strings) {
      body.string(string);
    }
    end();
  }

  /**
   * @param sql the text in which the error has its place
   */
  public void error(String severity, PgException error, String sql) {
    PgBuffer body = begin(severity.equals("WARNING") ? 'N' : 'E');
    body.string("S" + severity)
        .string("V" + severity)
        .string("C" + error.state().code())
        .string("M" + error.text());
    if (error.index() >= 0 && error.index() <= sql.length()) {
      body.string("P" + (sql.codePointCount(0, error.index()) + 1));
    }
    if (error.text().startsWith("cached plan")) {
      body.string("RRevalidateCachedQuery"); // Drivers then prepare the statement again.
    }
    body.put(0);
    end();
  }

  public void notice(String text) {
    message('N', "SNOTICE", "VNOTICE", "C00000", "M" + text, "");
  }

  /** Whether the last bytes could not be sent. */
  public boolean hasFailed() {
    return written.cause() != null;
  }

  public void flush() {
    write();
    buffer.shrink();
  }

  private void write() {
    int length = complete;
    complete = 0;
    buffer.truncate(0);
    if (length == 0) {
      return;
    }
    if (!written.awaitUninterruptibly(stallMs) || !written.isSuccess()) {
      var _ = channel.close();
      throw new PgException(SqlState.CONNECTION_FAILURE, "the client does not read");
    }
    written =
        channel.writeAndFlush(
            channel.alloc().ioBuffer(length).writeBytes(buffer.array(), 0, length));
  }

  /** Tells the client why its connection ends, if it still listens. */
  public void fatal(PgException reason) {
    try {
      error("FATAL", reason, "");
      flush();
      written.awaitUninterruptibly(LAST_MESSAGE_MS);
    } catch (PgException _) {
      // The client has left.
    }
  }
}
