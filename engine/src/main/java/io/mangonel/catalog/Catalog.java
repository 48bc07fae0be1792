package io.mangonel.catalog;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.Asker;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Operation;
import io.mangonel.state.StateException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The schemas, views, macros and types that all sessions of all schedulers share. Thread-safe. */
public final class Catalog {
  /** Definitions in a catalogue: all are given to every statement's planning. */
  public static final int DEFINITIONS_MAX = 1_000;

  /** What goes with a schema that is dropped with all that is in it: one transaction. */
  public static final int DROPPED_TOGETHER_MAX = 90;

  /** 2 has the principal and the engine, 3 the idempotency key, 4 the kind and the schema. */
  private static final int VERSION = 4;

  /** Schedulers that create at once may pass the maximum by some. */
  private static final int READ_MAX = 2 * DEFINITIONS_MAX;

  /** How often the catalogue is read again because rights changed meanwhile. */
  private static final int READS_MAX = 50;

  private final StateBackend backend;
  private final String engine;
  private volatile Known known = new Known(-1, Definitions.of(List.of()), Rights.NONE);

  /**
   * The definitions and the rights on them, as of one moment.
   *
   * @param revision of the last change
   */
  public record Known(long revision, Definitions definitions, Rights rights) {}

  /**
   * @param engine fingerprint of the engine that definitions are checked with: DuckDB's version
   */
  public Catalog(StateBackend backend, String engine) {
    this.backend = backend;
    this.engine = engine;
  }

  /**
   * @param principal who created or last replaced it
   * @param engine fingerprint of the engine that checked it then; both are empty for a view of the
   *     first format
   * @param idempotencyKey of the statement that created or last replaced it; empty for none
   */
  public record Stored(
      Definition definition, String principal, String engine, String idempotencyKey) {}

  /**
   * In order of creation. Read once after each change; between two, one key tells there is none.
   */
  public Definitions definitions() {
    return known().definitions();
  }

  public Known known() {
    return known(lastChange());
  }

  private Optional<Entry> lastChange() {
    return backend.get(Keyspace.CATALOG, CatalogKeys.CHANGES);
  }

  private static long revision(Optional<Entry> change) {
    return change.map(Entry::modifyRevision).orElse(0L);
  }

  /**
   * @param change the key that every change writes, as it is now
   */
  Known known(Optional<Entry> change) {
    long revision = revision(change);
    Known last = known;
    if (last.revision == revision) {
      return last;
    }
    RightsRecord before = RightsRecord.read(backend);
    for (int i = 0; i < READS_MAX; i++) {
      var found = Definitions.of(stored().stream().map(Stored::definition).toList());
      // A view must never be seen without its owner and its policies (rule D14).
      RightsRecord after = RightsRecord.read(backend);
      if (after.entry().equals(before.entry())) {
        // What was changed since the revision was read is read again.
        var read = new Known(revision, found, after.rights());
        known = read;
        return read;
      }
      before = after;
    }
    throw new StateException("the rights keep changing while they are read");
  }

  /** New rights, with whatever else is to be committed together with them. */
  public record Amendment(Rights rights, List<Guard> guards, List<Operation> operations) {
    public Amendment(Rights rights) {
      this(rights, List.of(), List.of());
    }
  }

  /**
   * Changes the rights, provided that neither they nor any definition have changed since {@code
   * edit} saw them.
   */
  public CatalogOutcome amend(Function<Known, Amendment> edit) {
    return CatalogOutcome.attempt(() -> {
      Optional<Entry> last = lastChange();
      Amendment amendment = edit.apply(known(last));
      var change = new Change();
      change.guard(Keyspace.CATALOG, CatalogKeys.CHANGES, last);
      change.guards.addAll(amendment.guards());
      change.operations.addAll(amendment.operations());
      change.rights(RightsRecord.read(backend), amendment.rights());
      return CatalogOutcome.of(backend.commit(change.guards, change.operations));
    });
  }

