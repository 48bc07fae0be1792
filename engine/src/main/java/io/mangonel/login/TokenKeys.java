package io.mangonel.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Operation;
import io.mangonel.state.StateException;
import io.mangonel.state.StateLimits;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys that sign tokens. Each scheduler makes its own, keeps it in memory, and stores only the
 * public half, so a copy of the store cannot forge a token. It is thread-safe.
 */
public final class TokenKeys {
  private static final String PREFIX = "token-key/";
  private static final int VERSION = 1;
  private static final long SIGNS_MS = 24 * 3_600_000L;

  private final StateBackend backend;
  private final Supplier<UUID> ids;
  private @Nullable ECKey own;
  private long madeMs;

  public TokenKeys(StateBackend backend) {
    this(backend, UUID::randomUUID);
  }

  /**
   * @param ids names new keys
   */
  public TokenKeys(StateBackend backend, Supplier<UUID> ids) {
    this.backend = backend;
    this.ids = ids;
  }

  /**
   * @param retired whether it only verifies the tokens that it has signed
   * @param uselessMs when the last of its tokens has expired
   */
  private record PublicHalf(String jwk, boolean retired, long uselessMs) {
    Bytes encode() {
      return new RecordWriter().number(VERSION).text(jwk).flag(retired).number(uselessMs).toBytes();
    }

    static PublicHalf decode(Entry entry) {
      var in = new RecordReader(entry.value());
      in.version("token key", VERSION);
      var key = new PublicHalf(in.text(), in.flag(), in.number());
      in.end();
      return key;
    }
  }

  /** Returns the key to sign with. A new key is stored before it is returned. */
  synchronized ECKey signing(long nowMs, long tokenLifetimeMs) throws JOSEException {
    ECKey key = own;
    if (key != null
        && nowMs - madeMs < SIGNS_MS
        && stored(key.getKeyID()).filter(half -> !half.retired).isPresent()) {
      return key;
    }
    for (Entry entry : all()) {
      if (PublicHalf.decode(entry).uselessMs < nowMs) {
        change(entry, new Operation.Delete(Keyspace.CLUSTER, entry.key()));
      }
    }
    key = new ECKeyGenerator(Curve.P_256).keyID(ids.get().toString()).generate();
    var half =
        new PublicHalf(key.toPublicJWK().toJSONString(), false, nowMs + SIGNS_MS + tokenLifetimeMs);
    String address = PREFIX + key.getKeyID();
    require(
        backend.commit(
            List.of(new Guard.Absent(Keyspace.CLUSTER, address)),
            List.of(new Operation.Put(Keyspace.CLUSTER, address, half.encode()))));
    own = key;
    madeMs = nowMs;
    return key;
  }

  /** Returns whether the store has no key. */
  public boolean isEmpty() {
    return all().isEmpty();
  }

  /** Returns a public key as a JWK, unless it is unknown or revoked. */
  Optional<String> verifying(@Nullable String id) {
    return id != null && id.matches("[0-9a-f-]{36}")
        ? stored(id).map(PublicHalf::jwk)
        : Optional.empty();
  }

  /**
   * Makes every scheduler sign with a new key.
   *
   * @param revoke whether existing tokens become invalid at once
   * @throws StateException if the store may not have taken the change; it is safe to repeat
   */
  public void rotate(boolean revoke) {
    for (Entry entry : all()) {
      PublicHalf half = PublicHalf.decode(entry);
      Operation change =
          revoke
              ? new Operation.Delete(Keyspace.CLUSTER, entry.key())
              : new Operation.Put(
                  Keyspace.CLUSTER,
                  entry.key(),
                  new PublicHalf(half.jwk, true, half.uselessMs).encode());
      change(entry, change);
    }
  }

  /** Changes a key unless it is gone, so that a rotation never brings back a revoked key. */
  private void change(Entry entry, Operation change) {
    CommitOutcome outcome =
        backend.commit(
            List.of(
                new Guard.CreateRevision(Keyspace.CLUSTER, entry.key(), entry.createRevision())),
            List.of(change));
    if (!(outcome instanceof CommitOutcome.Refused)) {
      require(outcome);
    }
  }

  private Optional<PublicHalf> stored(String id) {
    return backend.get(Keyspace.CLUSTER, PREFIX + id).map(PublicHalf::decode);
  }

  private List<Entry> all() {
    return backend.scan(Keyspace.CLUSTER, PREFIX, "", StateLimits.SCAN_ENTRIES_MAX);
  }

  private static void require(CommitOutcome outcome) {
    if (!(outcome instanceof CommitOutcome.Done)) {
      throw new StateException(
          "the state store did not confirm a change of the token keys; try again");
    }
  }
}
