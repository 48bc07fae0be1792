package io.mangonel.login;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.audit.AuditLog;
import io.mangonel.identity.Identity;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Checks credentials for all ports of a scheduler. It slows failed logins down and writes the audit
 * log. Calls may block for seconds. It is thread-safe.
 */
public final class Logins {
  static final LoginOutcome NO_STORE =
      new LoginOutcome.Unavailable("the state store does not answer; try again later");
  private static final int REFUSALS_MAX = 10_000;

  private final NodeTls tls;
  private final AuditLog audit;
  private final UserStore users;
  private final LoginThrottle throttle = new LoginThrottle();
  private final TokenKeys keys;
  private final LoginTokens tokens;
  private final TicketSeal tickets;
  private final @Nullable OidcTokens oidc;
  private final Cache<List<String>, Boolean> recentRefusals =
      CacheBuilder.newBuilder()
          .maximumSize(REFUSALS_MAX)
          .expireAfterWrite(Duration.ofMinutes(1))
          .build();

  public Logins(StateBackend backend, LoginSettings settings) {
    this.tls = requireNonNull(settings.tls());
    this.audit = settings.audit();
    this.users = new UserStore(backend);
    this.keys = new TokenKeys(backend);
    this.tokens = new LoginTokens(keys, settings.tokenLifetimeMs());
    this.tickets = new TicketSeal(backend);
    this.oidc = settings.oidc() == null ? null : new OidcTokens(settings.oidc());
  }

  /**
   * Returns the logins of a starting scheduler, or null if it has no TLS.
   *
   * @throws IOException with a message for the user
   */
  public static @Nullable Logins open(
      StateBackend backend, LoginSettings settings, String bind, String state) throws IOException {
    try {
      if (settings.tls() == null) {
        if (!new UserStore(backend).list().isEmpty()) {
          LoggerFactory.getLogger(Logins.class)
              .warn("the store has users, but without --tls-cert every client is an admin");
        }
        return null;
      }
      if (settings.oidc() == null && new UserStore(backend).list().isEmpty()) {
        String message =
            "there is no user yet: make the first with `mangonel users add NAME --admin --state "
                + state
                + "`";
        if (!InetAddress.getByName(bind).isLoopbackAddress()) {
          throw new IOException("--bind " + bind + " needs a login, and " + message);
        }
        LoggerFactory.getLogger(Logins.class).warn(message);
      }
      return new Logins(backend, settings);
    } catch (StateException e) {
      throw new IOException("cannot start on its store: " + e.getMessage(), e);
    }
  }

  public TokenKeys keys() {
    return keys;
  }

  public TicketSeal tickets() {
    return tickets;
  }

