package io.mangonel.input;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Pins text files of a file system, and compares files with their pins. */
public final class LocalPins {
  private static final int CHECKED_BYTES = 4 << 10;

  /**
   * A last line without a line end counts as whole once the file has not changed for this long.
   * Many finished files end that way, and their last row must not be lost.
   */
  private static final long QUIET_MS = 500;

  private static final Duration LOOK_AGAIN = Duration.ofMillis(5);

  /** DuckDB reads no longer line unless it is told to. */
  private static final long LINE_BYTES_MAX = 16 << 20;

  private LocalPins() {}

  /** Returns a pin of the file's whole lines, or {@code seen} if it is not a text of lines. */
  public static FilePin ofLines(FilePin.Fixed seen) throws IOException {
    Path path = Path.of(seen.path());
    if (seen.bytes() == 0 || Compressed.is(seen.path()) || !Files.isRegularFile(path)) {
      return seen;
    }
    try (FileChannel file = FileChannel.open(path)) {
      byte[] tail = before(file, seen.bytes());
      // In UTF-16 and binary formats, which have zeros, the byte of a line feed ends no line.
      if (lastIndexOf(tail, 0) >= 0) {
        return seen;
      }
      long bytes = seen.bytes();
      long modifiedMs = seen.modifiedMs();
      if (tail[tail.length - 1] != '\n' && grows(file, seen)) {
        bytes = endOfLastLine(file);
        modifiedMs = Files.getLastModifiedTime(path).toMillis();
      }
      return bytes == 0
          ? seen
          : new FilePin.Growing(seen.path(), bytes, modifiedMs, inode(path), checksum(file, bytes));
    }
  }

  private static boolean grows(FileChannel file, FilePin.Fixed seen) throws IOException {
    long nowMs = System.currentTimeMillis();
    // The time of a file from a machine whose clock is far ahead says nothing about its writer.
    long untilMs = seen.modifiedMs() > nowMs + QUIET_MS ? nowMs : seen.modifiedMs() + QUIET_MS;
    try {
      while (file.size() == seen.bytes() && System.currentTimeMillis() < untilMs) {
        Thread.sleep(LOOK_AGAIN);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while " + seen.path() + " was watched");
    }
    return file.size() > seen.bytes();
  }

  private static long endOfLastLine(FileChannel file) throws IOException {
    long size = file.size();
    for (long end = size; end > Math.max(0, size - LINE_BYTES_MAX); end -= CHECKED_BYTES) {
      byte[] block = before(file, end);
      int at = lastIndexOf(block, '\n');
      if (at >= 0) {
        return end - block.length + at + 1;
      }
    }
    return 0;
  }

  /** Returns whether the file is a log that is no longer exactly as long as its pin. */
  public static boolean hasGrown(FilePin pin) {
    return pin instanceof FilePin.Growing && Path.of(pin.path()).toFile().length() != pin.bytes();
  }

  /** Returns a message if the pinned bytes can no longer be read from the file system. */
  public static Optional<String> change(FilePin pin) {
    String change;
    try {
      change = difference(pin);
    } catch (NoSuchFileException gone) {
      change = "is gone";
    } catch (IOException unreadable) {
      change = "cannot be read: " + unreadable.getMessage();
    }
    return change.isEmpty()
        ? Optional.empty()
        : Optional.of("input file " + pin.path() + " " + change);
  }

  private static String difference(FilePin pin) throws IOException {
    return switch (pin) {
      case FilePin.Fixed fixed -> differenceOf(fixed);
      case FilePin.Growing log -> {
        String difference = difference(log.frozen());
        yield difference.isEmpty() || wasAppendedTo(log) ? "" : difference;
      }
      case FilePin.Remote _ -> ""; // The store compares the tag with every request.
      case FilePin.Committed _ -> ""; // A new plan would read another snapshot.
      case FilePin.Converted converted -> difference(converted.original());
    };
  }

  private static String differenceOf(FilePin.Fixed pin) throws IOException {
    var now = Files.readAttributes(Path.of(pin.path()), BasicFileAttributes.class);
    if (now.size() != pin.bytes()) {
      return "changed while the statement ran: %d bytes instead of %d"
          .formatted(now.size(), pin.bytes());
    }
    return now.lastModifiedTime().toMillis() == pin.modifiedMs()
        ? ""
        : "was modified while the statement ran";
  }

  private static boolean wasAppendedTo(FilePin.Growing pin) throws IOException {
    Path path = Path.of(pin.path());
    try (FileChannel file = FileChannel.open(path)) {
      return file.size() > pin.bytes()
          && inode(path) == pin.inode()
          && checksum(file, pin.bytes()) == pin.checksum();
    }
  }

  /** The device is left out, because every client of a network file system numbers its own. */
  private static long inode(Path path) throws IOException {
    return (Long) Files.getAttribute(path, "unix:ino");
  }

  private static long checksum(FileChannel file, long end) throws IOException {
    var checksum = new CRC32C();
    checksum.update(before(file, end));
    return checksum.getValue();
  }

  /** Reads the block that ends at {@code end}. What a shortened file lacks stays zero. */
  private static byte[] before(FileChannel file, long end) throws IOException {
    byte[] block = new byte[(int) Math.min(end, CHECKED_BYTES)];
    ByteBuffer buffer = ByteBuffer.wrap(block);
    int read = 0;
    while (buffer.hasRemaining() && read >= 0) {
      read = file.read(buffer, end - buffer.remaining());
    }
    return block;
  }

  private static int lastIndexOf(byte[] block, int value) {
    int at = block.length - 1;
    while (at >= 0 && block[at] != value) {
      at--;
    }
    return at;
  }
}
