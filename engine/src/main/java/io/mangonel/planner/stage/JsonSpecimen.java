package io.mangonel.planner.stage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.stage.StageInput.Column;
import java.math.BigInteger;
import java.util.List;

/**
 * Makes up JSON documents in which DuckDB detects given columns. Its option {@code columns} would
 * not do, because it then reads dates and times by other rules.
 */
final class JsonSpecimen {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** Without any key, the documents would not count as rows. */
  private static final String SPARE_KEY = "mangonel specimen";

  private JsonSpecimen() {}

  /**
   * Returns the text of a file. A type that DuckDB never detects comes out as another.
   *
   * @param array whether the file is one array, and not lines
   */
  static String of(List<Column> columns, boolean array) {
    return (array ? "[%s,\n%s]\n" : "%s\n%s\n").formatted(row(columns, true), row(columns, false));
  }

  private static JsonNode row(List<Column> columns, boolean first) {
    ObjectNode row = JSON.objectNode().put(SPARE_KEY, 0);
    columns.forEach(column -> row.set(column.name(), value(TypeText.parse(column.type()), first)));
    return row;
  }

  private static JsonNode value(DataType type, boolean first) {
    return switch (type) {
      case DataType.ListOf(var element) -> JSON.arrayNode().add(value(element, first));
      // A struct cannot have a field without a name.
      case DataType.MapOf(var _, var values) -> JSON.objectNode().set("", value(values, first));
      case DataType.Struct(var fields) -> {
        ObjectNode struct = JSON.objectNode();
        fields.forEach(field -> struct.set(field.name(), value(field.type(), first)));
        yield struct;
      }
      default -> scalar(type.sql(), first);
    };
  }

  private static JsonNode scalar(String type, boolean first) {
    return switch (type) {
      case "BOOLEAN" -> JSON.booleanNode(true);
      case "BIGINT" -> JSON.numberNode(1);
      case "HUGEINT" -> JSON.numberNode(BigInteger.TWO.pow(Long.SIZE - 1));
      case "DOUBLE" -> JSON.numberNode(0.5);
      case "VARCHAR" -> JSON.textNode("text");
      case "UUID" -> JSON.textNode("00000000-0000-4000-8000-000000000000");
      case "DATE" -> JSON.textNode("2000-01-31");
      case "TIME" -> JSON.textNode("12:30:00");
      case "TIMESTAMP" -> JSON.textNode("2000-01-31 12:30:00");
      case "TIMESTAMP WITH TIME ZONE" -> JSON.textNode("2000-01-31T12:30:00+02:00");
      // Values of different kinds stay JSON.
      case "JSON" -> first ? JSON.booleanNode(true) : JSON.arrayNode();
      default -> JSON.nullNode();
    };
  }
}
