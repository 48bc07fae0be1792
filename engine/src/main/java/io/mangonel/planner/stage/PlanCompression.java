package io.mangonel.planner.stage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Collects the JSON of a plan, and compresses it as soon as it is large. Most of such a plan is
 * paths that differ in a few characters.
 */
public final class PlanCompression extends OutputStream {
  public static final int BYTES_MIN = 256 << 10;
  static final int BUFFER_BYTES = 64 << 10;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final int plainBytesMax;
  private OutputStream out = bytes;
  private int dropped;

  private static final class QuickGzip extends GZIPOutputStream {
    QuickGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }

  PlanCompression(int plainBytesMax) {
    this.plainBytesMax = plainBytesMax;
  }

  public static boolean isCompressed(byte[] plan) {
    return plan.length > 0 && plan[0] == (byte) GZIPInputStream.GZIP_MAGIC;
  }

  /** Writes the start of a JSON object in place of the brace that is written next. */
  void begin(byte[] head) throws IOException {
    write(head);
    dropped = 1;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(byte[] values, int offset, int length) throws IOException {
    if (!(out instanceof QuickGzip) && length > plainBytesMax - bytes.size()) {
      byte[] plain = bytes.toByteArray();
      bytes.reset();
      out = new QuickGzip(bytes);
      out.write(plain);
    }
    int skipped = Math.min(dropped, length);
    dropped -= skipped;
    out.write(values, offset + skipped, length - skipped);
  }

  /** Ends the plan. Closing does not, because Jackson closes a stream after each value. */
  byte[] finish() throws IOException {
    out.close();
    return bytes.toByteArray();
  }
}
