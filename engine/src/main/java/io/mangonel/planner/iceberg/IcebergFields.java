package io.mangonel.planner.iceberg;

import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableValues;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.mapping.MappedField;
import org.apache.iceberg.mapping.NameMapping;
import org.apache.iceberg.mapping.NameMappingParser;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/** Translates Iceberg's types and values into DuckDB's. */
record IcebergFields(String table, NameMapping mapping) {
  static IcebergFields of(String table, TableMetadata metadata) {
    String json = metadata.properties().get(TableProperties.DEFAULT_NAME_MAPPING);
    return new IcebergFields(
        table, json == null ? NameMapping.empty() : NameMappingParser.fromJson(json));
  }

  TableField field(Types.NestedField field) {
    Type type = field.type();
    MappedField mapped = mapping.find(field.fieldId());
    return new TableField(
        field.fieldId(),
        field.name(),
        type(field),
        type.isNestedType()
            ? type.asNestedType().fields().stream().map(this::field).toList()
            : List.of(),
        mapped == null ? List.of() : List.copyOf(mapped.names()),
        text(type, field.initialDefault()));
  }

  private String type(Types.NestedField field) {
    Type type = field.type();
    return switch (type.typeId()) {
      case BOOLEAN, INTEGER, FLOAT, DOUBLE, DATE, TIME, UUID, VARIANT, STRUCT, LIST, MAP ->
          type.typeId().name();
      // Such a column is always NULL, and DuckDB's tables give a NULL this type.
      case UNKNOWN -> "INTEGER";
      case LONG -> "BIGINT";
      case STRING -> "VARCHAR";
      case FIXED, BINARY -> "BLOB";
      case TIMESTAMP -> isZoned(type) ? TableValues.ZONED : "TIMESTAMP";
      case TIMESTAMP_NANO -> isZoned(type) ? TableValues.ZONED_NS : "TIMESTAMP_NS";
      case DECIMAL ->
          "DECIMAL(%s,%s)"
              .formatted(
                  ((Types.DecimalType) type).precision(), ((Types.DecimalType) type).scale());
      case GEOMETRY, GEOGRAPHY ->
          throw TableException.unsupported(
              table, "the " + type + " column \"" + field.name() + "\"");
    };
  }

  private static boolean isZoned(Type type) {
    return type.equals(Types.TimestampType.withZone())
        || type.equals(Types.TimestampNanoType.withZone());
  }

  /** Returns the text that DuckDB casts to a value, which is given in Iceberg's internal form. */
  @Nullable String text(Type type, @Nullable Object value) {
    if (value == null) {
      return null;
    }
    return switch (type.typeId()) {
      case BOOLEAN, INTEGER, LONG, FLOAT, STRING, UUID -> value.toString();
      case DOUBLE -> Double.toString(((Number) value).doubleValue());
      case DECIMAL -> ((BigDecimal) value).toPlainString();
      case DATE ->
          infinity((Integer) value, Integer.MAX_VALUE)
              .orElseGet(() -> TableValues.text(LocalDate.ofEpochDay((Integer) value)));
      case TIME ->
          DateTimeFormatter.ISO_LOCAL_TIME.format(
              LocalTime.MIDNIGHT.plus((Long) value, ChronoUnit.MICROS));
      case TIMESTAMP -> time(type, (Long) value, ChronoUnit.MICROS);
      case TIMESTAMP_NANO -> time(type, (Long) value, ChronoUnit.NANOS);
      case FIXED, BINARY -> TableValues.text(ByteBuffers.toByteArray((ByteBuffer) value));
      case STRUCT, LIST, MAP, VARIANT, UNKNOWN, GEOMETRY, GEOGRAPHY ->
          throw TableException.unsupported(table, "a default value of the type " + type);
    };
  }

  private static String time(Type type, long value, ChronoUnit unit) {
    return infinity(value, Long.MAX_VALUE)
        .orElseGet(() -> TableValues.text(Instant.EPOCH.plus(value, unit), isZoned(type)));
  }

  /** DuckDB stores its infinite dates and times as the greatest number, with either sign. */
  private static Optional<String> infinity(long value, long greatest) {
    return Optional.of(value > 0 ? "infinity" : "-infinity")
        .filter(_ -> Math.abs(value) == greatest);
  }
}
