package io.mangonel.planner.source;

import io.mangonel.input.Compressed;
import io.mangonel.planner.source.FileListing.Stamp;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;

/** Estimates the rows of CSV and JSON files from the lines at the head of the largest one. */
final class TextRowEstimate {
  private static final int HEAD_BYTES = 256 << 10;

  /** The assumed size of a value, where lines cannot be counted. */
  private static final double VALUE_BYTES = 10;

  /** The assumed factor by which a compressed file is smaller than its text. */
  private static final double COMPRESSION = 4;

  private TextRowEstimate() {}

  static double of(List<Stamp> files, int columns) {
    String path = Collections.max(files, Comparator.comparingLong(Stamp::bytes)).path();
    double bytes =
        files.stream().mapToDouble(Stamp::bytes).sum() * (Compressed.is(path) ? COMPRESSION : 1);
    byte[] head = Compressed.isOpaque(path) ? new byte[0] : head(path);
    long lines = IntStream.range(0, head.length).filter(i -> head[i] == '\n').count();
    return Math.ceil(bytes / (lines > 1 ? (double) head.length / lines : columns * VALUE_BYTES));
  }

  private static byte[] head(String path) {
    if (!Files.isRegularFile(Path.of(path))) {
      return new byte[0];
    }
    try (InputStream file = Files.newInputStream(Path.of(path));
        InputStream text = Compressed.isGzip(path) ? new GZIPInputStream(file) : file) {
      return text.readNBytes(HEAD_BYTES);
    } catch (IOException unreadable) {
      return new byte[0]; // The task that reads the file reports it.
    }
  }
}
