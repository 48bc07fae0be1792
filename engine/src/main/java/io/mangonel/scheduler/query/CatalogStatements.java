package io.mangonel.scheduler.query;

import com.google.common.base.Suppliers;
import com.google.common.hash.Hashing;
import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.catalog.Meanings;
import io.mangonel.catalog.Meanings.Meaning;
import io.mangonel.catalog.Sessions;
import io.mangonel.catalog.Sessions.Session;
import io.mangonel.catalog.TransactionLog;
import io.mangonel.core.record.JobRequest;
import io.mangonel.identity.Identity;
import io.mangonel.identity.UserStore;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.VisibleCatalog;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.iceberg.AttachedTable;
import io.mangonel.planner.iceberg.RestCatalogs;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.Rights;
import io.mangonel.scheduler.access.AccessControl;
import io.mangonel.scheduler.access.JobTerms;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.store.StoredState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Statements that need no job: they read or change the catalogue or a session. */
public final class CatalogStatements {
  static final List<ResultColumn> EXPLAIN_COLUMNS =
      List.of(new ResultColumn("explain", "VARCHAR", "VARCHAR"));

  private final Catalog catalog;
  private final Sessions sessions;
  private final Meanings meanings;
  private final Supplier<RestCatalogs> restCatalogs = Suppliers.memoize(RestCatalogs::new);
  private final UserStore users;
  private final JobTerms terms;
  private final Clock clock;
  private final long timeoutMs;

  /**
   * @param timeoutMs of a statement for which nothing else is set; 0 for none
   */
  public CatalogStatements(
      Catalog catalog,
      Sessions sessions,
      Meanings meanings,
      UserStore users,
      JobTerms terms,
      Clock clock,
      long timeoutMs) {
    this.users = users;
    this.terms = terms;
    this.catalog = catalog;
    this.sessions = sessions;
    this.meanings = meanings;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
  }

  /** One row per line. */
  static Submission explain(String text) {
    return new Submission.Immediate(EXPLAIN_COLUMNS, text.lines().map(List::of).toList());
  }

  /** What the names in a statement, and its session, mean now. */
  Meaning meaning(StatementRequest statement) {
    return meanings.now(statement.storedSession(), statement.principal(), clock.nowMs());
  }

  /** What they meant when it was last asked; empty before. */
  Optional<Meaning> meaningBefore(StatementRequest statement) {
    return meanings.before(statement.storedSession(), statement.principal());
  }

  /** The session's settings, and over them the statement's own. */
  SortedMap<String, String> settings(StatementRequest statement) {
    return settings(statement, meaning(statement));
  }

  /**
   * As {@link #settings(StatementRequest)}, by a meaning that was read. There always is a time
   * zone: it is the job's, whoever plans it and wherever it runs.
   */
  SortedMap<String, String> settings(StatementRequest statement, Meaning meaning) {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(SessionSettings.TIME_ZONE, meaning.timeZone());
    meaning.session().ifPresent(known -> settings.putAll(known.settings()));
    settings.putAll(SessionSettings.asSet(statement.settings()));
    return settings;
  }

  /**
   * The timeout that holds with these settings. It is not one of them where the server's default
   * holds: a statement sent again is the same under another default.
   */
  String timeout(SortedMap<String, String> settings) {
    return settings.getOrDefault(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(timeoutMs));
  }

  boolean knowsSession(StatementRequest statement) {
    return session(statement.storedSession(), statement.principal()).isPresent();
  }

  private Optional<Session> session(@Nullable String id, String principal) {
    return id == null || id.isEmpty()
        ? Optional.empty()
        : sessions.use(id, principal, clock.nowMs());
  }

  /** Gives a stored request its present definitions and rights. */
  public Planning.Statement statement(JobRequest request) {
    Meaning meaning = meanings.now(request.session(), request.principal(), clock.nowMs());
    return new Planning.Statement(
        request, meaning.definitions(), terms.access(request, meaning.rights()));
  }

