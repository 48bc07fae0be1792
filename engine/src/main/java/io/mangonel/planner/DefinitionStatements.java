package io.mangonel.planner;

import io.mangonel.planner.bind.Binding;
import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.bind.DefinitionBinder;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.database.Variables;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** CREATE of schemas, views and macros, and USE: checked against what there is. */
final class DefinitionStatements {
  private static final String TEMPORARY = "temp";
  private static final Set<String> RESERVED =
      Set.of("temp", "memory", "system", "information_schema", "pg_catalog", "files");

  private static final String RESERVED_PREFIX = "mangonel";

  /** What is safe between the quotes and commas of a search path. */
  private static final Pattern SCHEMA_NAME = Pattern.compile("[\\p{L}\\p{N}_$ -]{1,64}");

  private static final String BOTH = "OR REPLACE and IF NOT EXISTS exclude each other";

  private final StatementBinder binder;
  private final DefinitionBinder definitions;
  private final PlanRequest request;

  DefinitionStatements(StatementBinder binder, PlanRequest request) {
    this.binder = binder;
    this.definitions = new DefinitionBinder(binder);
    this.request = request;
  }

  static PlanResult createSchema(StatementHead.CreateSchema head) {
    String lower = head.name().toLowerCase(Locale.ROOT);
    if (lower.equals(Definition.MAIN)) {
      return head.ifNotExists()
          ? new PlanResult.Done()
          : new PlanResult.Rejected("the schema \"main\" is always there");
    }
    if (RESERVED.contains(lower) || lower.startsWith(RESERVED_PREFIX)) {
      return new PlanResult.Rejected("a schema cannot be named \"" + head.name() + "\"");
    }
    if (!SCHEMA_NAME.matcher(head.name()).matches()) {
      return new PlanResult.Rejected(
          "the name of a schema has up to 64 letters, digits, spaces and _ - $");
    }
    String name = head.name();
    String createSql = "CREATE SCHEMA " + Sql.identifier(name);
    var schema = new Definition(DefinitionKind.SCHEMA, name, name, createSql, false);
    return new PlanResult.Create(schema, false, head.ifNotExists());
  }

  PlanResult createView(StatementHead.CreateView head, String body) {
    if (head.orReplace() && head.ifNotExists()) {
      return new PlanResult.Rejected(BOTH);
    }
    Optional<String> schema = schema(head.schema());
    if (schema.isEmpty()) {
      return noSchema(head.schema());
    }
    return switch (head.temporary() ? boundFor(request, body) : boundIn(schema.get(), body)) {
      case Invalid invalid -> rejected(invalid.message(), invalid.range(), head.bodyStart());
      case Bound bound -> {
        String columns = head.columns() == null ? namesWithDatabase(bound) : head.columns();
        String createSql =
            "CREATE VIEW "
                + Sql.identifier(head.name())
                + columns
                + " AS "
                + withDivision(bound.absolute());
        var view =
            new Definition(
                DefinitionKind.VIEW, schema.get(), head.name(), createSql, head.temporary());
        yield checked(withReading(view), head.orReplace(), head.ifNotExists());
      }
    };
  }

  /** A shared view finds names in its own schema, but its macros do in their caller's. */
  private Binding boundIn(String schema, String body) {
    Binding own = boundFor(request.withSetting(SessionSettings.SCHEMA, schema), body);
    return own instanceof Invalid
            && !schema("").equals(Optional.of(schema))
            && boundFor(request, body) instanceof Bound fromHere
        ? fromHere
        : own;
  }

  private Binding boundFor(PlanRequest asker, String body) {
    return binder.bind(body, Planner.context(asker, asker.definitions()));
  }

  /**
   * The columns of a view whose names have the database's in them, as in {@code
   * concat(mangonel.main.v.a)}: DuckDB makes them, and would from the database it binds in. Else
   * empty.
   */
  private static String namesWithDatabase(Bound bound) {
    List<String> names = bound.columns().stream().map(column -> column.name()).toList();
    return names.stream().anyMatch(name -> name.contains(Definition.DATABASE + "."))
        ? names.stream().map(Sql::identifier).collect(Collectors.joining(", ", "(", ")"))
        : "";
  }

