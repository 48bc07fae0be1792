package io.mangonel.postgres.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mangonel.planner.postgres.PgArrayLiteral;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.PgLiterals;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgBuffer;
import io.mangonel.postgres.frame.PgMessage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns the values of parameters into SQL literals. */
public final class PgParameters {
  private PgParameters() {}

  /**
   * @param open whether the client has left the type to the server
   */
  public static String literal(
      @Nullable ByteBuffer value, PgType type, boolean binary, boolean open) {
    if (open && type.equals(PgType.TEXT) && value != null) {
      return PgLiterals.quoted(PgMessage.text(value));
    }
    if (value == null || !binary) {
      return PgLiterals.of(value == null ? null : PgMessage.text(value), type);
    }
    try {
      return type.array() ? list(value, type) : PgLiterals.of(text(value, type), type);
    } catch (BufferUnderflowException | IndexOutOfBoundsException | ArithmeticException e) {
      throw malformed(type);
    }
  }

  private static String list(ByteBuffer in, PgType type) {
    int dimensions = in.getInt();
    in.getInt(); // whether there are NULLs
    PgType element = PgType.ofOid(in.getInt()).orElseThrow(() -> malformed(type));
    if (dimensions > 1) {
      throw PgLiterals.severalDimensions();
    }
    var elements = new PgArrayLiteral(type);
    for (long left = dimensions == 0 ? 0 : in.getLong() >> 32; left > 0; left--) {
      int length = in.getInt();
      elements.add(length == -1 ? null : text(in.slice(in.position(), length), element));
      in.position(in.position() + Math.max(0, length));
    }
    return elements.sql();
  }

  /** Converts a value from the binary format to the text format. */
  private static String text(ByteBuffer in, PgType type) {
    var out = new PgBuffer();
    switch (type.scalar()) {
      case BOOL -> out.put(in.get() == 0 ? 'f' : 't');
      case INT2 -> out.digits(in.getShort(), 1);
      case INT4 -> out.digits(in.getInt(), 1);
      case INT8 -> out.digits(in.getLong(), 1);
      case OID -> out.digits(Integer.toUnsignedLong(in.getInt()), 1);
      case FLOAT4 -> out.text(Float.toString(in.getFloat()));
      case FLOAT8 -> out.text(Double.toString(in.getDouble()));
      case NUMERIC -> out.text(PgNumbers.read(in));
      case TEXT, CHAR, NAME, BPCHAR, VARCHAR, JSON -> out.text(PgMessage.text(in));
      case JSONB -> {
        in.get(); // the version
        out.text(PgMessage.text(in));
      }
      case BYTEA -> out.text("\\x" + HexFormat.of().formatHex(rest(in)));
      case UUID -> out.text(new UUID(in.getLong(), in.getLong()).toString());
      case DATE ->
          PgTimes.date(
              Math.toIntExact(from1970(in.getInt(), Integer.MAX_VALUE, PgTimes.EPOCH_DAYS)), out);
      case TIME -> PgTimes.time(in.getLong(), out);
      case TIMETZ -> {
        PgTimes.time(in.getLong(), out);
        PgTimes.offset(-in.getInt(), out);
      }
      case TIMESTAMP, TIMESTAMPTZ ->
          PgTimes.timestamp(
              from1970(in.getLong(), Long.MAX_VALUE, PgTimes.EPOCH_US),
              type.scalar() == PgType.Scalar.TIMESTAMP ? null : ZoneOffset.UTC,
              out);
      case INTERVAL ->
          out.text(
              in.getLong() + " microseconds " + in.getInt() + " days " + in.getInt() + " months");
      case VARBIT -> {
        int count = in.getInt();
        byte[] bits = rest(in);
        for (int i = 0; i < count; i++) {
          out.put('0' + ((bits[i / 8] >> (7 - i % 8)) & 1));
        }
      }
      case INT2VECTOR, OIDVECTOR -> throw malformed(type);
    }
    if (in.hasRemaining()) {
      throw malformed(type);
    }
    return new String(out.cut(0), UTF_8);
  }

  private static long from1970(long value, long infinity, long epoch) {
    return value == infinity
        ? infinity
        : value < -infinity ? -infinity : Math.addExact(value, epoch);
  }

  private static byte[] rest(ByteBuffer in) {
    byte[] bytes = new byte[in.remaining()];
    in.get(bytes);
    return bytes;
  }

  private static PgException malformed(PgType type) {
    return new PgException(
        SqlState.INVALID_BINARY,
        "incorrect binary data format for a parameter of type " + type.sql());
  }
}
