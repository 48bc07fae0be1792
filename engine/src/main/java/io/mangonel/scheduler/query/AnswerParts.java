package io.mangonel.scheduler.query;

import io.mangonel.core.record.TerminalRecord.ResultPart;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The parts of an answer as one Arrow stream: the schema of the first, then the batches of all in
 * their order. Each part is an Arrow stream of its own. One thread reads it.
 */
final class AnswerParts extends InputStream {
  /** An Arrow stream ends with the mark of a message and a length of 0. */
  private static final byte[] END = {-1, -1, -1, -1, 0, 0, 0, 0};

  /** The mark of a message and its length. */
  private static final int HEAD_BYTES = 8;

  private static final int LENGTH_AT = 4;

  private final PartSource source;
  private final int parts;
  private int partition = -1;
  private @Nullable ResultPart part;
  private InputStream bytes = InputStream.nullInputStream();
  private long readBytes; // It counts within the current part.
  private long endBytes; // The part's end mark begins here.
  private boolean complete = true;

  AnswerParts(PartSource source, int parts) {
    this.source = source;
    this.parts = parts;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (readBytes == endBytes) {
      complete();
      if (partition + 1 == parts) {
        return -1;
      }
      next();
    }
    return readPart(target, offset, (int) Math.min(length, endBytes - readBytes));
  }

  /** A part that was cut off must not look like one that has ended. */
  private void complete() throws IOException {
    if (!complete) {
      complete = true;
      if (!Arrays.equals(readFully(END.length), END)) {
        throw new IOException("a part of the result has no end");
      }
      endBytes = readBytes;
    }
  }

  private void next() throws IOException {
    bytes.close();
    partition++;
    ResultPart opened = source.await(partition);
    part = opened;
    bytes = source.open(opened, 0);
    readBytes = 0;
    endBytes = opened.output().bytes();
    if (partition > 0) {
      var head = ByteBuffer.wrap(readFully(HEAD_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
      readFully(head.getInt(LENGTH_AT)); // The schema is known.
    }
    endBytes -= END.length;
    complete = false;
  }

  /** A few bytes of the part; when it cannot be read on, from where it is made again. */
  private int readPart(byte[] target, int offset, int length) throws IOException {
    while (true) {
      try {
        int count = bytes.read(target, offset, length);
        if (count < 0) {
          throw new IOException("a part of the result ends too early");
        }
        readBytes += count;
        return count;
      } catch (IOException lost) {
        resume(lost);
      }
    }
  }

  private void resume(IOException why) throws IOException {
    ResultPart lost = part;
    if (lost == null) {
      throw why;
    }
    bytes.close();
    ResultPart again = source.awaitAgain(lost, why);
    part = again;
    bytes = source.open(again, readBytes);
  }

  private byte[] readFully(int count) throws IOException {
    byte[] all = new byte[count];
    int at = 0;
    while (at < count) {
      at += readPart(all, at, count - at);
    }
    return all;
  }

  @Override
  public void close() throws IOException {
    source.close();
    bytes.close();
  }
}
