package io.mangonel.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Finds the damage of a write-ahead log or a manifest that RocksDB cannot report. Its reader
 * (db/log_reader.cc) does not move on from a record whose type belongs to recycled logs, if the
 * file began as an ordinary log: it reads that header for ever. One flipped bit makes such a type.
 *
 * <p>Both kinds of file consist of blocks, and no record crosses a block's end. A record's header
 * has four bytes of checksum, two of length and one of type.
 */
final class RocksDbLog {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int HEADER_BYTES = 7;
  private static final int LENGTH_AT = 4;
  private static final int TYPE_AT = 6;

  private static final Set<Integer> RECYCLED_TYPES = Set.of(5, 6, 7, 8, 11, 131);

  /** RocksDB has no such type, so the record's checksum fails as with any other damage. */
  private static final byte UNKNOWN_TYPE = 127;

  private RocksDbLog() {}

  /**
   * The positions of the records at which RocksDB would stick, at most one in each block. A file
   * that does not exist has none.
   */
  static List<Long> unreadableRecords(Path file) throws IOException {
    List<Long> found = new ArrayList<>();
    try (InputStream in = Files.newInputStream(file)) {
      byte[] block = in.readNBytes(BLOCK_BYTES);
      for (long start = 0; block.length > 0; start += BLOCK_BYTES) {
        int record = firstRecycled(block);
        if (record == 0 && start == 0) {
          // RocksDB takes the whole file for a recycled log, and gets to its end.
          return List.of();
        }
        if (record >= 0) {
          found.add(start + record);
        }
        block = block.length < BLOCK_BYTES ? new byte[0] : in.readNBytes(BLOCK_BYTES);
      }
    } catch (NoSuchFileException e) {
      return List.of();
    }
    return Collections.unmodifiableList(found);
  }

  /**
   * Turns these records into damage that RocksDB reports. To cut the file instead would hide the
   * gap, and the commits of a later log would be applied behind it.
   */
  static void makeReportable(Path file, List<Long> records) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (long record : records) {
        channel.write(ByteBuffer.wrap(new byte[] {UNKNOWN_TYPE}), record + TYPE_AT);
      }
    }
  }

  /** Returns -1 if the block has no record of a recycled type. */
  private static int firstRecycled(byte[] block) {
    ByteBuffer bytes = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
    int record = 0;
    while (record + HEADER_BYTES <= block.length) {
      int type = Byte.toUnsignedInt(block[record + TYPE_AT]);
      int length = Short.toUnsignedInt(bytes.getShort(record + LENGTH_AT));
      if (RECYCLED_TYPES.contains(type)) {
        return record;
      }
      if (type == 0 && length == 0) {
        break; // RocksDB skips the rest of the block, where a torn commit may have left anything.
      }
      record += HEADER_BYTES + length;
    }
    return -1;
  }
}
