package io.mangonel.postgres.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.postgres.frame.PgBuffer;
import io.mangonel.rows.ArrowValues;
import io.mangonel.rows.ValueText;
import io.mangonel.rows.Zones;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntervalMonthDayNanoVector;
import org.apache.arrow.vector.NullVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeNanoVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.complex.BaseListVector;
import org.apache.arrow.vector.types.pojo.ArrowType;

/** Writes the values of one Arrow vector as a PostgreSQL type. */
final class PgValues {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern QUOTED_IN_ARRAY = Pattern.compile("(?i)^(null)?$|[{},\"\\\\\\s]");
  private static final Set<PgType.Scalar> NEVER_QUOTED =
      EnumSet.of(
          PgType.Scalar.BOOL,
          PgType.Scalar.INT2,
          PgType.Scalar.INT4,
          PgType.Scalar.INT8,
          PgType.Scalar.OID,
          PgType.Scalar.FLOAT4,
          PgType.Scalar.FLOAT8,
          PgType.Scalar.NUMERIC);
  private static final int LONG_DIGITS = 18;

  private final FieldVector vector;
  private final ObjIntConsumer<PgBuffer> writer;

  PgValues(FieldVector vector, PgType type, boolean binary) {
    this.vector = vector;
    if (vector instanceof NullVector) {
      writer = (_, _) -> {};
    } else if (type.array()) {
      writer = list(type.scalar(), binary, false);
    } else {
      writer = binary ? binary(type.scalar()) : text(type.scalar());
    }
  }

  boolean isNull(int row) {
    return vector.isNull(row);
  }

  void write(PgBuffer out, int row) {
    writer.accept(out, row);
  }

  /** Writes a value behind its length, which is -1 for NULL. */
  void writeWithLength(PgBuffer out, int row) {
    int start = out.int32(-1).size();
    if (!vector.isNull(row)) {
      writer.accept(out, row);
      out.set(start - 4, out.size() - start);
    }
  }

  private ObjIntConsumer<PgBuffer> text(PgType.Scalar type) {
    return switch (type) {
      case BOOL -> (out, row) -> out.put(((BitVector) vector).get(row) == 0 ? 'f' : 't');
      case INT2, INT4, INT8, OID -> (out, row) -> out.digits(integer(row), 1);
      case FLOAT4 ->
          (out, row) ->
              PgNumbers.floating(Float.toString(((Float4Vector) vector).get(row)), 6, out);
      case FLOAT8 -> (out, row) -> PgNumbers.floating(((Float8Vector) vector).get(row), out);
      case NUMERIC -> (out, row) -> out.text(decimal(row).toPlainString());
      case BYTEA ->
          (out, row) ->
              out.text("\\x").text(HexFormat.of().formatHex((byte[]) vector.getObject(row)));
      case DATE -> (out, row) -> PgTimes.date(((DateDayVector) vector).get(row), out);
      case TIME -> (out, row) -> PgTimes.time(timeUs(row), out);
      case TIMESTAMP, TIMESTAMPTZ -> {
        var arrow = (ArrowType.Timestamp) vector.getField().getType();
        ZoneId zone = arrow.getTimezone() == null ? null : Zones.of(arrow.getTimezone());
        yield (out, row) -> PgTimes.timestamp(timestampUs(arrow, row), zone, out);
      }
      case INTERVAL -> (out, row) -> interval(out, row, false);
      case INT2VECTOR -> list(PgType.Scalar.INT2, false, true);
      case OIDVECTOR -> list(PgType.Scalar.OID, false, true);
      case JSON, JSONB -> vector instanceof VarCharVector ? this::bytes : this::json;
      case TEXT, CHAR, NAME, BPCHAR, VARCHAR, TIMETZ, VARBIT, UUID ->
          vector instanceof VarCharVector ? this::bytes : (out, row) -> out.text(string(row));
    };
  }

  private ObjIntConsumer<PgBuffer> binary(PgType.Scalar type) {
    return switch (type) {
      case BOOL -> (out, row) -> out.put(((BitVector) vector).get(row));
      case INT2 -> (out, row) -> out.int16((int) integer(row));
      case INT4, OID -> (out, row) -> out.int32((int) integer(row));
      case INT8 -> (out, row) -> out.int64(integer(row));
      case FLOAT4 ->
          (out, row) -> out.int32(Float.floatToIntBits(((Float4Vector) vector).get(row)));
      case FLOAT8 ->
          (out, row) -> out.int64(Double.doubleToLongBits(((Float8Vector) vector).get(row)));
      case NUMERIC -> (out, row) -> PgNumbers.write(decimal(row), out);
      case BYTEA -> this::bytes;
      case DATE ->
          (out, row) ->
              out.int32(
                  Math.toIntExact(
                      from2000(
                          ((DateDayVector) vector).get(row),
                          Integer.MAX_VALUE,
                          PgTimes.EPOCH_DAYS)));
      case TIME -> (out, row) -> out.int64(timeUs(row));
      case TIMESTAMP, TIMESTAMPTZ -> {
        var arrow = (ArrowType.Timestamp) vector.getField().getType();
        yield (out, row) ->
            out.int64(from2000(timestampUs(arrow, row), Long.MAX_VALUE, PgTimes.EPOCH_US));
      }
      case INTERVAL -> (out, row) -> interval(out, row, true);
      case TIMETZ -> this::zonedTime;
      case VARBIT -> this::bits;
      case UUID -> (out, row) -> out.put(HexFormat.of().parseHex(string(row).replace("-", "")));
      case CHAR -> (out, row) -> out.text(string(row).isEmpty() ? "\0" : string(row));
      case INT2VECTOR -> list(PgType.Scalar.INT2, true, true);
      case OIDVECTOR -> list(PgType.Scalar.OID, true, true);
      case TEXT, NAME, BPCHAR, VARCHAR, JSON, JSONB -> text(type);
    };
  }

