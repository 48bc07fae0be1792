package io.mangonel.rights;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts values for the state store with AES-256-GCM. Its methods throw {@link DeniedException}.
 *
 * @param file has one key in Base64 on each line. The first encrypts, and any decrypts. It is read
 *     at each use, so keys change without a restart
 */
public record ClusterKey(@Nullable Path file) {
  public static final ClusterKey NONE = new ClusterKey(null);

  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;
  private static final String ADVICE =
      "make one with '(umask 077; openssl rand -base64 32 > secret.key)' outside the data directories,"
          + " and start every scheduler with"
          + " --secret-key-file secret.key";

  public String seal(String text) {
    return seal(text.getBytes(StandardCharsets.UTF_8));
  }

  String seal(byte[] plain) {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    try {
      byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, keys().getFirst(), nonce).doFinal(plain);
      return Base64.getEncoder()
          .encodeToString(
              ByteBuffer.allocate(NONCE_BYTES + encrypted.length)
                  .put(nonce)
                  .put(encrypted)
                  .array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has AES-GCM", e);
    }
  }

  public String open(String sealed) {
    return new String(openBytes(sealed), StandardCharsets.UTF_8);
  }

  byte[] openBytes(String sealed) {
    byte[] bytes = Base64.getDecoder().decode(sealed);
    for (byte[] key : keys()) {
      try {
        return cipher(Cipher.DECRYPT_MODE, key, bytes)
            .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES);
      } catch (AEADBadTagException otherKey) {
        // The next key may fit.
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("every JDK has AES-GCM", e);
      }
    }
    throw new DeniedException(
        "no key in this scheduler's --secret-key-file decrypts the secret: give all schedulers the"
            + " same file, or create the secret again");
  }

  /** Throws if a file is named that has no usable keys. */
  public void check() {
    if (file != null) {
      var _ = keys();
    }
  }

  private static Cipher cipher(int mode, byte[] key, byte[] nonce) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
    return cipher;
  }

  private List<byte[]> keys() {
    if (file == null) {
      throw new DeniedException("secrets need a key: " + ADVICE);
    }
    List<byte[]> keys;
    try {
      keys =
          Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
              .filter(line -> !line.isBlank())
              .map(line -> Base64.getDecoder().decode(line.strip()))
              .toList();
    } catch (IOException unreadable) {
      throw new DeniedException(
          "the key file "
              + file
              + " cannot be read: "
              + (unreadable instanceof NoSuchFileException
                  ? "restore it, or if there are no secrets yet, " + ADVICE
                  : "let the scheduler's user read it"));
    } catch (IllegalArgumentException noBase64) {
      keys = List.of();
    }
    if (keys.isEmpty() || keys.stream().anyMatch(key -> key.length != KEY_BYTES)) {
      throw new DeniedException(
          "each line of "
              + file
              + " must be a key of 32 bytes in Base64: mend the file,"
              + " because a new key cannot read the stored secrets");
    }
    return keys;
  }
}