  /**
   * DuckDB applies integer_division when it parses, so a definition keeps the division that it was
   * made with.
   */
  private String withDivision(String sql) {
    if (!SessionSettings.truncates(request.settings())) {
      return sql;
    }
    SortedSet<Integer> slashes =
        Tokens.of(sql).stream()
            .filter(token -> token.isSymbol('/'))
            .map(Token::start)
            .collect(Collectors.toCollection(TreeSet::new));
    var text = new StringBuilder(sql);
    for (int at : slashes.reversed()) {
      if (!slashes.contains(at - 1) && !slashes.contains(at + 1)) {
        text.insert(at + 1, "/ ");
      }
    }
    return text.toString();
  }

  private Definition withReading(Definition definition) {
    return SessionSettings.looksAtFiles(request.settings())
        ? definition.lookingAtFiles()
        : definition;
  }

  PlanResult createMacro(StatementHead.CreateMacro head) {
    if (head.orReplace() && head.ifNotExists()) {
      return new PlanResult.Rejected(BOTH);
    }
    Optional<String> schema = schema(head.schema());
    if (schema.isEmpty()) {
      return noSchema(head.schema());
    }
    PlanResult asWritten = macro(head, schema.get(), UnaryOperator.identity());
    // DuckDB has then made sure that the defaults are constants, which read nothing.
    return asWritten instanceof PlanResult.Create && request.sql().matches("(?s).*(:=|=>).*")
        ? macro(head, schema.get(), list -> MacroDefaults.computed(list, this::literal))
        : asWritten;
  }

  /**
   * A value has no collation, and the text of a UNION or a VARIANT does not tell the type of what
   * it holds.
   */
  private Optional<String> literal(String expression) {
    return Optional.ofNullable(binder.evaluateVariable(expression, request.settings()).value())
        .filter(_ -> Tokens.of(expression).stream().noneMatch(token -> token.is("COLLATE")))
        .filter(value ->
            Tokens.of(value).stream().noneMatch(token -> token.is("UNION") || token.is("VARIANT")));
  }

  /**
   * @param parameters rewrites the text around each list of parameters
   */
  private PlanResult macro(
      StatementHead.CreateMacro head, String schema, UnaryOperator<String> parameters) {
    String sql = request.sql();
    var text = new StringBuilder("CREATE MACRO ").append(Sql.identifier(head.name()));
    int at = head.parametersStart();
    for (Range body : head.bodies()) {
      // DuckDB computes the defaults of parameters once.
      text.append(
          parameters.apply(Variables.inlined(sql.substring(at, body.start()), request.settings())));
      // What is selected, or a query: for the files in it that makes no difference.
      String prefix = head.table() ? "" : "SELECT ";
      String query = prefix + sql.substring(body.start(), body.end());
      var absolute = definitions.absolute(query, Planner.context(request, request.definitions()));
      Invalid invalid = absolute.invalid();
      if (invalid != null) {
        return rejected(invalid.message(), invalid.range(), body.start() - prefix.length());
      }
      text.append(absolute.text().substring(prefix.length()));
      at = body.end();
    }
    var macro =
        new Definition(
            head.table() ? DefinitionKind.TABLE_MACRO : DefinitionKind.MACRO,
            schema,
            head.name(),
            withDivision(text.toString()),
            head.temporary());
    return checked(withReading(macro), head.orReplace(), head.ifNotExists());
  }

  PlanResult createType(StatementHead.CreateType head) {
    if (head.orReplace() && head.ifNotExists()) {
      return new PlanResult.Rejected(BOTH);
    }
    Optional<String> schema = schema(head.schema());
    if (schema.isEmpty()) {
      return noSchema(head.schema());
    }
    Optional<Invalid> malformed = binder.syntaxError(request.sql());
    if (malformed.isPresent()) {
      return rejected(malformed.get().message(), malformed.get().range(), 0);
    }
    String name = Sql.identifier(head.name());
    if (binder.complaint(DefinitionSet.VALUE_OF + name, new TreeMap<>()).isEmpty()) {
      return new PlanResult.Rejected("DuckDB has a type named \"" + head.name() + "\" already");
    }
    List<Token> tokens = Tokens.of(request.sql().substring(head.bodyStart()));
    if (tokens.stream().anyMatch(token -> token.is("SELECT") || token.is("FROM"))) {
      return new PlanResult.Rejected(
          "the values of an ENUM are listed here: CREATE TYPE name AS ENUM ('a', 'b')");
    }
    int end = tokens.getLast().isSymbol(';') ? tokens.getLast().start() : tokens.getLast().end();
    String body = request.sql().substring(head.bodyStart(), head.bodyStart() + end).strip();
    var type =
        new Definition(
            DefinitionKind.TYPE,
            schema.get(),
            head.name(),
            "CREATE TYPE " + name + " AS " + body,
            head.temporary());
    return (head.orReplace()
            ? inUse(head.temporary() ? TEMPORARY : schema.get(), head.name())
            : Optional.<PlanResult>empty())
        .orElseGet(() -> checked(type, head.orReplace(), head.ifNotExists()));
  }

