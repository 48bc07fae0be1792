package io.mangonel.input;

import io.mangonel.files.NamedPipe;
import io.mangonel.objectstore.ObjectStoreException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Streams large CSV and JSON inputs to DuckDB through named pipes, so that they need no disk.
 *
 * <p>DuckDB opens a file once to sniff it and again to read it. Each time the name gets a new pipe
 * before the first byte is sent, so every reader gets the input from its start. A pipe cannot carry
 * an error: the reader sees an early end, and so its result counts only without a {@link #failure}.
 */
public final class TextPipes {
  /** Smaller inputs are copied, several at once, and stay cached. */
  private static final long BYTES_MIN = 16 << 20;

  /** Each pipe has a thread that waits for its reader. */
  private static final int PIPES_MAX = 1_000;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final AtomicLong NUMBERS = new AtomicLong();

  private final Copies copies;
  private final List<Path> pipes = new ArrayList<>();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("input-pipe").factory());
  private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();

  public TextPipes(Copies copies) {
    this.copies = copies;
  }

  /** Returns whether an input is worth a pipe, and can be sent through one. */
  public static boolean suit(FilePin pin) {
    return pin.bytes() >= BYTES_MIN && !Compressed.isOpaque(pin.path());
  }

  /** Returns the path from which the input can be read, or empty if it is better copied. */
  public Optional<String> open(FilePin pin) throws IOException {
    return suit(pin) ? open(pin, out -> send(pin, out)) : Optional.empty();
  }

  /** Returns the path from which a section can be read, or empty if it has to be copied. */
  public Optional<String> open(TextSection section) throws IOException {
    return open(section.file(), out -> section.writeTo(out, copies));
  }

  @FunctionalInterface
  private interface Text {
    void writeTo(OutputStream out) throws IOException;
  }

  private synchronized Optional<String> open(FilePin pin, Text text) throws IOException {
    if (pipes.size() == PIPES_MAX || threads.isShutdown()) {
      return Optional.empty();
    }
    String path = copies.hold(pin, "PIPE" + NUMBERS.incrementAndGet()).path;
    Path pipe = Path.of(path);
    Files.createDirectories(pipe.resolveSibling(""));
    try {
      NamedPipe.make(pipe);
    } catch (IOException notInThisDirectory) {
      return Optional.empty();
    }
    pipes.add(pipe);
    threads.execute(() -> serve(pin, text, pipe));
    return Optional.of(path);
  }

  /** Returns why a reader has not got all of its input. */
  public Optional<IOException> failure() {
    return Optional.ofNullable(failure.get());
  }

  private void serve(FilePin pin, Text text, Path pipe) {
    try (var out = new PipeOutlet(pipe)) {
      boolean renewed = false;
      try {
        renew(pin, text, pipe);
        renewed = true;
        text.writeTo(out);
      } catch (IOException | RuntimeException | Error failed) {
        // This comes before the pipe is closed, and so before its reader can finish.
        if (!out.hasReaderLeft()) {
          failure.compareAndSet(
              null,
              failed instanceof ObjectStoreException store
                  ? store
                  : new InputException(
                      pin.path(), "cannot be read: " + failed.getMessage(), failed));
        }
        if (!renewed) {
          stop(); // The next reader would wait for a writer for ever.
        }
      }
    } catch (IOException unopened) {
      failure.compareAndSet(null, unopened);
      stop();
    }
  }

  private synchronized void renew(FilePin pin, Text text, Path pipe) throws IOException {
    Files.delete(pipe);
    NamedPipe.make(pipe);
    threads.execute(() -> serve(pin, text, pipe));
  }

  /** DuckDB does not decompress what comes from a pipe, whatever its name. */
  private void send(FilePin pin, OutputStream out) throws IOException {
    try (InputStream in = new BufferedInputStream(copies.open(pin, 0, pin.bytes()), BUFFER_BYTES);
        InputStream text = Compressed.reading(pin.path(), in)) {
      var buffered = new BufferedOutputStream(out, BUFFER_BYTES);
      if (pin instanceof FilePin.Converted converted) {
        converted.conversion().copy(text, buffered);
      } else {
        text.transferTo(buffered);
      }
      buffered.flush();
    }
  }

  /** Ends all streams. DuckDB notices no cancel while it waits for a pipe. */
  public synchronized void stop() {
    threads.shutdownNow();
    for (Path pipe : pipes) {
      // Opening both ends releases whoever waits for the other one.
      try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
        Files.delete(pipe);
      } catch (IOException failed) {
        failure.compareAndSet(null, failed);
      }
    }
    pipes.clear();
  }
}
