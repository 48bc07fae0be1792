package io.mangonel.planner.parquet;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.apache.parquet.format.ConvertedType;
import org.apache.parquet.format.FieldRepetitionType;
import org.apache.parquet.format.LogicalType;
import org.apache.parquet.format.SchemaElement;
import org.apache.parquet.format.Type;
import org.jspecify.annotations.Nullable;

/**
 * A leaf of a file's schema, which gives the stored bounds their meaning.
 *
 * @param name the name of the table's column that it is, or is nested in
 * @param width the bytes of a little-endian number; 0 if values are strings of bytes
 * @param scale the decimal places of a {@link Kind#SCALED} number or a {@link Kind#TIMESTAMP}
 */
public record ParquetColumn(String name, Kind kind, int width, int scale) {
  private static final long DAY_SECONDS = 86_400;

  private static final BigDecimal INFINITE_NANOS = BigDecimal.valueOf(Long.MAX_VALUE, 9);

  /** How the bounds are read. */
  public enum Kind {
    SIGNED,
    UNSIGNED,
    DATE,
    /** A decimal. */
    SCALED,
    /** A timestamp, as seconds with decimal places. */
    TIMESTAMP,
    DOUBLE,
    TEXT,
    /** Its bounds are not used. */
    OTHER
  }

  static ParquetColumn of(String name, boolean nested, SchemaElement element) {
    Type type = element.getType();
    int width =
        type == Type.INT32
            ? Integer.BYTES
            : type == Type.INT64 || type == Type.DOUBLE ? Long.BYTES : 0;
    boolean single = !nested && element.getRepetition_type() != FieldRepetitionType.REPEATED;
    Kind kind = single && type != null ? kind(element) : Kind.OTHER;
    return new ParquetColumn(name, kind, width, scale(element));
  }

  /**
   * Writers give a converted type beside the logical one wherever there is one that means the same.
   */
  private static Kind kind(SchemaElement element) {
    LogicalType logical = element.getLogicalType();
    ConvertedType converted = element.getConverted_type();
    Type type = element.getType();
    if (converted == ConvertedType.DECIMAL) {
      return Kind.SCALED;
    }
    if (logical != null && logical.isSetTIMESTAMP()) {
      return Kind.TIMESTAMP;
    }
    if (type != Type.INT32 && type != Type.INT64) {
      return type == Type.DOUBLE ? Kind.DOUBLE : type == Type.BYTE_ARRAY ? Kind.TEXT : Kind.OTHER;
    }
    if (converted == null) {
      return logical == null ? Kind.SIGNED : Kind.OTHER;
    }
    return switch (converted) {
      case INT_8, INT_16, INT_32, INT_64 -> Kind.SIGNED;
      case UINT_8, UINT_16, UINT_32, UINT_64 -> Kind.UNSIGNED;
      case DATE -> Kind.DATE;
      case TIMESTAMP_MILLIS, TIMESTAMP_MICROS -> Kind.TIMESTAMP;
      default -> Kind.OTHER;
    };
  }

  private static int scale(SchemaElement element) {
    LogicalType logical = element.getLogicalType();
    if (logical != null && logical.isSetTIMESTAMP()) {
      var unit = Objects.requireNonNull(logical.getTIMESTAMP().getUnit());
      return unit.isSetMILLIS() ? 3 : unit.isSetMICROS() ? 6 : 9;
    }
    ConvertedType converted = element.getConverted_type();
    return converted == ConvertedType.TIMESTAMP_MILLIS
        ? 3
        : converted == ConvertedType.TIMESTAMP_MICROS ? 6 : element.getScale();
  }

  /**
   * Returns a bound that is an integer of 64 bits, or a finite date as days; null for any other.
   */
  public @Nullable Long key(@Nullable String bound) {
    if (bound == null || bound.length() != width) {
      return null;
    }
    long value = bits(bound);
    boolean isKey =
        switch (kind) {
          case SIGNED -> true;
          case UNSIGNED -> value >= 0;
          case DATE -> Math.abs(value) < Integer.MAX_VALUE;
          case SCALED, TIMESTAMP, DOUBLE, TEXT, OTHER -> false;
        };
    return isKey ? value : null;
  }

  /**
   * Returns the second since 1970 in which a bound of timestamps lies; null for any other, and for
   * infinity in nanoseconds, which would seem a time of 1677 or 2262.
   */
  public @Nullable Long second(@Nullable String bound) {
    BigDecimal seconds = bound == null || kind != Kind.TIMESTAMP ? null : number(bound);
    return seconds == null || seconds.abs().compareTo(INFINITE_NANOS) == 0
        ? null
        : seconds.setScale(0, RoundingMode.FLOOR).longValue();
  }

  /** Compares a bound with a value of {@link WantedValues}. Returns null if they have no order. */
  @Nullable Integer compare(String bound, String value) {
    if (kind == Kind.TEXT) {
      return Arrays.compareUnsigned(
          bound.getBytes(StandardCharsets.ISO_8859_1), value.getBytes(StandardCharsets.UTF_8));
    }
    BigDecimal number = number(bound);
    return number == null ? null : number.compareTo(new BigDecimal(value));
  }

  /** Returns the bytes by which it stores a value of {@link WantedValues}, or null if in doubt. */
  byte @Nullable [] stored(String value) {
    if (kind == Kind.TEXT) {
      return value.getBytes(StandardCharsets.UTF_8);
    }
    if (width == 0 || kind == Kind.DOUBLE || kind == Kind.OTHER) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(value);
      long bits =
          (kind == Kind.DATE
                  ? number.divide(BigDecimal.valueOf(DAY_SECONDS), 0, RoundingMode.UNNECESSARY)
                  : number.movePointRight(scale))
              .toBigIntegerExact()
              .longValue();
      var bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(bits);
      return Arrays.copyOf(bytes.array(), width);
    } catch (ArithmeticException finer) {
      return null;
    }
  }

  private @Nullable BigDecimal number(String bound) {
    if (width == 0 && kind == Kind.SCALED && !bound.isEmpty()) {
      return new BigDecimal(new BigInteger(bound.getBytes(StandardCharsets.ISO_8859_1)), scale);
    }
    if (width == 0 || bound.length() != width) {
      return null;
    }
    long bits = bits(bound);
    return switch (kind) {
      case SIGNED -> BigDecimal.valueOf(bits);
      case UNSIGNED -> new BigDecimal(Long.toUnsignedString(bits));
      case DATE -> BigDecimal.valueOf(bits * DAY_SECONDS);
      case SCALED, TIMESTAMP -> BigDecimal.valueOf(bits, scale);
      case DOUBLE -> {
        double value = Double.longBitsToDouble(bits);
        yield Double.isFinite(value) ? BigDecimal.valueOf(value) : null;
      }
      case TEXT, OTHER -> null;
    };
  }

  private long bits(String bound) {
    long bits = 0;
    for (int i = width - 1; i >= 0; i--) {
      bits = (bits << Byte.SIZE) | bound.charAt(i);
    }
    return width == Integer.BYTES && kind != Kind.UNSIGNED ? (int) bits : bits;
  }
}