  Access access(StatementRequest statement, Meaning meaning) {
    return terms.access(statement.identity(), meaning.rights());
  }

  AccessControl control() {
    return new AccessControl(catalog, users);
  }

  Asker asker(StatementRequest statement) {
    return terms.access(statement.identity(), Rights.NONE).asker();
  }

  /** Returns the definitions that the user may see, with those of the session. */
  List<Definition> definitions(StatementRequest statement) {
    Meaning meaning = meaning(statement);
    return VisibleCatalog.of(meaning.definitions(), access(statement, meaning).privileges());
  }

  AttachedNames attached(StatementRequest statement, Predicate<AttachedTable> described) {
    Meaning meaning = meaning(statement);
    Access access = access(statement, meaning);
    return AttachedNames.list(
        restCatalogs,
        VisibleCatalog.of(meaning.definitions(), access.privileges()),
        access,
        described);
  }

  Answer<Submission> attach(Definition configured) {
    Definitions known = meanings.now(null, "", clock.nowMs()).definitions();
    boolean attached = known.attached(configured.name()).isPresent();
    if (!attached
        && known.stream()
            .anyMatch(
                each -> each.isNamed(configured.kind(), configured.schema(), configured.name()))) {
      return new Answer.UserFault<>("a schema is named \"" + configured.name() + "\" already");
    }
    boolean changed = attached && !known.contains(configured);
    return answer(catalog.create(configured, Access.OPEN.asker(), "", changed, !changed));
  }

  Answer<Submission> create(StatementRequest statement, PlanResult.Create create) {
    Definition definition = create.definition();
    if (!definition.temporary()) {
      return answer(
          catalog.create(
              definition,
              asker(statement),
              Objects.requireNonNullElse(statement.storedKey(), ""),
              create.orReplace(),
              create.ifNotExists()));
    }
    String session = statement.storedSession();
    return session == null
        ? needsSession("a temporary " + definition.kind().title())
        : answer(
            once(statement)
                .create(
                    session,
                    statement.principal(),
                    definition,
                    create.orReplace(),
                    create.ifNotExists(),
                    clock.nowMs()));
  }

  Answer<Submission> drop(StatementRequest statement, PlanResult.Drop drop) {
    var by =
        new Catalog.Dropper(
            asker(statement), Objects.requireNonNullElse(statement.storedKey(), ""));
    if (catalog.wasDropped(drop.kind(), drop.name(), by)) {
      return answer(new CatalogOutcome.Done()); // Not the next one of the name.
    }
    return drop(statement, meant(statement, drop), by);
  }

  /** As in DuckDB, DROP MACRO takes a table macro if no other of the name is as near. */
  private PlanResult.Drop meant(StatementRequest statement, PlanResult.Drop drop) {
    if (drop.kind() != DefinitionKind.MACRO) {
      return drop;
    }
    var table =
        new PlanResult.Drop(
            DefinitionKind.TABLE_MACRO,
            drop.schema(),
            drop.name(),
            drop.ifExists(),
            drop.cascade());
    return distance(statement, table) < distance(statement, drop) ? table : drop;
  }

  /** Returns how many places are searched ahead of the one that has the name. */
  private int distance(StatementRequest statement, PlanResult.Drop drop) {
    if (isTemporary(statement, drop)) {
      return 0;
    }
    String schema = schemaOf(statement, drop);
    if (!isShared(drop, schema)) {
      return Integer.MAX_VALUE;
    }
    return schema.equalsIgnoreCase(Definition.MAIN) ? 2 : 1;
  }