  PlanResult drop(StatementHead.Drop head) {
    // Others are refused by the catalogue, for want of the right.
    if (head.kind() == DefinitionKind.SCHEMA
        && request.definitions().attached(head.name()).isPresent()
        && request.access().privileges().isAdmin()) {
      return new PlanResult.Rejected(
          "\"" + head.name() + "\" is an attached catalogue, not a schema: DETACH removes it");
    }
    Optional<PlanResult> wrong =
        head.kind() == DefinitionKind.TYPE ? inUse(head.schema(), head.name()) : Optional.empty();
    return wrong.orElseGet(() ->
        new PlanResult.Drop(
            head.kind(), head.schema(), head.name(), head.ifExists(), head.cascade()));
  }

  /** Why a type cannot go: others are made of it. */
  private Optional<PlanResult> inUse(String schema, String name) {
    // A query takes a temporary type also under the name of main, which a change does not.
    boolean shared = !schema.isEmpty() && !schema.equalsIgnoreCase(TEMPORARY);
    List<Definition> seen =
        request.definitions().stream()
            .filter(each -> !(shared && each.temporary() && each.name().equalsIgnoreCase(name)))
            .toList();
    List<String> dependents;
    try {
      dependents = definitions.typesMadeOf(schema, name, Planner.context(request, seen));
    } catch (RejectedException unknown) {
      return Optional.of(new PlanResult.Rejected(unknown.text()));
    }
    return dependents.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PlanResult.Rejected(
                "other types are made of type \""
                    + name
                    + "\": drop them first: "
                    + String.join(", ", dependents)));
  }

  /** A definition is right when it can be read; that also shows when it would read itself. */
  private PlanResult checked(Definition definition, boolean orReplace, boolean ifNotExists) {
    var definitions = new ArrayList<Definition>();
    for (Definition existing : request.definitions()) {
      boolean same =
          existing.isNamed(definition.kind(), definition.schema(), definition.name())
              && existing.temporary() == definition.temporary();
      if (!same) {
        definitions.add(existing);
      }
    }
    definitions.add(definition);
    Optional<Invalid> wrong =
        this.definitions.check(definition, Planner.context(request, definitions));
    return wrong.isPresent()
        ? new PlanResult.Rejected(wrong.get().message())
        : new PlanResult.Create(definition, orReplace, ifNotExists);
  }

  PlanResult use(String name) {
    return schema(name)
        .<PlanResult>map(schema -> new PlanResult.Set(SessionSettings.SCHEMA, schema))
        .orElseGet(() -> noSchema(name));
  }

  /** The schema as its creator wrote it; the session's for an empty name. */
  private Optional<String> schema(String name) {
    String wanted =
        name.isEmpty()
            ? request.settings().getOrDefault(SessionSettings.SCHEMA, Definition.MAIN)
            : name;
    if (wanted.equalsIgnoreCase(Definition.MAIN)) {
      return Optional.of(Definition.MAIN);
    }
    return request.definitions().stream()
        .filter(each -> each.isNamed(DefinitionKind.SCHEMA, wanted, wanted) && !each.isAttached())
        .map(Definition::name)
        .findFirst();
  }

  private PlanResult noSchema(String name) {
    if (request.definitions().attached(name).isPresent()) {
      return new PlanResult.Rejected(
          "\"%s\" is a read-only catalogue, not a schema: name its tables as %s.namespace.table"
              .formatted(name, name));
    }
    List<String> names = new ArrayList<>(List.of(Definition.MAIN));
    request.definitions().stream()
        .filter(each -> each.kind() == DefinitionKind.SCHEMA && !each.isAttached())
        .forEach(each -> names.add(each.name()));
    return new PlanResult.Rejected(
        "there is no schema named \"" + name + "\"; there are: " + String.join(", ", names));
  }

  private PlanResult rejected(String message, @Nullable Range range, int start) {
    Range shifted = range == null ? null : range.shifted(start);
    return new PlanResult.Rejected(ErrorText.of(message, request.sql(), shifted));
  }
}
