package io.mangonel.catalog;

import io.mangonel.catalog.Sessions.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The log of one session's open transaction. Every statement takes effect at once; the log lets any
 * scheduler tell what a ROLLBACK cannot undo.
 *
 * <p>The log is stored as the settings of a second session record. It therefore expires like a
 * session, and a scheduler of a version without transactions can read and sweep it.
 */
public final class TransactionLog {
  private static final String KEY_PREFIX = "mangonel-transaction/";

  /** This entry exists while the transaction is open. */
  private static final String MODE = "mode";

  private static final String READ_ONLY = "read only";
  private static final String READ_WRITE = "read write";

  /** Followed by the id of a change, these name its description and its job. */
  private static final String CHANGE = "change ";

  private static final String JOB = "job ";

  /** This entry exists when there were more changes than the log holds. */
  private static final String OVERFLOW = "overflow";

  /** The idempotency key of the ROLLBACK that failed. */
  private static final String ENDED_BY = "ended by";

  private static final int ENTRIES_MAX = 200;

  /** An error travels in gRPC's trailers, of which clients accept 8 KiB. */
  private static final int LISTED_CHARACTERS_MAX = 600;

  private final Sessions sessions;
  private final String key;
  private final String principal;
  private final LongSupplier nowMs;

  public TransactionLog(Sessions sessions, String session, String principal, LongSupplier nowMs) {
    this.sessions = sessions;
    this.key = KEY_PREFIX + session;
    this.principal = principal;
    this.nowMs = nowMs;
  }

  /** An open transaction goes on with its changes, so a BEGIN can be sent twice. */
  public CatalogOutcome begin(boolean readOnly) {
    return sessions.edit(
        key,
        principal,
        nowMs.getAsLong(),
        entries -> {
          if (!entries.containsKey(MODE)) {
            entries.clear();
            entries.put(MODE, READ_WRITE);
          }
          if (readOnly) {
            entries.put(MODE, READ_ONLY);
          }
        });
  }

  /**
   * Logs a change before it is made, so that no crash can hide it from a ROLLBACK.
   *
   * @param id is unique; changes are listed in the order of their ids
   * @return empty when no transaction is open; the change may be made unless this is a refusal
   */
  public Optional<CatalogOutcome> add(String id, String description) {
    return entries()
        .map(entries -> entries.get(MODE))
        .map(mode ->
            mode.equals(READ_ONLY)
                ? new CatalogOutcome.Wrong(
                    "the transaction is read-only: end it with COMMIT before " + description)
                : editOpen(entries ->
                    entries.put(
                        entries.size() < ENTRIES_MAX ? CHANGE + id : OVERFLOW, description)));
  }

  /** Removes a change that was refused. If the store fails, ROLLBACK names one change too many. */
  public void remove(String id) {
    var _ = editOpen(entries -> entries.remove(CHANGE + id));
  }

  /** Names the job that makes a change: the change does not count if that job fails. */
  public void assign(String id, String job) {
    var _ =
        editOpen(entries -> {
          if (entries.containsKey(CHANGE + id)) {
            entries.put(JOB + id, job);
          }
        });
  }

  /** Ends the transaction, if there is one. */
  public CatalogOutcome commit() {
    return sessions.close(key, principal);
  }

  /**
   * Ends the transaction, if there is one, and fails if it has changed anything.
   *
   * @param idempotencyKey may be empty; a ROLLBACK that is sent again under its key fails again
   * @param leftNothing tells whether a job is known to have ended without writing
   */
  public CatalogOutcome rollBack(String idempotencyKey, Predicate<String> leftNothing) {
    List<String> kept =
        entries()
            .filter(all -> all.containsKey(MODE) || idempotencyKey.equals(all.get(ENDED_BY)))
            .map(all -> kept(all, leftNothing))
            .orElse(List.of());
    if (kept.isEmpty()) {
      return commit();
    }
    CatalogOutcome ended =
        idempotencyKey.isEmpty()
            ? commit()
            : editOpen(entries -> {
              entries.remove(MODE);
              entries.put(ENDED_BY, idempotencyKey);
            });
    return new CatalogOutcome.Wrong(
        "ROLLBACK cannot undo changes, because every statement takes effect at once. These stay: "
            + String.join("; ", kept)
            + (ended instanceof CatalogOutcome.Done
                ? ". The transaction has ended"
                : ". End the transaction with COMMIT"));
  }

  private static List<String> kept(
      SortedMap<String, String> entries, Predicate<String> leftNothing) {
    List<String> kept = new ArrayList<>();
    boolean more = entries.containsKey(OVERFLOW);
    int characters = 0;
    for (var change : entries.subMap(CHANGE, CHANGE + Character.MAX_VALUE).entrySet()) {
      String job = entries.get(JOB + change.getKey().substring(CHANGE.length()));
      if (job != null && leftNothing.test(job)) {
        continue;
      }
      characters += change.getValue().length();
      if (characters > LISTED_CHARACTERS_MAX) {
        more = true;
        break;
      }
      kept.add(change.getValue());
    }
    if (more) {
      kept.add("all later changes");
    }
    return kept;
  }

  private Optional<SortedMap<String, String>> entries() {
    return sessions.use(key, principal, nowMs.getAsLong()).map(Session::settings);
  }

  private CatalogOutcome editOpen(Consumer<SortedMap<String, String>> edit) {
    return sessions.edit(
        key,
        principal,
        nowMs.getAsLong(),
        entries -> {
          if (entries.containsKey(MODE)) {
            edit.accept(entries);
          }
        });
  }
}