  private Answer<Submission> drop(
      StatementRequest statement, PlanResult.Drop drop, Catalog.Dropper by) {
    String session = statement.storedSession();
    if (session != null && isTemporary(statement, drop)) {
      CatalogOutcome outcome =
          sessions.drop(session, statement.principal(), drop.kind(), drop.name(), clock.nowMs());
      return answer(
          outcome instanceof CatalogOutcome.Done
              ? catalog.dropped(drop.kind(), drop.name(), by)
              : outcome);
    }
    String sent = SessionSettings.asSet(statement.settings()).get(SessionSettings.SCHEMA);
    if (sent != null
        && drop.schema().isEmpty()
        && drop.kind() != DefinitionKind.SCHEMA
        && !isSchema(sent)) {
      // The name would be looked up in main.
      return new Answer.UserFault<>(
          "the statement is sent with the schema \"%s\", which does not exist: nothing is dropped"
              .formatted(sent));
    }
    String schema = schemaOf(statement, drop);
    return answer(
        catalog.drop(drop.kind(), schema, drop.name(), by, drop.ifExists(), drop.cascade()));
  }

  private boolean isSchema(String name) {
    return name.equalsIgnoreCase(Definition.MAIN)
        || catalog.definitions().stream()
            .anyMatch(each -> each.isNamed(DefinitionKind.SCHEMA, name, name));
  }

  private boolean isTemporary(StatementRequest statement, PlanResult.Drop drop) {
    return (drop.schema().isEmpty() || drop.schema().equalsIgnoreCase("temp"))
        && session(statement.storedSession(), statement.principal())
            .map(Session::temporary)
            .orElse(List.of())
            .stream()
            .anyMatch(each -> each.isNamed(drop.kind(), Definition.MAIN, drop.name()));
  }

  private boolean isShared(PlanResult.Drop drop, String schema) {
    return catalog.definitions().stream()
        .anyMatch(each -> each.isNamed(drop.kind(), schema, drop.name()));
  }

  /** The named schema, or the first of the session's and {@code main} that has it. */
  private String schemaOf(StatementRequest statement, PlanResult.Drop drop) {
    if (!drop.schema().isEmpty()) {
      return drop.schema();
    }
    String current = settings(statement).getOrDefault(SessionSettings.SCHEMA, Definition.MAIN);
    return isShared(drop, current) ? current : Definition.MAIN;
  }

  Answer<Submission> set(StatementRequest statement, PlanResult.Set set) {
    String session = statement.storedSession();
    // The value of a variable may be computed from its last one.
    Sessions changed =
        StatementHead.of(statement.sql()) instanceof StatementHead.Setting head && head.variable()
            ? once(statement)
            : sessions;
    return session == null
        ? needsSession("a setting")
        : answer(
            changed.set(session, statement.principal(), set.name(), set.value(), clock.nowMs()));
  }

  private Sessions once(StatementRequest statement) {
    String key = statement.storedKey();
    if (key == null) {
      return sessions;
    }
    String sent = key + '\0' + statement.sql() + '\0' + String.join("\0", statement.values());
    return sessions.once(Hashing.sha256().hashUnencodedChars(sent).toString());
  }

  Answer<Submission> closeSession(StatementRequest statement) {
    String session = statement.storedSession();
    return session == null
        ? needsSession("the end of a session")
        : answer(transaction(session, statement.principal()).commit())
            .then(_ -> answer(sessions.close(session, statement.principal())));
  }

  WriteKeys writeKeys(Identity user, String session, StoredState stored) {
    return WriteKeys.of(sessions, user, session, stored, clock::nowMs);
  }

  TransactionLog transaction(String session, String principal) {
    return new TransactionLog(sessions, session, principal, clock::nowMs);
  }

  static Answer<Submission> needsSession(String what) {
    return new Answer.UserFault<>(
        what
            + " belongs to a session, and this client has none: give it a user and a"
            + " password, let it keep cookies (ADBC:"
            + " adbc.flight.sql.rpc.with_cookie_middleware=true) or send a mangonel-session"
            + " header");
  }

  static Answer<Submission> answer(CatalogOutcome outcome) {
    return switch (outcome) {
      case CatalogOutcome.Done() -> new Answer.Ok<>(new Submission.Immediate(List.of(), List.of()));
      case CatalogOutcome.Wrong(String message) -> new Answer.UserFault<>(message);
      case CatalogOutcome.Retryable(String message) -> new Answer.Retryable<>(message);
    };
  }
}
