package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Sql;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A column of an Iceberg or Delta table, or a part of a nested one.
 *
 * @param id its field id in Parquet files; negative if it is only ever found by name
 * @param type a DuckDB type, or one of {@link #STRUCT}, {@link #LIST} and {@link #MAP}
 * @param storedNames its names in files that have no field ids
 * @param initial its value, as text, in files that were written before it was added
 */
public record TableField(
    int id,
    String name,
    String type,
    List<TableField> children,
    List<String> storedNames,
    @Nullable String initial) {
  public static final String STRUCT = "STRUCT";
  public static final String LIST = "LIST";
  public static final String MAP = "MAP";

  /** Returns the whole type as SQL. */
  public String typeSql() {
    return switch (type) {
      case STRUCT ->
          children.isEmpty()
              ? STRUCT
              : children.stream()
                  .map(TableField::declaration)
                  .collect(Collectors.joining(", ", "STRUCT(", ")"));
      case LIST -> children.getFirst().typeSql() + "[]";
      case MAP ->
          "MAP(" + children.getFirst().typeSql() + ", " + children.getLast().typeSql() + ")";
      default -> type;
    };
  }

  public StageInput.Column column() {
    return new StageInput.Column(name, typeSql());
  }

  public String declaration() {
    return Sql.identifier(name) + " " + typeSql();
  }
}
