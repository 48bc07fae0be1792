package io.mangonel.postgres.frame;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Bytes in network order, which grow as they are written. */
public final class PgBuffer {
  private static final int SMALL_BYTES = 512;
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes = new byte[SMALL_BYTES];
  private int size;

  public int size() {
    return size;
  }

  /** Returns the array, which is valid until the next write. */
  public byte[] array() {
    return bytes;
  }

  public void truncate(int length) {
    size = length;
  }

  /** Removes and returns everything from an index on. */
  public byte[] cut(int from) {
    byte[] rest = Arrays.copyOfRange(bytes, from, size);
    size = from;
    return rest;
  }

  void shrink() {
    if (size == 0 && bytes.length > SMALL_BYTES) {
      bytes = new byte[SMALL_BYTES];
    }
  }

  /** Appends room for the caller to fill, and returns its index. */
  public int reserve(int count) {
    if (count > bytes.length - size) {
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, count), 2 * bytes.length));
    }
    size += count;
    return size - count;
  }

  public PgBuffer put(int value) {
    int at = reserve(1);
    bytes[at] = (byte) value;
    return this;
  }

  public PgBuffer put(byte[] more) {
    int at = reserve(more.length);
    System.arraycopy(more, 0, bytes, at, more.length);
    return this;
  }

  public PgBuffer int16(int value) {
    return put(value >> 8).put(value);
  }

  public PgBuffer int32(int value) {
    set(reserve(4), value);
    return this;
  }

  public PgBuffer int64(long value) {
    return int32((int) (value >> 32)).int32((int) value);
  }

  public void set(int at, int value) {
    INT.set(bytes, at, value);
  }

  public PgBuffer text(String text) {
    return put(text.getBytes(UTF_8));
  }

  /** Writes a text that a zero ends, and which therefore cannot contain one. */
  public PgBuffer string(String text) {
    return text(text.replace("\0", "\\0")).put(0);
  }

  /** Writes a number in decimal, with at least {@code width} digits. */
  public PgBuffer digits(long value, int width) {
    if (value < 0) {
      put('-');
    }
    long rest = value < 0 ? value : -value;
    int count = 1;
    for (long bound = -10; count < 19 && rest <= bound; bound *= 10) {
      count++;
    }
    int at = reserve(Math.max(count, width));
    for (int i = size - 1; i >= at; i--) {
      long higher = rest / 10;
      bytes[i] = (byte) ('0' + higher * 10 - rest);
      rest = higher;
    }
    return this;
  }

  /** Writes decimal places without the zeros at their end, and nothing if all are zero. */
  public void fraction(long value, int places) {
    if (value != 0) {
      put('.').digits(value, places);
      while (bytes[size - 1] == '0') {
        size--;
      }
    }
  }
}
