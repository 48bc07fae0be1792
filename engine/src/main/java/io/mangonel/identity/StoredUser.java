package io.mangonel.identity;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A user in the state store.
 *
 * @param verifier null for a user who logs in only by certificate or OIDC
 * @param stamp a random text that the user's tokens repeat; a new password changes it, which
 *     revokes them
 */
public record StoredUser(
    String name, boolean admin, @Nullable ScramVerifier verifier, String stamp) {
  private static final int VERSION = 1;

  public static StoredUser of(String name, boolean admin, @Nullable ScramVerifier verifier) {
    return new StoredUser(name, admin, verifier, UUID.randomUUID().toString());
  }

  public StoredUser withAdmin(boolean value) {
    return new StoredUser(name, value, verifier, stamp);
  }

  public StoredUser withVerifier(@Nullable ScramVerifier value) {
    return of(name, admin, value);
  }

  Bytes encode() {
    return new RecordWriter()
        .number(VERSION)
        .text(name)
        .flag(admin)
        .text(verifier == null ? "" : verifier.text())
        .text(stamp)
        .toBytes();
  }

  static StoredUser decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    in.version("user", VERSION);
    String name = in.text();
    boolean admin = in.flag();
    String verifier = in.text();
    var user =
        new StoredUser(
            name, admin, verifier.isEmpty() ? null : ScramVerifier.of(verifier), in.text());
    in.end();
    return user;
  }
}
