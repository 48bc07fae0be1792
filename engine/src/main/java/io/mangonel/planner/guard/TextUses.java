package io.mangonel.planner.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.mangonel.planner.names.CatalogNames;
import io.mangonel.planner.names.StatementParser;
import io.mangonel.planner.text.ByteOffsets;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that a text names, read from DuckDB's own syntax tree. Unlike the binder's reading, it leaves
 * out nothing that it does not understand.
 */
final class TextUses {
  private static final Set<String> READING =
      Set.of("SELECT_NODE", "SET_OPERATION_NODE", "RECURSIVE_CTE_NODE");

  /** The kinds of tables that read only what their child nodes name. */
  private static final Set<String> DERIVED = Set.of("EMPTY", "EXPRESSION_LIST", "JOIN", "SUBQUERY");

  /**
   * A table that is no common table expression.
   *
   * @param start where its name starts, in characters; negative if DuckDB does not tell
   * @param mayBeOther whether it is something else if there is no such table: a setting after SHOW,
   *     or the rows that a recursion has so far
   */
  record Table(List<String> path, int start, boolean alias, boolean mayBeOther) {
    Table(List<String> path) {
      this(path, -1, false, false);
    }
  }

  /**
   * A call of a table function.
   *
   * @param texts its first argument; null unless that is a string or a list of strings
   * @param mentions whatever in its arguments could name a table
   */
  record Call(List<String> path, @Nullable List<String> texts, List<List<String>> mentions) {
    String name() {
      return path.getLast().toLowerCase(Locale.ROOT);
    }
  }

  final List<Table> tables = new ArrayList<>();
  final List<Call> calls = new ArrayList<>();
  final Set<List<String>> functions = new LinkedHashSet<>();
  final Set<List<String>> types = new LinkedHashSet<>();

  /** The names of its common table expressions. */
  final Set<String> commons = new HashSet<>();

  /** The names of file readers' options that are written with =, and so are expressions. */
  final Set<String> options = new HashSet<>();

  /** Whether a result depends on a column's statistics, which cover the rows that a view drops. */
  boolean readsStatistics;

  /** Why the lists may be incomplete, or null. */
  @Nullable String doubt;

  /** Whether it gives one row for each row of its only source. */
  final boolean keepsRows;

  /** Whether it also gives all columns as they are. */
  final boolean keepsAll;

  /** Whether it has a SHOW that lists tables or schemas. */
  boolean listsCatalog;

  private final String sql;
  private final ByteOffsets offsets;

  TextUses(String sql, JsonNode tree) {
    this.sql = sql;
    this.offsets = new ByteOffsets(sql);
    if (tree.path("error").asBoolean() || tree.path("statements").size() != 1) {
      doubt = "its files are not known before it runs; give a PIVOT its values with IN (...)";
    }
    visit(tree, Set.of());
    JsonNode select = tree.at("/statements/0/node");
    JsonNode list = select.path("select_list");
    keepsRows =
        doubt == null
            && tables.size() + calls.size() == 1
            && calls.stream().allMatch(call -> AllowedFunctions.readsFiles(call.name()))
            && commons.isEmpty()
            && List.of("BASE_TABLE", "TABLE_FUNCTION")
                .contains(select.at("/from_table/type").asText())
            && select.path("aggregate_handling").asText().equals("STANDARD_HANDLING")
            && Stream.of(
                    "/where_clause",
                    "/having",
                    "/qualify",
                    "/sample",
                    "/from_table/sample",
                    "/modifiers",
                    "/group_expressions")
                .allMatch(field -> select.at(field).isEmpty());
    keepsAll =
        keepsRows
            && list.size() == 1
            && list.at("/0/class").asText().equals("STAR")
            && list.path(0).path("relation_name").asText().isEmpty()
            && Stream.of("exclude_list", "qualified_exclude_list", "replace_list", "expr")
                .allMatch(field -> list.path(0).path(field).isEmpty());
  }

  /** Lowers only ASCII letters, as DuckDB does when it compares names. */
  static String folded(String name) {
    return Ascii.toLowerCase(name);
  }

  private void visit(JsonNode node, Set<String> outer) {
    Set<String> seen = outer;
    for (JsonNode entry : node.at("/cte_map/map")) {
      visit(entry.path("value"), seen);
      seen = with(seen, entry.path("key"));
    }
    String type = node.path("type").asText();
    if (type.endsWith("_NODE") && !READING.contains(type)) {
      doubt = "it has a statement inside that is no query";
    }
    switch (type) {
      case "BASE_TABLE" -> table(node, seen, false);
      case "SHOW_REF" -> {
        boolean lists = CatalogNames.SHOWS.contains(node.path("show_type").asText());
        listsCatalog |= lists;
        if (!lists && !node.path("table_name").asText().isEmpty()) {
          table(node, Set.of(), true);
        }
      }
      case "PIVOT" -> StatementParser.enumsOf(node).forEach(name -> types.add(List.of(name)));
      case "TABLE_FUNCTION" -> call(node.path("function"));
      default -> {
        if (node.has("alias") && node.has("sample") && !DERIVED.contains(type)) {
          doubt = "rights cannot be checked for a table of the kind " + type;
        }
      }
    }
    if (node.has("function_name")) {
      functions.add(path(node, "catalog", "schema", "function_name"));
      readsStatistics |=
          folded(node.path("function_name").asText()).equals("bitstring_agg")
              && node.path("arguments").size() < 2;
    } else if (node.has("type_name")) {
      types.add(path(node, "catalog", "schema", "type_name"));
    }
    for (var field : node.properties()) {
      boolean recurs = type.equals("RECURSIVE_CTE_NODE") && field.getKey().equals("right");
      if (!field.getKey().equals("cte_map")) {
        visit(field.getValue(), recurs ? with(seen, node.path("cte_name")) : seen);
      }
    }
    for (JsonNode element : node.isArray() ? node : List.<JsonNode>of()) {
      visit(element, seen);
    }
  }

