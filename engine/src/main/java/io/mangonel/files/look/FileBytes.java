package io.mangonel.files.look;

import com.google.common.io.ByteStreams;
import java.io.IOException;
import java.io.InputStream;

/** One version of a file or object, of which any range can be read. */
public record FileBytes(String path, long size, Ranges ranges) {
  @FunctionalInterface
  public interface Ranges {
    InputStream open(long offset, long length) throws IOException;
  }

  InputStream open() throws IOException {
    return ranges.open(0, size);
  }

  byte[] read(long offset, long length) throws IOException {
    if (length == 0) {
      return new byte[0];
    }
    try (InputStream in = ranges.open(offset, length)) {
      byte[] bytes = new byte[Math.toIntExact(length)];
      ByteStreams.readFully(in, bytes);
      return bytes;
    }
  }
}
