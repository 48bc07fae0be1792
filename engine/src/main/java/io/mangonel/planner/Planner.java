package io.mangonel.planner;

import com.google.common.base.Suppliers;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.bind.CatalogDatabase;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.bind.StatementBinder.SettingValue;
import io.mangonel.planner.bind.StatementContext;
import io.mangonel.planner.database.EngineBuild;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.StatementGuard;
import io.mangonel.planner.guard.StatementReads;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.pivot.PivotFinder;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.PlanText;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.SourceMap;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.planner.write.CopyTarget;
import io.mangonel.rights.DeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns a statement into stages. It is thread-safe. A call blocks for a bounded time in native code
 * that recurses and pins a virtual thread's carrier, so callers use platform threads with a stack
 * of {@link EngineSettings#STACK_BYTES}.
 */
public final class Planner implements AutoCloseable {
  private static final String POSSIBLE =
      "Possible are SELECT and everything else that gives rows, COPY to files, EXPLAIN, CREATE and"
          + " DROP of views, schemas, macros and types, USE, SET, RESET, SHOW, DESCRIBE and"
          + " SUMMARIZE.";

  private static final Set<String> CHANGES_OF_TABLES =
      Set.of("INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE", "ALTER", "COPY ... FROM");

  private static final String INSTEAD_OF_TABLES =
      "Tables are read-only. COPY (SELECT ...) TO 'name.parquet' writes a"
          + " file, and FROM 'name.parquet' reads it; CREATE VIEW gives a query, or files, a name.";

  private final StatementBinder binder;

  private final StagePlanner stages;
  private final Supplier<GuardedPlanning> guarded;
  private final CatalogQuestions questions;

  private Planner(StatementBinder binder, CatalogDatabase catalog) {
    this.binder = binder;
    this.guarded = Suppliers.memoize(() -> new GuardedPlanning(binder));
    this.stages = new StagePlanner(binder);
    this.questions = new CatalogQuestions(binder, catalog);
  }

  /**
   * @param dataDirectories the only directories whose files statements may read
   */
  public static Planner open(List<Path> dataDirectories) {
    return open(dataDirectories, StoreSettings.NONE);
  }

  /** Opens a planner whose statements may also use the objects that {@code stores} allows. */
  public static Planner open(List<Path> dataDirectories, StoreSettings stores) {
    var directories = new DataDirectories(dataDirectories, new ObjectStores(stores));
    return new Planner(StatementBinder.open(directories), new CatalogDatabase(dataDirectories));
  }

  /** Returns the DuckDB build of this process. Executors must run the same one. */
  public String engineVersion() {
    return EngineBuild.of(binder.ask("SELECT version()").getFirst());
  }

  /** Returns what a query reads, or nothing if that cannot be told. */
  public Optional<StatementReads> reads(StatementGuard.Asked query) {
    return StatementReads.of(binder, query);
  }

  /** Returns DuckDB's name for this machine's time zone. */
  public String timeZone() {
    return binder.ask("SELECT current_setting('TimeZone')").getFirst();
  }

  /**
   * Returns DuckDB's name for a time zone.
   *
   * @throws IllegalArgumentException when it knows none of this name; the message is for a person
   */
  public String timeZone(String name) {
    SettingValue known =
        binder.evaluateSetting(SessionSettings.TIME_ZONE, Sql.literal(name), new TreeMap<>());
    if (known.value() == null) {
      throw new IllegalArgumentException(
          "DuckDB knows no time zone named '" + name + "'; a name is like Europe/Berlin or UTC");
    }
    return known.value();
  }

  /** Returns the PIVOT whose values must be written into a statement before it can be planned. */
  public Optional<OpenPivot> openPivot(String sql) {
    return PivotFinder.first(binder, sql);
  }

  /** Plans a statement. A wrong one gives {@link PlanResult.Rejected}, never an exception. */
  public PlanResult plan(PlanRequest sent) {
    PlanRequest request = SettingStatements.withCheckedVariables(sent);
    Optional<String> refusal = SettingStatements.refusalOfVariables(request.settings());
    if (refusal.isPresent()) {
      return new PlanResult.Rejected(refusal.get());
    }
    try (var _ = binder.directories().stores().using(List.of())) {
      PlanResult result =
          binder.keepingTables(() ->
              request.access().isOpen()
                  ? planned(request)
                  : guarded.get().plan(request, this::planned));
      return result instanceof PlanResult.Rejected(String message)
          ? new PlanResult.Rejected(binder.directories().explained(message))
          : result;
    } catch (DeniedException refused) {
      return new PlanResult.Rejected(refused.text());
    } catch (TableException unreadable) {
      return new PlanResult.Rejected(unreadable.getMessage());
    } catch (StackOverflowError e) {
      return new PlanResult.Rejected("the statement nests too deeply to be planned");
    }
  }

  /**
   * Returns the types of a statement's parameters.
   *
   * @param sent with parameters {@code $1}, {@code $2}, ... in its statement
   * @return one for each, null where DuckDB takes any; empty when it cannot be told, which planning
   *     the statement with values explains
   */
  public List<@Nullable String> parameterTypes(PlanRequest sent) {
    PlanRequest request = SettingStatements.withCheckedVariables(sent);
    if (SettingStatements.refusalOfVariables(request.settings()).isPresent()) {
      return List.of();
    }
    try (var _ = binder.directories().stores().using(List.of())) {
      return request.access().isOpen()
          ? typesOf(request)
          : guarded.get().parameterTypes(request, this::typesOf);
    }
  }

  private List<@Nullable String> typesOf(PlanRequest request) {
    return queryIn(request.sql())
        .map(query -> binder.parameterTypes(query, context(request, request.definitions())))
        .orElse(List.of());
  }

  private static Optional<String> queryIn(String sql) {
    return switch (StatementHead.of(sql)) {
      case StatementHead.Query query -> Optional.of(statement(sql, query.start()));
      case StatementHead.Copy copy -> Optional.of(copy.select(sql));
      case StatementHead.Setting setting ->
          Optional.ofNullable(setting.value()).map(value -> "SELECT " + value);
      case StatementHead _ -> Optional.empty();
    };
  }

  private PlanResult planned(PlanRequest request) {
    return switch (StatementHead.of(request.sql())) {
      case StatementHead.Empty _ -> new PlanResult.Rejected("the statement is empty");
      case StatementHead.Several several ->
          rejected(
              request, "one statement at a time: here a second one starts", several.position());
      case StatementHead.Malformed malformed ->
          rejected(request, "Parser Error: " + malformed.message(), malformed.position());
      case StatementHead.Query query -> query(request, query.start());
      case StatementHead.Explain explain -> explain(request, explain);
      case StatementHead.Copy copy -> copy(request, copy);
      case StatementHead.CreateView view ->
          definitions(request).createView(view, statement(request.sql(), view.bodyStart()));
      case StatementHead.CreateMacro macro -> definitions(request).createMacro(macro);
      case StatementHead.CreateSchema schema -> DefinitionStatements.createSchema(schema);
      case StatementHead.CreateType type -> definitions(request).createType(type);
      case StatementHead.Drop drop -> definitions(request).drop(drop);
      case StatementHead.Transaction(var step) -> new PlanResult.Transaction(step);
      case StatementHead.Use use -> definitions(request).use(use.schema());
      case StatementHead.Setting setting ->
          SettingStatements.isSchema(setting)
              ? useSetting(request, setting)
              : SettingStatements.plan(binder, setting, request);
      case StatementHead.Other other -> other(request, other);
    };
  }

  private PlanResult query(PlanRequest request, int start) {
    String statement = statement(request.sql(), start);
    StatementContext context = context(request, request.definitions());
    Optional<StatementBinder.Rows> known =
        SettingStatements.shown(statement, request.settings())
            .or(() -> questions.answer(statement, context));
    if (known.isPresent()) {
      Invalid invalid = known.get().invalid();
      return invalid == null
          ? new PlanResult.Query(KnownRows.plan(known.get(), request.settings()))
          : rejected(request, invalid, start);
    }
    return switch (binder.bind(statement, context)) {
      case Bound bound ->
          new PlanResult.Query(
              stages
                  .plan(request, bound, new StageOutput.Result())
                  .from(
                      TextEdits.keeping(
                          request.sql(), new Range(start, start + statement.length()))));
      case Invalid invalid -> rejected(request, invalid, start);
    };
  }

  private PlanResult copy(PlanRequest request, StatementHead.Copy copy) {
    CopyTarget target;
    try {
      target = CopyTarget.of(copy, binder.directories(), request.workingDirectory());
    } catch (RejectedException e) {
      return rejected(request, new Invalid(e.text(), e.range()), 0);
    }
    String query = copy.select(request.sql());
    if (!(StatementHead.of(query) instanceof StatementHead.Query)) {
      return rejected(
          request,
          "a query expected in COPY's parentheses, as in COPY (FROM 'a.csv') TO 'b.parquet'",
          copy.query().start());
    }
    return switch (binder.bind(query, context(request, request.definitions()))) {
      case Bound bound -> copy(request, copy, target, bound);
      case Invalid(String message, Range _) when copy.named() ->
          rejected(request, new Invalid(message, copy.query()), 0);
      case Invalid invalid -> rejected(request, invalid, copy.query().start());
    };
  }

  private PlanResult copy(
      PlanRequest request, StatementHead.Copy copy, CopyTarget target, Bound bound) {
    if (bound.columns().stream().anyMatch(column -> column.name().contains("\0"))) {
      return new PlanResult.Rejected(
          "a column's name has a NUL character and cannot be written: rename it, as in FROM"
              + " 'file.csv' AS t(a, b)");
    }
    Optional<String> wrong =
        binder.complaint(
            target.checkSql(
                bound.columns().stream()
                    .map(column -> new CopyTarget.Column(column.name(), column.type()))
                    .toList()),
            request.settings());
    if (wrong.isPresent()) {
      return new PlanResult.Rejected(wrong.get());
    }
    Optional<String> obstacle = target.obstacle(binder.directories().stores());
    if (obstacle.isPresent()) {
      return rejected(request, obstacle.get(), copy.targetStart());
    }
    List<String> names = bound.columns().stream().map(column -> column.name()).toList();
    QueryPlan plan = stages.plan(request, bound, target.output(names));
    // The query of COPY name TO is not the user's text.
    return new PlanResult.Query(
        copy.named()
            ? plan.withSources(stage -> SourceMap.ofCasts(stage.source().casts()))
            : plan.from(TextEdits.keeping(request.sql(), copy.query())));
  }

  private PlanResult explain(PlanRequest request, StatementHead.Explain explain) {
    if (explain.options()) {
      return new PlanResult.Rejected("EXPLAIN takes no options but ANALYZE");
    }
    String explained = request.sql().substring(explain.start());
    PlanResult planned =
        switch (StatementHead.of(explained)) {
          case StatementHead.Query _ -> query(request, explain.start());
          case StatementHead.Copy _ -> planned(request.withSql(explained));
          case StatementHead.Empty _,
              StatementHead.Several _,
              StatementHead.Explain _,
              StatementHead.CreateView _,
              StatementHead.CreateSchema _,
              StatementHead.CreateMacro _,
              StatementHead.CreateType _,
              StatementHead.Drop _,
              StatementHead.Use _,
              StatementHead.Transaction _,
              StatementHead.Setting _,
              StatementHead.Malformed _,
              StatementHead.Other _ ->
              new PlanResult.Rejected("only statements that give or write rows can be explained");
        };
    return switch (planned) {
      case PlanResult.Query(var plan) ->
          explain.analyze()
              ? new PlanResult.Query(plan.analyzed())
              : new PlanResult.Explain(PlanText.of(plan));
      case PlanResult other -> other;
    };
  }

  private DefinitionStatements definitions(PlanRequest request) {
    return new DefinitionStatements(binder, request);
  }

  /** {@code SET schema = 'name'} is another way to say USE. */
  private PlanResult useSetting(PlanRequest request, StatementHead.Setting setting) {
    String expression = setting.value();
    if (expression == null) {
      return new PlanResult.Set(SessionSettings.SCHEMA, null);
    }
    List<Token> tokens = Tokens.of(expression);
    return tokens.size() == 1 && tokens.getFirst().isName()
        ? definitions(request).use(tokens.getFirst().value())
        : new PlanResult.Rejected("SET schema takes the name of one schema");
  }

  private PlanResult other(PlanRequest request, StatementHead.Other other) {
    if (List.of("ATTACH", "DETACH").contains(other.keyword())) {
      return AttachStatements.plan(binder, request);
    }
    Optional<Invalid> wrong = binder.syntaxError(request.sql());
    return wrong.isPresent()
        ? rejected(request, wrong.get(), 0)
        : new PlanResult.Rejected(
            other.keyword() + " is not possible here. " + possible(other.keyword()));
  }

  private static String possible(String keyword) {
    return keyword.endsWith(" TABLE") || CHANGES_OF_TABLES.contains(keyword)
        ? INSTEAD_OF_TABLES
        : POSSIBLE;
  }

  static StatementContext context(PlanRequest request, List<Definition> definitions) {
    return new StatementContext(
        request.settings(),
        Definitions.of(definitions),
        request.workingDirectory(),
        request.submittedAtMs(),
        request.access());
  }

  /** Returns the text from {@code start} to the last token, without the semicolon. */
  private static String statement(String sql, int start) {
    List<Token> tokens = Tokens.of(sql);
    int last = tokens.size() - 1;
    while (tokens.get(last).isSymbol(';')) {
      last--;
    }
    return sql.substring(start, tokens.get(last).end());
  }

  private static PlanResult rejected(PlanRequest request, String message, int position) {
    var range = new Range(position, position + 1);
    return new PlanResult.Rejected(ErrorText.of(message, request.sql(), range));
  }

  private static PlanResult rejected(PlanRequest request, Invalid invalid, int start) {
    @Nullable Range range = invalid.range();
    Range shifted = range == null ? null : range.shifted(start);
    return new PlanResult.Rejected(ErrorText.of(invalid.message(), request.sql(), shifted));
  }

  @Override
  public void close() {
    binder.directories().stores().close();
    questions.close();
    binder.close();
  }

  public DataDirectories directories() {
    return binder.directories();
  }
}
