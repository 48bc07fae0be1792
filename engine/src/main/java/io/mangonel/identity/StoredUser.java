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
 * @param account a random text that tells this user from removed users of the same name; empty for
 *     the first user of a name
 */
public record StoredUser(
    String name, boolean admin, @Nullable ScramVerifier verifier, String stamp, String account) {
  private static final int VERSION = 1;

  public static StoredUser of(String name, boolean admin, @Nullable ScramVerifier verifier) {
    return new StoredUser(name, admin, verifier, UUID.randomUUID().toString(), "");
  }

  public StoredUser withAdmin(boolean value) {
    return new StoredUser(name, value, verifier, stamp, account);
  }

  public StoredUser withVerifier(@Nullable ScramVerifier value) {
    return new StoredUser(name, admin, value, UUID.randomUUID().toString(), account);
  }

  StoredUser withNewAccount() {
    return new StoredUser(name, admin, verifier, stamp, UUID.randomUUID().toString());
  }

  Bytes encode() {
    return new RecordWriter()
        .number(VERSION)
        .text(name)
        .flag(admin)
        .text(verifier == null ? "" : verifier.text())
        .text(stamp)
        .text(account)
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
            name,
            admin,
            verifier.isEmpty() ? null : ScramVerifier.of(verifier),
            in.text(),
            in.text());
    in.end();
    return user;
  }
}
