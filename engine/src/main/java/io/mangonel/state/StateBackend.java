package io.mangonel.state;

import io.mangonel.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The durable store, which maps a keyspace and a key to bytes. Keys are non-empty and ordered by
 * code points. Every change is one {@link #commit}; put, delete, putTxn, mv and lock are forms of
 * it. It is thread-safe, and each call blocks for a bounded time. A read sees every commit that was
 * done before it began. Reads and {@link #grantLease} throw {@link StateException} when the store
 * cannot answer or is closed. A call beyond {@link StateLimits} throws {@link
 * IllegalArgumentException}.
 */
public interface StateBackend extends AutoCloseable {
  Optional<Entry> get(Keyspace keyspace, String key);

  /**
   * Returns at most {@code limit} entries whose key starts with {@code prefix} and is greater than
   * {@code after} ("" for the first page), in key order. One call sees one revision.
   */
  List<Entry> scan(Keyspace keyspace, String prefix, String after, int limit);

  /**
   * Runs several scans in order, at about the cost of one. No scan sees an earlier revision than
   * the previous one, and all see the same where the store allows it.
   */
  default List<List<Entry>> scanAll(List<Page> pages) {
    List<List<Entry>> found = new ArrayList<>();
    for (Page page : pages) {
      found.add(scan(page.keyspace(), page.prefix(), page.after(), page.limit()));
    }
    return found;
  }

  /** Works like {@link #scan}, but returns only the keys. */
  List<String> scanKeys(Keyspace keyspace, String prefix, String after, int limit);

  /**
   * Applies all operations if and only if every guard holds and every named lease is alive. All
   * changes get the same new revision; a commit that changes nothing has the current one. A commit
   * must not name a key twice.
   */
  CommitOutcome commit(List<Guard> guards, List<Operation> operations);

  /** Commits and, if the commit is done, runs several scans, at about the cost of one call. */
  default Committed commitThenScan(
      List<Guard> guards, List<Operation> operations, List<Page> pages) {
    StateLimits.checkCommit(guards, operations, pages);
    CommitOutcome outcome = commit(guards, operations);
    return new Committed(
        outcome, outcome instanceof CommitOutcome.Done ? scanAll(pages) : List.of());
  }

  /** Keys put with the lease vanish when it expires or is revoked; a restart keeps both. */
  Lease grantLease(long ttlMs);

  /**
   * Calls {@code listener}, one change at a time and in order, for each later change of a key that
   * starts with {@code prefix}. It may lose changes, so list as well.
   */
  Watch watch(Keyspace keyspace, String prefix, Consumer<Change> listener);

  /**
   * Lets the store discard the revisions that are older than the previous call. No read of this
   * interface needs them, and they fill the store.
   */
  default void compact() {}

  /** Returns how full the store is. It is empty if the store has no quota or does not report it. */
  default Optional<Space> space() {
    return Optional.empty();
  }

  /**
   * Frees as much space as possible, and lets a full store accept writes again. This may take
   * minutes, during which commits wait. Only one process may call it at a time. A failure is
   * logged, and the next call tries again.
   */
  default void reclaim() {}

  /** Ends all watches and releases the store, but not its leases. Any later call is a bug. */
  @Override
  void close();

  default CommitOutcome put(Keyspace keyspace, String key, Bytes value) {
    return commit(List.of(), List.of(new Operation.Put(keyspace, key, value)));
  }

  default CommitOutcome delete(Keyspace keyspace, String key) {
    return commit(List.of(), List.of(new Operation.Delete(keyspace, key)));
  }

  default CommitOutcome putTxn(List<Operation> operations) {
    return commit(List.of(), operations);
  }

  /**
   * Moves a value to another keyspace in one transaction, without its lease. It is refused if the
   * key is absent.
   */
  default CommitOutcome mv(Keyspace from, Keyspace to, String key) {
    for (int attempt = 0; attempt < StateLimits.MOVE_ATTEMPTS_MAX; attempt++) {
      Optional<Entry> entry = get(from, key);
      if (entry.isEmpty()) {
        break;
      }
      CommitOutcome outcome =
          commit(
              List.of(new Guard.ModifyRevision(from, key, entry.get().modifyRevision())),
              List.of(
                  new Operation.Put(to, key, entry.get().value()),
                  new Operation.Delete(from, key)));
      if (!(outcome instanceof CommitOutcome.Refused)) {
        return outcome;
      }
    }
    return new CommitOutcome.Refused();
  }

  /**
   * Takes a lock that lives on {@code lease}. The result is empty if another lease holds it or the
   * outcome is unknown. A second call with the same lease returns the same token. Only the token's
   * guard in a commit proves that the lock is held.
   */
  default Optional<LockToken> lock(Keyspace keyspace, String key, Lease lease) {
    Bytes holder = Bytes.of(Long.toString(lease.id()).getBytes(StandardCharsets.US_ASCII));
    CommitOutcome outcome =
        commit(
            List.of(new Guard.Absent(keyspace, key)),
            List.of(new Operation.PutLeased(keyspace, key, holder, lease.id())));
    return switch (outcome) {
      case CommitOutcome.Done done -> Optional.of(new LockToken(keyspace, key, done.revision()));
      case CommitOutcome.Refused _ ->
          get(keyspace, key)
              .filter(entry -> entry.value().equals(holder))
              .map(entry -> new LockToken(keyspace, key, entry.createRevision()));
      case CommitOutcome.Unknown _, CommitOutcome.NoSpace _ -> Optional.empty();
    };
  }

  /** Releases the lock. It is refused if this token does not hold the lock. */
  default CommitOutcome unlock(LockToken token) {
    return commit(
        List.of(token.guard()), List.of(new Operation.Delete(token.keyspace(), token.key())));
  }

  /**
   * @param pages as {@link #scanAll} gives them; none unless it is done
   */
  record Committed(CommitOutcome outcome, List<List<Entry>> pages) {
    public Committed {
      pages = pages.stream().map(List::copyOf).toList();
    }
  }

  /** The arguments of one {@link #scan}. */
  record Page(Keyspace keyspace, String prefix, String after, int limit) {
    public Page {
      StateLimits.checkPage(limit);
    }

    /** Returns the page that begins with the first entry. */
    public static Page first(Keyspace keyspace, String prefix, int limit) {
      return new Page(keyspace, prefix, "", limit);
    }
  }

  /**
   * @param usedBytes what it holds, old revisions included
   * @param fileBytes what its files take; not less
   * @param quotaBytes where it ends
   * @param takesNothing whether it refuses every write until somebody has made space
   */
  record Space(long usedBytes, long fileBytes, long quotaBytes, boolean takesNothing) {
    /** The default quota of etcd, which is assumed while a store has not reported its own. */
    public static final long STANDARD_QUOTA_BYTES = 2L << 30;
  }

  /**
   * @param createRevision the store's revision at which the key was last created
   * @param modifyRevision the store's revision of its last change
   */
  record Entry(String key, Bytes value, long createRevision, long modifyRevision) {}

  /** A condition of a commit. For an absent key only {@link Absent} holds. */
  sealed interface Guard {
    Keyspace keyspace();

    String key();

    record Absent(Keyspace keyspace, String key) implements Guard {}

    record CreateRevision(Keyspace keyspace, String key, long revision) implements Guard {}

    record ModifyRevision(Keyspace keyspace, String key, long revision) implements Guard {}

    record Value(Keyspace keyspace, String key, Bytes value) implements Guard {}
  }

  sealed interface Operation {
    Keyspace keyspace();

    String key();

    /** The key stays until it is deleted, also if a lease held it before. */
    record Put(Keyspace keyspace, String key, Bytes value) implements Operation {}

    /** The key goes with the lease, and no longer with the one that held it before. */
    record PutLeased(Keyspace keyspace, String key, Bytes value, long leaseId)
        implements Operation {}

    /** An absent key stays absent. */
    record Delete(Keyspace keyspace, String key) implements Operation {}
  }

  sealed interface CommitOutcome {
    record Done(long revision) implements CommitOutcome {}

    /** A guard did not hold or a lease is gone; nothing changed. */
    record Refused() implements CommitOutcome {}

    /**
     * The commit may be done already, later, or never. Only resending it unchanged tells which
     * (rule D2).
     */
    record Unknown(String message) implements CommitOutcome {}

    /**
     * The store is full and accepts no writes until space is freed (rule D10). The commit must be
     * resent as after {@code Unknown}, because etcd applies the commit that exceeds its quota.
     */
    record NoSpace(String message) implements CommitOutcome {}
  }

  /** Proof of a lock for commits that carry its guard. */
  record LockToken(Keyspace keyspace, String key, long createRevision) {
    public Guard guard() {
      return new Guard.CreateRevision(keyspace, key, createRevision);
    }
  }

  sealed interface Change {
    record Put(Entry entry) implements Change {}

    record Deleted(String key) implements Change {}

    /** The watch has missed changes. The listener must scan to learn the current state. */
    record Lost() implements Change {}
  }

  interface Watch extends AutoCloseable {
    /** Ends the watch. Only a call of the listener that has already begun may outlast this one. */
    @Override
    void close();
  }

  interface Lease {
    long id();

    /**
     * Renews the lease for its full time. Returns false if it has already ended.
     *
     * @throws StateException when the store does not answer: it may be renewed or not
     */
    boolean keepAlive();

    /**
     * Ends the lease and deletes its keys. If the store does not answer, the lease expires by
     * itself.
     */
    void revoke();
  }
}
