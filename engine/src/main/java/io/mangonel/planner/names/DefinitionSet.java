package io.mangonel.planner.names;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.NeededDefinition.Body;
import io.mangonel.planner.names.ParsedStatement.TableCall;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits.Range;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What names mean to a statement, and which of it the statement needs. */
public final class DefinitionSet {
  private static final List<DefinitionKind> TABLES = List.of(DefinitionKind.VIEW);
  private static final List<DefinitionKind> FUNCTIONS =
      List.of(DefinitionKind.MACRO, DefinitionKind.TABLE_MACRO);
  private static final List<DefinitionKind> TYPES = List.of(DefinitionKind.TYPE);

  /** A scalar macro's body is parsed as what is selected. */
  private static final String SELECT = "SELECT ";

  /** And a type's as that of a value. */
  public static final String VALUE_OF = "SELECT NULL::";

  /** A macro of DuckDB 2.0 that never gives its rows, whatever the table. */
  private static final String ENDLESS = "summary";

  /** How users name the schema of what is temporary. */
  private static final String TEMPORARY = "temp";

  private final StatementParser parser;
  private final PlanningConnection connection;
  private final Definitions definitions;
  private final String currentSchema;

  /**
   * @param currentSchema where names without a schema are looked up before {@code main}
   */
  public DefinitionSet(
      StatementParser parser,
      PlanningConnection connection,
      Definitions definitions,
      String currentSchema) {
    this.parser = parser;
    this.connection = connection;
    this.definitions = definitions;
    this.currentSchema = currentSchema;
  }

  /** Whether a name with this schema, or with none, is looked up among the temporary first. */
  public static boolean mayBeTemporary(String schema) {
    String lower = schema.toLowerCase(Locale.ROOT);
    return lower.isEmpty() || lower.equals(TEMPORARY) || lower.equals(Definition.MAIN);
  }

  /** Whether the session has a view of its own of this name. */
  public boolean hasTemporaryView(String name) {
    return definitions.named(name).stream()
        .anyMatch(each -> each.temporary() && TABLES.contains(each.kind()));
  }

  /** Whether a name with dots and without quotes is a view, or in an attached catalogue. */
  public boolean defines(String dotted) {
    String[] parts = dotted.toLowerCase(Locale.ROOT).split("\\.", 2);
    return definitions.attached(parts[0]).isPresent()
        || !find(new Reference(parts[0], parts[1]), currentSchema, TABLES).isEmpty();
  }

  /** Whether a table of this name, without a schema, is a view. */
  public boolean containsView(String name) {
    return !find(new Reference("", name), currentSchema, TABLES).isEmpty();
  }

  /** Whether a statement reads the catalogue. A user's definition hides one of DuckDB's own. */
  public boolean asksCatalog(ParsedStatement statement) {
    return asksCatalog(statement, currentSchema);
  }

  private boolean asksCatalog(ParsedStatement statement, String schema) {
    Stream<Reference> arguments =
        statement.calls().stream()
            .filter(call -> TableArguments.isTableNamed(call.function()))
            .flatMap(call -> call.names().stream());
    return statement.asksCatalog()
        || Stream.concat(statement.tables().stream(), arguments)
            .anyMatch(name -> CatalogNames.isTable(name) && find(name, schema, TABLES).isEmpty())
        || statement.functions().stream()
            .anyMatch(
                name -> CatalogNames.isFunction(name) && find(name, schema, FUNCTIONS).isEmpty());
  }

  /** The first thing outside the catalogue that a statement reads rows of, or null. */
  public @Nullable String rowsOf(ParsedStatement statement) throws RejectedException, SQLException {
    if (readsAttached(statement)) {
      return "tables";
    }
    if (!statement.files().isEmpty()
        || statement.queries().stream().anyMatch(query -> !query.parsed().files().isEmpty())) {
      return "files";
    }
    for (NeededDefinition needed : needed(statement)) {
      DefinitionKind kind = needed.definition().kind();
      boolean rows = kind == DefinitionKind.VIEW || kind == DefinitionKind.TABLE_MACRO;
      if (rows
          || needed.bodies().stream()
              .anyMatch(body -> !body.parsed().files().isEmpty() || readsAttached(body.parsed()))) {
        return kind.title() + " \"" + needed.definition().name() + "\"";
      }
    }
    return null;
  }

