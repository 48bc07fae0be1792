package io.mangonel.catalog;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The idempotency keys of a session's writes whose answers the client may not have received (rule
 * D16). Like a {@link TransactionLog}, they are stored as the settings of a further session record.
 *
 * <p>A scheduler may still work for a connection that its client has given up. Connections
 * therefore have rising numbers, and one that writes fences all older ones.
 */
public final class UnconfirmedWrites {
  public static final int KEYS_MAX = 1_000;

  private static final String KEY_PREFIX = "mangonel-writes/";
  private static final String NEWEST = "newest connection";
  private static final String WRITER = "writing connection";

  private final Sessions sessions;
  private final String id;
  private final String principal;
  private final LongSupplier nowMs;

  /**
   * What the record says about a request.
   *
   * @param writer the newest connection that has written
   * @param key the request's oldest key that the asking connection does not hold already
   */
  public record Seen(long writer, Optional<String> key) {}

  /**
   * @param session the session's stored name
   */
  public UnconfirmedWrites(
      Sessions sessions, String session, String principal, LongSupplier nowMs) {
    this.sessions = sessions.withEntriesMax(KEYS_MAX + 2); // The two numbers are entries, too.
    this.id = KEY_PREFIX + session;
    this.principal = principal;
    this.nowMs = nowMs;
  }

  /** Returns the number of a new connection, or empty if it could not be stored. */
  public Optional<Long> connect() {
    var number = new AtomicLong();
    CatalogOutcome outcome =
        edit(entries -> {
          // The clock keeps the numbers rising if the record of an idle session has been swept.
          number.set(Math.max(number(entries, NEWEST) + 1, nowMs.getAsLong()));
          entries.put(NEWEST, number.toString());
        });
    return outcome instanceof CatalogOutcome.Done ? Optional.of(number.get()) : Optional.empty();
  }

  public Seen find(String requestHash, Collection<String> held) {
    return seen(
        sessions
            .use(id, principal, nowMs.getAsLong())
            .map(Sessions.Session::settings)
            .orElseGet(TreeMap::new),
        requestHash,
        held);
  }

  /**
   * Makes a connection the writer, and stores its key in place of the one that it has seen. If it
   * has seen none, the client has moved on, and only the keys that it holds stay.
   *
   * @return empty if the record is no longer as it was seen
   */
  public Optional<CatalogOutcome> take(
      long connection, Seen seen, String key, String requestHash, Collection<String> held) {
    var outdated = new AtomicBoolean();
    CatalogOutcome outcome =
        edit(entries -> {
          outdated.set(!seen.equals(seen(entries, requestHash, held)));
          if (outdated.get()) {
            return;
          }
          if (seen.key.isPresent()) {
            entries.remove(seen.key.get());
          } else {
            entries.keySet().removeIf(name -> !name.equals(NEWEST) && !held.contains(name));
          }
          entries.put(key, requestHash);
          entries.put(WRITER, Long.toString(connection));
        });
    return outdated.get() ? Optional.empty() : Optional.of(outcome);
  }

  /** Removes keys, unless a newer connection has written, which may be using them. */
  public CatalogOutcome confirm(long connection, List<String> keys) {
    return edit(entries -> {
      if (number(entries, WRITER) == connection) {
        entries.keySet().removeAll(keys);
      }
    });
  }

  private CatalogOutcome edit(Consumer<SortedMap<String, String>> change) {
    return sessions.edit(id, principal, nowMs.getAsLong(), change);
  }

  private static Seen seen(
      SortedMap<String, String> entries, String requestHash, Collection<String> held) {
    return new Seen(
        number(entries, WRITER),
        entries.entrySet().stream()
            .filter(entry -> entry.getValue().equals(requestHash) && !held.contains(entry.getKey()))
            .map(Map.Entry::getKey)
            .findFirst());
  }

  private static long number(Map<String, String> entries, String name) {
    return Long.parseLong(entries.getOrDefault(name, "0"));
  }
}
