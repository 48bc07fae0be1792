package io.mangonel.catalog;

import com.google.common.base.Ascii;
import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Operation;
import io.mangonel.state.StateLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What sessions have set, in the store: any scheduler can serve any session. A session is there
 * from its first change on. Thread-safe.
 */
public final class Sessions {
  /** Settings, variables, temporary views and macros of one session. */
  public static final int ENTRIES_MAX = 1_000;

  /** How much later than its last use a session may be written to have been used. */
  public static final long USE_WRITTEN_MS = 10L * 60_000;

  /** 2 has the engine, 3 the kinds of its definitions, 4 types among them. */
  private static final int VERSION = 4;

  /** Written as long as there are no types: an older scheduler reads it. */
  private static final int VERSION_WITH_KINDS = 3;

  /** A session may take a megabyte. */
  private static final int PAGE = 32;

  /** A record with this ahead of a session's name tells which statement changed it last. */
  private static final String LAST_CHANGE = "mangonel-change/";

  private final StateBackend backend;
  private final String engine;
  private final int entriesMax;
  private final String statement;

  /**
   * @param engine fingerprint of the engine that settings and views are checked with: DuckDB's
   *     version
   */
  public Sessions(StateBackend backend, String engine) {
    this(backend, engine, ENTRIES_MAX, "");
  }

  private Sessions(StateBackend backend, String engine, int entriesMax, String statement) {
    this.backend = backend;
    this.engine = engine;
    this.entriesMax = entriesMax;
    this.statement = statement;
  }

  Sessions withEntriesMax(int count) {
    return new Sessions(backend, engine, count, statement);
  }

  /**
   * Returns the sessions for a statement whose change must not be made twice. It is done already if
   * the session's last change was its own (rule D8).
   *
   * @param id is the same each time that the statement is sent, and no other statement's
   */
  public Sessions once(String id) {
    return new Sessions(backend, engine, entriesMax, id);
  }

  /**
   * @param principal whose session it is: nobody else's statements see it
   * @param engine fingerprint of the engine that checked its last change; empty for a session of
   *     the first format
   * @param usedMs milliseconds since 1970: its last change, or up to {@link #USE_WRITTEN_MS} before
   *     its last use
   * @param temporary views and macros, in order of creation
   */
  public record Session(
      String principal,
      String engine,
      long usedMs,
      SortedMap<String, String> settings,
      List<Definition> temporary) {
    public Session {
      settings = new TreeMap<>(settings);
      temporary = List.copyOf(temporary);
    }
  }

  /**
   * Each user has their own session names. Those of {@code anonymous} are the keys that all
   * versions use.
   */
  static String key(String id, String principal) {
    return principal.equals("anonymous") ? id : "user/" + principal + "/" + id;
  }

  /** Empty for a session without changes, and for one of another principal. It is in use now. */
  public Optional<Session> use(String id, String principal, long nowMs) {
    return use(id, backend.get(Keyspace.SESSIONS, key(id, principal)), principal, nowMs);
  }

  /**
   * @param entry of the session, as it is now
   */
  Optional<Session> use(String id, Optional<Entry> entry, String principal, long nowMs) {
    Optional<Session> found =
        entry
            .map(stored -> decode(stored.value()))
            .filter(session -> session.principal.equals(principal));
    if (found.isPresent() && nowMs - found.get().usedMs > USE_WRITTEN_MS) {
      Session session = found.get();
      var used = new Session(principal, session.engine, nowMs, session.settings, session.temporary);
      var guard =
          new Guard.ModifyRevision(
              Keyspace.SESSIONS, key(id, principal), entry.get().modifyRevision());
      // Refused when it was just changed: then that is its last use.
      var _ =
          backend.commit(
              List.of(guard),
              List.of(new Operation.Put(Keyspace.SESSIONS, key(id, principal), encode(used))));
    }
    return found;
  }

  /**
   * @param value null takes the setting back
   */
  public CatalogOutcome set(
      String id, String principal, String name, @Nullable String value, long nowMs) {
    return edit(
        id,
        principal,
        nowMs,
        settings -> {
          // DuckDB takes a variable's name in any case.
          settings.keySet().removeIf(other -> Ascii.equalsIgnoreCase(other, name));
          settings.compute(name, (_, _) -> value);
        });
  }

  /** Changes settings in one step. The edit is repeated when another change came between. */
  CatalogOutcome edit(
      String id, String principal, long nowMs, Consumer<SortedMap<String, String>> edit) {
    return change(
        id,
        principal,
        session -> {
          SortedMap<String, String> settings = new TreeMap<>(session.settings);
          edit.accept(settings);
          return new Session(principal, engine, nowMs, settings, session.temporary);
        });
  }

