package io.mangonel.login;

import static java.util.Objects.requireNonNull;

import io.mangonel.audit.AuditLog;
import io.mangonel.identity.Identity;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.tls.NodeTls;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Checks credentials for all ports of a scheduler. It slows failed logins down and writes the audit
 * log. Calls may block for seconds. It is thread-safe.
 */
public final class Logins {
  private final NodeTls tls;
  private final AuditLog audit;
  private final UserStore users;
  private final LoginThrottle throttle = new LoginThrottle();

  public Logins(StateBackend backend, LoginSettings settings) {
    this.tls = requireNonNull(settings.tls());
    this.audit = settings.audit();
    this.users = new UserStore(backend);
  }

  public NodeTls tls() {
    return tls;
  }

  /**
   * Returns the verifier for a SCRAM exchange. A name without a password gets a decoy.
   *
   * @throws StateException if the store does not answer
   */
  public ScramVerifier verifier(String name) {
    return verifier(name, users.find(name).orElse(null));
  }

  private ScramVerifier verifier(String name, @Nullable StoredUser user) {
    ScramVerifier decoy =
        users.decoy(name); // It is always read, so that both cases take equally long.
    return user == null || user.verifier() == null ? decoy : user.verifier();
  }

  public LoginOutcome password(String name, String password, ClientOrigin origin) {
    return proof(name, verifier -> verifier.matches(password), origin);
  }

  /**
   * Logs in a client that has sent a proof of its password.
   *
   * @param fits checks the proof against the user's verifier, and must not wait for the client
   */
  public LoginOutcome proof(String name, Predicate<ScramVerifier> fits, ClientOrigin origin) {
    return withStore(
        () -> {
          StoredUser user = users.find(name).orElse(null);
          ScramVerifier verifier = verifier(name, user);
          // An unknown name is not logged, because it may be a password typed into the wrong field.
          String logged = user == null ? "" : name;
          return switch (throttle.attempt(
              name, origin.address(), () -> fits.test(verifier) && user != null)) {
            case RIGHT -> audited(accepted(requireNonNull(user), origin), "password", origin);
            case WRONG -> refused(logged, "password", origin, "wrong user name or password");
            case TOO_MANY ->
                refused(logged, "password", origin, "too many failed logins; try again later");
          };
        });
  }

  /** Logs in by the client's certificate. The result is empty if it has shown no valid one. */
  public Optional<LoginOutcome> certificate(SSLSession session, ClientOrigin origin) {
    return tls.current().peerName(session).map(name -> withStore(() -> certified(name, origin)));
  }

  private LoginOutcome certified(String name, ClientOrigin origin) {
    if (tls.isNode(name)) {
      return audited(
          new LoginOutcome.Accepted(origin.identity(Identity.NODE, true, List.of()), ""),
          "certificate",
          origin);
    }
    return users
        .find(name)
        .map(user -> audited(accepted(user, origin), "certificate", origin))
        .orElseGet(
            () ->
                refused(
                    name,
                    "certificate",
                    origin,
                    "the certificate is for \"" + name + "\", who is not a user"));
  }

  /**
   * Checks that the login of an open connection still holds, and returns the user's present
   * identity.
   */
  public LoginOutcome refresh(LoginOutcome.Accepted login, ClientOrigin origin) {
    return login.stamp().isEmpty()
        ? login
        : withStore(() -> stamped(login.identity().name(), login.stamp(), "connection", origin));
  }

  private LoginOutcome stamped(String name, String stamp, String method, ClientOrigin origin) {
    return users
        .find(name)
        .filter(user -> user.stamp().equals(stamp))
        .<LoginOutcome>map(user -> accepted(user, origin))
        .orElseGet(
            () ->
                refused(
                    name,
                    method,
                    origin,
                    "the user was removed or has a new password: log in again"));
  }

  private static LoginOutcome.Accepted accepted(StoredUser user, ClientOrigin origin) {
    return new LoginOutcome.Accepted(
        origin.identity(user.name(), user.admin(), List.of()), user.stamp());
  }

  private LoginOutcome audited(LoginOutcome.Accepted login, String method, ClientOrigin origin) {
    audit.write(
        "login",
        login.identity(),
        line -> line.put("protocol", origin.protocol()).put("method", method));
    return login;
  }

  /** Records a failed login. */
  public LoginOutcome refused(String name, String method, ClientOrigin origin, String reason) {
    audit.write(
        "login_failed",
        origin.identity(ClientOrigin.shortened(name), false, List.of()),
        line ->
            line.put("protocol", origin.protocol()).put("method", method).put("reason", reason));
    return new LoginOutcome.Refused(reason);
  }

  private static LoginOutcome withStore(Supplier<LoginOutcome> check) {
    try {
      return check.get();
    } catch (StateException _) {
      return new LoginOutcome.Unavailable("the state store does not answer; try again later");
    }
  }
}
