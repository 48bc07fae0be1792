package io.mangonel.login;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.Optional;

/** Issues and verifies our own tokens, which are JWTs signed with ES256. It is thread-safe. */
public final class LoginTokens {

  private static final String ISSUER = "mangonel";
  private static final int VERIFIED_MAX = 10_000;

  private final TokenKeys keys;
  private final long lifetimeMs;

  /** Tokens with a right signature. Their key and expiry are still checked each time. */
  private final Cache<String, Boolean> verified =
      CacheBuilder.newBuilder().maximumSize(VERIFIED_MAX).build();

  public LoginTokens(TokenKeys keys, long lifetimeMs) {
    this.keys = keys;
    this.lifetimeMs = lifetimeMs;
  }

  /**
   * @param stamp see {@link io.mangonel.identity.StoredUser}
   * @param loginMs when the password was given
   */
  public record Claims(String user, String stamp, String session, long loginMs, long expiresMs) {}

  public String issue(LoginOutcome.Accepted login, String session, long nowMs) {
    return sign(
        new Claims(login.identity().name(), login.stamp(), session, nowMs, nowMs + lifetimeMs),
        nowMs);
  }

  /** Returns a later token once a tenth of this one's life is over. */
  Optional<String> renew(Claims old, long nowMs) {
    long expiresMs = Math.min(nowMs + lifetimeMs, old.loginMs + LoginSettings.LOGIN_MAX_MS);
    return expiresMs - old.expiresMs > lifetimeMs / 10
        ? Optional.of(
            sign(new Claims(old.user, old.stamp, old.session, old.loginMs, expiresMs), nowMs))
        : Optional.empty();
  }

  private String sign(Claims claims, long nowMs) {
    try {
      ECKey key = keys.signing(nowMs, lifetimeMs);
      var token =
          new SignedJWT(
              new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
              new JWTClaimsSet.Builder()
                  .issuer(ISSUER)
                  .subject(claims.user)
                  .claim("stamp", claims.stamp)
                  .claim("sid", claims.session)
                  .claim("auth_time", claims.loginMs / 1_000)
                  .expirationTime(Date.from(Instant.ofEpochMilli(claims.expiresMs)))
                  .build());
      token.sign(new ECDSASigner(key));
      return token.serialize();
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java cannot sign with ES256", e);
    }
  }

  /**
   * Returns the session that a token of ours names, without verifying anything. It is empty for
   * other texts.
   */
  static Optional<String> claimedSession(String text) {
    try {
      JWTClaimsSet claims = parse(text).getJWTClaimsSet();
      return ISSUER.equals(claims.getIssuer())
          ? Optional.ofNullable(claims.getStringClaim("sid"))
          : Optional.empty();
    } catch (ParseException _) {
      return Optional.empty();
    }
  }

  /** Returns the claims of a token that a stored key has signed. The caller checks the expiry. */
  public Optional<Claims> verify(String text) {
    try {
      SignedJWT token = parse(text);
      Optional<String> key = keys.verifying(token.getHeader().getKeyID());
      if (key.isEmpty()
          || (verified.getIfPresent(text) == null
              && !token.verify(new ECDSAVerifier(ECKey.parse(key.get()))))) {
        return Optional.empty();
      }
      verified.put(text, true);
      JWTClaimsSet claims = token.getJWTClaimsSet();
      return Optional.of(
          new Claims(
              claims.getSubject(),
              claims.getStringClaim("stamp"),
              claims.getStringClaim("sid"),
              claims.getLongClaim("auth_time") * 1_000,
              claims.getExpirationTime().toInstant().toEpochMilli()));
    } catch (ParseException | JOSEException _) {
      return Optional.empty();
    }
  }

  /**
   * Parses a client's text. The library throws unchecked exceptions for some, such as a header of
   * {@code null}.
   */
  static SignedJWT parse(String text) throws ParseException {
    try {
      return SignedJWT.parse(text);
    } catch (RuntimeException _) {
      throw new ParseException("not a signed JWT", 0);
    }
  }
}
