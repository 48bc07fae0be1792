package io.mangonel.input;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Reads a range of a local file, and fails if the file ends before the range does. */
final class PinnedStream extends InputStream {
  private final FileChannel file;
  private final long end;
  private long position;

  PinnedStream(Path path, long offset, long length) throws IOException {
    this.file = FileChannel.open(path);
    this.position = offset;
    this.end = offset + length;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (position == end) {
      return -1;
    }
    int read =
        file.read(ByteBuffer.wrap(bytes, offset, (int) Math.min(length, end - position)), position);
    if (read < 0) {
      throw new EOFException("the file has become shorter");
    }
    position += read;
    return read;
  }

  /** Sends bytes ahead of a place in the file without copying them, and returns how many. */
  long sendUpTo(long place, PipeOutlet pipe) throws IOException {
    long first = position;
    long sent = 1;
    while (position < Math.min(place, end) && sent > 0) {
      sent = pipe.transfer(file, position, Math.min(place, end) - position);
      position += sent;
    }
    return position - first;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