  private boolean readsAttached(ParsedStatement statement) {
    return statement.names().stream()
            .anyMatch(name ->
                definitions.attached(name.parts().getFirst()).isPresent()
                    && !CatalogNames.isSchema(name.parts().get(1)))
        || statement.queries().stream().anyMatch(query -> readsAttached(query.parsed()));
  }

  /** The schema of this name. */
  public Optional<Definition> schema(String name) {
    return definitions.named(name).stream()
        .filter(each -> each.isNamed(DefinitionKind.SCHEMA, name, name))
        .findFirst();
  }

  /** What a statement needs, each after what it reads itself. */
  public List<NeededDefinition> needed(ParsedStatement statement)
      throws RejectedException, SQLException {
    var found = new LinkedHashMap<Definition, NeededDefinition>();
    collect(statement, currentSchema, found, new LinkedHashSet<>());
    return new ArrayList<>(found.values());
  }

  /** The types that are made of this one. */
  public List<Definition> madeOf(Definition type) throws RejectedException, SQLException {
    List<Definition> dependents = new ArrayList<>();
    for (Definition other : definitions) {
      if (other.kind() == DefinitionKind.TYPE && !other.equals(type)) {
        for (Reference named : parse(other).bodies().getFirst().parsed().types()) {
          if (find(named, other.schema(), TYPES).contains(type)) {
            dependents.add(other);
          }
        }
      }
    }
    return dependents;
  }

  /** What a type's name means to a statement. */
  public Optional<Definition> type(String schema, String name) {
    return find(new Reference(schema, name), currentSchema, TYPES).stream().findFirst();
  }

  private void collect(
      ParsedStatement statement,
      String schema,
      Map<Definition, NeededDefinition> found,
      Set<Definition> path)
      throws RejectedException, SQLException {
    for (Reference table : statement.tables()) {
      for (Definition definition : find(table, schema, TABLES)) {
        collect(definition, found, path);
      }
    }
    for (Reference function : statement.functions()) {
      for (Definition definition : macros(function, schema)) {
        collect(definition, found, path);
      }
    }
    for (Reference type : statement.types()) {
      for (Definition definition : find(type, schema, TYPES)) {
        collect(definition, found, path);
      }
    }
    for (TableCall call : statement.calls()) {
      if (find(call.function(), schema, FUNCTIONS).isEmpty()) {
        if (call.function().name().equals(ENDLESS)) {
          throw new RejectedException(
              "DuckDB's function summary() does not end: write SUMMARIZE and the name of the"
                  + " table");
        }
        if (!TableArguments.isTableNamed(call.function())) {
          continue;
        }
      }
      if (!TableArguments.isTableNamed(call.function())
          && !mayTakeTable(call.function(), schema, new HashSet<>())) {
        continue;
      }
      for (Reference name : call.names()) {
        for (Definition definition : find(name, schema, TABLES)) {
          // A macro's argument may be a mere text, as in a view europe of sales('europe').
          if (TableArguments.isTableNamed(call.function()) || !path.contains(definition)) {
            collect(definition, found, path);
          }
        }
      }
    }
  }

  private void collect(
      Definition definition, Map<Definition, NeededDefinition> found, Set<Definition> path)
      throws RejectedException, SQLException {
    if (found.containsKey(definition)) {
      return;
    }
    if (!path.add(definition)) {
      String circle =
          String.join(" -> ", path.stream().map(Definition::name).toList())
              + " -> "
              + definition.name();
      throw new RejectedException(
          definition.kind().title() + " \"" + definition.name() + "\" reads itself: " + circle);
    }
    NeededDefinition needed = parse(definition);
    for (Body body : needed.bodies()) {
      if (!readsFileOfItsName(body, definition)) {
        collect(
            body.parsed(), needed.followsUse() ? currentSchema : definition.schema(), found, path);
      }
      if (FUNCTIONS.contains(definition.kind())) {
        // A macro's names are looked up where it is called.
        collect(body.parsed(), currentSchema, found, path);
      }
    }
    path.remove(definition);
    found.put(definition, needed);
  }

