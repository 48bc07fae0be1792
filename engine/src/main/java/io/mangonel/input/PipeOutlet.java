package io.mangonel.input;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The writing end of a pipe. A reader that has seen enough closes its end, which is no failure. */
final class PipeOutlet extends OutputStream {
  private final FileChannel pipe;
  private boolean readerLeft;

  /** Waits for a reader. */
  PipeOutlet(Path path) throws IOException {
    this.pipe = FileChannel.open(path, StandardOpenOption.WRITE);
  }

  boolean hasReaderLeft() {
    return readerLeft;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      for (var rest = ByteBuffer.wrap(bytes, offset, length); rest.hasRemaining(); ) {
        pipe.write(rest);
      }
    } catch (IOException broken) {
      readerLeft = !Thread.currentThread().isInterrupted();
      throw broken;
    }
  }

  /** Writes up to so many bytes of a file, and returns their number. */
  long transfer(FileChannel file, long position, long length) throws IOException {
    try {
      return file.transferTo(position, length, pipe);
    } catch (IOException ofEither) {
      write(0); // This fails, too, unless the fault is the file's.
      throw ofEither;
    }
  }

  @Override
  public void close() throws IOException {
    pipe.close();
  }
}
