package io.mangonel.input;

import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Locale;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * DuckDB tells a file's compression by its name, so a copy keeps the compression of its original.
 */
public final class Compressed {
  private static final int BUFFER_BYTES = 64 << 10;

  private Compressed() {}

  public static boolean is(String path) {
    return isGzip(path) || isOpaque(path);
  }

  public static boolean isGzip(String path) {
    return hasEnding(path, ".gz");
  }

  /** Returns whether only DuckDB can decompress the file. */
  public static boolean isOpaque(String path) {
    return hasEnding(path, ".zst");
  }

  private static boolean hasEnding(String path, String ending) {
    String name = RemoteNames.withoutQuery(path).toLowerCase(Locale.ROOT);
    return name.endsWith(ending) || name.endsWith(ending + ".tmp");
  }

  static InputStream reading(String path, InputStream in) throws IOException {
    if (!isGzip(path)) {
      return in;
    }
    return new Members(new Source(in));
  }

  /** The JDK's stream takes a failure or a damaged header between two members for the end. */
  private static final class Members extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final Source source;
    private long filledUpTo;

    Members(Source source) throws IOException {
      super(source, BUFFER_BYTES);
      this.source = source;
    }

    @Override
    protected void fill() throws IOException {
      super.fill();
      filledUpTo = source.position;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      int read = super.read(bytes, offset, length);
      if (source.failure != null) {
        throw source.failure;
      }
      if (read < 0) {
        long end = filledUpTo - inf.getRemaining() + TRAILER_BYTES;
        var rest = new byte[BUFFER_BYTES];
        do {
          if (source.zerosFrom > end) {
            throw new ZipException("the gzip file is damaged behind byte " + end);
          }
        } while (source.read(rest) >= 0);
      }
      return read;
    }
  }

  /** Remembers a failure, and where the zeros begin with which a file may be padded. */
  private static final class Source extends FilterInputStream {
    private @Nullable IOException failure;
    private long position;
    private long zerosFrom;

    Source(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      try {
        int read = in.read(bytes, offset, length);
        for (int last = read; last > 0; last--) {
          if (bytes[offset + last - 1] != 0) {
            zerosFrom = position + last;
            break;
          }
        }
        position += Math.max(0, read);
        return read;
      } catch (IOException failed) {
        failure = failed;
        throw failed;
      }
    }
  }

  static OutputStream writing(String path, OutputStream out) throws IOException {
    return isGzip(path) ? new Stored(out) : new BufferedOutputStream(out, BUFFER_BYTES);
  }

  /** A gzip stream that spends no time on compressing. */
  private static final class Stored extends GZIPOutputStream {
    Stored(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.NO_COMPRESSION);
    }
  }
}
