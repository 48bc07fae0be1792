package io.mangonel.catalog;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The idempotency keys of a session's writes whose answers the client may not have received (rule
 * D16). Like a {@link TransactionLog}, they are stored as the settings of a further session record.
 */
public final class UnconfirmedWrites {
  private static final String KEY_PREFIX = "mangonel-writes/";

  private final Sessions sessions;
  private final String id;
  private final String principal;
  private final LongSupplier nowMs;

  public UnconfirmedWrites(
      Sessions sessions, String session, String principal, LongSupplier nowMs) {
    this.sessions = sessions;
    this.id = KEY_PREFIX + session;
    this.principal = principal;
    this.nowMs = nowMs;
  }

  /** Returns a key of this request that the connection does not hold already. */
  public Optional<String> find(String requestHash, Collection<String> held) {
    return sessions.use(id, principal, nowMs.getAsLong()).stream()
        .flatMap(session -> session.settings().entrySet().stream())
        .filter(entry -> entry.getValue().equals(requestHash) && !held.contains(entry.getKey()))
        .map(entry -> entry.getKey())
        .findFirst();
  }

  /**
   * Stores the key of a new write. The client has moved on, so only the keys that it holds stay.
   */
  public CatalogOutcome add(String key, String requestHash, Collection<String> held) {
    return sessions.edit(
        id,
        principal,
        nowMs.getAsLong(),
        entries -> {
          entries.keySet().retainAll(held);
          entries.put(key, requestHash);
        });
  }

  public CatalogOutcome confirm(List<String> keys) {
    return sessions.edit(
        id, principal, nowMs.getAsLong(), entries -> entries.keySet().removeAll(keys));
  }
}
