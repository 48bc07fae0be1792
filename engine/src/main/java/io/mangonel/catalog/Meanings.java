package io.mangonel.catalog;

import io.mangonel.catalog.Sessions.Session;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Rights;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the names in a statement mean: in the shared catalogue, and in its session. Each statement
 * asks, so it is one question to the store. Thread-safe.
 */
public final class Meanings {
  /** Sessions whose last meaning is remembered. */
  private static final int SESSIONS_MAX = 1_000;

  /** Their variables and temporary definitions together. */
  private static final long CHARACTERS_MAX = 8L << 20;

  private final StateBackend backend;
  private final LruCache<String, Optional<Session>> last =
      new LruCache<>(SESSIONS_MAX, CHARACTERS_MAX, own -> own.map(Meanings::characters).orElse(0L));
  private final Catalog catalog;
  private final Sessions sessions;
  private volatile String timeZone;

  /**
   * @param timeZone what {@link ClusterTimeZone#agree} gave
   */
  public Meanings(StateBackend backend, Catalog catalog, Sessions sessions, String timeZone) {
    this.backend = backend;
    this.catalog = catalog;
    this.sessions = sessions;
    this.timeZone = timeZone;
  }

  /**
   * @param shared in order of creation
   * @param session empty without changes
   * @param timeZone of a session that has set none
   */
  public record Meaning(
      Definitions shared, Optional<Session> session, String timeZone, Rights rights) {
    /** All definitions: the session's own come last. */
    public Definitions definitions() {
      return shared.and(session.map(Session::temporary).orElse(List.of()));
    }
  }

  /**
   * As it is now. The session is in use now.
   *
   * @param session null or empty for none
   */
  public Meaning now(@Nullable String session, String principal, long nowMs) {
    var pages =
        new ArrayList<>(
            List.of(ClusterTimeZone.page(), Page.first(Keyspace.CATALOG, CatalogKeys.CHANGES, 1)));
    String id = session == null ? "" : session;
    String key = Sessions.key(id, principal);
    if (!id.isEmpty()) {
      pages.add(Page.first(Keyspace.SESSIONS, key, 1));
    }
    List<List<Entry>> found = backend.scanAll(pages);
    Optional<Session> own = Optional.empty();
    if (!id.isEmpty()) {
      own = sessions.use(id, named(found.getLast(), key), principal, nowMs);
      last.put(key, own);
    }
    String ofCluster = ClusterTimeZone.of(found.getFirst()).orElse(timeZone);
    timeZone = ofCluster;
    Optional<Entry> changes = named(found.get(1), CatalogKeys.CHANGES);
    Catalog.Known known = catalog.known(changes);
    return new Meaning(known.definitions(), own, ofCluster, known.rights());
  }

  /**
   * What it was when it was last asked, which mostly still holds; empty before. Nothing is decided
   * by it.
   */
  public Optional<Meaning> before(@Nullable String session, String principal) {
    Optional<Session> own =
        session == null
            ? Optional.empty()
            : last.get(Sessions.key(session, principal))
                .flatMap(known -> known)
                .filter(known -> known.principal().equals(principal));
    return catalog
        .lastKnown()
        .map(known -> new Meaning(known.definitions(), own, timeZone, known.rights()));
  }

  private static long characters(Session session) {
    return session.settings().values().stream().mapToLong(String::length).sum()
        + session.temporary().stream().mapToLong(each -> each.createSql().length()).sum();
  }

  /** A page begins with the key itself, if there is one. */
  private static Optional<Entry> named(List<Entry> page, String key) {
    return page.stream().filter(entry -> entry.key().equals(key)).findFirst();
  }
}
