package io.mangonel.wire;

/** A host that gRPC cannot call by this name, such as one with an underscore. */
public final class UnusableHostException extends IllegalArgumentException {
  UnusableHostException(String host, Throwable cause) {
    super(
        "'"
            + host
            + "' cannot be called: a host's name has only letters, digits, hyphens and dots."
            + " Use its IP address, or give it another name",
        cause);
  }
}