  /**
   * Returns the amendment that gives a view another name in its schema, with its owner, grants and
   * policies.
   *
   * @throws DeniedException if the user lacks a right, or the name is taken
   */
  public Amendment renaming(Known seen, Securable view, String name, Asker by) {
    Privileges user = Privileges.of(seen.rights, by);
    user.requireOwner(view);
    Definition old =
        seen.definitions.stream()
            .filter(each -> each.isNamed(DefinitionKind.VIEW, view.parts().get(1), view.name()))
            .findFirst()
            .orElseThrow(() -> new DeniedException("only a view can be renamed"));
    user.require(Privilege.CREATE, Securable.schema(old.schema()));
    if (name.isEmpty()) {
      throw new DeniedException("the name of a view cannot be empty");
    }
    if (seen.definitions.stream()
        .anyMatch(each -> each.isNamed(DefinitionKind.VIEW, old.schema(), name))) {
      throw new DeniedException("a view named \"" + name + "\" exists already: drop it first");
    }
    Token written = Tokens.of(old.createSql()).get(2); // It follows CREATE VIEW.
    String sql =
        old.createSql().substring(0, written.start())
            + Sql.identifier(name)
            + old.createSql().substring(written.end());
    var renamed = new Definition(old.kind(), old.schema(), name, sql, false);
    var change = new Change();
    change.operations.clear(); // The amendment's own transaction marks the change.
    change.operations.add(new Operation.Delete(Keyspace.CATALOG, CatalogKeys.of(old)));
    change.operations.add(
        new Operation.Put(
            Keyspace.CATALOG,
            CatalogKeys.of(renamed),
            encode(new Stored(renamed, by.name(), engine, ""))));
    // If the schema has gone meanwhile, the amendment's guard fails.
    var _ = touchSchema(old.kind(), old.schema(), change);
    return new Amendment(
        seen.rights.moved(view, Securable.defined(old.kind(), old.schema(), name)),
        change.guards,
        change.operations);
  }

  /** What {@link #definitions()} gave last; empty before its first answer. */
  Optional<Known> lastKnown() {
    Known last = known;
    return last.revision < 0 ? Optional.empty() : Optional.of(last);
  }

  /** In order of creation. */
  public List<Stored> stored() {
    List<Entry> entries = new ArrayList<>(backend.scan(Keyspace.CATALOG, "", "", READ_MAX));
    entries.removeIf(entry -> entry.key().equals(CatalogKeys.CHANGES));
    entries.addAll(backend.scan(Keyspace.CATALOG_TYPES, "", "", READ_MAX));
    entries.sort(Comparator.comparingLong(Entry::createRevision));
    return entries.stream().map(entry -> decode(entry.value())).toList();
  }

  /**
   * @param principal who creates it
   * @param idempotencyKey of the statement, or empty: sent again under its key it is done already
   * @param orReplace an existing one of the name is replaced
   * @param ifNotExists an existing one of the name is kept, and that is no error
   */
  public CatalogOutcome create(
      Definition definition,
      String principal,
      String idempotencyKey,
      boolean orReplace,
      boolean ifNotExists) {
    return create(definition, Asker.unchecked(principal), idempotencyKey, orReplace, ifNotExists);
  }

  /**
   * Creates a definition if the user has the right, and records its owner in the same transaction.
   */
  public CatalogOutcome create(
      Definition definition,
      Asker by,
      String idempotencyKey,
      boolean orReplace,
      boolean ifNotExists) {
    var stored = new Stored(definition, by.name(), engine, idempotencyKey);
    return CatalogOutcome.attempt(() -> tryCreate(stored, by, orReplace, ifNotExists));
  }

  private Optional<CatalogOutcome> tryCreate(
      Stored stored, Asker by, boolean orReplace, boolean ifNotExists) {
    Definition definition = stored.definition();
    String key = CatalogKeys.of(definition);
    Keyspace keyspace = CatalogKeys.keyspace(definition.kind());
    Optional<Entry> before = backend.get(keyspace, key);
    String what = definition.kind().title() + " named \"" + definition.name() + "\"";
    if (before.isPresent() && (ifNotExists || isDone(stored, before.get()))) {
      return Optional.of(new CatalogOutcome.Done());
    }
    if (before.isPresent() && !orReplace) {
      boolean replaceable = definition.kind() != DefinitionKind.SCHEMA;
      return wrong(
          "a " + what + " exists already: drop it" + (replaceable ? ", or CREATE OR REPLACE" : ""));
    }
    if (before.isEmpty() && definitions().size() >= DEFINITIONS_MAX) {
      return wrong(
          "there are "
              + DEFINITIONS_MAX
              + " schemas, views, macros and types already: drop one first");
    }
    var change = new Change();
    change.guard(keyspace, key, before);
    change.operations.add(new Operation.Put(keyspace, key, encode(stored)));
    RightsRecord rights = RightsRecord.read(backend);
    change.rights(rights, rights.created(by, definition, before.isPresent()));
    return touchSchema(definition.kind(), definition.schema(), change)
        .or(() -> CatalogOutcome.of(backend.commit(change.guards, change.operations)));
  }

