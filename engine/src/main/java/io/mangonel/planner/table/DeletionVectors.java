package io.mangonel.planner.table;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.TableRead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.zip.CRC32;
import org.roaringbitmap.RoaringBitmap;

/** Reads the deletion vectors of Iceberg and Delta tables. */
final class DeletionVectors {
  private static final int PORTABLE_MAGIC = 1681511377;

  /** Delta's first format has the length of each bitmap where the portable one has its key. */
  private static final int NATIVE_MAGIC = 1681511376;

  private DeletionVectors() {}

  static RoaringBitmap read(TableRead.Bitmap vector, FilePin data, Copies copies)
      throws IOException {
    FilePin file = vector.file();
    if (file == null) {
      return positions(ByteBuffer.wrap(Base64.getDecoder().decode(vector.inline())), vector, data);
    }
    ByteBuffer framed;
    try (InputStream in = copies.open(file, vector.offset(), vector.bytes())) {
      framed = ByteBuffer.wrap(in.readAllBytes());
    }
    int length = framed.remaining() - 2 * Integer.BYTES;
    if (length < 0 || framed.getInt(0) != length) {
      throw damaged(data, "length");
    }
    var checksum = new CRC32();
    checksum.update(framed.slice(Integer.BYTES, length));
    if ((int) checksum.getValue() != framed.getInt(Integer.BYTES + length)) {
      throw damaged(data, "checksum");
    }
    return positions(framed.slice(Integer.BYTES, length), vector, data);
  }

  private static RoaringBitmap positions(ByteBuffer bytes, TableRead.Bitmap vector, FilePin data)
      throws IOException {
    int magic = bytes.order(ByteOrder.LITTLE_ENDIAN).getInt();
    if (magic != PORTABLE_MAGIC && magic != NATIVE_MAGIC) {
      throw damaged(data, "magic number");
    }
    long bitmaps = magic == PORTABLE_MAGIC ? bytes.getLong() : bytes.getInt();
    var positions = new RoaringBitmap();
    // Further bitmaps have positions from 2^32 on, and files with so many rows are refused.
    if (bitmaps > 0 && (bytes.getInt() == 0 || magic == NATIVE_MAGIC)) {
      positions.deserialize(bytes);
    }
    if (positions.getLongCardinality() != vector.rows()) {
      throw damaged(data, "number of rows");
    }
    return positions;
  }

  private static TableException damaged(FilePin data, String part) {
    return new TableException(
        "the deletion vector of " + data.path() + " is damaged: it has the wrong " + part);
  }
}
