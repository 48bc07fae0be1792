package io.mangonel.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.mangonel.identity.UserStore;
import java.io.IOException;
import java.net.URI;
import java.text.ParseException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the tokens of an OpenID Connect provider, which is first contacted when one arrives. It
 * is thread-safe.
 */
final class OidcTokens {
  private static final Logger LOG = LoggerFactory.getLogger(OidcTokens.class);
  private static final int TIMEOUT_MS = 3_000;
  private static final int DOCUMENT_BYTES_MAX = 1 << 20;
  private static final long ASK_EVERY_MS = 5_000;
  private static final long OUTAGE_MAX_MS = 3_600_000;

  private final LoginSettings.Oidc provider;
  private final DefaultResourceRetriever retriever =
      new DefaultResourceRetriever(TIMEOUT_MS, TIMEOUT_MS, DOCUMENT_BYTES_MAX);
  private @Nullable DefaultJWTProcessor<SecurityContext> processor;
  private long nextDiscoveryNs = System.nanoTime();

  OidcTokens(LoginSettings.Oidc provider) {
    this.provider = provider;
  }

  static boolean isToken(String text) {
    return text.matches("ey[\\w-]+\\.ey[\\w-]+\\.[\\w-]*");
  }

  LoginOutcome verify(String token, ClientOrigin origin) {
    try {
      JWTClaimsSet claims = processor().process(LoginTokens.parse(token), null);
      if (claims.getExpirationTime() == null) {
        return new LoginOutcome.Refused("the token has no expiry");
      }
      String name = Objects.requireNonNullElse(claims.getStringClaim(provider.userClaim()), "");
      Optional<String> problem = UserStore.nameProblem(name);
      if (problem.isPresent()) {
        return new LoginOutcome.Refused(
            "the token's claim " + provider.userClaim() + " names no user: " + problem.get());
      }
      if (provider.userClaim().equals("email")
          && String.valueOf(claims.getClaim("email_verified")).equals("false")) {
        return new LoginOutcome.Refused("the token's email address is not verified");
      }
      Object listed = find(claims.getClaims(), provider.groupsClaim());
      if (listed == null
          && find(claims.getClaims(), "_claim_names." + provider.groupsClaim()) != null) {
        // A group may bring a mask or a limit, so its absence must be certain.
        return new LoginOutcome.Refused(
            "the token only refers to its groups: let the provider send those of this application");
      }
      List<String> groups = groups(listed);
      boolean admin = groups.stream().anyMatch(group -> group.equals(provider.adminGroup()));
      Instant end =
          claims
              .getExpirationTime()
              .toInstant()
              .plusSeconds(DefaultJWTClaimsVerifier.DEFAULT_MAX_CLOCK_SKEW_SECONDS);
      return new LoginOutcome.Accepted(
          origin.identity(name, admin, groups), "", () -> Instant.now().isBefore(end));
    } catch (RateLimitReachedException _) {
      return new LoginOutcome.Unavailable("the token's key is not known yet; try again later");
    } catch (IOException | KeySourceException e) {
      LOG.warn("cannot get the keys of the OIDC provider {}: {}", provider.issuer(), e.toString());
      return new LoginOutcome.Unavailable(
          "the keys of the OIDC provider are not available; try again later");
    } catch (BadJWTException e) {
      return new LoginOutcome.Refused(
          "the token is not valid: " + ClientOrigin.shortened(String.valueOf(e.getMessage())));
    } catch (ParseException | BadJOSEException | JOSEException _) {
      return new LoginOutcome.Refused("the token is malformed, or not signed by the OIDC provider");
    }
  }

  /** A name with dots may be a path, as Keycloak's {@code realm_access.roles} is. */
  private static @Nullable Object find(Map<?, ?> claims, String name) {
    int dot = name.indexOf('.');
    return !claims.containsKey(name)
            && dot > 0
            && claims.get(name.substring(0, dot)) instanceof Map<?, ?> inner
        ? find(inner, name.substring(dot + 1))
        : claims.get(name);
  }

  private static List<String> groups(@Nullable Object claim) {
    return switch (claim) {
      case String one -> List.of(one);
      case List<?> all ->
          all.stream()
              .filter(one -> one instanceof String || one instanceof Long)
              .map(String::valueOf)
              .toList();
      case null, default -> List.of();
    };
  }

  private synchronized DefaultJWTProcessor<SecurityContext> processor() throws IOException {
    if (processor == null) {
      URI keys = provider.keys() == null ? discover() : provider.keys();
      var made = new DefaultJWTProcessor<SecurityContext>();
      Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
      algorithms.addAll(JWSAlgorithm.Family.EC);
      made.setJWSKeySelector(
          new JWSVerificationKeySelector<>(
              algorithms,
              JWKSourceBuilder.<SecurityContext>create(keys.toURL(), retriever)
                  .refreshAheadCache(false)
                  .rateLimited(ASK_EVERY_MS)
                  .outageTolerant(OUTAGE_MAX_MS)
                  .build()));
      // RFC 9068 gives access tokens a type of their own.
      made.setJWSTypeVerifier(
          new DefaultJOSEObjectTypeVerifier<>(
              JOSEObjectType.JWT,
              new JOSEObjectType("at+jwt"),
              new JOSEObjectType("application/at+jwt"),
              null));
      made.setJWTClaimsSetVerifier(
          new DefaultJWTClaimsVerifier<>(
              provider.audience(),
              new JWTClaimsSet.Builder().issuer(provider.issuer()).build(),
              new HashSet<>(List.of("exp"))));
      processor = made;
    }
    return processor;
  }

  /** Reads the provider's metadata (OpenID Connect Discovery 1.0, section 4). */
  private URI discover() throws IOException {
    if (System.nanoTime() - nextDiscoveryNs < 0) {
      throw new IOException("its discovery has just failed");
    }
    URI address =
        URI.create(provider.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration");
    try {
      Map<String, Object> metadata =
          JSONObjectUtils.parse(retriever.retrieveResource(address.toURL()).getContent());
      URI keys = JSONObjectUtils.getURI(metadata, "jwks_uri");
      if (!provider.issuer().equals(metadata.get("issuer"))
          || keys == null
          || !LoginSettings.Oidc.isProtected(keys)) {
        throw new IOException(address + " names another issuer, or no jwks_uri with https");
      }
      return keys;
    } catch (ParseException e) {
      throw new IOException(address + " is not the metadata of a provider", e);
    } finally {
      nextDiscoveryNs = System.nanoTime() + ASK_EVERY_MS * 1_000_000;
    }
  }
}
