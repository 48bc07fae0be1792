package io.mangonel.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.mangonel.state.StateException;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Logs in the requests of Flight SQL and HTTP, each of which carries its credentials. The {@code
 * Authorization} header counts first, then a token in a cookie, then the client's certificate.
 */
public final class RequestLogins {
  private final Logins logins;

  /**
   * The last login on each connection, so that a password is hashed and audited only once there.
   */
  private final Cache<SSLSession, Known> connections = CacheBuilder.newBuilder().weakKeys().build();

  private record Known(HashCode credentials, LoginOutcome.Accepted login) {}

  /**
   * @param session the session that the request's token names, or null
   * @param token the token that the client should use from here on, or null
   * @param fresh whether that token was made for this request
   */
  public record Checked(
      LoginOutcome outcome, @Nullable String session, @Nullable String token, boolean fresh) {
    Checked(LoginOutcome outcome) {
      this(outcome, null, null, false);
    }

    @Override
    public String toString() {
      return outcome.toString();
    }
  }

  public RequestLogins(Logins logins) {
    this.logins = logins;
  }

  /**
   * Checks a request.
   *
   * @param newSession the session of the token for which a password is exchanged, or null to make
   *     none
   */
  public Checked check(
      @Nullable String authorization,
      @Nullable String cookie,
      SSLSession connection,
      ClientOrigin origin,
      @Nullable String newSession) {
    if (authorization == null) {
      return cookie == null ? certificate(connection, origin) : token(cookie, connection, origin);
    }
    String[] parts = authorization.strip().split(" +", 2);
    String value = parts.length == 2 ? parts[1] : "";
    return switch (parts[0].toLowerCase(Locale.ROOT)) {
      case "bearer" ->
          token(cookie != null && renews(cookie, value) ? cookie : value, connection, origin);
      case "basic" -> basic(value, connection, origin, newSession);
      default ->
          new Checked(
              logins.refused(
                  "",
                  "header",
                  origin,
                  "the Authorization header must begin with Basic or Bearer"));
    };
  }

  /**
   * The JDBC driver never replaces its bearer token, but it does keep the renewed one as a cookie.
   */
  private static boolean renews(String cookie, String bearer) {
    Optional<String> session = LoginTokens.claimedSession(cookie);
    return session.isPresent() && session.equals(LoginTokens.claimedSession(bearer));
  }

  private Checked basic(
      String value, SSLSession connection, ClientOrigin origin, @Nullable String newSession) {
    String[] pair;
    try {
      pair = new String(Base64.getDecoder().decode(value), UTF_8).split(":", 2);
    } catch (IllegalArgumentException _) {
      pair = new String[0];
    }
    return pair.length == 2
        ? password(pair[0], pair[1], connection, origin, newSession)
        : new Checked(
            logins.refused(
                "", "password", origin, "Basic credentials must be user:password in base 64"));
  }

  /**
   * Checks a password, or an OIDC token in its place. See {@link #check} for {@code newSession}.
   */
  public Checked password(
      String name,
      String password,
      SSLSession connection,
      ClientOrigin origin,
      @Nullable String newSession) {
    if (logins.isProviderToken(password)) {
      return providerToken(password, name, connection, origin);
    }
    LoginOutcome outcome =
        once(
            connection,
            "password " + name.length() + " " + name + password,
            origin,
            () -> logins.password(name, password, origin));
    if (newSession == null || !(outcome instanceof LoginOutcome.Accepted login)) {
      return new Checked(outcome);
    }
    try {
      return new Checked(
          outcome,
          newSession,
          logins.tokens().issue(login, newSession, System.currentTimeMillis()),
          true);
    } catch (StateException _) {
      return new Checked(Logins.NO_STORE);
    }
  }

  private Checked certificate(SSLSession connection, ClientOrigin origin) {
    Supplier<LoginOutcome> none =
        () ->
            logins.refused(
                "",
                "none",
                origin,
                "log in with a user and a password, a token, or a client certificate");
    return new Checked(
        logins.tls().current().peerName(connection).isEmpty()
            ? none.get()
            : once(
                connection,
                "certificate",
                origin,
                () -> logins.certificate(connection, origin).orElseGet(none)));
  }

  private Checked token(String token, SSLSession connection, ClientOrigin origin) {
    if (logins.isProviderToken(token) && LoginTokens.claimedSession(token).isEmpty()) {
      return providerToken(token, "", connection, origin);
    }
    try {
      return ownToken(token, origin);
    } catch (StateException _) {
      return new Checked(Logins.NO_STORE);
    }
  }

  private Checked ownToken(String token, ClientOrigin origin) {
    long nowMs = System.currentTimeMillis();
    LoginTokens.Claims claims = logins.tokens().verify(token).orElse(null);
    if (claims == null) {
      return new Checked(
          logins.refused("", "token", origin, "the token is not valid: log in again"));
    }
    if (claims.expiresMs() <= nowMs) {
      return new Checked(
          logins.refused(claims.user(), "token", origin, "the token has expired: log in again"));
    }
    LoginOutcome outcome = logins.stamped(claims.user(), claims.stamp(), "token", origin);
    if (!(outcome instanceof LoginOutcome.Accepted)) {
      return new Checked(outcome);
    }
    Optional<String> renewed;
    try {
      renewed = logins.tokens().renew(claims, nowMs);
    } catch (StateException _) {
      renewed = Optional.empty(); // A full store takes no new key, but this token is still good.
    }
    return new Checked(outcome, claims.session(), renewed.orElse(token), renewed.isPresent());
  }

  private Checked providerToken(
      String token, String name, SSLSession connection, ClientOrigin origin) {
    LoginOutcome outcome = logins.providerToken(token, name, origin);
    if (!(outcome instanceof LoginOutcome.Accepted login)) {
      return new Checked(outcome);
    }
    var _ = once(connection, "token " + token, origin, () -> logins.audited(login, "oidc", origin));
    return new Checked(outcome, null, token, false);
  }

  /**
   * Runs {@code check} unless these credentials were accepted on this connection, and their user is
   * unchanged.
   */
  private LoginOutcome once(
      SSLSession connection,
      String credentials,
      ClientOrigin origin,
      Supplier<LoginOutcome> check) {
    HashCode hash = Hashing.sha256().hashString(credentials, UTF_8);
    Known known = connections.getIfPresent(connection);
    if (known != null && known.credentials.equals(hash)) {
      LoginOutcome still = logins.refresh(known.login, origin);
      if (!(still instanceof LoginOutcome.Refused)) {
        return still;
      }
    }
    LoginOutcome outcome = check.get();
    if (outcome instanceof LoginOutcome.Accepted login) {
      connections.put(connection, new Known(hash, login));
    } else {
      connections.invalidate(connection); // A right guess must wait for its turn like a wrong one.
    }
    return outcome;
  }

  /** Returns a cookie's value from the {@code Cookie} headers of a request, or null. */
  public static @Nullable String cookie(@Nullable Iterable<String> headers, String name) {
    for (String cookie : String.join(";", headers == null ? List.of() : headers).split(";", -1)) {
      String[] pair = cookie.strip().split("=", 2);
      if (pair.length == 2 && pair[0].equals(name) && !pair[1].isEmpty()) {
        return pair[1].replace("\"", "");
      }
    }
    return null;
  }
}
