package io.mangonel.input;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether a Zstandard file ends inside a frame (RFC 8878, section 3.1). DuckDB takes that
 * for the end of the text. Only the headers of frames and blocks are read.
 */
public final class ZstdFrames {
  private static final long MAGIC = 0xFD2FB528L;
  private static final long SKIPPABLE_MAGIC = 0x184D2A50L;
  private static final int RLE_BLOCK = 1;

  private final FileChannel file;
  private final BooleanSupplier givenUp;
  private long position;

  private ZstdFrames(FileChannel file, BooleanSupplier givenUp) {
    this.file = file;
    this.givenUp = givenUp;
  }

  /** Returns false also for a file of another format, and once the search is given up. */
  public static boolean isCutOff(Path path, BooleanSupplier givenUp) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      var frames = new ZstdFrames(file, givenUp);
      long size = file.size();
      boolean known = size >= Integer.BYTES;
      while (known && frames.position < size) {
        known = frames.skipFrame();
      }
      return frames.position > size;
    } catch (EOFException inHeader) {
      return true;
    }
  }

  /** Returns false if no frame is there, or the search is given up. */
  private boolean skipFrame() throws IOException {
    long magic = number(Integer.BYTES);
    if ((magic & ~0xFL) == SKIPPABLE_MAGIC) {
      long bytes = number(Integer.BYTES);
      position += bytes;
      return true;
    }
    if (magic != MAGIC) {
      return false;
    }
    int descriptor = (int) number(1);
    boolean singleSegment = (descriptor & 0x20) != 0;
    int sizeFlag = descriptor >> 6;
    position += singleSegment ? 0 : 1; // The window.
    position += (1 << (descriptor & 3)) >> 1; // The dictionary's id.
    position += sizeFlag > 0 || singleSegment ? 1 << sizeFlag : 0; // The size of the content.
    long block;
    do {
      if (givenUp.getAsBoolean()) {
        return false;
      }
      block = number(3);
      position += ((block >> 1) & 3) == RLE_BLOCK ? 1 : block >> 3;
    } while ((block & 1) == 0);
    position += (descriptor & 4) == 0 ? 0 : Integer.BYTES; // The checksum.
    return true;
  }

  /** Reads a little-endian number. */
  private long number(int bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    while (buffer.hasRemaining()) {
      if (file.read(buffer, position + buffer.position()) < 0) {
        throw new EOFException();
      }
    }
    position += bytes;
    long value = 0;
    for (int at = bytes - 1; at >= 0; at--) {
      value = (value << Byte.SIZE) | Byte.toUnsignedInt(buffer.get(at));
    }
    return value;
  }
}
