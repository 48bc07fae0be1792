package io.mangonel.workbench.simulation.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jwt.SignedJWT;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.login.LoginOutcome;
import io.mangonel.login.LoginTokens;
import io.mangonel.login.TokenKeys;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateLimits;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.World;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Rule D15: schedulers issue and check real tokens, while keys are rotated and their user changes.
 */
final class SimulatedLogins {
  private static final int SCHEDULERS = 3;
  private static final int REQUESTS = 16;
  private static final String KEY_PREFIX = "token-key/";
  private static final long LIFETIME_MS = 12 * 3_600_000L;

  /** The clock of keys runs this much faster than the world's, so that days pass in a run. */
  private static final long CLOCK_FACTOR = 100_000;

  private record Issued(String text, String key, String stamp, long expiresMs) {}

  private final AccessSimulation simulation;
  private final World world;
  private final SimulatedUser user;
  private final List<Issued> issued = new ArrayList<>();
  private final Set<String> storedKeys = new TreeSet<>();
  private final Set<String> removedKeys = new TreeSet<>();
  private final Set<String> rotatedKeys = new TreeSet<>();

  SimulatedLogins(AccessSimulation simulation) {
    this.simulation = simulation;
    this.world = simulation.world;
    this.user = new SimulatedUser(simulation);
  }

  void begin() {
    simulation.note("logins");
    for (int i = 0; i < SCHEDULERS; i++) {
      simulation.activities.start(this::serveRequests);
    }
  }

  /** A scheduler serves one request at a time, because an activity must not wait for a monitor. */
  private void serveRequests() {
    int served = 0;
    while (served < REQUESTS) {
      var at = new SchedulerLife(simulation);
      var keys =
          new TokenKeys(at, () -> new UUID(world.random.nextLong(), world.random.nextLong()));
      var tokens = new LoginTokens(keys, LIFETIME_MS);
      for (; served < REQUESTS && !at.dead(); served++) {
        switch (user.stored().isEmpty() ? 0 : world.random.nextInt(issued.isEmpty() ? 2 : 4)) {
          case 0 -> user.change(at);
          case 1 -> issue(at, tokens, user.stored().orElseThrow());
          case 2 -> rotate(at, keys, world.random.nextInt(3) == 0);
          default -> call(at, tokens, issued.getLast());
        }
      }
    }
  }

  private void issue(SchedulerLife at, LoginTokens tokens, StoredUser to) {
    long nowMs = nowMs();
    Set<String> rotated = Set.copyOf(rotatedKeys);
    var login = new LoginOutcome.Accepted(SimulatedUser.identity(to), to.stamp(), () -> true);
    at.serve(() -> tokens.issue(login, "session", nowMs), () -> keysChanged(false))
        .ifPresent(text -> {
          String key = keyOf(text);
          simulation.note(key + " signs a token");
          Oracle.check(
              storedKeys.contains(key) || removedKeys.contains(key),
              "D15: a key signs before it is stored");
          Oracle.check(!rotated.contains(key), "D15: a key signs after its rotation");
          issued.add(new Issued(text, key, to.stamp(), nowMs + LIFETIME_MS));
        });
  }

  private void rotate(SchedulerLife at, TokenKeys keys, boolean revoke) {
    Set<String> before = Set.copyOf(storedKeys);
    simulation.note(revoke ? "a revocation is sent" : "a rotation is sent");
    at.serve(
            () -> {
              keys.rotate(revoke);
              return before;
            },
            () -> keysChanged(revoke))
        .ifPresent(rotated -> {
          rotatedKeys.addAll(rotated);
          Oracle.check(
              !revoke || removedKeys.containsAll(rotated), "D15: a key outlives its revocation");
        });
  }

  /** Checks a token's key and user. What is revoked during the call may count either way. */
  private void call(SchedulerLife at, LoginTokens tokens, Issued token) {
    boolean heldBefore = holds(token);
    at.read(() ->
            tokens
                .verify(token.text)
                .flatMap(claims -> new UserStore(at).findStamped(claims.user(), claims.stamp()))
                .isPresent())
        .ifPresent(accepted -> {
          simulation.note("a token of " + token.key + (accepted ? " is accepted" : " is refused"));
          Oracle.check(!accepted || heldBefore, "D15: a revoked token is accepted");
          Oracle.check(accepted || !holds(token), "D15: a valid token is refused");
        });
  }

  private boolean holds(Issued token) {
    return storedKeys.contains(token.key)
        && user.stored().filter(now -> now.stamp().equals(token.stamp)).isPresent();
  }

  private void keysChanged(boolean byRevocation) {
    var gone = new TreeSet<>(storedKeys);
    storedKeys.clear();
    for (StateBackend.Entry entry :
        simulation.store.scan(Keyspace.CLUSTER, KEY_PREFIX, "", StateLimits.SCAN_ENTRIES_MAX)) {
      storedKeys.add(entry.key().substring(KEY_PREFIX.length()));
      // "d" is the private part of a JWK (RFC 7518, 6.2.2).
      Oracle.check(
          !new String(entry.value().toByteArray(), UTF_8).contains("\"d\":"),
          "D15: a private key is stored");
    }
    gone.removeAll(storedKeys);
    removedKeys.addAll(gone);
    simulation.note("the stored keys are " + storedKeys);
    Oracle.check(Collections.disjoint(storedKeys, removedKeys), "D15: a removed key is back");
    Oracle.check(
        byRevocation
            || issued.stream()
                .noneMatch(token -> gone.contains(token.key) && token.expiresMs > nowMs()),
        "D15: a key is removed before its tokens expire");
  }

  private long nowMs() {
    return world.elapsedMs() * CLOCK_FACTOR;
  }

  private static String keyOf(String token) {
    try {
      return SignedJWT.parse(token).getHeader().getKeyID();
    } catch (ParseException e) {
      throw new AssertionError("a token is no JWT", e);
    }
  }
}
