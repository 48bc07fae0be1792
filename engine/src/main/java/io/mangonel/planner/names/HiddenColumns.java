package io.mangonel.planner.names;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The columns that a SELECT reads of a file although its star leaves them out, such as {@code
 * filename}. They are noted only where making them ordinary columns is known to change nothing
 * else.
 *
 * @param stars the positions of the stars that then have to exclude them
 * @param renamed how many of the first columns the table's alias names, which must keep their
 *     places
 */
public record HiddenColumns(List<String> names, List<Integer> stars, int renamed) {
  static final HiddenColumns NONE = new HiddenColumns(List.of(), List.of(), 0);

  private static final List<String> NAMES = List.of("filename", "file_row_number");
  private static final List<String> STAR_PARTS =
      List.of("exclude_list", "qualified_exclude_list", "replace_list", "rename_list", "expr");

  /**
   * @param select a SELECT whose only table is the file
   * @param alias the name of that table, which as a value means its whole row
   * @param starAt gives the position of a star that is written alone, and else -1
   */
  static HiddenColumns of(JsonNode select, String alias, ToIntFunction<JsonNode> starAt) {
    List<JsonNode> expressions = new ArrayList<>();
    for (var field : select.properties()) {
      if (!field.getKey().equals("cte_map") && !field.getKey().equals("from_table")) {
        collect(field.getValue(), expressions);
      }
    }
    Set<String> named = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    int allStars = 0;
    for (JsonNode expression : expressions) {
      JsonNode path = expression.path("column_names");
      named.add(path.path(path.size() - 1).asText());
      allStars += isStar(expression) ? 1 : 0;
    }

    List<Integer> stars =
        select
            .path("select_list")
            .valueStream()
            .filter(item -> isPlainStar(item) && !item.path("columns").asBoolean())
            .map(starAt::applyAsInt)
            .filter(at -> at >= 0)
            .toList();
    return stars.size() + ordersByAll(select) < allStars || named.contains(alias)
        ? NONE
        : new HiddenColumns(NAMES.stream().filter(named::contains).toList(), stars, 0);
  }

  /**
   * Returns the columns that a SELECT over a join, and without a star, names with the file's alias.
   */
  static HiddenColumns inJoin(JsonNode select, String alias) {
    List<JsonNode> expressions = new ArrayList<>();
    collect(select, expressions);
    Set<String> named = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    expressions.forEach(
        expression ->
            named.add(
                expression
                    .path("column_names")
                    .valueStream()
                    .map(JsonNode::asText)
                    .collect(Collectors.joining("."))));
    return expressions.stream().filter(HiddenColumns::isStar).count() > ordersByAll(select)
            || named.contains(alias)
            || select.findValuesAsText("ref_type").contains("NATURAL")
        ? NONE
        : new HiddenColumns(
            NAMES.stream().filter(name -> named.contains(alias + "." + name)).toList(),
            List.of(),
            0);
  }

  /**
   * Returns the columns that may be added although the SELECT or its table name others by their
   * positions.
   */
  HiddenColumns besidePositions(JsonNode select, JsonNode table) {
    List<String> aliases =
        table
            .path("column_name_alias")
            .valueStream()
            .map(alias -> alias.asText().toLowerCase(Locale.ROOT))
            .toList();
    return select.findValuesAsText("class").contains("POSITIONAL_REFERENCE")
        ? NONE
        : new HiddenColumns(
            names.stream().filter(name -> !aliases.contains(name)).toList(), stars, aliases.size());
  }

  /** ORDER BY ALL is parsed as a star, but means the columns that are selected. */
  private static long ordersByAll(JsonNode select) {
    return select
        .path("modifiers")
        .valueStream()
        .map(modifier -> modifier.path("orders"))
        .filter(orders -> orders.size() == 1 && isPlainStar(orders.path(0).path("expression")))
        .count();
  }

  private static void collect(JsonNode node, List<JsonNode> expressions) {
    if (node.has("class")) {
      expressions.add(node);
    }
    node.forEach(child -> collect(child, expressions));
  }

  private static boolean isStar(JsonNode expression) {
    return expression.path("class").asText().equals("STAR");
  }

  private static boolean isPlainStar(JsonNode expression) {
    return isStar(expression)
        && STAR_PARTS.stream().allMatch(part -> expression.path(part).isEmpty());
  }

  /** Returns whether a text may name a hidden column. */
  static boolean mayBeIn(String sql) {
    return NAMES.stream().anyMatch(sql.toLowerCase(Locale.ROOT)::contains);
  }

  /** Adds the remedy to DuckDB's message about a hidden column that a view lacks. */
  public static String advised(String message) {
    return NAMES.stream()
        .filter(name -> message.contains('"' + name + '"'))
        .findFirst()
        .map(
            name ->
                message + "\nTo use it here, read the files with the option " + name + " = true.")
        .orElse(message);
  }
}
