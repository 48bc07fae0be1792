package io.mangonel.planner.distribute;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.FileMetaData;
import org.apache.parquet.format.RowGroup;
import org.apache.parquet.format.Statistics;
import org.apache.parquet.format.Util;

/** Gives Parquet files the footers that other writers than DuckDB make. */
final class Footers {
  /** The footer's length and the magic number. */
  private static final int TRAILER_BYTES = 8;

  private Footers() {}

  static List<RowGroup> groups(FileMetaData footer) {
    return requireNonNull(footer.getRow_groups());
  }

  static List<ColumnMetaData> chunks(RowGroup group) {
    return requireNonNull(group.getColumns()).stream()
        .map(chunk -> requireNonNull(chunk.getMeta_data()))
        .toList();
  }

  static Statistics statistics(ColumnMetaData chunk) {
    return requireNonNull(chunk.getStatistics());
  }

  static void change(Path file, Consumer<FileMetaData> change) throws IOException {
    byte[] old = Files.readAllBytes(file);
    int end = old.length - TRAILER_BYTES;
    int length = ByteBuffer.wrap(old).order(ByteOrder.LITTLE_ENDIAN).getInt(end);
    FileMetaData footer =
        Util.readFileMetaData(new ByteArrayInputStream(old, end - length, length));
    change.accept(footer);

    var out = new ByteArrayOutputStream();
    out.write(old, 0, end - length);
    Util.writeFileMetaData(footer, out);
    out.write(
        ByteBuffer.allocate(TRAILER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(out.size() - (end - length))
            .put(old, old.length - Integer.BYTES, Integer.BYTES)
            .array());
    Files.write(file, out.toByteArray());
  }
}
