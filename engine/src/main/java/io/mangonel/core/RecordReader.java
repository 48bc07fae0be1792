package io.mangonel.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads what {@link RecordWriter} wrote. */
public final class RecordReader {
  /** The size of the cache of recent texts, which is indexed by their length. */
  private static final int RECENT_TEXTS = 16;

  private final byte[] buffer;
  private final @Nullable Ascii[] recent = new Ascii[RECENT_TEXTS];
  private int position;
  private int version;

  /** A text, and where it was read. */
  private record Ascii(String text, int from, int size) {
    boolean isAt(byte[] buffer, int other, int otherSize) {
      return size == otherSize
          && Arrays.equals(buffer, from, from + size, buffer, other, other + size);
    }
  }

  public RecordReader(Bytes bytes) {
    this.buffer = bytes.toByteArray();
  }

  /**
   * Reads a whole record.
   *
   * @throws UnreadableRecordException also if a value refuses what is read, as an enum does
   */
  public static <T> T decode(Bytes bytes, Function<RecordReader, T> read) {
    var in = new RecordReader(bytes);
    try {
      T record = read.apply(in);
      in.end();
      return record;
    } catch (IllegalArgumentException refused) {
      throw new UnreadableRecordException(refused);
    }
  }

  /**
   * Reads a record's format version.
   *
   * @throws UnreadableRecordException when it is newer than {@code known}
   */
  public int version(String record, int known) {
    version = integer();
    if (version < 1 || version > known) {
      throw new UnreadableRecordException(
          record + " has format version " + version + "; this build reads 1 to " + known);
    }
    return version;
  }

  /**
   * Returns the record's version, on which its nested parts depend, or 0 before the version is
   * read.
   */
  public int version() {
    return version;
  }

  public long number() {
    long rest = varint();
    return (rest >>> 1) ^ -(rest & 1);
  }

  public int integer() {
    long number = number();
    if (number != (int) number) {
      throw new UnreadableRecordException("number too large at " + position);
    }
    return (int) number;
  }

  public boolean flag() {
    return octet() != 0;
  }

  /** Reads a text. Ids repeat from one attempt to the next, so a recent equal string is reused. */
  public String text() {
    int size = size();
    int from = position;
    Ascii before = recent[size % RECENT_TEXTS];
    if (before != null && before.isAt(buffer, from, size)) {
      position += size;
      return before.text;
    }
    var characters = new char[size];
    for (int i = 0; i < size; i++) {
      characters[i] = (char) varint();
    }
    var text = new String(characters);
    if (position == from + size) { // Each character was a byte.
      recent[size % RECENT_TEXTS] = new Ascii(text, from, size);
    }
    return text;
  }

  public Bytes bytes() {
    int size = size();
    var bytes = Bytes.of(Arrays.copyOfRange(buffer, position, position + size));
    position += size;
    return bytes;
  }

  public <T> List<T> list(Function<RecordReader, T> read) {
    int size = size();
    var list = new ArrayList<T>(size);
    for (int i = 0; i < size; i++) {
      list.add(read.apply(this));
    }
    return list;
  }

  /** Throws unless everything was read. */
  public void end() {
    if (position != buffer.length) {
      throw new UnreadableRecordException(buffer.length - position + " bytes too many");
    }
  }

  /** A size never exceeds what is left: each element takes at least a byte. */
  private int size() {
    long size = number();
    if (size < 0 || size > buffer.length - position) {
      throw new UnreadableRecordException("size " + size + " at " + position);
    }
    return (int) size;
  }

  private long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      byte next = octet();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new UnreadableRecordException("number too long at " + position);
  }

  private byte octet() {
    if (position >= buffer.length) {
      throw new UnreadableRecordException("ends at " + position);
    }
    return buffer[position++];
  }
}