  /** Whether this very statement did it before, and its answer was lost. */
  private static boolean isDone(Stored wanted, Entry before) {
    return !wanted.idempotencyKey.isEmpty() && decode(before.value()).equals(wanted);
  }

  /** Guards and operations of one transaction. */
  private static final class Change {
    private final List<Guard> guards = new ArrayList<>();
    private final List<Operation> operations =
        new ArrayList<>(
            List.of(new Operation.Put(Keyspace.CATALOG, CatalogKeys.CHANGES, Bytes.EMPTY)));

    void guard(Keyspace keyspace, String key, Optional<Entry> before) {
      guards.add(Catalog.guard(keyspace, key, before));
    }

    void rights(RightsRecord before, Rights next) {
      guards.add(before.unchanged());
      operations.addAll(before.replacedBy(next));
    }
  }

  /**
   * Writes the schema again with each change of what is in it: so one who drops the schema does not
   * miss what comes into it meanwhile.
   */
  private Optional<CatalogOutcome> touchSchema(DefinitionKind kind, String schema, Change change) {
    if (kind == DefinitionKind.SCHEMA || schema.equalsIgnoreCase(Definition.MAIN)) {
      return Optional.empty();
    }
    String key = CatalogKeys.ofSchema(schema);
    Optional<Entry> found = backend.get(Keyspace.CATALOG, key);
    if (found.isEmpty()) {
      return wrong("there is no schema named \"" + schema + "\"");
    }
    change.guard(Keyspace.CATALOG, key, found);
    change.operations.add(new Operation.Put(Keyspace.CATALOG, key, found.get().value()));
    return Optional.empty();
  }

  /**
   * Whose statement drops something.
   *
   * @param idempotencyKey of the statement, or empty: sent again under its key it is done already
   */
  public record Dropper(Asker asker, String idempotencyKey) {
    public Dropper(String principal, String idempotencyKey) {
      this(Asker.unchecked(principal), idempotencyKey);
    }
  }

  /**
   * @param ifExists one that is not there is no error
   * @param cascade for a schema: with all that is in it
   */
  public CatalogOutcome drop(
      DefinitionKind kind,
      String schema,
      String name,
      Dropper by,
      boolean ifExists,
      boolean cascade) {
    var drop = new RecentDrops.Drop(by.asker.name(), by.idempotencyKey, kind, name);
    return CatalogOutcome.attempt(() -> tryDrop(drop, by.asker, schema, ifExists, cascade));
  }

  /** Whether this very statement dropped something of the name before; also of a session's own. */
  public boolean wasDropped(DefinitionKind kind, String name, Dropper by) {
    var drop = new RecentDrops.Drop(by.asker.name(), by.idempotencyKey, kind, name);
    return drop.hasKey() && !remember(drop, new Change());
  }

  /** Remembers what was dropped elsewhere, in a session. */
  public CatalogOutcome dropped(DefinitionKind kind, String name, Dropper by) {
    var drop = new RecentDrops.Drop(by.asker.name(), by.idempotencyKey, kind, name);
    return CatalogOutcome.attempt(() -> {
      var change = new Change();
      change.operations.clear(); // No scheduler needs to read the definitions again.
      return drop.hasKey() && remember(drop, change)
          ? CatalogOutcome.of(backend.commit(change.guards, change.operations))
          : Optional.of(new CatalogOutcome.Done());
    });
  }

