package io.mangonel.planner.iceberg;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Deflater;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileConstants;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Decoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.util.ByteBuffers;

/**
 * Checks that manifests are complete, and evens out two differences between the writers, so that
 * both iceberg-core and Avro read them all.
 *
 * <ul>
 *   <li>pyiceberg has declared the field ids of equality deletes as longs, where iceberg-core
 *       expects ints. Avro encodes both alike.
 *   <li>iceberg-core writes and expects a length in front of a partition value of the type fixed,
 *       which other writers rightly omit. Such values become bytes here, which have a length.
 * </ul>
 */
final class AvroManifests {
  private static final String EQUALITY_IDS = "equality_ids";

  private AvroManifests() {}

  /** Returns a manifest with the same entries; most need no change. */
  static byte[] readable(byte[] manifest, boolean ofDeletes) throws IOException {
    Schema wanted;
    try (var in = open(manifest)) {
      wanted = wanted(in.getSchema(), "", ofDeletes);
      if (wanted.equals(in.getSchema())) {
        return manifest;
      }
    }
    try {
      return copy(manifest, wanted, true);
    } catch (IOException | RuntimeException noLengths) {
      return copy(manifest, wanted, false);
    }
  }

  /**
   * Avro takes the end of a file inside a block for the end of its entries, which would lose rows.
   */
  static void requireWholeBlocks(byte[] file) throws IOException {
    byte[] marker = new byte[DataFileConstants.SYNC_SIZE];
    try {
      Decoder header = DecoderFactory.get().binaryDecoder(file, null);
      header.skipFixed(DataFileConstants.MAGIC.length);
      GenericDatumReader.skip(Schema.createMap(Schema.create(Schema.Type.BYTES)), header);
      header.readFixed(marker);
    } catch (EOFException inHeader) {
      throw new IOException("it is cut off, or is not an Avro file");
    }
    if (!Arrays.equals(
        marker, Arrays.copyOfRange(file, file.length - marker.length, file.length))) {
      throw new IOException("it is cut off inside a block");
    }
  }

  static void requireEntries(byte[] manifest, long listed) throws IOException {
    long entries = 0;
    try (var in = open(manifest)) {
      while (in.hasNext()) {
        entries += in.getBlockCount();
        in.nextBlock();
      }
    }
    if (entries < listed) {
      throw new IOException("it is cut off after " + entries + " of " + listed + " entries");
    }
  }

  static void copyProperties(DataFileStream<?> in, DataFileWriter<?> out) {
    in.getMetaKeys().stream()
        .filter(key -> !DataFileWriter.isReservedMeta(key))
        .forEach(key -> out.setMeta(key, in.getMeta(key)));
  }

  static DataFileStream<Object> open(byte[] manifest) throws IOException {
    return new DataFileStream<>(new ByteArrayInputStream(manifest), new GenericDatumReader<>());
  }

  /** UUIDs and decimals have a logical type, and all writers agree on them. */
  private static boolean isPlain(Schema fixed) {
    return fixed.getProp("logicalType") == null;
  }

  private static Schema wanted(Schema type, String name, boolean ofDeletes) {
    return switch (type.getType()) {
      case RECORD ->
          withProperties(
              Schema.createRecord(
                  type.getName(),
                  null,
                  type.getNamespace(),
                  false,
                  type.getFields().stream()
                      .map(field ->
                          new Schema.Field(field, wanted(field.schema(), field.name(), ofDeletes)))
                      .toList()),
              type);
      case UNION ->
          Schema.createUnion(
              type.getTypes().stream().map(each -> wanted(each, name, ofDeletes)).toList());
      case ARRAY ->
          ofDeletes && name.equals(EQUALITY_IDS)
              ? withProperties(Schema.createArray(Schema.create(Schema.Type.INT)), type)
              : type;
      case FIXED -> isPlain(type) ? Schema.create(Schema.Type.BYTES) : type;
      default -> type;
    };
  }

  private static Schema withProperties(Schema type, Schema original) {
    type.addAllProps(original);
    return type;
  }

  /**
   * Fails unless every fixed value has its length in front, or none, and each block ends with its
   * last entry.
   */
  private static byte[] copy(byte[] manifest, Schema wanted, boolean hasLengths)
      throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var in = open(manifest);
        var out = new DataFileWriter<>(new GenericDatumWriter<>())) {
      copyProperties(in, out);
      out.setCodec(CodecFactory.deflateCodec(Deflater.BEST_SPEED)).create(wanted, bytes);
      while (in.hasNext()) {
        long entries = in.getBlockCount();
        var block = new Block(ByteBuffers.toByteArray(in.nextBlock()), hasLengths);
        for (long i = 0; i < entries; i++) {
          out.appendEncoded(block.next(in.getSchema()));
        }
        if (block.position() != block.bytes.length) {
          throw new IOException("a block of a manifest is longer than its entries");
        }
      }
    }
    return bytes.toByteArray();
  }

  /** Copies encoded entries, and adds the lengths that they lack. */
  private static final class Block {
    private final byte[] bytes;
    private final boolean hasLengths;
    private final ByteArrayInputStream in;
    private final Decoder decoder;
    private final ByteArrayOutputStream entry = new ByteArrayOutputStream();
    private int copied;

    Block(byte[] bytes, boolean hasLengths) {
      this.bytes = bytes;
      this.hasLengths = hasLengths;
      this.in = new ByteArrayInputStream(bytes);
      this.decoder = DecoderFactory.get().directBinaryDecoder(in, null);
    }

    int position() {
      return bytes.length - in.available();
    }

    ByteBuffer next(Schema type) throws IOException {
      entry.reset();
      pass(type);
      copyPassed();
      return ByteBuffer.wrap(entry.toByteArray());
    }

    private void copyPassed() {
      entry.write(bytes, copied, position() - copied);
      copied = position();
    }

    private void pass(Schema type) throws IOException {
      switch (type.getType()) {
        case RECORD -> {
          for (Schema.Field field : type.getFields()) {
            pass(field.schema());
          }
        }
        case UNION -> pass(type.getTypes().get(decoder.readIndex()));
        case FIXED -> {
          if (isPlain(type) && !hasLengths) {
            copyPassed();
            EncoderFactory.get().directBinaryEncoder(entry, null).writeInt(type.getFixedSize());
          } else if (isPlain(type) && decoder.readInt() != type.getFixedSize()) {
            throw new IOException("a fixed value has no length in front");
          }
          decoder.skipFixed(type.getFixedSize());
        }
        default -> GenericDatumReader.skip(type, decoder);
      }
    }
  }
}
