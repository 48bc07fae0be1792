package io.mangonel.planner.table;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.stage.TableField;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A field of a Parquet file as DuckDB reads it, without the groups that only wrap lists and maps.
 *
 * @param type as that of a {@link TableField}
 * @param miscounted whether its writer is known to have stored wrong counts of NULLs
 */
record StoredField(
    @Nullable Integer id,
    String name,
    String type,
    List<StoredField> children,
    boolean miscounted) {
  /** DuckDB reads this old type of timestamps in microseconds. */
  static final String INT96 = "INT96";

  /** The aggregate over {@code parquet_schema} that {@link #columns} reads. */
  static final String SCHEMA =
      "to_json(list([name, field_id::VARCHAR, repetition_type, num_children::VARCHAR, duckdb_type,"
          + " type] ORDER BY column_id))::VARCHAR";

  /** The heap of a field without its name and its children. */
  private static final int HEAP_BYTES = 160;

  private record Element(
      String name,
      @Nullable Integer id,
      boolean repeated,
      String type,
      boolean int96,
      List<Element> children) {}

  private StoredField(@Nullable Integer id, String name, String type, List<StoredField> children) {
    this(id, name, type, children, false);
  }

  StoredField ofOldArrow() {
    return new StoredField(id, name, type, children, type.equals("VARCHAR") || type.equals("BLOB"));
  }

  static long heapBytes(List<StoredField> fields) {
    return fields.stream()
        .mapToLong(field -> HEAP_BYTES + field.name.length() + heapBytes(field.children))
        .sum();
  }

  static List<StoredField> columns(String schema) {
    return fields(element(Json.parseValid(schema).iterator()));
  }

  private static Element element(Iterator<JsonNode> rows) {
    JsonNode row = rows.next();
    List<Element> children = new ArrayList<>();
    for (int i = 0; i < row.path(3).asInt(); i++) {
      children.add(element(rows));
    }
    // Old versions of Arrow wrote -1 for a field without an id.
    int id = row.path(1).asInt(-1);
    return new Element(
        row.path(0).asText(),
        id < 0 ? null : id,
        row.path(2).asText().equals("REPEATED"),
        row.path(4).asText(),
        row.path(5).asText().equals(INT96),
        children);
  }

  private static List<StoredField> fields(Element group) {
    return group.children.stream().map(child -> field(child, child.type, child.repeated)).toList();
  }

  private static StoredField field(Element element, String type, boolean repeats) {
    if (type.endsWith("[]")) {
      String inner = type.substring(0, type.length() - "[]".length());
      Element repeated =
          repeats || element.children.isEmpty() ? element : element.children.getFirst();
      // In the older forms of lists the repeated field is the element itself.
      Element only = repeated.children.size() == 1 ? repeated.children.getFirst() : null;
      StoredField item =
          only != null && only.type.equals(inner)
              ? field(only, inner, only.repeated)
              : field(repeated, inner, false);
      return new StoredField(element.id, element.name, TableField.LIST, List.of(item));
    }
    if (type.startsWith("MAP(")) {
      return new StoredField(
          element.id,
          element.name,
          TableField.MAP,
          fields(element.children.size() == 1 ? element.children.getFirst() : element));
    }
    return type.startsWith("STRUCT(")
        ? new StoredField(element.id, element.name, TableField.STRUCT, fields(element))
        : new StoredField(element.id, element.name, element.int96 ? INT96 : type, List.of());
  }
}