  private Optional<CatalogOutcome> tryDrop(
      RecentDrops.Drop drop, Asker by, String schema, boolean ifExists, boolean cascade) {
    DefinitionKind kind = drop.kind();
    String name = drop.name();
    var change = new Change();
    if (drop.hasKey() && !remember(drop, change)) {
      return Optional.of(new CatalogOutcome.Done());
    }
    String key =
        kind == DefinitionKind.SCHEMA
            ? CatalogKeys.ofSchema(name)
            : CatalogKeys.of(kind, schema, name);
    Keyspace keyspace = CatalogKeys.keyspace(kind);
    Optional<Entry> before = backend.get(keyspace, key);
    if (before.isEmpty()) {
      return ifExists
          ? Optional.of(new CatalogOutcome.Done())
          : wrong("there is no " + kind.title() + " named \"" + name + "\"");
    }
    change.guard(keyspace, key, before);
    change.operations.add(new Operation.Delete(keyspace, key));
    RightsRecord rights = RightsRecord.read(backend);
    Rights left = rights.dropped(by, kind, schema, name);
    left.requireUnused(Securable.defined(kind, schema, name));
    change.rights(rights, left);
    Optional<CatalogOutcome> wrong =
        kind == DefinitionKind.SCHEMA
            ? dropContent(name, cascade, left, change)
            : touchSchema(kind, schema, change);
    return wrong.or(() -> CatalogOutcome.of(backend.commit(change.guards, change.operations)));
  }

  /** False when this very statement did it before, and its answer was lost. */
  private boolean remember(RecentDrops.Drop drop, Change change) {
    String key = RecentDrops.key(drop.kind());
    Optional<Entry> before = backend.get(Keyspace.CATALOG_DROPS, key);
    RecentDrops drops =
        before
            .map(entry -> RecentDrops.decode(entry.value()))
            .orElseGet(() -> new RecentDrops(List.of()));
    change.guards.add(guard(Keyspace.CATALOG_DROPS, key, before));
    change.operations.add(
        new Operation.Put(Keyspace.CATALOG_DROPS, key, drops.with(drop).encode()));
    return !drops.contains(drop);
  }

  /** What was read must still be there (rule D8). */
  static Guard guard(Keyspace keyspace, String key, Optional<Entry> before) {
    return before.isEmpty()
        ? new Guard.Absent(keyspace, key)
        : new Guard.ModifyRevision(keyspace, key, before.get().modifyRevision());
  }

  private Optional<CatalogOutcome> dropContent(
      String schema, boolean cascade, Rights left, Change change) {
    List<Definition> content =
        definitions().stream()
            .filter(each -> each.kind() != DefinitionKind.SCHEMA)
            .filter(each -> each.schema().equalsIgnoreCase(schema))
            .toList();
    if (!content.isEmpty() && !cascade) {
      return wrong(
          "schema \""
              + schema
              + "\" is not empty, it has "
              + content.getFirst().kind().title()
              + " \""
              + content.getFirst().name()
              + "\": drop what is in it, or DROP SCHEMA ... CASCADE");
    }
    if (content.size() > DROPPED_TOGETHER_MAX) {
      return wrong(
          "schema \""
              + schema
              + "\" has more than "
              + DROPPED_TOGETHER_MAX
              + " views, macros and types: drop some of them first");
    }
    for (Definition each : content) {
      left.requireUnused(Securable.defined(each.kind(), each.schema(), each.name()));
      change.operations.add(
          new Operation.Delete(CatalogKeys.keyspace(each.kind()), CatalogKeys.of(each)));
    }
    return Optional.empty();
  }

  private static Optional<CatalogOutcome> wrong(String message) {
    return Optional.of(new CatalogOutcome.Wrong(message));
  }

  private static Bytes encode(Stored stored) {
    return new RecordWriter()
        .number(VERSION)
        .text(stored.definition.name())
        .text(stored.definition.createSql())
        .text(stored.principal)
        .text(stored.engine)
        .text(stored.idempotencyKey)
        .text(stored.definition.kind().name())
        .text(stored.definition.schema())
        .toBytes();
  }

  private static Stored decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    int version = in.version("definition", VERSION);
    String name = in.text();
    String createSql = in.text();
    String principal = version < 2 ? "" : in.text();
    String engine = version < 2 ? "" : in.text();
    String idempotencyKey = version < 3 ? "" : in.text();
    var kind = version < VERSION ? DefinitionKind.VIEW : DefinitionKind.valueOf(in.text());
    String schema = version < VERSION ? Definition.MAIN : in.text();
    in.end();
    return new Stored(
        new Definition(kind, schema, name, createSql, false), principal, engine, idempotencyKey);
  }
}