  /** Whether a macro may pass a text to a function that reads the table of that name. */
  private boolean mayTakeTable(Reference macro, String schema, Set<Definition> seen)
      throws RejectedException, SQLException {
    for (Definition definition : macros(macro, schema)) {
      if (mayTakeTable(definition, seen)) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param seen the macros that need no second look
   */
  public boolean mayTakeTable(Definition macro, Set<Definition> seen)
      throws RejectedException, SQLException {
    for (Body body : seen.add(macro) ? parse(macro).bodies() : List.<Body>of()) {
      for (Reference called : body.parsed().functions()) {
        if (TableArguments.isTableNamed(called)
            || TableArguments.isQuery(called)
            || mayTakeTable(called, macro.schema(), seen)
            || mayTakeTable(called, currentSchema, seen)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean readsFileOfItsName(Body body, Definition definition) {
    return body.parsed().files().stream()
        .anyMatch(file -> file.patterns().getFirst().equalsIgnoreCase(definition.name()));
  }

  /** The first part of {@code x.f()} is a schema, or else a column. */
  private List<Definition> macros(Reference name, String schema) {
    List<Definition> found = find(name, schema, FUNCTIONS);
    boolean qualified =
        mayBeTemporary(name.schema())
            || name.schema().equals("system")
            || CatalogNames.isSchema(name.schema());
    return found.isEmpty() && !qualified
        ? find(new Reference("", name.name()), schema, FUNCTIONS)
        : found;
  }

  /** What a name means: the first that has it of the session, the schema and {@code main}. */
  private List<Definition> find(Reference name, String schema, List<DefinitionKind> kinds) {
    List<Definition> temporary =
        definitions.named(name.name()).stream()
            .filter(each -> each.temporary() && kinds.contains(each.kind()))
            .toList();
    boolean first = mayBeTemporary(name.schema()) && !temporary.isEmpty();
    if (first || name.schema().equals(TEMPORARY)) {
      return temporary;
    }
    if (!name.schema().isEmpty()) {
      return find(name.name(), name.schema(), kinds);
    }
    List<Definition> here = find(name.name(), schema, kinds);
    return here.isEmpty() ? find(name.name(), Definition.MAIN, kinds) : here;
  }

  private List<Definition> find(String name, String schema, List<DefinitionKind> kinds) {
    return definitions.named(name).stream()
        .filter(each -> !each.temporary())
        .filter(each -> kinds.stream().anyMatch(kind -> each.isNamed(kind, schema, name)))
        .toList();
  }

  private NeededDefinition parse(Definition definition) throws RejectedException, SQLException {
    String sql = definition.createSql();
    return switch (StatementHead.of(sql)) {
      case StatementHead.CreateView head -> {
        String body = sql.substring(head.bodyStart());
        String columns = head.columns() == null ? "" : head.columns();
        var parsed = parsed(definition, body, "");
        yield new NeededDefinition(
            definition, List.of(new Body(columns + " AS ", body, "", parsed)), "");
      }
      case StatementHead.CreateType head -> {
        String body = VALUE_OF + sql.substring(head.bodyStart());
        var parsed = parsed(definition, body, VALUE_OF);
        yield new NeededDefinition(
            definition, List.of(new Body(" AS ", body, VALUE_OF, parsed)), "");
      }
      case StatementHead.CreateMacro head -> {
        var bodies = new ArrayList<Body>();
        int at = head.parametersStart();
        for (Range range : head.bodies()) {
          String body = sql.substring(range.start(), range.end());
          String prefix = definition.kind() == DefinitionKind.MACRO ? SELECT : "";
          var parsed = parsed(definition, prefix + body, prefix);
          bodies.add(new Body(sql.substring(at, range.start()), prefix + body, prefix, parsed));
          at = range.end();
        }
        yield new NeededDefinition(definition, bodies, sql.substring(at));
      }
      case StatementHead _ ->
          throw new RejectedException(
              definition.kind().title()
                  + " \""
                  + definition.name()
                  + "\" is stored as something else");
    };
  }

  private ParsedStatement parsed(Definition definition, String text, String prefix)
      throws RejectedException, SQLException {
    ParsedStatement parsed = parser.parse(connection, text);
    if (asksCatalog(parsed, definition.schema())) {
      throw new RejectedException(
          definition.kind().title()
              + " \""
              + definition.name()
              + "\": only a statement of its own can read the catalogue");
    }
    if (parsed.error() != null) {
      Range range = parsed.errorRange();
      throw new RejectedException(
          definition.kind().title() + " \"" + definition.name() + "\": " + parsed.error(),
          range == null ? null : range.shifted(-prefix.length()));
    }
    return parsed;
  }
}