  private Set<String> with(Set<String> seen, JsonNode name) {
    var more = new HashSet<>(seen);
    more.add(folded(name.asText()));
    commons.add(folded(name.asText()));
    return more;
  }

  private void table(JsonNode node, Set<String> seen, boolean shown) {
    List<String> path = path(node, "catalog_name", "schema_name", "table_name");
    if (path.size() > 1 || !seen.contains(folded(path.getFirst()))) {
      int bytes = node.path("query_location").asInt(-1);
      tables.add(
          new Table(
              path,
              bytes < 0 || shown ? -1 : offsets.characterOf(bytes),
              !node.path("alias").asText().isEmpty(),
              path.size() == 1 ? shown : isRecurring(path, seen)));
    }
  }

  private static boolean isRecurring(List<String> path, Set<String> seen) {
    return path.size() == 2
        && folded(path.getFirst()).equals("recurring")
        && seen.contains(folded(path.getLast()))
        && !Namesakes.mayMeanFile(path);
  }

  private void option(JsonNode argument) {
    String name = folded(argument.path("name").asText());
    List<String> left = strings(argument.at("/expression/left/column_names"));
    if (name.isEmpty() && left.size() == 1) {
      name = folded(left.getFirst());
      options.add(name);
    }
    if (name.isEmpty()) {
      doubt = "an option of a file reader has no name";
    } else if (name.contains("rejects")) {
      doubt = "the options for rejected lines create tables";
    }
  }

  private void call(JsonNode function) {
    if (AllowedFunctions.readsFiles(folded(function.path("function_name").asText()))) {
      for (int i = 1; i < function.path("arguments").size(); i++) {
        option(function.path("arguments").path(i));
      }
    }
    JsonNode first = function.at("/arguments/0");
    var mentions = new ArrayList<List<String>>();
    function.findValues("column_names").forEach(names -> mentions.add(strings(names)));
    function
        .findValuesAsText("text")
        .forEach(text ->
            mentions.add(
                Tokens.of(text).stream().filter(Token::isName).map(Token::value).toList()));
    mentions.removeIf(List::isEmpty);
    calls.add(
        new Call(
            path(function, "catalog", "schema", "function_name"),
            first.path("name").asText().isEmpty() ? texts(first.path("expression")) : null,
            mentions));
  }

  private @Nullable List<String> texts(JsonNode expression) {
    String kind = expression.path("class").asText();
    // A bound parameter is a string with a cast. An unbound $1 is only ever prepared.
    JsonNode value =
        kind.equals("CAST")
                && expression.at("/type_expr/type_name").asText().matches("(?i)varchar|text")
            ? expression.path("child")
            : expression;
    if (value.at("/literal/kind").asText().equals("STRING")) {
      return List.of(value.at("/literal/text").asText());
    }
    if (kind.equals("PARAMETER")) {
      // DuckDB gives a named parameter the value of the variable of that name. A quoted name may be
      // a number.
      return expression.path("identifier").asText().matches("\\d+")
              && !quotes(expression.path("identifier").asText())
          ? List.of()
          : null;
    }
    if (!strings(expression.at("/qualified_name/path")).equals(List.of("list_value"))) {
      return null;
    }
    var all = new ArrayList<String>();
    for (JsonNode argument : expression.path("arguments")) {
      List<String> texts = texts(argument.path("expression"));
      if (texts == null) {
        return null;
      }
      all.addAll(texts);
    }
    return Collections.unmodifiableList(all);
  }

  private boolean quotes(String name) {
    return Tokens.of(sql).stream()
        .anyMatch(
            token -> token.kind() == Token.Kind.QUOTED_IDENTIFIER && token.value().equals(name));
  }

  private static List<String> path(JsonNode node, String... fields) {
    List<String> written = strings(node.at("/qualified_name/path"));
    Stream<String> parts =
        written.isEmpty()
            ? Stream.of(fields).map(field -> node.path(field).asText())
            : written.stream();
    List<String> path = parts.filter(part -> !part.isEmpty()).toList();
    return path.isEmpty() ? List.of("") : path;
  }

  private static List<String> strings(JsonNode array) {
    var strings = new ArrayList<String>();
    array.forEach(each -> strings.add(each.asText()));
    return strings;
  }
}
