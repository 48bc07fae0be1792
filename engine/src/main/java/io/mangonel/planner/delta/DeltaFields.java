package io.mangonel.planner.delta;

import io.delta.kernel.types.ArrayType;
import io.delta.kernel.types.BinaryType;
import io.delta.kernel.types.BooleanType;
import io.delta.kernel.types.ByteType;
import io.delta.kernel.types.DataType;
import io.delta.kernel.types.DateType;
import io.delta.kernel.types.DecimalType;
import io.delta.kernel.types.DoubleType;
import io.delta.kernel.types.FieldMetadata;
import io.delta.kernel.types.FloatType;
import io.delta.kernel.types.IntegerType;
import io.delta.kernel.types.LongType;
import io.delta.kernel.types.MapType;
import io.delta.kernel.types.ShortType;
import io.delta.kernel.types.StringType;
import io.delta.kernel.types.StructField;
import io.delta.kernel.types.StructType;
import io.delta.kernel.types.TimestampNTZType;
import io.delta.kernel.types.TimestampType;
import io.delta.kernel.types.VariantType;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableValues;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates the schema of a Delta table into DuckDB's types. */
final class DeltaFields {
  private final String table;
  private final String mapping;
  private int unnumbered;

  /** The column mapping is {@code none}, {@code name} or {@code id}. */
  DeltaFields(String table, String mapping) {
    if (!List.of("none", "name", "id").contains(mapping)) {
      throw TableException.unsupported(table, "the column mapping '" + mapping + "'");
    }
    this.table = table;
    this.mapping = mapping;
  }

  /**
   * A partition column gets no field id, because its value in the log counts even if a file has it.
   */
  TableField field(StructField field, boolean partition) {
    FieldMetadata metadata = field.getMetadata();
    String stored =
        mapping.equals("none")
            ? field.getName()
            : metadata.getString("delta.columnMapping.physicalName");
    int id =
        mapping.equals("id") && !partition
            ? Math.toIntExact(metadata.getLong("delta.columnMapping.id"))
            : --unnumbered;
    return field(id, field.getName(), field.getDataType(), List.of(stored));
  }

  private TableField field(int id, String name, DataType type, List<String> stored) {
    List<TableField> children =
        switch (type) {
          case StructType struct ->
              struct.fields().stream().map(field -> field(field, false)).toList();
          case ArrayType array -> List.of(part(name, array.getElementType()));
          case MapType map -> List.of(part(name, map.getKeyType()), part(name, map.getValueType()));
          default -> List.of();
        };
    return new TableField(id, name, type(name, type), children, stored, null);
  }

  private TableField part(String name, DataType type) {
    return field(--unnumbered, name, type, List.of());
  }

  private String type(String name, DataType type) {
    return switch (type) {
      case StructType _ -> TableField.STRUCT;
      case ArrayType _ -> TableField.LIST;
      case MapType _ -> TableField.MAP;
      case BooleanType _ -> "BOOLEAN";
      case ByteType _ -> "TINYINT";
      case ShortType _ -> "SMALLINT";
      case IntegerType _ -> "INTEGER";
      case LongType _ -> "BIGINT";
      case FloatType _ -> "FLOAT";
      case DoubleType _ -> "DOUBLE";
      case DecimalType decimal ->
          "DECIMAL(" + decimal.getPrecision() + "," + decimal.getScale() + ")";
      case StringType text when text.equals(StringType.STRING) -> "VARCHAR";
      case StringType _ ->
          throw TableException.unsupported(table, "a collation on the column \"" + name + "\"");
      case BinaryType _ -> "BLOB";
      case DateType _ -> "DATE";
      case TimestampType _ -> TableValues.ZONED;
      case TimestampNTZType _ -> "TIMESTAMP";
      case VariantType _ -> "VARIANT";
      default ->
          throw TableException.unsupported(table, "the " + type + " column \"" + name + "\"");
    };
  }

  /**
   * Returns the text that DuckDB casts to a partition value. The log writes NULL as an empty text,
   * too.
   */
  static @Nullable String partitionValue(TableField field, @Nullable String written) {
    if (written == null || written.isEmpty()) {
      return null;
    }
    return switch (field.type()) {
      case TableValues.ZONED -> TableValues.text(TableValues.instant(written), true);
      case "BLOB" -> TableValues.text(written.getBytes(StandardCharsets.UTF_8));
      default -> written;
    };
  }
}
