package io.mangonel.shuffle;

import io.mangonel.core.task.OutputFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * Verifies files against their checksums. A file is read once, and again when its size or time has
 * changed. It is thread-safe.
 */
public final class Checksums {
  private static final int SAMPLES = 1024;

  /** The verified files, least recently used first. The map is its own lock. */
  private final Map<Path, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);

  private record Seen(long bytes, Object modified, long checksum) {}

  /** CRC-32C of a whole file. */
  public static long of(Path file) throws IOException {
    CRC32C checksum = new CRC32C();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      // A direct buffer would hold its memory outside the heap until the next collection.
      ByteBuffer buffer =
          ByteBuffer.allocate(Math.clamp(channel.size(), 1, ShuffleLimits.CHECKSUM_BUFFER_BYTES));
      while (channel.read(buffer) >= 0) {
        checksum.update(buffer.flip());
        buffer.clear();
      }
    }
    return checksum.getValue();
  }

  /**
   * Returns a checksum that tells a file from another of its size in bounded time. It covers a
   * small file whole, and evenly spread blocks of a large one, among them the first and the last.
   */
  public static long ofSamples(Path file) throws IOException {
    long bytes = Files.size(file);
    var block = new byte[ShuffleLimits.CHECKSUM_BUFFER_BYTES];
    if (bytes <= (long) SAMPLES * block.length) {
      return of(file);
    }
    var checksum = new CRC32C();
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      for (long sample = 0; sample < SAMPLES; sample++) {
        in.seek((bytes - block.length) * sample / (SAMPLES - 1));
        in.readFully(block);
        checksum.update(block);
      }
    }
    return checksum.getValue();
  }

  /** CRC-32C of a file's content. */
  static long of(byte[] content) {
    var checksum = new CRC32C();
    checksum.update(content);
    return checksum.getValue();
  }

  /** Whether {@code path} has the size and checksum of {@code file}. */
  public boolean isIntact(Path path, OutputFile file) throws IOException {
    return Files.size(path) == file.bytes() && isIntact(path, file.checksum());
  }

  /** Whether a file has this checksum. A file without a recorded checksum passes. */
  public boolean isIntact(Path path, long checksum) throws IOException {
    if (checksum == OutputFile.NO_CHECKSUM) {
      return true;
    }
    long bytes = Files.size(path);
    Object modified = Files.getLastModifiedTime(path);
    synchronized (seen) {
      Seen known = seen.get(path);
      if (known != null && known.bytes == bytes && known.modified.equals(modified)) {
        return known.checksum == checksum;
      }
    }
    long found = of(path);
    synchronized (seen) {
      seen.put(path, new Seen(bytes, modified, found));
      if (seen.size() > ShuffleLimits.CHECKSUMS_MAX) {
        seen.remove(seen.keySet().iterator().next());
      }
    }
    return found == checksum;
  }
}
