package io.mangonel.objectstore;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.Abortable;
import software.amazon.awssdk.http.SdkHttpResponse;

/** A range of one version of an object. When a response breaks or stalls, it asks for the rest. */
final class RangeStream extends InputStream {
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18}|\\*)");

  /** A response that yields less than this within the time of a stall is given up for a new one. */
  private static final int PROGRESS_BYTES = 16 << 10;

  private final StoredObject object;
  private final ObjectUrl url;
  private final long end;
  private final Source source;
  private final Retries retries;
  private final long stallNs;
  private long position;
  private long measuredFrom;
  private long waitedNs;

  /** Whether bytes follow the object's end, which was measured over a response that broke off. */
  private boolean longer;

  private volatile @Nullable Response response;
  private volatile boolean closed;

  /** Makes one request with this Range header, and checks the version of what it gets. */
  interface Source {
    Response get(String range) throws IOException;
  }

  /** A response whose body is still to be read. */
  record Response(SdkHttpResponse head, InputStream body, Abortable connection) {
    String header(String name) {
      return head.firstMatchingHeader(name).orElse("");
    }

    boolean isPartial() {
      return head.statusCode() == 206;
    }

    /** The size of the whole object, or -1 if the server does not tell it. */
    long objectBytes() {
      Matcher range = CONTENT_RANGE.matcher(header("Content-Range"));
      String size = !isPartial() ? header("Content-Length") : range.matches() ? range.group(2) : "";
      return size.matches("\\d{1,18}") ? Long.parseLong(size) : -1;
    }

    /** The offset of the body in the object, or -1 if the server does not tell it. */
    long start() {
      Matcher range = CONTENT_RANGE.matcher(header("Content-Range"));
      return !isPartial() ? 0 : range.matches() ? Long.parseLong(range.group(1)) : -1;
    }

    /** Gives up the connection, because closing the body would read all of it. */
    void abort() {
      connection.abort();
    }
  }

  RangeStream(
      StoredObject object, long offset, long length, Source source, Retries retries, long stallMs) {
    this.object = object;
    this.url = ObjectUrl.parse(object.url());
    this.position = offset;
    this.measuredFrom = offset;
    this.end = offset + length;
    this.source = source;
    this.retries = retries;
    this.stallNs = TimeUnit.MILLISECONDS.toNanos(stallMs);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    if (length == 0) {
      return 0;
    }
    int wanted = (int) Math.min(length, end - position);
    int count = wanted == 0 ? -1 : retries.call(url, () -> readOnce(into, offset, wanted));
    if (longer) {
      throw ObjectStoreException.changed(url);
    }
    return count;
  }

  private int readOnce(byte[] into, int offset, int length) throws IOException {
    try {
      requireOpen();
      Response current = response;
      if (current == null) {
        current = request();
      }
      long beganNs = System.nanoTime();
      int count = current.body().read(into, offset, length);
      if (count < 0) {
        throw new EOFException("the response ended early");
      }
      position += count;
      waitedNs += System.nanoTime() - beganNs;
      if (position == end) {
        finish(current);
      } else if (position - measuredFrom >= PROGRESS_BYTES) {
        measuredFrom = position;
        waitedNs = 0;
      } else if (waitedNs > stallNs && current.isPartial()) {
        drop();
      }
      return count;
    } catch (IOException | SdkException failed) {
      drop();
      throw new IOException(failed);
    }
  }

  private Response request() throws IOException {
    Response next = source.get("bytes=" + position + "-" + (end - 1));
    response = next;
    waitedNs = 0;
    requireOpen();
    long size = next.objectBytes();
    if (size >= 0 && size != object.bytes()) {
      throw ObjectStoreException.changed(url);
    }
    long start = next.start();
    if (start < 0 || start > position) {
      throw ObjectStoreException.denied(
          url, "the server answers with a wrong range: download the file");
    }
    next.body().skipNBytes(position - start);
    return next;
  }

  private void requireOpen() throws ObjectStoreException {
    if (closed) {
      throw ObjectStoreException.denied(url, "the stream is closed");
    }
  }

  /** Reads the end of the response, which returns its connection to the pool. */
  private void finish(Response current) {
    response = null;
    try {
      if (current.body().read() < 0) {
        current.body().close();
      } else {
        longer = end == object.bytes();
        current.abort();
      }
    } catch (IOException | SdkException afterTheLastByte) {
      current.abort();
    }
  }

  private void drop() {
    Response current = response;
    response = null;
    if (current != null) {
      current.abort();
    }
  }

  @Override
  public void close() {
    closed = true;
    drop();
  }
}
