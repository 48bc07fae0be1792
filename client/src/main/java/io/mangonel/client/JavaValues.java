package io.mangonel.client;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeNanoVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt1Vector;
import org.apache.arrow.vector.UInt2Vector;
import org.apache.arrow.vector.UInt4Vector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.complex.BaseListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.util.Text;
import org.jspecify.annotations.Nullable;

/**
 * Reads Arrow's values as the JDK's classes. Arrow's own objects have unsigned integers as signed
 * ones, dates and instants as counts, and structs without their NULL fields.
 */
final class JavaValues {
  private static final long NANOS_PER_MICRO = 1_000;

  private JavaValues() {}

  static @Nullable Object of(FieldVector vector, int row) {
    if (vector.isNull(row)) {
      return null;
    }
    return switch (vector) {
      case UInt1Vector unsigned -> unsigned.getObjectNoOverflow(row);
      case UInt2Vector unsigned -> Integer.valueOf(unsigned.get(row));
      case UInt4Vector unsigned -> unsigned.getObjectNoOverflow(row);
      case UInt8Vector unsigned -> unsigned.getObjectNoOverflow(row);
      case DateDayVector days -> date(days.get(row));
      case TimeMicroVector time -> time(time.get(row) * NANOS_PER_MICRO);
      case TimeNanoVector time -> time(time.get(row));
      case TimeStampVector stamps ->
          timestamp(stamps.get(row), (ArrowType.Timestamp) stamps.getField().getType());
      case MapVector map -> entries(map, row);
      case BaseListVector list -> elements(list, row);
      case StructVector struct -> fields(struct, row);
      default -> plain(vector.getObject(row));
    };
  }

  private static @Nullable Object plain(@Nullable Object value) {
    return value instanceof Text text ? text.toString() : value;
  }

  /** DuckDB's infinities are the largest count and its negation. */
  private static LocalDate date(int days) {
    return switch (days) {
      case Integer.MAX_VALUE -> LocalDate.MAX;
      case -Integer.MAX_VALUE -> LocalDate.MIN;
      default -> LocalDate.ofEpochDay(days);
    };
  }

  /** Java has no 24:00. */
  private static LocalTime time(long nanos) {
    return LocalTime.ofNanoOfDay(Math.min(nanos, LocalTime.MAX.toNanoOfDay()));
  }

  private static Object timestamp(long ticks, ArrowType.Timestamp type) {
    boolean local = type.getTimezone() == null;
    if (ticks == Long.MAX_VALUE) {
      return local ? LocalDateTime.MAX : Instant.MAX;
    }
    if (ticks == -Long.MAX_VALUE) {
      return local ? LocalDateTime.MIN : Instant.MIN;
    }
    ChronoUnit unit =
        switch (type.getUnit()) {
          case SECOND -> ChronoUnit.SECONDS;
          case MILLISECOND -> ChronoUnit.MILLIS;
          case MICROSECOND -> ChronoUnit.MICROS;
          case NANOSECOND -> ChronoUnit.NANOS;
        };
    Instant instant = Instant.EPOCH.plus(ticks, unit);
    return local ? LocalDateTime.ofInstant(instant, ZoneOffset.UTC) : instant;
  }

  private static List<@Nullable Object> elements(BaseListVector list, int row) {
    FieldVector elements = list.getChildrenFromFields().getFirst();
    List<@Nullable Object> values = new ArrayList<>();
    for (int i = list.getElementStartIndex(row); i < list.getElementEndIndex(row); i++) {
      values.add(of(elements, i));
    }
    return values;
  }

  private static Map<@Nullable Object, @Nullable Object> entries(MapVector map, int row) {
    List<FieldVector> pairs = map.getDataVector().getChildrenFromFields();
    Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
    for (int i = map.getElementStartIndex(row); i < map.getElementEndIndex(row); i++) {
      entries.put(of(pairs.getFirst(), i), of(pairs.getLast(), i));
    }
    return entries;
  }

  private static Map<String, @Nullable Object> fields(StructVector struct, int row) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    for (FieldVector field : struct.getChildrenFromFields()) {
      fields.put(field.getName(), of(field, row));
    }
    return fields;
  }
}
