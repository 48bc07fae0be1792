package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Scopes.Scope;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.names.NeededDefinition.Body;
import io.mangonel.planner.names.ParsedStatement;
import io.mangonel.planner.names.Reference;
import io.mangonel.planner.source.FileListing;
import io.mangonel.planner.source.NestedWrites;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A statement and the definitions it needs, in both texts.
 *
 * @param planning the statement over the planning database's tables
 * @param planningScope the definitions over them
 * @param executable the statement over the files themselves
 * @param executableScope the definitions over them
 * @param time what has to run first where {@code now()} or one of its kind is asked, else null
 * @param repeatable whether nothing but texts, tables and settings makes its plan
 * @param fixedColumns whether that holds at least for its columns
 * @param misread a name that would mean something else over shadow tables than over files, or null
 * @param used the tables that stand for its files
 * @param absolute the statement with absolute paths and nothing else replaced
 * @param overLogs the statement over views of its logs; null if it reads no log
 */
record Prepared(
    ParsedStatement parsed,
    TextEdits planning,
    Scope planningScope,
    TextEdits executable,
    Scope executableScope,
    @Nullable String time,
    boolean repeatable,
    boolean fixedColumns,
    @Nullable String misread,
    List<Shadow> used,
    String absolute,
    @Nullable Form overLogs) {
  /** One text of the statement with the matching text of its definitions. */
  record Form(TextEdits text, Scope scope) {}

  private interface Rewrite {
    TextEdits apply(Rewriting rewriting, String sql, ParsedStatement parsed, String directory)
        throws RejectedException, SQLException;
  }

  /** Definitions have absolute paths: there is nothing for them to be relative to. */
  private static final String NO_DIRECTORY = "/";

  private static final Set<String> READING_OUTSIDE =
      Set.of("getvariable", "query", "query_table", NestedWrites.EXECUTING);

  /** The definitions and session values with which a statement is prepared. */
  record Names(
      DefinitionSet definitions,
      String currentSchema,
      List<NeededDefinition> needed,
      long submittedAtMs) {
    /** Whether the statement, or a definition that it needs, is {@code asking}. */
    boolean asks(ParsedStatement statement, Predicate<ParsedStatement> asking) {
      return asking.test(statement)
          || needed.stream()
              .flatMap(definition -> definition.bodies().stream())
              .anyMatch(body -> asking.test(body.parsed()));
    }
  }

  static Prepared of(
      String sql, ParsedStatement parsed, String workingDirectory, Names names, Rewriting rewriting)
      throws RejectedException, SQLException {
    List<ParsedStatement> texts = new ArrayList<>(List.of(parsed));
    names.needed().forEach(needed -> needed.bodies().forEach(body -> texts.add(body.parsed())));
    rewriting.lookAhead(texts, workingDirectory);
    Form planning = form(sql, parsed, workingDirectory, names, rewriting, Rewriting::forPlanning);
    Form executable =
        form(
            sql,
            parsed,
            workingDirectory,
            names,
            rewriting,
            (own, text, tree, directory) -> own.forExecutors(text, tree, directory, false));
    List<Shadow> used = rewriting.used();
    return new Prepared(
        parsed,
        planning.text,
        planning.scope,
        executable.text,
        executable.scope,
        names.asks(parsed, SubmitTime::isAsked)
            ? SubmitTime.statement(names.submittedAtMs())
            : null,
        !rewriting.leavesFiles() && !names.asks(parsed, statement -> !statement.repeatable()),
        !rewriting.leavesFiles() && !names.asks(parsed, Prepared::bindsToOutside),
        names.asks(parsed, ParsedStatement::namesRowId)
                && used.stream()
                    .anyMatch(table -> Rewriting.lacks(table, ParsedStatement.ROW_ID.name()))
            ? ParsedStatement.ROW_ID.name()
            : rewriting.lackingColumn(),
        used,
        rewriting.keepsCalls() && !Rewriting.executes(parsed)
            ? executable.text.edited()
            : rewriting.withAbsolutePaths(sql, parsed, workingDirectory).edited(),
        used.stream().anyMatch(shadow -> shadow.reading().logs())
            ? form(
                sql,
                parsed,
                workingDirectory,
                names,
                rewriting,
                (own, text, tree, directory) -> own.forExecutors(text, tree, directory, true))
            : null);
  }

  /**
   * A PIVOT or COLUMNS may make names of the time or of a variable, and a computed text may name a
   * file.
   */
  private static boolean bindsToOutside(ParsedStatement statement) {
    return SubmitTime.isAsked(statement)
        || statement.functions().stream()
            .anyMatch(function -> READING_OUTSIDE.contains(function.name()));
  }

  private static Form form(
      String sql,
      ParsedStatement parsed,
      String workingDirectory,
      Names names,
      Rewriting rewriting,
      Rewrite rewrite)
      throws RejectedException, SQLException {
    TextEdits text = rewrite.apply(rewriting, sql, parsed, workingDirectory);
    var steps = new ArrayList<>(beginning(parsed, names));
    for (NeededDefinition needed : names.needed()) {
      var bodies = new ArrayList<String>();
      for (Body body : needed.bodies()) {
        bodies.add(rewritten(needed, body, rewriting, rewrite));
      }
      steps.add(
          new Scope.Step(
              searchPath(names, needed.followsUse() ? names.currentSchema() : needed.schema()),
              needed.createSql(bodies),
              needed.title()));
    }
    return new Form(
        text, new Scope(steps, steps.isEmpty() ? "" : searchPath(names, names.currentSchema())));
  }

  private static String rewritten(
      NeededDefinition needed, Body body, Rewriting rewriting, Rewrite rewrite)
      throws RejectedException, SQLException {
    try {
      return rewrite
          .apply(rewriting.within(needed), body.text(), body.parsed(), NO_DIRECTORY)
          .edited();
    } catch (RejectedException e) {
      String message = ErrorText.of(e.text(), body.text(), e.range());
      throw new RejectedException(needed.title() + ": " + message);
    }
  }

  /** Returns the steps that create the statement's schemas, and its macros for built-in calls. */
  private static List<Scope.Step> beginning(ParsedStatement parsed, Names names) {
    var steps = new ArrayList<Scope.Step>();
    schemas(parsed, names)
        .forEach(schema ->
            steps.add(new Scope.Step("", "CREATE SCHEMA " + Sql.identifier(schema), "schema")));
    if (names.asks(parsed, SubmitTime::isAsked)) {
      steps.addAll(SubmitTime.steps());
    }
    if (names.asks(parsed, RandomCalls::areIn)) {
      steps.addAll(RandomCalls.steps());
    }
    if (names.asks(parsed, ParsedStatement::asksSession)) {
      String schema = Sql.literal(names.currentSchema());
      String database = Sql.literal(Definition.DATABASE);
      steps.add(new Scope.Step("", "CREATE MACRO main.current_schema() AS " + schema, "macro"));
      steps.add(new Scope.Step("", "CREATE MACRO main.current_database() AS " + database, "macro"));
      steps.add(new Scope.Step("", "CREATE MACRO main.current_catalog() AS " + database, "macro"));
    }
    return steps;
  }

  /**
   * Returns the schemas of the needed definitions, the schemas that are named, and the current one.
   */
  private static SortedSet<String> schemas(ParsedStatement parsed, Names names) {
    var schemas = new TreeSet<String>();
    names.needed().forEach(needed -> schemas.add(needed.schema()));
    parsed.tables().forEach(table -> existing(names, table).ifPresent(schemas::add));
    parsed.functions().forEach(function -> existing(names, function).ifPresent(schemas::add));
    parsed.types().forEach(type -> existing(names, type).ifPresent(schemas::add));
    if (!names.currentSchema().equals(Definition.MAIN)) {
      schemas.add(names.currentSchema());
    }
    schemas.remove(Definition.MAIN);
    return schemas;
  }

  private static Optional<String> existing(Names names, Reference reference) {
    return names.definitions().schema(reference.schema()).map(Definition::name);
  }

  private static String searchPath(Names names, String schema) {
    var path = new ArrayList<String>();
    if (names.needed().stream().anyMatch(needed -> needed.definition().temporary())) {
      path.add(NeededDefinition.TEMPORARY_SCHEMA);
    }
    if (!path.contains(schema)) {
      path.add(schema);
    }
    path.add(Definition.MAIN);
    return String.join(",", path.stream().distinct().map(Sql::identifier).toList());
  }

  /** Returns the reason why its text or files make the statement run whole, or null. */
  @Nullable String whole() {
    if (parsed.shows()) {
      return "it describes";
    }
    if (summarizesFewRows()) {
      return "it summarizes few rows";
    }
    for (Shadow shadow : used) {
      if (shadow.whole() != null) {
        return shadow.whole();
      }
    }
    return null;
  }

  /** Returns whether it runs whole for a reason that makes its plan of no use. */
  boolean needsNoPlan() {
    return parsed.shows() || summarizesFewRows();
  }

  private boolean summarizesFewRows() {
    return parsed.summarizes()
        && !CostModel.paysToDivideSummary(
            used.stream().mapToDouble(table -> table.source().statistics().rows()).sum());
  }

  /**
   * How many spaces go in front of the statement when it is planned. DuckDB tells the positions of
   * expressions without saying in which text, so the statement's own begin behind those of all
   * views.
   */
  int indentation() {
    return Stream.concat(
            planningScope.statements().stream(),
            parsed.queries().isEmpty() ? Stream.<String>empty() : Stream.of(planning.edited()))
        .mapToInt(text -> text.getBytes(StandardCharsets.UTF_8).length)
        .max()
        .orElse(0);
  }

  /** Gives a connection the statement's settings and its value of {@code now()}. */
  void apply(PlanningConnection connection, SortedMap<String, String> settings)
      throws SQLException {
    connection.apply(settings);
    if (time != null) {
      connection.execute(time);
    }
  }

  /** Returns the statements that build the database in which a task runs the statement whole. */
  List<String> catalog() {
    return catalog(executableScope);
  }

  private List<String> catalog(Scope scope) {
    var statements = new ArrayList<String>();
    if (time != null) {
      statements.add(time);
    }
    statements.addAll(scope.statements());
    return statements;
  }

  List<String> notices() {
    return used.stream().flatMap(shadow -> shadow.reading().notices().stream()).distinct().toList();
  }

  SortedMap<String, TableSource> tables() {
    var tables = new TreeMap<String, TableSource>();
    used.forEach(shadow -> tables.put(shadow.source().name(), shadow.source()));
    return tables;
  }

  /** Returns the tables that the executable text reads through views. */
  List<Shadow> viewed() {
    return used.stream().filter(shadow -> Rewriting.needsView(shadow, false)).toList();
  }

  /** Returns what the statement reads if it runs whole. */
  StageInput.Files files() {
    return new StageInput.Files(
        used.stream().flatMap(shadow -> shadow.source().pins().stream()).distinct().toList(),
        viewed().stream().map(Shadow::view).toList(),
        overLogs == null
            ? null
            : new StageInput.OverLogs(
                overLogs.text.edited(),
                catalog(overLogs.scope),
                used.stream()
                    .filter(shadow -> Rewriting.needsView(shadow, true))
                    .map(Shadow::view)
                    .toList()));
  }

  /** A column without an alias is named by its text, in which a view stands for the user's file. */
  List<StageInput.Column> withFileNames(List<StageInput.Column> columns) {
    var named = new ArrayList<>(columns);
    for (Shadow shadow : viewed()) {
      String view = Sql.identifier(shadow.source().name());
      String file = Sql.identifier(shadow.call().patterns().getFirst());
      named.replaceAll(
          column -> new StageInput.Column(column.name().replace(view, file), column.type()));
    }
    for (Shadow shadow : used) {
      if (FileListing.mayMeanStaged(shadow.call().patterns())) {
        named.replaceAll(column -> withPatterns(column, shadow));
      }
    }
    return named;
  }

  /** Takes back what {@link FileListing#withoutStaged} has done to a column's name. */
  private static StageInput.Column withPatterns(StageInput.Column column, Shadow shadow) {
    if (!column.name().contains("'/")) {
      return column;
    }
    List<String> patterns = shadow.call().patterns();
    String files = asInName(FileListing.withoutStaged(patterns, shadow.source().pins()));
    String name = column.name();
    for (String call : List.of("read_parquet(", "parquet_scan(")) {
      name = name.replace(call + files, call + asInName(patterns));
    }
    return new StageInput.Column(name, column.type());
  }

  private static String asInName(List<String> paths) {
    return paths.size() == 1
        ? Sql.literal(paths.getFirst())
        : paths.stream().map(Sql::literal).collect(Collectors.joining(", ", "list_value(", ")"));
  }

  /** A statement that does not bind over shadow tables would not over views of its logs either. */
  Prepared withoutLogs() {
    return new Prepared(
        parsed,
        planning,
        planningScope,
        executable,
        executableScope,
        time,
        repeatable,
        fixedColumns,
        misread,
        used,
        absolute,
        null);
  }
}
