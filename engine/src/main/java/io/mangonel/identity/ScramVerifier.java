package io.mangonel.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.StringPreparation;
import io.mangonel.core.Bytes;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** What the store keeps of a password: a SCRAM-SHA-256 verifier (RFC 7677), as in PostgreSQL. */
public record ScramVerifier(int iterations, Bytes salt, Bytes storedKey, Bytes serverKey) {
  private static final ScramMechanism MECHANISM = ScramMechanism.SCRAM_SHA_256;
  private static final int ITERATIONS = 4_096;
  private static final int ITERATIONS_MAX = 1_000_000;
  private static final int SALT_BYTES = 16;
  private static final int PASSWORD_CHARACTERS_MAX = 1_024;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Pattern TEXT =
      Pattern.compile(
          "SCRAM-SHA-256\\$([0-9]{1,9}):([^$]+)\\$([A-Za-z0-9+/]{43}=):([A-Za-z0-9+/]{43}=)");

  /**
   * Makes the verifier of a password. A text in the form of {@link #text} is a verifier already.
   *
   * @throws IllegalArgumentException with a message for the user, if the password is unfit
   */
  public static ScramVerifier of(String password) {
    if (!hasValidLength(password)) {
      throw new IllegalArgumentException(
          "a password must have 1 to " + PASSWORD_CHARACTERS_MAX + " characters");
    }
    Matcher text = TEXT.matcher(password);
    if (!text.matches()) {
      return derive(password, ScramFunctions.salt(SALT_BYTES, RANDOM), ITERATIONS);
    }
    int iterations = Integer.parseInt(text.group(1));
    if (iterations < ITERATIONS || iterations > ITERATIONS_MAX) {
      throw new IllegalArgumentException(
          "a SCRAM verifier must have " + ITERATIONS + " to " + ITERATIONS_MAX + " iterations");
    }
    return new ScramVerifier(
        iterations, decode(text.group(2)), decode(text.group(3)), decode(text.group(4)));
  }

  /** Returns a verifier that matches no password, and whose salt is as stable as a real one. */
  static ScramVerifier decoy(Bytes seed, String name) {
    byte[] salt = ScramFunctions.hmac(MECHANISM, seed.toByteArray(), name.getBytes(UTF_8));
    return new ScramVerifier(
        ITERATIONS, Bytes.of(Arrays.copyOf(salt, SALT_BYTES)), randomKey(), randomKey());
  }

  /** Returns a hash against which a guess takes as long as against a verifier. */
  public static byte[] slowHash(String text, byte[] salt) {
    return salted(text.toCharArray(), salt, ITERATIONS);
  }

  static Bytes randomKey() {
    return Bytes.of(ScramFunctions.salt(32, RANDOM));
  }

  public boolean matches(String password) {
    return hasValidLength(password)
        && MessageDigest.isEqual(
            derive(password, salt.toByteArray(), iterations).storedKey.toByteArray(),
            storedKey.toByteArray());
  }

  /** Returns the form of PostgreSQL's {@code pg_authid.rolpassword}. */
  public String text() {
    return "SCRAM-SHA-256$"
        + iterations
        + ":"
        + encode(salt)
        + "$"
        + encode(storedKey)
        + ":"
        + encode(serverKey);
  }

  private static boolean hasValidLength(String password) {
    return !password.isEmpty() && password.length() <= PASSWORD_CHARACTERS_MAX;
  }

  private static ScramVerifier derive(String password, byte[] salt, int iterations) {
    byte[] salted = salted(password.toCharArray(), salt, iterations);
    return new ScramVerifier(
        iterations,
        Bytes.of(salt),
        Bytes.of(ScramFunctions.storedKey(MECHANISM, ScramFunctions.clientKey(MECHANISM, salted))),
        Bytes.of(ScramFunctions.serverKey(MECHANISM, salted)));
  }

  private static byte[] salted(char[] password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(new PBEKeySpec(prepared(password), salt, iterations, 256))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java lacks PBKDF2", e);
    }
  }

  /** The library throws if SASLprep leaves nothing of a password. It is then used as it is. */
  private static char[] prepared(char[] password) {
    try {
      return StringPreparation.POSTGRESQL_PREPARATION.normalize(password);
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      return password;
    }
  }

  private static Bytes decode(String text) {
    return Bytes.of(Base64.getDecoder().decode(text));
  }

  private static String encode(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
