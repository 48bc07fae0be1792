package io.mangonel.planner.table;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.PositionFilters;
import io.mangonel.planner.stage.TableField;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the expressions that give a table's columns from files of one layout. A field is found by
 * its id, else in the partition values, else by name; otherwise it has its initial value.
 *
 * <p>Functions are qualified, because a statement that runs whole may have macros of their names.
 *
 * @param file names one of the files in messages
 * @param constants the partition values of each file, in the order of DuckDB's {@code file_index}
 */
record FieldMapping(
    String file,
    List<StoredField> layout,
    List<Map<Integer, @Nullable String>> constants,
    FieldFinder finder) {
  private static final Pattern INTEGER = Pattern.compile("U?(TINYINT|SMALLINT|INTEGER|BIGINT)");

  /** The changes of type, other than between exact numbers, for which DuckDB's cast is exact. */
  private static final Set<String> CASTS =
      Set.of(
          "FLOAT>DOUBLE",
          "TINYINT>DOUBLE",
          "SMALLINT>DOUBLE",
          "INTEGER>DOUBLE",
          "DATE>TIMESTAMP",
          "DATE>TIMESTAMP_NS",
          "TIMESTAMP>TIMESTAMP_NS",
          "BLOB>UUID",
          "UUID>BLOB",
          "JSON>VARCHAR",
          "TIME WITH TIME ZONE>TIME");

  /**
   * Returns the expression for a column. Those of the files are named {@code c0}, {@code c1}, and
   * so on.
   */
  String column(TableField field) {
    return member(field, layout, index -> "c" + index, 0);
  }

  /** Returns the files' columns that the expressions for these fields read. */
  Set<String> aliases(List<TableField> fields) {
    return fields.stream()
        .map(field -> find(field, layout))
        .filter(index -> index >= 0)
        .map(index -> "c" + index)
        .collect(Collectors.toSet());
  }

  /** Returns the position of a field among stored ones, or -1. */
  int find(TableField field, List<StoredField> stored) {
    int identified = finder.byId(field, stored);
    return identified >= 0 || isConstant(field) ? identified : finder.byName(field, stored);
  }

  /** Refuses fields that nothing identifies, which would otherwise be read as NULL. */
  void requireIdentified(List<TableField> fields, List<StoredField> stored) {
    if (stored.stream().allMatch(field -> field.id() == null)
        && fields.stream().allMatch(field -> field.storedNames().isEmpty())) {
      throw new TableException(
          file
              + " has no field ids, and its table has no name mapping (schema.name-mapping.default)");
    }
  }

  private boolean isConstant(TableField field) {
    return constants.getFirst().containsKey(field.id());
  }

  private boolean holdsConstant(TableField field) {
    return isConstant(field) || field.children().stream().anyMatch(this::holdsConstant);
  }

  private String member(
      TableField field, List<StoredField> stored, IntFunction<String> values, int depth) {
    int index = find(field, stored);
    if (index >= 0) {
      return convert(field, stored.get(index), values.apply(index), depth);
    }
    if (isConstant(field)) {
      return byFile(
          constants.stream().map(each -> literal(each.get(field.id()))).toList(), field.type());
    }
    return field.type().equals(TableField.STRUCT)
            && (field.initial() != null || holdsConstant(field))
        ? pack(field, List.of(), values, depth)
        : cast(literal(field.initial()), field.typeSql());
  }

  /** Returns the expression that has one of these literals for each file of a call. */
  static String byFile(List<String> literals, String type) {
    return byFile(literals, type, 0);
  }

  /** As above, for the files of a call from the one with this index on. */
  static String byFile(List<String> literals, String type, int firstIndex) {
    return literals.stream().distinct().count() == 1
        ? cast(literals.getFirst(), type)
        : "system.main.list_extract("
            + cast("system.main.list_value(" + String.join(", ", literals) + ")", type + "[]")
            + ", "
            + PositionFilters.FILE_NUMBER
            + " + "
            + (1 - firstIndex)
            + ")";
  }

  private String pack(
      TableField struct, List<StoredField> stored, IntFunction<String> values, int depth) {
    return struct.children().stream()
        .map(field -> Sql.identifier(field.name()) + " := " + member(field, stored, values, depth))
        .collect(Collectors.joining(", ", "system.main.struct_pack(", ")"));
  }

  private boolean isStoredAsIs(TableField field, StoredField stored) {
    boolean same =
        field.type().equals(stored.type()) && field.children().size() == stored.children().size();
    for (int i = 0; same && i < field.children().size(); i++) {
      TableField child = field.children().get(i);
      same =
          isStoredAsIs(child, stored.children().get(i))
              && (!field.type().equals(TableField.STRUCT)
                  || (find(child, stored.children()) == i
                      && child.name().equals(stored.children().get(i).name())));
    }
    return same;
  }

  private String convert(TableField field, StoredField stored, String value, int depth) {
    if (isStoredAsIs(field, stored)) {
      return value;
    }
    if (!field.type().equals(stored.type())) {
      return changeType(field, stored, value);
    }
    return switch (field.type()) {
      case TableField.LIST -> each(field, stored, 0, value, depth);
      case TableField.MAP ->
          "system.main.map(%s, %s)"
              .formatted(
                  each(field, stored, 0, "system.main.map_keys(" + value + ")", depth),
                  each(field, stored, 1, "system.main.map_values(" + value + ")", depth));
      default -> {
        requireIdentified(field.children(), stored.children());
        yield "CASE WHEN %s IS NOT NULL THEN %s END"
            .formatted(
                value, pack(field, stored.children(), index -> extract(value, index), depth));
      }
    };
  }

  static String extract(String struct, int index) {
    return "system.main.struct_extract_at(" + struct + ", " + (index + 1) + ")";
  }

  private String each(TableField field, StoredField stored, int child, String list, int depth) {
    String item = "e" + depth;
    return "system.main.list_transform(%s, lambda %s: %s)"
        .formatted(
            list,
            item,
            convert(field.children().get(child), stored.children().get(child), item, depth + 1));
  }

  private String changeType(TableField field, StoredField stored, String value) {
    String from = stored.type();
    String to = field.type();
    if (from.contains("NULL")
        || CASTS.contains(from + ">" + to)
        || (scale(from) >= 0 && scale(from) <= scale(to))) {
      return cast(value, field.typeSql());
    }
    // Files count time from 1970 in UTC whatever their annotation; a cast would use the session's
    // zone.
    if (List.of("TIMESTAMP", "TIMESTAMP_MS", TableValues.ZONED, StoredField.INT96).contains(from)
        && (to.equals("TIMESTAMP") || to.equals(TableValues.ZONED))) {
      return "system.main.make_timestamp%s(system.main.epoch_us(%s))"
          .formatted(to.equals("TIMESTAMP") ? "" : "tz", value);
    }
    List<String> parts = stored.children().stream().map(StoredField::name).toList();
    if (to.equals("VARIANT") && Set.copyOf(parts).equals(Set.of("metadata", "value"))) {
      return "system.main.variant_bytes_to_variant(%s || %s)"
          .formatted(
              extract(value, parts.indexOf("metadata")), extract(value, parts.indexOf("value")));
    }
    return switch (from + ">" + to) {
      case "BLOB>VARCHAR" -> "system.main.decode(" + value + ")";
      case "VARCHAR>BLOB" -> "system.main.encode(" + value + ")";
      default ->
          throw TableException.unsupported(
              file, "the %s field \"%s\" stored as %s".formatted(to, field.name(), from));
    };
  }

  /** Returns the digits behind the point of an exact number, or -1 for other types. */
  private static int scale(String type) {
    return type.startsWith("DECIMAL(")
        ? Integer.parseInt(type.replaceAll(".*,|\\)", ""))
        : INTEGER.matcher(type).matches() ? 0 : -1;
  }

  private static String literal(@Nullable String text) {
    return text == null ? "NULL" : Sql.literal(text);
  }

  private static String cast(String value, String type) {
    return "CAST(" + value + " AS " + type + ")";
  }
}
