package io.mangonel.planner.parquet;

import io.mangonel.planner.stage.WantedValues;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.Statistics;
import org.jspecify.annotations.Nullable;

/**
 * What a footer says about one column in one row group.
 *
 * @param start the offset of its first page, or 0
 * @param bloom the offset of its Bloom filter, or 0
 * @param smallest a bound as it is stored, with one character for each byte
 * @param exact whether both bounds are values of the chunk
 * @param markedExact whether the writer says so, as DuckDB demands to take them for an answer
 * @param nulls negative if it is not known
 * @param distinct an estimate of the number of different values; 0 if there is none
 */
public record ParquetChunk(
    ParquetColumn column,
    long start,
    long bytes,
    long uncompressedBytes,
    long bloom,
    long values,
    @Nullable String smallest,
    @Nullable String largest,
    boolean exact,
    boolean markedExact,
    long nulls,
    long distinct) {
  /** A page cannot begin inside the magic number. Some writers put 0 for "no dictionary". */
  private static final int FIRST_PAGE_OFFSET = 4;

  static ParquetChunk of(ParquetColumn column, ColumnMetaData stored) {
    long data = stored.getData_page_offset();
    long dictionary = stored.getDictionary_page_offset();
    long start =
        dictionary >= FIRST_PAGE_OFFSET && (dictionary < data || data < FIRST_PAGE_OFFSET)
            ? dictionary
            : data;
    Statistics known = Objects.requireNonNullElseGet(stored.getStatistics(), Statistics::new);
    return new ParquetChunk(
        column,
        start < FIRST_PAGE_OFFSET ? 0 : start,
        Math.max(0, stored.getTotal_compressed_size()),
        stored.getTotal_uncompressed_size(),
        Math.max(0, stored.getBloom_filter_offset()),
        stored.getNum_values(),
        text(known.getMin_value()),
        text(known.getMax_value()),
        (!known.isSetIs_min_value_exact() || known.isIs_min_value_exact())
            && (!known.isSetIs_max_value_exact() || known.isIs_max_value_exact()),
        known.isIs_min_value_exact() && known.isIs_max_value_exact(),
        known.isSetNull_count() ? known.getNull_count() : -1,
        // A value takes a byte or more of a compressed dictionary.
        Math.max(0, known.getDistinct_count() > 0 ? known.getDistinct_count() : data - start));
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Returns whether the bounds show that the chunk has none of these values. */
  public boolean excludes(WantedValues wanted) {
    if ((wanted.nulls() && nulls != 0)
        || wanted.text() != (column.kind() == ParquetColumn.Kind.TEXT)) {
      return false;
    }
    for (WantedValues.Between interval : wanted.intervals()) {
      if (!isBeyond(smallest, interval.to(), 1) && !isBeyond(largest, interval.from(), -1)) {
        return false;
      }
    }
    return true;
  }

  /**
   * @param direction 1 for above, -1 for below
   */
  private boolean isBeyond(
      @Nullable String bound, WantedValues.@Nullable Edge edge, int direction) {
    Integer order = bound == null || edge == null ? null : column.compare(bound, edge.value());
    return order != null
        && edge != null
        && (order == 0 ? !edge.included() : Integer.signum(order) == direction);
  }
}
