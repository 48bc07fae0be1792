package io.mangonel.planner.names;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Ascii;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.ParsedStatement.NestedQuery;
import io.mangonel.planner.names.ParsedStatement.Qualifier;
import io.mangonel.planner.names.ParsedStatement.TableCall;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.source.NestedWrites;
import io.mangonel.planner.text.ByteOffsets;
import io.mangonel.planner.text.SharedText;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Token.Kind;
import io.mangonel.planner.text.Tokens;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what a statement refers to, in the tree that DuckDB's own parser makes of it. */
public final class StatementParser {
  static final List<String> OWN_DATABASES =
      List.of("", Definition.DATABASE, "temp", "system", "memory");

  /** The functions that DuckDB has itself. */
  private static final String OWN_FUNCTIONS =
      "SELECT DISTINCT lower(function_name) FROM duckdb_functions() WHERE internal";

  private static final Set<String> BEFORE_A_NAME =
      Set.of(
          "FROM",
          "JOIN",
          "TABLE",
          "DESCRIBE",
          "DESC",
          "SUMMARIZE",
          "SHOW",
          "PIVOT",
          "PIVOT_WIDER",
          "UNPIVOT",
          "PIVOT_LONGER");

  /** DuckDB's "no location": 2^64 - 1, which Jackson reads as an int of -1. */
  private static final int NOWHERE = -1;

  private final LruCache<String, ParsedStatement> cache = LruCache.byText();

  /** By {@link SharedText#ofNames}: those in which no number or key is kept. */
  private final LruCache<String, ParsedStatement> shared = LruCache.byText();

  private @Nullable Set<String> ownFunctions;

  public ParsedStatement parse(PlanningConnection connection, String sql)
      throws RejectedException, SQLException {
    var known = cache.get(sql);
    if (known.isPresent()) {
      return known.get();
    }
    if (sql.length() > PlannerLimits.CACHED_SQL_CHARACTERS_MAX) {
      return read(connection, sql);
    }
    String names = SharedText.ofNames(sql);
    var alike = shared.get(names);
    ParsedStatement parsed = alike.isPresent() ? alike.get() : read(connection, sql);
    cache.put(sql, parsed);
    if (alike.isEmpty() && !keepsValues(parsed)) {
      shared.put(names, parsed);
    }
    return parsed;
  }

  private ParsedStatement read(PlanningConnection connection, String sql)
      throws RejectedException, SQLException {
    Walk walk = new Walk(sql, ownFunctions(connection));
    NestedWrites.refuse(walk.tokens);
    ParsedStatement parsed = walk.read(Json.parse(connection.serializeSql(sql)));
    List<NestedQuery> nested = new ArrayList<>();
    for (var written : walk.queries.entrySet()) {
      Token text = written.getKey();
      var query = parse(connection, text.value());
      if (query.error() == null && !TableArguments.isTemplate(query, written.getValue())) {
        nested.add(new NestedQuery(text.start(), text.end(), text.value(), query));
      }
    }
    return nested.isEmpty() ? parsed : parsed.with(nested);
  }

  private synchronized Set<String> ownFunctions(PlanningConnection connection) throws SQLException {
    Set<String> known = ownFunctions;
    if (known == null) {
      known = new HashSet<>();
      for (List<@Nullable String> row : connection.rows(OWN_FUNCTIONS)) {
        known.add(String.valueOf(row.getFirst()));
      }
      ownFunctions = known;
    }
    return known;
  }

  /**
   * An error may be about a number, and the options of a file may have some. Without a tree, any
   * text may be a name.
   */
  private static boolean keepsValues(ParsedStatement parsed) {
    return parsed.error() != null
        || !parsed.serializable()
        || !parsed.computed().isEmpty()
        || parsed.files().stream().anyMatch(file -> !file.options().isEmpty());
  }

