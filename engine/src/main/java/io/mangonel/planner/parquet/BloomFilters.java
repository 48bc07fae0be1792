package io.mangonel.planner.parquet;

import io.mangonel.planner.stage.WantedValues;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.parquet.column.values.bloomfilter.BlockSplitBloomFilter;
import org.apache.parquet.column.values.bloomfilter.BloomFilter;
import org.apache.parquet.format.BloomFilterHeader;
import org.apache.parquet.format.Util;
import org.apache.parquet.io.api.Binary;

/**
 * Foresees the row groups that DuckDB skips by their Bloom filters. Like bounds, they decide only
 * what is fetched.
 *
 * @param file a copy that has the filters of the wanted columns
 */
public record BloomFilters(Path file) {
  /** Writers make at most 1 MiB unless they are told otherwise. Many files are tested at once. */
  private static final int FILTER_BYTES_MAX = 4 << 20;

  private static final int BLOCK_BYTES = 32;

  /** Returns whether any chunk of a row group has a Bloom filter that could rule it out. */
  public static boolean mayExclude(ParquetLayout.Group group, List<WantedValues> filters) {
    return filters.stream()
        .anyMatch(
            wanted -> group.chunks().stream().anyMatch(chunk -> !keys(chunk, wanted).isEmpty()));
  }

  /** Returns whether no row of a row group passes all of these filters. */
  public boolean exclude(ParquetLayout.Group group, List<WantedValues> filters) {
    return filters.stream()
        .anyMatch(
            wanted -> group.chunks().stream().anyMatch(chunk -> lacks(chunk, keys(chunk, wanted))));
  }

  /**
   * Returns the wanted values as they are stored, or none if its filter cannot tell of them all.
   */
  private static List<byte[]> keys(ParquetChunk chunk, WantedValues wanted) {
    if (chunk.bloom() == 0
        || !chunk.column().name().equals(wanted.column())
        || (wanted.nulls() && chunk.nulls() != 0)
        || wanted.text() != (chunk.column().kind() == ParquetColumn.Kind.TEXT)) {
      return List.of();
    }
    List<byte[]> keys = new ArrayList<>();
    for (WantedValues.Between interval : wanted.intervals()) {
      WantedValues.Edge value = interval.from();
      byte[] key =
          value != null && value.equals(interval.to())
              ? chunk.column().stored(value.value())
              : null;
      if (key == null) {
        return List.of();
      }
      keys.add(key);
    }
    return Collections.unmodifiableList(keys);
  }

  private boolean lacks(ParquetChunk chunk, List<byte[]> keys) {
    if (keys.isEmpty()) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file)) {
      InputStream in =
          new BufferedInputStream(Channels.newInputStream(channel.position(chunk.bloom())));
      BloomFilterHeader header = Util.readBloomFilterHeader(in);
      int bytes = header.getNumBytes();
      if (bytes <= 0 || bytes > FILTER_BYTES_MAX || bytes % BLOCK_BYTES != 0) {
        return false;
      }
      BloomFilter filter = new BlockSplitBloomFilter(in.readNBytes(bytes));
      return keys.stream()
          .noneMatch(key -> filter.findHash(filter.hash(Binary.fromConstantByteArray(key))));
    } catch (IOException | RuntimeException damaged) {
      return false; // DuckDB reports the fault, if it needs the filter.
    }
  }
}
