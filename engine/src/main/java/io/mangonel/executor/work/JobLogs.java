package io.mangonel.executor.work;

import io.mangonel.files.Durable;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Files of records, one after the other, in the directory of each job: {@code attempts.NUMBER}. A
 * record is its length (4 bytes), its bytes, and their CRC-32C (4 bytes). What comes after one that
 * is not whole cannot be read, so after a restart or a failure the next go to a file with a higher
 * number. Thread-safe.
 */
final class JobLogs {
  private static final String PREFIX = "attempts.";

  /** A longer one is no record: the outputs of a stage have some thousand files at most. */
  private static final int RECORD_BYTES_MAX = 16 << 20;

  /** Of the files that are written now; guarded by this. */
  private int number = 1;

  /**
   * Appends a record to the log of a job. After a {@code kill -9} it is there.
   *
   * @param job the job's directory, which is made when it is missing
   * @param force whether it also outlives the machine
   */
  void append(Path job, byte[] record, boolean force) throws IOException {
    ByteBuffer framed = ByteBuffer.allocate(record.length + 2 * Integer.BYTES);
    framed.putInt(record.length).put(record).putInt(checksum(record)).flip();
    try (FileChannel file = append(job, framed)) {
      if (force) {
        file.force(true);
        Durable.force(job);
        Durable.forceName(job);
      }
    }
  }

  private synchronized FileChannel append(Path job, ByteBuffer framed) throws IOException {
    FileChannel file = null;
    try {
      file = open(job);
      while (framed.hasRemaining()) {
        file.write(framed);
      }
      return file;
    } catch (IOException torn) {
      number++;
      if (file != null) {
        file.close();
      }
      throw torn;
    }
  }

  private FileChannel open(Path job) throws IOException {
    Path file = job.resolve(PREFIX + number);
    try {
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (NoSuchFileException first) {
      Files.createDirectories(job);
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
  }

  /** Every whole record of a job in the order of writing. What follows is appended elsewhere. */
  void read(Path job, Consumer<byte[]> record) throws IOException {
    for (int one : numbers(job)) {
      skipTo(one + 1);
      readFile(job.resolve(PREFIX + one), record);
    }
  }

  private synchronized void skipTo(int next) {
    number = Math.max(number, next);
  }

  private static List<Integer> numbers(Path job) throws IOException {
    List<Integer> numbers = new ArrayList<>();
    try (Stream<Path> files = Files.list(job)) {
      for (Path file : files.toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.matches("attempts\\.[0-9]{1,9}")
            && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          numbers.add(Integer.parseInt(name.substring(PREFIX.length())));
        }
      }
    }
    return numbers.stream().sorted().toList();
  }

  private static void readFile(Path file, Consumer<byte[]> record) throws IOException {
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
      while (true) {
        int length = in.readInt();
        if (length < 0 || length > RECORD_BYTES_MAX) {
          return;
        }
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length || in.readInt() != checksum(bytes)) {
          return;
        }
        record.accept(bytes);
      }
    } catch (EOFException end) {
      // The last one was whole, or its process was killed while it wrote the next.
    }
  }

  private static int checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, 0, bytes.length);
    return (int) checksum.getValue();
  }
}
