package io.mangonel.planner.iceberg;

import io.mangonel.planner.table.TableCache;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.avro.Schema;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Copies a manifest without compression, and with the statistics of only some columns. iceberg-core
 * decodes those of all columns into maps, which would take most of the time of planning.
 */
final class SlimManifest {
  /** Avro's encoding of the number 1, with which a block of one item of an array begins. */
  private static final byte ONE_ITEM = 2;

  /** A smaller manifest is mostly its header, and the copy of a larger one takes much memory. */
  private static final int BYTES_MIN = 16 << 10;

  private static final int BYTES_MAX = 16 << 20;

  /** Stands for a copy that would exceed that bound, because it is not compressed. */
  private static final byte[] TOO_LARGE = {};

  private static final Set<String> STATISTICS =
      Set.of(
          "column_sizes",
          "value_counts",
          "null_value_counts",
          "nan_value_counts",
          "lower_bounds",
          "upper_bounds");

  /** Passes one encoded value. */
  private interface Pass {
    void run() throws IOException;
  }

  private final IntPredicate kept;
  private final int bytesMax;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private ByteBuffer entry = ByteBuffer.allocate(0);
  private BinaryDecoder decoder = DecoderFactory.get().binaryDecoder(new byte[0], null);
  private int copied;

  private SlimManifest(IntPredicate kept, int bytesMax) {
    this.kept = kept;
    this.bytesMax = bytesMax;
  }

  private static IntPredicate among(Set<Integer> columns) {
    int[] sorted = columns.stream().mapToInt(Integer::intValue).sorted().toArray();
    return column -> Arrays.binarySearch(sorted, column) >= 0;
  }

  /** As {@link #of}, but returns the original where a copy does not pay. */
  static byte[] cached(byte[] manifest, Set<Integer> columns, TableCache cache) {
    if (manifest.length < BYTES_MIN || manifest.length > BYTES_MAX) {
      return manifest;
    }
    String key = ManifestSlicer.digest(manifest) + columns;
    byte[] slim = cache.manifests.get(key).orElse(null);
    if (slim == null) {
      try {
        slim = of(manifest, columns);
      } catch (IOException damaged) {
        return manifest; // iceberg-core then says what is wrong with it.
      }
      cache.manifests.put(key, slim);
    }
    return slim.length == 0 ? manifest : slim;
  }

  /**
   * Returns the same entries in the same order, or {@link #TOO_LARGE}. The columns are field ids.
   */
  static byte[] of(byte[] manifest, Set<Integer> columns) throws IOException {
    return new SlimManifest(among(columns), BYTES_MAX).copy(manifest);
  }

  /** Returns a copy of any size with the statistics of all other columns. */
  static byte[] without(byte[] manifest, Set<Integer> columns) throws IOException {
    return columns.isEmpty()
        ? manifest
        : new SlimManifest(among(columns).negate(), Integer.MAX_VALUE).copy(manifest);
  }

  private byte[] copy(byte[] manifest) throws IOException {
    var bytes = new ByteArrayOutputStream(manifest.length);
    try (var in = AvroManifests.open(manifest);
        var out = new DataFileWriter<>(new GenericDatumWriter<>())) {
      AvroManifests.copyProperties(in, out);
      out.create(in.getSchema(), bytes);
      Pass pass = pass(in.getSchema(), "");
      while (in.hasNext()) {
        long entries = in.getBlockCount();
        begin(in.nextBlock());
        for (long i = 0; i < entries; i++) {
          entry.clear();
          pass.run();
          copyPassed();
          out.appendEncoded(entry.flip());
        }
        if (!decoder.isEnd()) {
          throw new IOException("a block of a manifest is longer than its entries");
        }
        if (bytes.size() > bytesMax) {
          return TOO_LARGE;
        }
      }
    }
    return bytes.toByteArray();
  }

  private void begin(ByteBuffer next) {
    block = next.slice();
    decoder =
        DecoderFactory.get().binaryDecoder(block.array(), block.arrayOffset(), block.limit(), null);
    copied = 0;
    // An item that is kept grows by one byte.
    if (entry.capacity() < 2 * block.limit()) {
      entry = ByteBuffer.allocate(2 * block.limit());
    }
  }

  private int position() throws IOException {
    return block.limit() - decoder.inputStream().available();
  }

  private void copyPassed() throws IOException {
    int end = position();
    entry.put(block.array(), block.arrayOffset() + copied, end - copied);
    copied = end;
  }

  private Pass pass(Schema type, String name) {
    if (type.getType() == Schema.Type.RECORD) {
      Pass[] fields =
          type.getFields().stream()
              .map(field -> pass(field.schema(), field.name()))
              .toArray(Pass[]::new);
      return () -> {
        for (Pass field : fields) {
          field.run();
        }
      };
    }
    if (type.isUnion()) {
      Pass[] branches = type.getTypes().stream().map(each -> pass(each, name)).toArray(Pass[]::new);
      return () -> branches[decoder.readIndex()].run();
    }
    if (STATISTICS.contains(name) && type.getType() == Schema.Type.ARRAY) {
      var pair =
          type.getElementType().getFields().stream()
              .map(field -> field.schema().getType())
              .toList();
      boolean ofBytes = pair.equals(List.of(Schema.Type.INT, Schema.Type.BYTES));
      if (ofBytes || pair.equals(List.of(Schema.Type.INT, Schema.Type.LONG))) {
        return () -> passStatistics(ofBytes);
      }
    }
    return () -> GenericDatumReader.skip(type, decoder);
  }

  private void passStatistics(boolean ofBytes) throws IOException {
    copyPassed();
    for (long items = decoder.readArrayStart(); items > 0; items = decoder.arrayNext()) {
      for (long i = 0; i < items; i++) {
        copied = position();
        int column = decoder.readInt();
        if (ofBytes) {
          decoder.skipBytes();
        } else {
          decoder.readLong();
        }
        if (kept.test(column)) {
          entry.put(ONE_ITEM);
          copyPassed();
        }
      }
    }
    entry.put((byte) 0);
    copied = position();
  }
}