  /**
   * @param orReplace one of the same name is replaced
   * @param ifNotExists one of the same name is kept, and that is no error
   */
  public CatalogOutcome create(
      String id,
      String principal,
      Definition definition,
      boolean orReplace,
      boolean ifNotExists,
      long nowMs) {
    var existed = new AtomicBoolean();
    CatalogOutcome outcome =
        change(
            id,
            principal,
            session -> {
              List<Definition> rest = without(session, definition.kind(), definition.name());
              existed.set(rest.size() < session.temporary.size());
              if (existed.get() && !orReplace) {
                return session;
              }
              rest.add(definition);
              return new Session(principal, engine, nowMs, session.settings, rest);
            });
    return outcome instanceof CatalogOutcome.Done && existed.get() && !orReplace && !ifNotExists
        ? new CatalogOutcome.Wrong(
            "a temporary "
                + definition.kind().title()
                + " named \""
                + definition.name()
                + "\" exists already: drop it, or CREATE OR REPLACE")
        : outcome;
  }

  /** One that is not there is no error. */
  public CatalogOutcome drop(
      String id, String principal, DefinitionKind kind, String name, long nowMs) {
    return change(
        id,
        principal,
        session ->
            new Session(principal, engine, nowMs, session.settings, without(session, kind, name)));
  }

  private static List<Definition> without(Session session, DefinitionKind kind, String name) {
    List<Definition> rest = new ArrayList<>(session.temporary);
    rest.removeIf(each -> each.kind() == kind && each.name().equalsIgnoreCase(name));
    return rest;
  }

  /** Forgets the session. */
  public CatalogOutcome close(String id, String principal) {
    return CatalogOutcome.attempt(() -> {
      Optional<Entry> before = backend.get(Keyspace.SESSIONS, key(id, principal));
      if (before.isEmpty() || !decode(before.get().value()).principal.equals(principal)) {
        return Optional.of(new CatalogOutcome.Done());
      }
      var guard =
          new Guard.ModifyRevision(
              Keyspace.SESSIONS, key(id, principal), before.get().modifyRevision());
      var delete = new Operation.Delete(Keyspace.SESSIONS, key(id, principal));
      var note = new Operation.Delete(Keyspace.SESSIONS, key(LAST_CHANGE + id, principal));
      return CatalogOutcome.of(backend.commit(List.of(guard), List.of(delete, note)));
    });
  }

  private CatalogOutcome change(String id, String principal, UnaryOperator<Session> change) {
    return CatalogOutcome.attempt(() -> tryChange(id, principal, change));
  }

  private Optional<CatalogOutcome> tryChange(
      String id, String principal, UnaryOperator<Session> change) {
    if (id.startsWith(LAST_CHANGE)) {
      return Optional.of(
          new CatalogOutcome.Wrong("a session's name must not begin with " + LAST_CHANGE));
    }
    Optional<Entry> before = backend.get(Keyspace.SESSIONS, key(id, principal));
    Session session =
        before
            .map(entry -> decode(entry.value()))
            .orElse(new Session(principal, engine, 0, new TreeMap<>(), List.of()));
    if (!session.principal.equals(principal)) {
      return Optional.of(new CatalogOutcome.Wrong("the session belongs to someone else"));
    }
    if (before.isPresent() && isOwnChange(id, principal, before.get())) {
      return Optional.of(new CatalogOutcome.Done());
    }
    Session changed = change.apply(session);
    if (changed.settings.size() + changed.temporary.size() > entriesMax) {
      return Optional.of(
          new CatalogOutcome.Wrong(
              "a session has at most "
                  + entriesMax
                  + " settings, temporary views, macros and types"));
    }
    Guard guard =
        before.isEmpty()
            ? new Guard.Absent(Keyspace.SESSIONS, key(id, principal))
            : new Guard.ModifyRevision(
                Keyspace.SESSIONS, key(id, principal), before.get().modifyRevision());
    var put = new Operation.Put(Keyspace.SESSIONS, key(id, principal), encode(changed));
    List<Operation> writes =
        statement.isEmpty() || changed.equals(session)
            ? List.of(put)
            : List.of(put, lastChange(id, changed));
    if (writes.stream().mapToLong(StateLimits::bytes).sum() > StateLimits.COMMIT_BYTES_MAX) {
      return Optional.of(
          new CatalogOutcome.Wrong(
              "a session's variables and temporary definitions take at most "
                  + StateLimits.COMMIT_BYTES_MAX
                  + " bytes: keep long lists of values in a file"));
    }
    return CatalogOutcome.of(backend.commit(List.of(guard), writes));
  }