  LoginTokens tokens() {
    return tokens;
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

  /** Checks a password. An OIDC token may stand in its place, for clients that know no tokens. */
  public LoginOutcome password(String name, String password, ClientOrigin origin) {
    if (!isProviderToken(password)) {
      return proof(name, verifier -> verifier.matches(password), origin);
    }
    LoginOutcome outcome = providerToken(password, name, origin);
    return outcome instanceof LoginOutcome.Accepted login
        ? audited(login, "oidc", origin)
        : outcome;
  }

  boolean isProviderToken(String text) {
    return oidc != null && OidcTokens.isToken(text);
  }

  /**
   * Checks an OIDC token, and audits only a refusal.
   *
   * @param expected the user that the client has named, or empty
   */
  LoginOutcome providerToken(String token, String expected, ClientOrigin origin) {
    return switch (requireNonNull(oidc).verify(token, origin)) {
      case LoginOutcome.Accepted(Identity user, _, BooleanSupplier unexpired) ->
          expected.isEmpty() || expected.equals(user.name())
              ? withStore(() -> provided(user, unexpired, origin))
              : refused(
                  user.name(), "oidc", origin, "the token is for the user \"" + user.name() + "\"");
      case LoginOutcome.Refused(String reason) -> refused("", "oidc", origin, reason);
      case LoginOutcome.Unavailable unavailable -> unavailable;
    };
  }

  private LoginOutcome provided(Identity user, BooleanSupplier unexpired, ClientOrigin origin) {
    Optional<StoredUser> stored = users.find(user.name());
    // Otherwise whoever is called "admin" at the provider would be our admin.
    if (stored.map(StoredUser::verifier).isPresent()) {
      return refused(
          user.name(), "oidc", origin, "this user has a password, and cannot log in through OIDC");
    }
    Optional<StoredUser> admin = stored.filter(StoredUser::admin);
    // The stamp lets an open connection notice when the store takes the admin's rights back.
    return new LoginOutcome.Accepted(
        origin
            .identity(user.name(), user.admin() || admin.isPresent(), user.groups())
            .withAccount(stored.map(StoredUser::account).orElse("")),
        user.admin() ? "" : admin.map(StoredUser::stamp).orElse(""),
        unexpired);
  }

  /**
   * Logs in a client that has sent a proof of its password.
   *
   * @param fits checks the proof against the user's verifier, and must not wait for the client
   */
  public LoginOutcome proof(String name, Predicate<ScramVerifier> fits, ClientOrigin origin) {
    return withStore(() -> {
      StoredUser user = users.find(name).orElse(null);
      ScramVerifier verifier = verifier(name, user);
      // An unknown name is not logged, because it may be a password typed into the wrong field.
      String logged = user == null ? "" : name;
      return switch (throttle.attempt(
          name, origin.address(), () -> fits.test(verifier) && user != null)) {
        case RIGHT -> audited(accepted(requireNonNull(user), origin), "password", origin);
        case WRONG -> failed(logged, "password", origin, "wrong user name or password");
        case TOO_MANY ->
            refused(logged, "password", origin, "too many failed logins; try again later");
      };
    });
  }

  /** Logs in by the client's certificate. The result is empty if it has shown no valid one. */
  public Optional<LoginOutcome> certificate(SSLSession session, ClientOrigin origin) {
    List<X509Certificate> shown = TlsMaterial.shownBy(session);
    BooleanSupplier unexpired = () -> tls.current().nameIn(shown).isPresent();
    return tls.current()
        .nameIn(shown)
        .map(name -> withStore(() -> certified(name, origin)))
        .map(outcome ->
            outcome instanceof LoginOutcome.Accepted login
                ? new LoginOutcome.Accepted(login.identity(), login.stamp(), unexpired)
                : outcome);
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
        .orElseGet(() ->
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
    if (!login.unexpired().getAsBoolean()) {
      return refused(
          login.identity().name(),
          "connection",
          origin,
          "the token or certificate of this connection is no longer valid: log in again");
    }
    if (login.stamp().isEmpty()) {
      // A provider's user may have got a password or an admin's rights in the store.
      return login.identity().name().equals(Identity.NODE)
          ? login
          : withStore(() -> provided(login.identity(), login.unexpired(), origin));
    }
    LoginOutcome now =
        withStore(() -> stamped(login.identity().name(), login.stamp(), "connection", origin));
    return now instanceof LoginOutcome.Accepted(Identity user, String stamp, _)
        ? new LoginOutcome.Accepted(
            origin
                .identity(user.name(), user.admin(), login.identity().groups())
                .withAccount(user.account()),
            stamp,
            login.unexpired())
        : now;
  }

  LoginOutcome stamped(String name, String stamp, String method, ClientOrigin origin) {
    return users
        .findStamped(name, stamp)
        .<LoginOutcome>map(user -> accepted(user, origin))
        .orElseGet(() ->
            refused(
                name, method, origin, "the user was removed or has a new password: log in again"));
  }

  private static LoginOutcome.Accepted accepted(StoredUser user, ClientOrigin origin) {
    return new LoginOutcome.Accepted(
        origin.identity(user.name(), user.admin(), List.of()).withAccount(user.account()),
        user.stamp());
  }

  LoginOutcome audited(LoginOutcome.Accepted login, String method, ClientOrigin origin) {
    audit.write(
        "login",
        login.identity(),
        line -> line.put("protocol", origin.protocol()).put("method", method));
    return login;
  }

  /** Records a failed login. Nothing slows these down, so equal ones are written once a minute. */
  public LoginOutcome refused(String name, String method, ClientOrigin origin, String reason) {
    List<String> key =
        List.of(ClientOrigin.shortened(name), origin.protocol(), origin.address(), reason);
    return recentRefusals.asMap().putIfAbsent(key, true) == null
        ? failed(name, method, origin, reason)
        : new LoginOutcome.Refused(reason);
  }

  private LoginOutcome failed(String name, String method, ClientOrigin origin, String reason) {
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
      return NO_STORE;
    }
  }
}
