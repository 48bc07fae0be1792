package io.mangonel.login;

import io.mangonel.identity.Identity;
import java.util.function.BooleanSupplier;

/** The result of checking a client's credentials. Each message is for the client. */
public sealed interface LoginOutcome {
  /**
   * @param stamp the stored user's stamp at the login, or empty if the login depends on no stored
   *     user
   * @param unexpired tells whether the token or certificate of the login is still valid
   */
  record Accepted(Identity identity, String stamp, BooleanSupplier unexpired)
      implements LoginOutcome {
    Accepted(Identity identity, String stamp) {
      this(identity, stamp, () -> true);
    }
  }

  record Refused(String message) implements LoginOutcome {}

  /** The credentials could not be checked, and may be accepted later. */
  record Unavailable(String message) implements LoginOutcome {}
}
