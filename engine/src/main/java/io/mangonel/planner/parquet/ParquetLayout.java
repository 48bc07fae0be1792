package io.mangonel.planner.parquet;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.mangonel.planner.stage.WantedValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.EncryptionAlgorithm;
import org.apache.parquet.format.KeyValue;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Util;

/**
 * The footer of a Parquet file. DuckDB's {@code parquet_metadata} tells the same, but takes longer
 * than fetching the chunks that it describes.
 *
 * @param signature it is equal for files with the same schema, writer and key-value metadata
 */
public record ParquetLayout(List<Group> groups, String writer, String signature) {
  /** The footer is followed by its length and a magic number. */
  private static final int TRAILER_BYTES = 8;

  /** "PAR1". An encrypted footer has another one. */
  private static final int MAGIC = 0x50415231;

  /**
   * The footers that are parsed at one time have this many bytes together. 64 MiB hold about half a
   * million chunks, and take some 200 MB of heap. A damaged footer can take 50 times its size.
   */
  private static final int FOOTER_BYTES_MAX =
      (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64);

  private static final Semaphore PARSED_BYTES = new Semaphore(FOOTER_BYTES_MAX, true);

  /** A row group. */
  public record Group(long rows, List<ParquetChunk> chunks) {
    /** Returns whether the bounds show that no row passes all of these filters. */
    public boolean excludes(List<WantedValues> filters) {
      for (WantedValues wanted : filters) {
        for (ParquetChunk chunk : chunks) {
          if (chunk.column().name().equals(wanted.column()) && chunk.excludes(wanted)) {
            return true;
          }
        }
      }
      return false;
    }
  }

  /**
   * Returns empty if the footer is damaged, encrypted or too large. DuckDB has the last word on
   * those.
   */
  public static Optional<ParquetLayout> read(Path path) throws IOException {
    try (var file = new RandomAccessFile(path.toFile(), "r")) {
      long end = file.length() - TRAILER_BYTES;
      if (end < 0) {
        return Optional.empty();
      }
      byte[] trailer = new byte[TRAILER_BYTES];
      file.seek(end);
      file.readFully(trailer);
      ByteBuffer fields = ByteBuffer.wrap(trailer);
      int length = Integer.reverseBytes(fields.getInt());
      if (fields.getInt() != MAGIC || length <= 0 || length > Math.min(end, FOOTER_BYTES_MAX)) {
        return Optional.empty();
      }
      try {
        PARSED_BYTES.acquire(length);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while " + path + " was read");
      }
      try {
        byte[] footer = new byte[length];
        file.seek(end - length);
        file.readFully(footer);
        return parse(footer);
      } finally {
        PARSED_BYTES.release(length);
      }
    }
  }

  static Optional<ParquetLayout> parse(byte[] footer) {
    var parts = new Parts();
    try {
      // The last argument bounds what Thrift allocates for a damaged length.
      Util.readFileMetaData(
          new ByteArrayInputStream(footer), parts, false, null, null, footer.length);
    } catch (IOException | RuntimeException | StackOverflowError damaged) {
      return Optional.empty();
    }
    // A footer that ends early must not pass for that of a file without rows.
    return parts.rows != parts.groups.stream().mapToLong(Group::rows).sum()
        ? Optional.empty()
        : Optional.of(
            new ParquetLayout(parts.groups, parts.writer, parts.signature.hash().toString()));
  }

  /** Takes one row group at a time, because Thrift's objects are several times the size of ours. */
  private static final class Parts extends Util.FileMetaDataConsumer {
    private final List<ParquetColumn> columns = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final Hasher signature = Hashing.murmur3_128().newHasher();
    private String writer = "";
    private long rows = -1;

    @Override
    public void setVersion(int version) {}

    @Override
    public void setSchema(List<SchemaElement> schema) {
      schema.forEach(element -> sign(element.toString()));
      // This many elements still belong to the column of this name.
      long open = 0;
      String name = "";
      // DuckDB renames a column whose name is empty or taken, and may then have to rename later
      // ones.
      Set<String> taken = new HashSet<>();
      boolean renamed = false;
      for (SchemaElement element : schema.subList(1, schema.size())) {
        boolean nested = open > 0;
        name = nested ? name : Objects.requireNonNull(element.getName());
        renamed |= !nested && (name.isEmpty() || !taken.add(name.toLowerCase(Locale.ROOT)));
        open += element.getNum_children() - (nested ? 1L : 0L);
        if (element.getNum_children() == 0) {
          columns.add(ParquetColumn.of(name, nested || renamed, element));
        }
      }
    }

    @Override
    public void setNumRows(long numRows) {
      rows = numRows;
    }

    @Override
    public void addRowGroup(RowGroup rowGroup) {
      if (rowGroup.getColumnsSize() != columns.size() || rowGroup.getNum_rows() < 0) {
        throw new IllegalArgumentException("a row group does not fit the schema");
      }
      List<ParquetChunk> chunks = new ArrayList<>(columns.size());
      for (int i = 0; i < columns.size(); i++) {
        ColumnMetaData stored = Objects.requireNonNull(rowGroup.getColumns()).get(i).getMeta_data();
        chunks.add(ParquetChunk.of(columns.get(i), Objects.requireNonNull(stored)));
      }
      groups.add(new Group(rowGroup.getNum_rows(), chunks));
    }

    @Override
    public void addKeyValueMetaData(KeyValue kv) {
      sign(kv.toString());
    }

    @Override
    public void setCreatedBy(String createdBy) {
      writer = createdBy;
      sign(createdBy);
    }

    @Override
    public void setEncryptionAlgorithm(EncryptionAlgorithm encryptionAlgorithm) {}

    @Override
    public void setFooterSigningKeyMetadata(byte[] footerSigningKeyMetadata) {}

    private void sign(String text) {
      signature.putBytes(text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