  /** Returns the types from which a PIVOT of a syntax tree takes its values. */
  public static List<String> enumsOf(JsonNode pivot) {
    return pivot.path("pivots").findValuesAsText("pivot_enum").stream()
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /**
   * A common table expression, and those that it sees itself: DuckDB binds none that is not read.
   *
   * @param before the one that is looked at next for a name, or null
   * @param name in lower case
   */
  private record Common(@Nullable Common before, String name, JsonNode definition) {}

  /** One statement's reading. */
  private static final class Walk {
    private final String sql;
    private final Set<String> ownFunctions;
    private final ByteOffsets offsets;
    private final boolean namesHidden;
    private final List<Token> tokens;
    private final List<FileReference> files = new ArrayList<>();
    private final List<FileReference> computed = new ArrayList<>();
    private final List<FileReference> loose = new ArrayList<>();
    private final Map<Integer, TableName> qualified = new TreeMap<>();
    private final List<Qualifier> qualifiers = new ArrayList<>();
    private final SortedSet<Reference> tables = new TreeSet<>();
    private final SortedSet<Reference> functions = new TreeSet<>();
    private final SortedSet<Reference> types = new TreeSet<>();
    private final List<TableCall> calls = new ArrayList<>();

    /** The texts of queries, each with what functions replace in it. */
    private final Map<Token, List<String>> queries = new LinkedHashMap<>();

    /** The columns whose names begin with that of the database. */
    private final List<JsonNode> inDatabase = new ArrayList<>();

    private boolean asksCatalog;
    private boolean asksSession;
    private final Set<Common> read = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean shows;
    private boolean summarizes;
    private boolean parameters;
    private boolean repeatable = true;

    /** How many places around the present node may give it columns. */
    private int outerScopes;

    Walk(String sql, Set<String> ownFunctions) {
      this.sql = sql;
      this.ownFunctions = ownFunctions;
      this.offsets = new ByteOffsets(sql);
      this.namesHidden = HiddenColumns.mayBeIn(sql);
      this.tokens = Tokens.of(sql);
    }

    ParsedStatement read(JsonNode tree) {
      if (tree.path("error").asBoolean()) {
        if (!tree.path("error_type").asText().equals("not implemented")) {
          Range range = Json.location(tree, sql);
          return result(Json.errorMessage(tree), range, true, 1);
        }
        readTokens();
        return result(null, null, false, 1);
      }
      for (JsonNode statement : tree.path("statements")) {
        parameters |= !statement.path("named_param_map").isEmpty();
      }
      visit(tree, null);
      inDatabase.stream().filter(this::hasItsTable).forEach(node -> unqualify(tokenAt(node), ""));
      return result(null, null, true, tree.path("statements").size());
    }

    /** A struct or an alias may be named like the database. */
    private boolean hasItsTable(JsonNode column) {
      return Stream.concat(tables.stream(), calls.stream().flatMap(call -> call.names().stream()))
          .anyMatch(table ->
              Stream.of(1, 2)
                  .map(i -> column.path("column_names").path(i).asText())
                  .anyMatch(table.name()::equalsIgnoreCase));
    }

    private ParsedStatement result(
        @Nullable String error, @Nullable Range range, boolean serializable, int statements) {
      return new ParsedStatement(
          error,
          range,
          serializable,
          statements,
          once(files),
          once(computed),
          once(loose),
          List.copyOf(qualified.values()),
          qualifiers.stream().distinct().toList(),
          tables,
          functions,
          types,
          calls,
          List.of(),
          asksCatalog,
          asksSession,
          shows,
          summarizes,
          parameters,
          serializable && repeatable);
    }

    /**
     * The parser copies a subquery for each WHEN of its CASE and each use of its window. A name
     * without a position claims all that are spelt like it, until their own nodes are met.
     */
    private static List<FileReference> once(List<FileReference> found) {
      var byStart = new TreeMap<Integer, FileReference>();
      found.forEach(file -> byStart.put(file.start(), file));
      return List.copyOf(byStart.values());
    }

    /**
     * @param commons what names of tables may mean here, the innermost first; null for no more
     */
    private void visit(JsonNode node, @Nullable Common commons) {
      Common seen = commons;
      for (JsonNode entry : node.path("cte_map").path("map")) {
        String name = Ascii.toLowerCase(entry.path("key").asText());
        seen = new Common(seen, name, entry.path("value"));
      }
      switch (node.path("type").asText()) {
        case "BASE_TABLE" -> baseTable(node, isCommon(node, seen));
        case "TABLE_FUNCTION" -> {
          tableFunction(node);
          readMentioned(node.path("function"), seen);
        }
        case "PIVOT" -> enumsOf(node).forEach(name -> types.add(new Reference("", name)));
        case "SHOW_REF" -> {
          boolean summary = node.path("show_type").asText().equals("SUMMARY");
          summarizes |= summary;
          shows |= !summary;
          isCommon(node, seen);
          tables.add(reference(node.path("schema_name"), node.path("table_name")));
          asksCatalog |= CatalogNames.SHOWS.contains(node.path("show_type").asText());
        }
        default -> {}
      }
      switch (node.path("class").asText()) {
        case "FUNCTION", "WINDOW" -> function(node, seen);
        case "TYPE" -> {
          types.add(reference(node.path("schema"), node.path("type_name")));
          // A text becomes such a time with the offset that its zone has today.
          repeatable &= !node.path("type_name").asText().matches("(?i)timetz|time with time zone");
          if (isDatabase(node.path("catalog"))) {
            unqualify(tokenAt(node), "");
          }
        }
        case "COLUMN_REF" -> {
          JsonNode path = node.path("column_names");
          String column = path.path(path.size() - 1).asText();
          if (!RepeatableNames.isColumn(column)) {
            repeatable = false;
            functions.add(new Reference("", column));
          }
          noteRowId(path.size() == 1 ? column : "");
          asksSession |= CatalogNames.isOfSession(column);
          if (path.size() > 2 && isDatabase(path.path(0))) {
            inDatabase.add(node);
          }
        }
        default -> {}
      }
      for (var field : node.properties()) {
        if (!field.getKey().equals("cte_map")) {
          boolean right = field.getKey().equals("right");
          int scopes = node.has("subquery_type") || (right && node.has("join_type")) ? 1 : 0;
          outerScopes += scopes;
          visit(field.getValue(), right ? withOwnName(node, seen) : seen);
          outerScopes -= scopes;
        }
      }
      for (JsonNode element : node.isArray() ? node : List.<JsonNode>of()) {
        visit(element, seen);
      }
      if (namesHidden && node.path("type").asText().equals("SELECT_NODE")) {
        hiddenColumns(node, node.path("from_table"), false);
      }
    }

    /** The step of a recursive query sees that query. */
    private static @Nullable Common withOwnName(JsonNode node, @Nullable Common seen) {
      return node.path("type").asText().equals("RECURSIVE_CTE_NODE")
          ? new Common(
              seen, Ascii.toLowerCase(node.path("cte_name").asText()), MissingNode.getInstance())
          : seen;
    }

    private void hiddenColumns(JsonNode select, JsonNode from, boolean joined) {
      if (from.path("type").asText().equals("JOIN")) {
        hiddenColumns(select, from.path("left"), true);
        hiddenColumns(select, from.path("right"), true);
      }
      int at = nameAt(from);
      if (at < 0 || !List.of("BASE_TABLE", "TABLE_FUNCTION").contains(from.path("type").asText())) {
        return;
      }
      UnaryOperator<FileReference> withHidden =
          file -> {
            if (file.start() != tokens.get(at).start()) {
              return file;
            }
            String alias = file.alias() ? from.path("alias").asText() : file.defaultAlias();
            HiddenColumns named =
                joined
                    ? HiddenColumns.inJoin(select, alias)
                    : HiddenColumns.of(select, alias, this::starAt);
            return file.with(
                named.besidePositions(select, from).hidingIn(select, from, outerScopes > 0));
          };
      files.replaceAll(withHidden);
      computed.replaceAll(withHidden);
    }

    private int starAt(JsonNode star) {
      int at = tokenAt(star);
      return at >= 0 && tokens.get(at).isSymbol('*') ? tokens.get(at).start() : NOWHERE;
    }

    /** Whether a table is a common table expression, which is then read. */
    private boolean isCommon(JsonNode table, @Nullable Common commons) {
      String name = Ascii.toLowerCase(table.path("table_name").asText());
      Common common = table.path("schema_name").asText().isEmpty() ? commons : null;
      while (common != null && !common.name().equals(name)) {
        common = common.before();
      }
      if (common != null) {
        read(common);
      }
      return common != null;
    }

    /** Some functions take the names of tables, as {@code query_table('t')} does. */
    private void readMentioned(JsonNode function, @Nullable Common commons) {
      String name = function.path("function_name").asText();
      if (commons == null || FileFormats.canonicalFunction(name).isPresent()) {
        return;
      }
      List<String> texts = new ArrayList<>(function.findValuesAsText("text"));
      function.findValues("column_names").forEach(names -> texts.add(names.toString()));
      String mentioned = Ascii.toLowerCase(String.join(" ", texts));
      for (Common common = commons; common != null; common = common.before()) {
        if (mentioned.contains(common.name())) {
          read(common);
        }
      }
    }

    private void read(Common common) {
      if (read.add(common)) {
        visit(common.definition(), common.before());
      }
    }

    private void function(JsonNode node, @Nullable Common commons) {
      String name = node.path("function_name").asText();
      if (!ownFunctions.contains(name.toLowerCase(Locale.ROOT))) {
        for (Common common = commons; common != null; common = common.before()) {
          read(common); // The query of a macro may name it.
        }
      }
      functions.add(reference(node.path("schema"), node.path("function_name")));
      noteRowId(node.path("schema").asText());
      repeatable &= RepeatableNames.isFunction(name);
      asksSession |= CatalogNames.isOfSession(name);
      if (isDatabase(node.path("catalog"))) {
        unqualify(tokenAt(node), "");
      }
    }

    private void noteRowId(String column) {
      if (column.equalsIgnoreCase(ParsedStatement.ROW_ID.name())) {
        functions.add(ParsedStatement.ROW_ID);
      }
    }

    private static Reference reference(JsonNode schema, JsonNode name) {
      String named = isDatabase(schema) ? Definition.MAIN : schema.asText();
      return new Reference(named, name.asText());
    }

    private static boolean isDatabase(JsonNode name) {
      return name.asText().equalsIgnoreCase(Definition.DATABASE);
    }

    /** Takes away, or replaces, the first part of the name that starts with token {@code first}. */
    private void unqualify(int first, String replacement) {
      if (first >= 0 && first + 2 < tokens.size() && tokens.get(first + 1).isSymbol('.')) {
        int end = replacement.isEmpty() ? tokens.get(first + 2).start() : tokens.get(first).end();
        qualifiers.add(new Qualifier(new Range(tokens.get(first).start(), end), replacement, null));
      }
    }

    private void baseTable(JsonNode node, boolean common) {
      String name = node.path("table_name").asText();
      String schema = node.path("schema_name").asText();
      Reference table = reference(node.path("schema_name"), node.path("table_name"));
      String database = node.path("catalog_name").asText().toLowerCase(Locale.ROOT);
      // A table of an attached catalogue is not the view that has its namespace and name.
      boolean own = OWN_DATABASES.contains(database);
      if (own && !common) {
        tables.add(table);
      }
      asksCatalog |= CatalogNames.isSchema(schema);
      int first = nameAt(node);
      boolean alias = !node.path("alias").asText().isEmpty();
      if (!schema.isEmpty()) {
        for (int start : first >= 0 ? List.of(first) : startsOf(node.at("/qualified_name/path"))) {
          if (own) {
            unqualifyTable(node, start);
          }
          dottedFile(start, node.at("/qualified_name/path").size(), alias || first < 0);
          if (node.at("/qualified_name/path").size() > 2
              && (first >= 0 || !qualified.containsKey(start))) {
            qualifiedName(start, alias || first < 0);
          }
        }
      }
      boolean plain = schema.isEmpty() && !common;
      var function = FileFormats.functionOf(name);
      if (!plain || function.isEmpty()) {
        return;
      }
      if (first >= 0) {
        files.add(fileName(tokens.get(first), function.get(), alias));
        return;
      }
      for (int i = 1; i < tokens.size(); i++) {
        Token token = tokens.get(i);
        boolean named = token.isName() && token.value().equals(name);
        if (named && BEFORE_A_NAME.contains(upper(tokens.get(i - 1))) && !isKnown(token)) {
          // TABLE x, DESCRIBE x and their kind have no place for an alias.
          files.add(fileName(token, function.get(), true));
        }
      }
    }

    /** DuckDB reads {@code sales.csv} as a file if it is no view. */
    private void dottedFile(int first, int parts, boolean alias) {
      List<Token> written = tokens.subList(first, Math.min(tokens.size(), first + 2 * parts - 1));
      var name =
          new Token(
              Token.Kind.STRING,
              written.getFirst().start(),
              written.getLast().end(),
              written.stream().map(Token::value).collect(Collectors.joining()));
      if (written.stream().allMatch(token -> token.kind() == Token.Kind.WORD || token.isSymbol('.'))
          && !OWN_DATABASES.contains(written.getFirst().value().toLowerCase(Locale.ROOT))
          && loose.stream().noneMatch(known -> known.start() == name.start())) {
        FileFormats.functionOf(name.value())
            .ifPresent(function -> loose.add(fileName(name, function, alias)));
      }
    }

    /** DuckDB gives no position for the name after DESCRIBE, SUMMARIZE, SHOW or TABLE. */
    private List<Integer> startsOf(JsonNode path) {
      List<Integer> starts = new ArrayList<>();
      for (int start = 1; start + 2 * (path.size() - 1) < tokens.size(); start++) {
        boolean same = BEFORE_A_NAME.contains(upper(tokens.get(start - 1)));
        for (int part = 0; same && part < path.size(); part++) {
          int at = start + 2 * part;
          same =
              tokens.get(at).value().equals(path.path(part).asText())
                  && (part == 0 || tokens.get(at - 1).isSymbol('.'));
        }
        if (same) {
          starts.add(start);
        }
      }
      return starts;
    }

    private void unqualifyTable(JsonNode table, int first) {
      int start = tokens.get(first).start();
      if (qualifiers.stream().anyMatch(known -> known.range().start() == start)) {
        return;
      }
      if (isDatabase(table.path("catalog_name"))) {
        unqualify(first, "");
      } else if (isDatabase(table.path("schema_name"))) {
        unqualify(first, Definition.MAIN);
      } else if (DefinitionSet.mayBeTemporary(table.path("schema_name").asText())) {
        // What is temporary is in a schema that users do not know.
        boolean withCatalog = table.path("catalog_name").asText().equalsIgnoreCase("temp");
        var range = new Range(start, tokens.get(withCatalog ? first + 2 : first).end());
        qualifiers.add(
            new Qualifier(
                range, NeededDefinition.TEMPORARY_SCHEMA, table.path("table_name").asText()));
      }
    }

    private void qualifiedName(int first, boolean alias) {
      TableName.read(tokens, first, alias).ifPresent(name -> qualified.put(first, name));
    }

    private boolean isKnown(Token token) {
      return files.stream().anyMatch(file -> file.start() == token.start());
    }

    private static FileReference fileName(Token token, String function, boolean alias) {
      boolean quoted = token.isIdentifier();
      int start = token.start();
      int end = token.end();
      var patterns = List.of(token.value());
      return new FileReference(
          false,
          function,
          patterns,
          "",
          start,
          end,
          start,
          end,
          quoted,
          alias,
          false,
          HiddenColumns.NONE);
    }

    private void tableFunction(JsonNode node) {
      JsonNode function = node.path("function");
      String name = function.path("function_name").asText();
      int first = nameAt(node);
      asksCatalog |= CatalogNames.isTableFunction(name);
      if (isDatabase(function.path("catalog"))) {
        unqualify(first, "");
      }
      if (first >= 0 && FileCallReader.isLeftToDuckDb(name)) {
        FileCallReader.read(sql, tokens, first, true, _ -> {}, _ -> {}, loose::add);
      } else if (first >= 0 && FileCallReader.takesPaths(name)) {
        boolean alias = !node.path("alias").asText().isEmpty();
        FileCallReader.read(sql, tokens, first, alias, files::add, computed::add, loose::add);
      }
      if (first < 0 || FileFormats.canonicalFunction(name).isEmpty()) {
        arguments(function);
      }
    }

    /** What a call names in its arguments: tables, files, or all that a query in a text does. */
    private void arguments(JsonNode function) {
      Reference called = reference(function.path("schema"), function.path("function_name"));
      JsonNode arguments = function.path("arguments");
      calls.add(new TableCall(called, TableArguments.names(arguments)));
      // DuckDB refuses a subquery there, whose texts belong to its own tables.
      if ((!TableArguments.isTableNamed(called) && !TableArguments.isQuery(called))
          || arguments.findValue("subquery_type") != null) {
        return;
      }
      Set<JsonNode> pieces = TableArguments.pieces(arguments.path(0)).collect(Collectors.toSet());
      for (JsonNode text : TableArguments.texts(arguments.path(0))) {
        int at = tokenAt(text);
        if (at < 0 || tokens.get(at).kind() != Kind.STRING) {
          continue;
        }
        Token token = TableArguments.whole(text, tokens.subList(at, tokens.size()));
        var file = FileFormats.functionOf(token.value());
        if (TableArguments.isQuery(called)) {
          queries.put(token, TableArguments.placeholders(arguments.path(0), text));
        } else if (file.isPresent() && !pieces.contains(text)) {
          files.add(fileName(token, file.get(), true).asArgument());
        } else {
          TableArguments.qualifier(token).ifPresent(qualifiers::add);
        }
      }
    }

    /** For what DuckDB does not turn into JSON: files are found by the words before them. */
    private void readTokens() {
      for (int i = 0; i < tokens.size(); i++) {
        Token token = tokens.get(i);
        boolean call = i + 1 < tokens.size() && tokens.get(i + 1).isSymbol('(');
        if (call && FileFormats.canonicalFunction(token.value()).isPresent()) {
          FileCallReader.read(sql, tokens, i, true, files::add, computed::add, loose::add);
        } else if (token.isName()) {
          name(i);
          var function = FileFormats.functionOf(token.value());
          boolean named = i > 0 && BEFORE_A_NAME.contains(upper(tokens.get(i - 1)));
          if (named) {
            qualifiedName(i, true);
          }
          if (named && function.isPresent()) {
            files.add(fileName(token, function.get(), true));
          }
        }
      }
    }

    /** A table or a function, with a schema where a point and a name follow. */
    private void name(int at) {
      boolean qualified =
          at + 2 < tokens.size() && tokens.get(at + 1).isSymbol('.') && tokens.get(at + 2).isName();
      String first = tokens.get(at).value();
      var plain = new Reference("", first);
      // A column may be named like a view of the catalogue.
      if (!CatalogNames.isTable(plain)
          || (at > 0 && BEFORE_A_NAME.contains(upper(tokens.get(at - 1))))) {
        tables.add(plain);
      }
      functions.add(plain);
      types.add(plain);
      asksCatalog |= CatalogNames.isSchema(first) || CatalogNames.isTableFunction(first);
      asksSession |= CatalogNames.isOfSession(first);
      if (qualified) {
        var both = new Reference(first, tokens.get(at + 2).value());
        tables.add(both);
        functions.add(both);
        types.add(both);
      }
    }

    private static String upper(Token token) {
      return token.kind() == Kind.WORD ? token.value().toUpperCase(Locale.ROOT) : "";
    }

    /** Returns the token of a table's name. Its alias may stand in front, with a colon. */
    private int nameAt(JsonNode table) {
      int at = tokenAt(table);
      return at >= 0 && at + 2 < tokens.size() && tokens.get(at + 1).isSymbol(':') ? at + 2 : at;
    }

    private int tokenAt(JsonNode node) {
      int bytes = node.path("query_location").asInt(NOWHERE);
      if (bytes < 0 || bytes > sql.length() * 4) {
        return NOWHERE;
      }
      int position = offsets.characterOf(bytes);
      int low = 0;
      int high = tokens.size();
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (tokens.get(middle).start() < position) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low < tokens.size() && tokens.get(low).start() == position ? low : NOWHERE;
    }
  }
}
