package io.mangonel.planner.names;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.ParsedStatement.Qualifier;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Tables that are named in arguments of functions, as texts or as names without quotes. */
final class TableArguments {
  /** DuckDB's own that read the table which their first argument names. */
  private static final Set<String> OF_TABLES =
      Set.of("query_table", "histogram", "histogram_values", "summary");

  private static final int PARTS_MAX = 3;

  private TableArguments() {}

  static boolean isTableNamed(Reference function) {
    return OF_TABLES.contains(function.name());
  }

  /** Whether its argument is a query as a text. */
  static boolean isQuery(Reference function) {
    return function.name().equals("query");
  }

  /** Whatever may be the name of a table. */
  static SortedSet<Reference> names(JsonNode arguments) {
    var names = new TreeSet<Reference>();
    for (JsonNode text : texts(arguments)) {
      reference(parts(text.path("literal").path("text").asText())).ifPresent(names::add);
    }
    columns(arguments, names);
    return names;
  }

  private static void columns(JsonNode node, Set<Reference> names) {
    if (node.path("class").asText().equals("COLUMN_REF")) {
      var parts = new ArrayList<String>();
      node.path("column_names").forEach(part -> parts.add(part.asText()));
      reference(parts).ifPresent(names::add);
    }
    for (JsonNode child : node) {
      columns(child, names);
    }
  }

  /** The texts in an expression. */
  static List<JsonNode> texts(JsonNode node) {
    var texts = new ArrayList<JsonNode>();
    if (node.path("class").asText().equals("CONSTANT")
        && node.path("literal").path("kind").asText().equals("STRING")) {
      texts.add(node);
    }
    for (JsonNode child : node) {
      texts.addAll(texts(child));
    }
    return texts;
  }

  /** Returns the texts that are only arguments of a function, as in {@code name || '.csv'}. */
  static Stream<JsonNode> pieces(JsonNode expression) {
    boolean call =
        expression.path("class").asText().equals("FUNCTION")
            && !expression.path("function_name").asText().equals("list_value");
    return call
        ? texts(expression).stream()
        : expression.valueStream().flatMap(TableArguments::pieces);
  }

  /**
   * Returns a text as one token with DuckDB's value. The written ones keep their escapes, and may
   * be several on lines of their own.
   *
   * @param written begin with the text
   */
  static Token whole(JsonNode text, List<Token> written) {
    List<Token> parts =
        written.stream().takeWhile(token -> token.kind() == Token.Kind.STRING).toList();
    return new Token(
        Token.Kind.STRING,
        parts.getFirst().start(),
        parts.getLast().end(),
        text.at("/literal/text").asText());
  }

  /** Returns what the functions of an expression replace in one of its texts. */
  static List<String> placeholders(JsonNode expression, JsonNode text) {
    List<String> found = new ArrayList<>();
    JsonNode arguments = expression.path("arguments");
    String function = expression.path("function_name").asText().toLowerCase(Locale.ROOT);
    if (function.matches("format|printf|replace") && texts(arguments.path(0)).contains(text)) {
      switch (function) {
        case "format" -> found.add("{");
        case "printf" -> found.add("%");
        default ->
            texts(arguments.path(1)).forEach(old -> found.add(old.at("/literal/text").asText()));
      }
    }
    expression.forEach(child -> found.addAll(placeholders(child, text)));
    return found;
  }

  /** Returns whether a path is not final, because a function replaces a part of it. */
  static boolean isTemplate(ParsedStatement query, List<String> placeholders) {
    return query.files().stream()
        .flatMap(file -> file.patterns().stream())
        .anyMatch(path -> placeholders.stream().anyMatch(path::contains));
  }

  private static Optional<Reference> reference(List<String> parts) {
    if (parts.isEmpty() || !isOwn(parts)) {
      return Optional.empty();
    }
    String schema = parts.size() == 1 ? "" : parts.get(parts.size() - 2);
    return Optional.of(
        new Reference(isDatabase(schema) ? Definition.MAIN : schema, parts.getLast()));
  }

  /** Of {@code database.schema.name}; empty for a text that is no name. */
  private static List<String> parts(String text) {
    List<Token> tokens = Tokens.of(text);
    var parts = new ArrayList<String>();
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (i % 2 == 0 ? !token.isName() : !token.isSymbol('.')) {
        return List.of();
      }
      if (i % 2 == 0) {
        parts.add(token.value());
      }
    }
    return Collections.unmodifiableList(parts);
  }

  /** How a text that names a table has to name it where statements are bound. */
  static Optional<Qualifier> qualifier(Token text) {
    List<String> parts = parts(text.value());
    if (parts.size() < 2 || !isOwn(parts)) {
      return Optional.empty();
    }
    String name = Sql.identifier(parts.getLast());
    String schema = parts.get(parts.size() - 2);
    var range = new Range(text.start(), text.end());
    if (parts.size() == PARTS_MAX && isDatabase(parts.getFirst())) {
      String known = Sql.literal(Sql.identifier(schema) + "." + name);
      return Optional.of(new Qualifier(range, known, null));
    }
    if (parts.size() == 2 && isDatabase(schema)) {
      return Optional.of(new Qualifier(range, Sql.literal(Definition.MAIN + "." + name), null));
    }
    return DefinitionSet.mayBeTemporary(schema)
        ? Optional.of(
            new Qualifier(
                range,
                Sql.literal(NeededDefinition.TEMPORARY_SCHEMA + "." + name),
                parts.getLast()))
        : Optional.empty();
  }

  /** A table of an attached catalogue is not the view that has its namespace and name. */
  private static boolean isOwn(List<String> parts) {
    return parts.size() < PARTS_MAX
        || (parts.size() == PARTS_MAX
            && StatementParser.OWN_DATABASES.contains(parts.getFirst().toLowerCase(Locale.ROOT)));
  }

  private static boolean isDatabase(String name) {
    return name.toLowerCase(Locale.ROOT).equals(Definition.DATABASE);
  }
}