  /**
   * @param bare whether it is a vector of the catalogue, which counts from 0 and has no braces
   */
  private ObjIntConsumer<PgBuffer> list(PgType.Scalar element, boolean binary, boolean bare) {
    var lists = (BaseListVector) vector;
    var values = new PgValues(vector.getChildrenFromFields().getFirst(), element.type(), binary);
    boolean bareElements = NEVER_QUOTED.contains(element);
    return (out, row) -> {
      int from = lists.getElementStartIndex(row);
      int to = lists.getElementEndIndex(row);
      if (binary) {
        out.int32(to > from ? 1 : 0)
            .int32(IntStream.range(from, to).anyMatch(values::isNull) ? 1 : 0)
            .int32(element.type().oid());
        if (to > from) {
          out.int32(to - from).int32(bare ? 0 : 1);
        }
        IntStream.range(from, to).forEach(i -> values.writeWithLength(out, i));
      } else {
        out.text(bare ? "" : "{");
        for (int i = from; i < to; i++) {
          values.element(i == from ? out : out.put(bare ? ' ' : ','), i, bareElements);
        }
        out.text(bare ? "" : "}");
      }
    };
  }

  private void element(PgBuffer out, int row, boolean neverQuoted) {
    if (isNull(row)) {
      out.text("NULL");
      return;
    }
    int start = out.size();
    write(out, row);
    if (neverQuoted) {
      return;
    }
    String text = new String(out.cut(start), UTF_8);
    out.text(
        QUOTED_IN_ARRAY.matcher(text).find()
            ? '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
            : text);
  }

  private void bytes(PgBuffer out, int row) {
    var values = (BaseVariableWidthVector) vector;
    int from = values.getStartOffset(row);
    int length = values.getStartOffset(row + 1) - from;
    int at = out.reserve(length);
    values.getDataBuffer().getBytes(from, out.array(), at, length);
  }

  private void json(PgBuffer out, int row) {
    var text = new StringWriter();
    try (JsonGenerator json = JSON.createGenerator(text)) {
      ValueText.write(ArrowValues.read(vector, row), json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.text(text.toString());
  }

  private String string(int row) {
    return ValueText.text(ArrowValues.read(vector, row));
  }

  private long integer(int row) {
    return ((BaseIntVector) vector).getValueAsLong(row);
  }

  private BigDecimal decimal(int row) {
    if (vector instanceof DecimalVector decimals) {
      return decimals.getPrecision() <= LONG_DIGITS
          ? BigDecimal.valueOf(
              decimals.getDataBuffer().getLong((long) row * DecimalVector.TYPE_WIDTH),
              decimals.getScale())
          : decimals.getObject(row);
    }
    return new BigDecimal(string(row));
  }

  private long timeUs(int row) {
    return vector instanceof TimeNanoVector nanos
        ? nanos.get(row) / 1_000
        : ((TimeMicroVector) vector).get(row);
  }

  private long timestampUs(ArrowType.Timestamp type, int row) {
    long ticks = ((TimeStampVector) vector).get(row);
    return Math.abs(ticks) == Long.MAX_VALUE
        ? ticks
        : switch (type.getUnit()) {
          case SECOND -> Math.multiplyExact(ticks, PgTimes.SECOND_US);
          case MILLISECOND -> Math.multiplyExact(ticks, 1_000);
          case MICROSECOND -> ticks;
          case NANOSECOND -> Math.floorDiv(ticks, 1_000);
        };
  }

  private static long from2000(long value, long infinity, long epoch) {
    return value == infinity
        ? infinity
        : value == -infinity ? -infinity - 1 : Math.subtractExact(value, epoch);
  }

  private void interval(PgBuffer out, int row, boolean binary) {
    int months = IntervalMonthDayNanoVector.getMonths(vector.getDataBuffer(), row);
    int days = IntervalMonthDayNanoVector.getDays(vector.getDataBuffer(), row);
    long micros = IntervalMonthDayNanoVector.getNanoseconds(vector.getDataBuffer(), row) / 1_000;
    if (binary) {
      out.int64(micros).int32(days).int32(months);
    } else {
      PgTimes.interval(months, days, micros, out);
    }
  }

  private void zonedTime(PgBuffer out, int row) {
    String[] parts = string(row).split("(?=[+-])", 2);
    out.int64(
        parts[0].startsWith("24")
            ? PgTimes.DAY_US
            : LocalTime.parse(parts[0]).toNanoOfDay() / 1_000);
    out.int32(-ZoneOffset.of(parts[1]).getTotalSeconds());
  }

  private void bits(PgBuffer out, int row) {
    String bits = string(row);
    String padded = bits + "0000000";
    out.int32(bits.length());
    for (int i = 0; i < bits.length(); i += 8) {
      out.put(Integer.parseInt(padded, i, i + 8, 2));
    }
  }
}
