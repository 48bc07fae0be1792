package io.mangonel.planner.names;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.source.FileFormats;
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
 * @param hiding those that hide an alias or an outer column of their name. A table that lacks one
 *     would give the SELECT another meaning
 */
public record HiddenColumns(
    List<String> names, List<Integer> stars, int renamed, List<String> hiding) {
  static final HiddenColumns NONE = new HiddenColumns(List.of(), List.of(), 0, List.of());

  /** An option of the reader makes each of these an ordinary column. */
  private static final List<String> NAMES = List.of("filename", "file_row_number");

  private static final List<String> ALL_NAMES =
      List.of("filename", "file_row_number", "file_index", "file_row_group_number");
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
      named.add(receiver(expression));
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
        : new HiddenColumns(NAMES.stream().filter(named::contains).toList(), stars, 0, List.of());
  }

  /**
   * Returns the columns that a SELECT over a join, and without a star, names with the file's alias.
   */
  static HiddenColumns inJoin(JsonNode select, String alias) {
    List<JsonNode> expressions = new ArrayList<>();
    collect(select, expressions);
    Set<String> named = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    expressions.forEach(expression ->
        named.add(
            expression
                .path("column_names")
                .valueStream()
                .map(JsonNode::asText)
                .collect(Collectors.joining("."))));
    expressions.forEach(expression -> named.add(receiver(expression)));
    return expressions.stream().filter(HiddenColumns::isStar).count() > ordersByAll(select)
            || named.contains(alias)
            || select.findValuesAsText("ref_type").contains("NATURAL")
        ? NONE
        : new HiddenColumns(
            NAMES.stream().filter(name -> named.contains(alias + "." + name)).toList(),
            List.of(),
            0,
            List.of());
  }

  /** A call {@code t.f()} passes the row of t, which the parser takes for a schema. */
  private static String receiver(JsonNode expression) {
    JsonNode path = expression.at("/qualified_name/path");
    return path.path(path.size() - 2).asText();
  }

  /**
   * Returns these with the hidden columns that a SELECT names without their table.
   *
   * @param table the file, which may be in a join
   * @param correlated whether the SELECT sees the columns of another
   */
  HiddenColumns hidingIn(JsonNode select, JsonNode table, boolean correlated) {
    Set<String> bare = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (var clause : select.properties()) {
      collectBare(clause.getValue(), clause.getKey().equals("modifiers"), bare);
    }
    table.path("column_name_alias").forEach(renamed -> bare.remove(renamed.asText()));
    for (JsonNode item : select.path("select_list")) {
      aliases.add(item.path("alias").asText());
      aliases.addAll(item.path("rename_list").findValuesAsText("value"));
    }
    collectTables(select.path("from_table"), aliases);
    // In a join, such a name usually is an ordinary column of another table.
    boolean any = correlated || table.equals(select.path("from_table"));
    return new HiddenColumns(
        names,
        stars,
        renamed,
        ALL_NAMES.stream()
            .filter(name -> bare.contains(name) && (any || aliases.contains(name)))
            .toList());
  }

  private static void collectTables(JsonNode from, Set<String> aliases) {
    aliases.add(from.path("alias").asText());
    if (from.has("join_type")) {
      collectTables(from.path("left"), aliases);
      collectTables(from.path("right"), aliases);
    }
  }

  /**
   * Leaves out other queries that read tables, and the options of readers.
   *
   * @param sorts whether the node is in the last clauses, whose keys are aliases first
   */
  private static void collectBare(JsonNode node, boolean sorts, Set<String> names) {
    if ((node.path("type").asText().endsWith("_NODE") && readsTables(node))
        || FileFormats.canonicalFunction(node.path("function_name").asText()).isPresent()
        || (sorts && node.path("expression").has("column_names") && node.has("null_order"))) {
      return;
    }
    if (node.path("column_names").size() == 1) {
      names.add(node.at("/column_names/0").asText());
    }
    names.add(receiver(node));
    node.forEach(child -> collectBare(child, sorts && !node.has("class"), names));
  }

  /** The name is then taken for a column of theirs. */
  private static boolean readsTables(JsonNode query) {
    return query.findValuesAsText("type").contains("BASE_TABLE")
        || query.findValuesAsText("function_name").stream().anyMatch(FileCallReader::takesPaths);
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
            names.stream().filter(name -> !aliases.contains(name)).toList(),
            stars,
            aliases.size(),
            hiding);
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
    return ALL_NAMES.stream().anyMatch(sql.toLowerCase(Locale.ROOT)::contains);
  }

  /** Adds the remedy to DuckDB's message about a hidden column that a view lacks. */
  public static String advised(String message) {
    return NAMES.stream()
        .filter(name -> message.contains('"' + name + '"'))
        .findFirst()
        .map(name ->
            message + "\nTo use it here, read the files with the option " + name + " = true.")
        .orElse(message);
  }
}
