package io.mangonel.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Operation;
import io.mangonel.state.StateException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts the tickets and handles that hold a statement or an answer, so that only their user can
 * use them, at any scheduler. It is thread-safe.
 */
public final class TicketSeal {
  private static final String KEY = "ticket-key";
  private static final int VERSION = 1;
  private static final int NONCE_BYTES = 12;

  private final StateBackend backend;
  private final SecureRandom random = new SecureRandom();
  private final SecretKeySpec key;

  TicketSeal(StateBackend backend) {
    this.backend = backend;
    this.key = agree();
  }

  public byte[] seal(byte[] content, String user) {
    var nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    try {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce, user).doFinal(content);
      return ByteBuffer.allocate(NONCE_BYTES + sealed.length).put(nonce).put(sealed).array();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot encrypt with AES-GCM", e);
    }
  }

  /** Returns the content, or nothing if it is damaged or another user's. */
  public Optional<byte[]> open(byte[] sealed, String user) {
    try {
      return sealed.length < NONCE_BYTES
          ? Optional.empty()
          : Optional.of(
              cipher(Cipher.DECRYPT_MODE, sealed, user)
                  .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
    } catch (GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private Cipher cipher(int mode, byte[] nonce, String user) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(128, nonce, 0, NONCE_BYTES));
    cipher.updateAAD(user.getBytes(UTF_8));
    return cipher;
  }

  /** Reads the cluster's key. The first scheduler to look makes it. */
  private SecretKeySpec agree() {
    if (backend.get(Keyspace.CLUSTER, KEY).isEmpty()) {
      var made = new byte[32];
      random.nextBytes(made);
      Bytes value = new RecordWriter().number(VERSION).bytes(Bytes.of(made)).toBytes();
      var _ =
          backend.commit(
              List.of(new Guard.Absent(Keyspace.CLUSTER, KEY)),
              List.of(new Operation.Put(Keyspace.CLUSTER, KEY, value)));
    }
    var in =
        new RecordReader(
            backend
                .get(Keyspace.CLUSTER, KEY)
                .orElseThrow(
                    () -> new StateException("the state store did not take the key for tickets"))
                .value());
    in.version("ticket key", VERSION);
    return new SecretKeySpec(in.bytes().toByteArray(), "AES");
  }
}
