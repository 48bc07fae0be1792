package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import io.delta.kernel.data.ArrayValue;
import io.delta.kernel.data.ColumnVector;
import io.delta.kernel.data.MapValue;
import io.delta.kernel.types.ArrayType;
import io.delta.kernel.types.DataType;
import io.delta.kernel.types.MapType;
import io.delta.kernel.types.StringType;
import io.delta.kernel.types.StructField;
import io.delta.kernel.types.StructType;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A column of actions of a Delta log, whose values are JSON. */
record JsonVector(DataType type, List<JsonNode> values) implements ColumnVector {
  private static final Pattern VOID =
      Pattern.compile("(\"(?:type|elementType|valueType)\"\\s*:\\s*)\"void\"");

  @Override
  public DataType getDataType() {
    return type;
  }

  @Override
  public int getSize() {
    return values.size();
  }

  @Override
  public void close() {}

  @Override
  public boolean isNullAt(int row) {
    return values.get(row).isNull() || values.get(row).isMissingNode();
  }

  @Override
  public boolean getBoolean(int row) {
    return values.get(row).asBoolean();
  }

  @Override
  public int getInt(int row) {
    return Math.toIntExact(getLong(row));
  }

  @Override
  public long getLong(int row) {
    return Long.parseLong(values.get(row).asText());
  }

  @Override
  public @Nullable String getString(int row) {
    JsonNode value = values.get(row);
    return isNullAt(row) ? null : value.isTextual() ? value.textValue() : value.toString();
  }

  @Override
  public ColumnVector getChild(int ordinal) {
    StructField field = ((StructType) type).at(ordinal);
    List<JsonNode> children = Lists.transform(values, value -> value.path(field.getName()));
    return new JsonVector(
        field.getDataType(),
        field.getName().equals("schemaString")
            ? Lists.transform(children, JsonVector::withoutVoid)
            : children);
  }

  /** Gives a column of NULLs without a type the one that DuckDB has for such values: integer. */
  private static JsonNode withoutVoid(JsonNode schema) {
    return schema.isTextual()
        ? TextNode.valueOf(VOID.matcher(schema.textValue()).replaceAll("$1\"integer\""))
        : schema;
  }

  @Override
  public @Nullable ArrayValue getArray(int row) {
    return isNullAt(row)
        ? null
        : new Elements(
            new JsonVector(
                ((ArrayType) type).getElementType(), Lists.newArrayList(values.get(row))));
  }

  @Override
  public @Nullable MapValue getMap(int row) {
    JsonNode map = values.get(row);
    return isNullAt(row)
        ? null
        : new Entries(
            new JsonVector(
                StringType.STRING,
                map.properties().stream()
                    .<JsonNode>map(entry -> TextNode.valueOf(entry.getKey()))
                    .toList()),
            new JsonVector(((MapType) type).getValueType(), Lists.newArrayList(map)));
  }

  private record Elements(ColumnVector elements) implements ArrayValue {
    @Override
    public int getSize() {
      return elements.getSize();
    }

    @Override
    public ColumnVector getElements() {
      return elements;
    }
  }

  private record Entries(ColumnVector keys, ColumnVector values) implements MapValue {
    @Override
    public int getSize() {
      return keys.getSize();
    }

    @Override
    public ColumnVector getKeys() {
      return keys;
    }

    @Override
    public ColumnVector getValues() {
      return values;
    }
  }
}