  /** It is a record of its own because older schedulers refuse a session with another field. */
  private Operation lastChange(String id, Session changed) {
    var note =
        new Session(
            changed.principal,
            engine,
            changed.usedMs,
            new TreeMap<>(Map.of(statement, "")),
            List.of());
    return new Operation.Put(
        Keyspace.SESSIONS, key(LAST_CHANGE + id, changed.principal), encode(note));
  }

  /** The keys of one commit have one revision, so any later change outdates the note. */
  private boolean isOwnChange(String id, String principal, Entry session) {
    return !statement.isEmpty()
        && backend
            .get(Keyspace.SESSIONS, key(LAST_CHANGE + id, principal))
            .filter(note -> note.modifyRevision() == session.modifyRevision())
            .filter(note -> decode(note.value()).settings.containsKey(statement))
            .isPresent();
  }

  /**
   * Deletes sessions that were not used for long: their clients are gone, or set everything anew.
   * If too many are left, the user with the most loses the longest unused.
   *
   * @param usedBeforeMs those last used before this time go
   * @param sessionsMax how many may stay
   */
  public void removeUnused(long usedBeforeMs, int sessionsMax) {
    var kept = new TreeMap<String, Queue<Kept>>();
    int count = 0;
    String after = "";
    List<Entry> page;
    do {
      page = backend.scan(Keyspace.SESSIONS, "", after, PAGE);
      for (Entry entry : page) {
        after = entry.key();
        Session session;
        try {
          session = decode(entry.value());
        } catch (UnreadableRecordException ofLaterVersion) {
          continue;
        }
        var known =
            new Kept(session.principal, session.usedMs, entry.key(), entry.modifyRevision());
        if (session.usedMs < usedBeforeMs) {
          delete(known);
        } else if (!entry.key().startsWith(key(LAST_CHANGE, session.principal))) {
          kept.computeIfAbsent(
                  session.principal,
                  _ -> new PriorityQueue<>(Comparator.comparingLong(Kept::usedMs)))
              .add(known);
          count++;
        }
      }
    } while (page.size() == PAGE);
    for (; count > sessionsMax; count--) {
      delete(Collections.max(kept.values(), Comparator.comparingInt(Queue::size)).remove());
    }
  }

  private record Kept(String principal, long usedMs, String key, long revision) {}

  /** Refused when the session was just used: then it stays. */
  private void delete(Kept session) {
    String id = session.key.replaceFirst("^" + Pattern.quote(key("", session.principal)), "");
    var _ =
        backend.commit(
            List.of(new Guard.ModifyRevision(Keyspace.SESSIONS, session.key, session.revision)),
            List.of(
                new Operation.Delete(Keyspace.SESSIONS, session.key),
                new Operation.Delete(Keyspace.SESSIONS, key(LAST_CHANGE + id, session.principal))));
  }

  private static Bytes encode(Session session) {
    boolean types = session.temporary.stream().anyMatch(each -> each.kind() == DefinitionKind.TYPE);
    return new RecordWriter()
        .number(types ? VERSION : VERSION_WITH_KINDS)
        .text(session.principal)
        .text(session.engine)
        .number(session.usedMs)
        .list(
            session.settings.entrySet(),
            (out, setting) -> out.text(setting.getKey()).text(setting.getValue()))
        .list(
            session.temporary,
            (out, each) -> out.text(each.kind().name()).text(each.name()).text(each.createSql()))
        .toBytes();
  }

  private static Session decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    int version = in.version("session", VERSION);
    String principal = in.text();
    String engine = version < 2 ? "" : in.text();
    long usedMs = in.number();
    SortedMap<String, String> settings = new TreeMap<>();
    in.list(i -> List.of(i.text(), i.text()))
        .forEach(setting -> settings.put(setting.get(0), setting.get(1)));
    var session =
        new Session(principal, engine, usedMs, settings, in.list(i -> temporary(i, version)));
    in.end();
    return session;
  }

  private static Definition temporary(RecordReader in, int version) {
    var kind =
        version < VERSION_WITH_KINDS ? DefinitionKind.VIEW : DefinitionKind.valueOf(in.text());
    return new Definition(kind, Definition.MAIN, in.text(), in.text(), true);
  }
}
