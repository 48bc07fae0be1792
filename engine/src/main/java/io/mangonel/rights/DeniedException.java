package io.mangonel.rights;

/** A statement lacks a right, a secret or a key. It becomes the statement's error. */
public final class DeniedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public DeniedException(String message) {
    super(message, null, false, false);
  }

  /** Returns the refusal of a missing right. Clients recognise it by its first words. */
  public static DeniedException because(String reason) {
    return new DeniedException("permission denied: " + reason);
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
