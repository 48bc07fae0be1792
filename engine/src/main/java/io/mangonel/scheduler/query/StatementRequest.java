package io.mangonel.scheduler.query;

import com.google.common.hash.Hashing;
import io.mangonel.identity.Identity;
import io.mangonel.scheduler.limits.ShellLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A statement as a client sends it.
 *
 * @param sql one statement
 * @param identity who asks; {@link Identity#ANONYMOUS} without a login
 * @param sessionId the session whose settings apply and which {@code SET} changes, or null for none
 * @param idempotencyKey a statement sent again by the same principal under the same key is the same
 *     job (rule D6), or null for none
 * @param workingDirectory what relative paths are relative to, absolute
 * @param settings settings of this statement alone; they win over the session's
 * @param values of the statement's parameters, each an expression as SQL
 * @param brokenSends how many schedulers ended, or went out of reach, while its client waited for
 *     their first answer to it
 * @param firstSend whether its client made the idempotency key, and has sent nothing under it yet:
 *     then no other scheduler can have it, and it may be answered ahead of the store (rule D12)
 * @param abandoned tells whether its client has cancelled or left; null if the protocol cannot tell
 */
public record StatementRequest(
    String sql,
    Identity identity,
    @Nullable String sessionId,
    @Nullable String idempotencyKey,
    String workingDirectory,
    SortedMap<String, String> settings,
    List<String> values,
    int brokenSends,
    boolean firstSend,
    @Nullable BooleanSupplier abandoned) {
  public StatementRequest {
    settings = new TreeMap<>(settings);
    values = List.copyOf(values);
  }

  /** A statement whose client is not watched. */
  public StatementRequest(
      String sql,
      Identity identity,
      @Nullable String sessionId,
      @Nullable String idempotencyKey,
      String workingDirectory,
      SortedMap<String, String> settings,
      List<String> values,
      int brokenSends,
      boolean firstSend) {
    this(
        sql,
        identity,
        sessionId,
        idempotencyKey,
        workingDirectory,
        settings,
        values,
        brokenSends,
        firstSend,
        null);
  }

  /** A statement of an admin with this name. */
  public StatementRequest(
      String sql,
      String principal,
      @Nullable String sessionId,
      @Nullable String idempotencyKey,
      String workingDirectory,
      SortedMap<String, String> settings,
      List<String> values,
      int brokenSends,
      boolean firstSend) {
    this(
        sql,
        Identity.unrestricted(principal),
        sessionId,
        idempotencyKey,
        workingDirectory,
        settings,
        values,
        brokenSends,
        firstSend);
  }

  /** A statement without parameters, of an admin with this name. */
  public StatementRequest(
      String sql,
      String principal,
      @Nullable String sessionId,
      @Nullable String idempotencyKey,
      String workingDirectory,
      SortedMap<String, String> settings) {
    this(
        sql, principal, sessionId, idempotencyKey, workingDirectory, settings, List.of(), 0, false);
  }

  /** Returns the name of the user who asks. */
  public String principal() {
    return identity.name();
  }

  @Nullable String storedSession() {
    return sessionId == null ? null : identity.scoped(sessionId);
  }

  /** A long key is stored as its hash, because a commit has no room for it (rule D9). */
  @Nullable String storedKey() {
    if (idempotencyKey == null) {
      return null;
    }
    return identity.scoped(
        idempotencyKey.getBytes(StandardCharsets.UTF_8).length <= ShellLimits.KEY_BYTES_MAX
            ? idempotencyKey
            : Hashing.sha256().hashUnencodedChars(idempotencyKey).toString());
  }

  /** Returns a long key as commit 0e47bae has stored it, if a commit had room for it. */
  Optional<String> unhashedKey() {
    return Optional.ofNullable(idempotencyKey)
        .filter(key -> key.getBytes(StandardCharsets.UTF_8).length <= ShellLimits.OLD_KEY_BYTES_MAX)
        .map(identity::scoped)
        .filter(whole -> !whole.equals(storedKey()));
  }

  /** Returns the same statement as another user's. */
  public StatementRequest withIdentity(Identity other) {
    return new StatementRequest(
        sql,
        other,
        sessionId,
        idempotencyKey,
        workingDirectory,
        settings,
        values,
        brokenSends,
        firstSend,
        abandoned);
  }

  /** Whether planning it may be what ended schedulers (rule T14). */
  boolean suspect() {
    return brokenSends >= ShellLimits.UNSUSPECTED_SENDS_MAX;
  }

  /** The same statement with other values for its parameters. */
  public StatementRequest withValues(List<String> others) {
    return new StatementRequest(
        sql,
        identity,
        sessionId,
        idempotencyKey,
        workingDirectory,
        settings,
        others,
        brokenSends,
        firstSend,
        abandoned);
  }

  /** Returns the same statement from a client of which it is known when it cancels or leaves. */
  public StatementRequest until(BooleanSupplier gone) {
    return new StatementRequest(
        sql,
        identity,
        sessionId,
        idempotencyKey,
        workingDirectory,
        settings,
        values,
        brokenSends,
        firstSend,
        gone);
  }
}
