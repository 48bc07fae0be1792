package io.mangonel.client;

/**
 * Why an address gave no answer of a scheduler.
 *
 * @param reason is empty in the ordinary case: the connection was refused, or it broke
 * @param foreign whether another kind of server answers there, so that waiting will not help
 */
record Miss(String reason, boolean foreign) {
  static final Miss DOWN = new Miss("", false);
  static final Miss SILENT = new Miss("timed out", false);
  static final Miss UNKNOWN_HOST = new Miss("unknown host", false);
  static final Miss NO_HANDSHAKE = new Miss("the connection fails before any answer", false);

  static final Miss NEEDS_TLS = new Miss("TLS: it requires TLS and a login", true);

  static Miss answeredBy(String server) {
    return new Miss("that is " + server + ", not a scheduler's Flight SQL port", true);
  }

  /** The address with the reason, for a message. */
  String at(String address) {
    return reason.isEmpty() ? address : address + " (" + reason + ")";
  }
}
