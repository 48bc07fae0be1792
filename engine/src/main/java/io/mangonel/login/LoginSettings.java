package io.mangonel.login;

import io.mangonel.audit.AuditLog;
import io.mangonel.tls.NodeTls;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a scheduler guards its ports.
 *
 * @param tls null for a scheduler without TLS, which asks for no login either
 * @param oidc the provider whose tokens are accepted, or null
 * @param secretKeyFile the file with the keys that encrypt secrets, or null
 */
public record LoginSettings(
    @Nullable NodeTls tls,
    AuditLog audit,
    long tokenLifetimeMs,
    @Nullable Oidc oidc,
    @Nullable Path secretKeyFile) {
  /** Tokens are renewed only for this long after the password was given. */
  public static final long LOGIN_MAX_MS = 7 * 24 * 3_600_000L;

  public static final long TOKEN_LIFETIME_MS = 3_600_000;
  public static final LoginSettings NONE =
      new LoginSettings(null, AuditLog.OFF, TOKEN_LIFETIME_MS, null, null);

  /**
   * An OpenID Connect provider.
   *
   * @param keys the URL of its JWK set, or null to discover it from the issuer
   * @param adminGroup the group whose members are admins, or null
   */
  public record Oidc(
      String issuer,
      String audience,
      @Nullable URI keys,
      String userClaim,
      String groupsClaim,
      @Nullable String adminGroup) {
    /** Returns whether nobody on the network can change what this URL answers. */
    public static boolean isProtected(URI url) {
      return url.getHost() != null
          && ("https".equals(url.getScheme())
              || ("http".equals(url.getScheme())
                  && Set.of("localhost", "127.0.0.1", "[::1]").contains(url.getHost())));
    }
  }

  public LoginSettings withSecretKeyFile(@Nullable Path file) {
    return new LoginSettings(tls, audit, tokenLifetimeMs, oidc, file);
  }

  public static LoginSettings of(NodeTls tls, AuditLog audit) {
    return new LoginSettings(tls, audit, TOKEN_LIFETIME_MS, null, null);
  }
}
