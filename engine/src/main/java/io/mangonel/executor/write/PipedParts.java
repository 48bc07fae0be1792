package io.mangonel.executor.write;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.files.NamedPipe;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts what DuckDB writes into a named pipe into the parts of an upload, and sends each when it is
 * full. Only a few parts are on the disk at a time; DuckDB waits for the others.
 *
 * <p>DuckDB notices no cancel while it waits for the pipe, so after a stop or a failure the pipe is
 * still emptied.
 */
final class PipedParts implements AutoCloseable {
  /** The size doubles after this many parts, so that a store's 10,000 parts hold 8 TB. */
  private static final int PARTS_PER_SIZE = 1_000;

  private static final long FIRST_PART_BYTES = 8 << 20;
  private static final int PARTS_ON_DISK_MIN = 2;
  private static final int PARTS_ON_DISK_MAX = 16;
  private static final int SENDERS = 8;
  private static final int BUFFER_BYTES = 64 << 10;

  /** Sends the part of this number, which counts from 1. */
  interface Sender {
    void send(int number, Path part) throws IOException;
  }

  private final Path pipe;
  private final Sender sender;
  private final Consumer<IOException> onFailure;
  private final Semaphore room;

  /** While it is open for both, nobody waits to open the pipe, and its reader sees no end. */
  private final RandomAccessFile bothEnds;

  private final ExecutorService senders =
      Executors.newFixedThreadPool(SENDERS, Thread.ofPlatform().daemon().name("upload").factory());
  private final Thread reader;
  private volatile @Nullable IOException failure;

  // The reader owns these until it has ended.
  private int fullParts;
  private long bytes;

  /**
   * @param onFailure is told at once, on another thread, so that the statement need not run on
   */
  PipedParts(Path pipe, Sender sender, Consumer<IOException> onFailure) throws IOException {
    this.pipe = pipe;
    this.sender = sender;
    this.onFailure = onFailure;
    NamedPipe.make(pipe);
    long fit = pipe.toFile().getUsableSpace() / 4 / FIRST_PART_BYTES;
    this.room = new Semaphore(Math.clamp(fit, PARTS_ON_DISK_MIN, PARTS_ON_DISK_MAX));
    this.bothEnds = new RandomAccessFile(pipe.toFile(), "rw");
    try {
      // Unlike the streams of Files, this one ends when its thread is interrupted.
      InputStream in = Channels.newInputStream(FileChannel.open(pipe));
      this.reader = Thread.ofPlatform().daemon().name("output-pipe").start(() -> read(in));
    } catch (IOException failed) {
      bothEnds.close();
      throw failed;
    }
  }

  static long partBytes(int number) {
    return FIRST_PART_BYTES << ((number - 1) / PARTS_PER_SIZE);
  }

  private Path part(int number) {
    return pipe.resolveSibling("part-" + number);
  }

  private void read(InputStream in) {
    try (in) {
      try {
        cut(in);
      } catch (IOException | RejectedExecutionException | OutOfMemoryError failed) {
        fail(failed);
      }
      in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException | InterruptedException closed) {
      fail(closed);
    }
  }

  /** Leaves the last part, which is not full, to {@link #finish}. */
  private void cut(InputStream in) throws IOException, InterruptedException {
    byte[] buffer = new byte[BUFFER_BYTES];
    while (!senders.isShutdown()) {
      room.acquire();
      int number = fullParts + 1;
      try (var out = new FileOutputStream(part(number).toFile())) {
        for (long left = partBytes(number); left > 0; ) {
          int read = in.read(buffer, 0, (int) Math.min(BUFFER_BYTES, left));
          if (read < 0) {
            return;
          }
          out.write(buffer, 0, read);
          left -= read;
          bytes += read;
        }
      }
      fullParts = number;
      senders.execute(() -> send(number));
    }
  }

  private void send(int number) {
    try {
      sender.send(number, part(number));
      Files.delete(part(number));
      room.release();
    } catch (IOException | RuntimeException | OutOfMemoryError failed) {
      fail(failed);
    }
  }

  /** What fails after a stop is the stop's doing. */
  private synchronized void fail(Throwable cause) {
    if (failure == null) {
      IOException failed = cause instanceof IOException io ? io : new IOException(cause);
      halt(failed);
      onFailure.accept(failed);
    }
  }

  private synchronized void halt(IOException reason) {
    if (failure == null) {
      failure = reason;
      senders.shutdownNow();
      room.release();
    }
  }

  /** Sends nothing more, and lets DuckDB write on. It does not wait. */
  void stop() {
    halt(new InterruptedIOException("the upload was stopped"));
  }

  /** Sends the rest once DuckDB has closed the pipe, and returns the bytes of all parts. */
  long finish() throws IOException {
    try {
      bothEnds.close();
      reader.join();
      synchronized (this) {
        // Only an upload's first part may be empty.
        if (failure == null && (fullParts == 0 || Files.size(part(fullParts + 1)) > 0)) {
          senders.execute(() -> send(fullParts + 1));
        }
        senders.shutdown();
      }
      // Each request has its own bounds on time.
      senders.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the upload was stopped");
    }
    IOException failed = failure;
    if (failed != null) {
      throw failed;
    }
    return bytes;
  }

  /** No request runs, and no part is written, after the return. */
  @Override
  public void close() throws IOException {
    stop();
    reader.interrupt();
    try (bothEnds;
        senders) {
      Uninterruptibles.joinUninterruptibly(reader);
    }
  }
}
