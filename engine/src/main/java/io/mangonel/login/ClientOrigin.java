package io.mangonel.login;

import io.mangonel.core.Texts;
import io.mangonel.identity.Identity;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where a request comes from.
 *
 * @param protocol the kind of port, such as {@code flight} or {@code http}
 * @param address the client's IP address, without a port
 * @param program what the client calls itself
 */
public record ClientOrigin(String protocol, String address, String program) {
  private static final int TEXT_CHARACTERS_MAX = 200;

  public static ClientOrigin of(
      String protocol, @Nullable SocketAddress remote, @Nullable String program) {
    return new ClientOrigin(
        protocol,
        remote instanceof InetSocketAddress socket ? socket.getAddress().getHostAddress() : "",
        program == null ? "" : shortened(program));
  }

  /** Returns the identity of this client at a scheduler without a login. */
  public Identity anonymous() {
    return identity(Identity.ANONYMOUS.name(), true, List.of());
  }

  Identity identity(String name, boolean admin, List<String> groups) {
    return new Identity(name, admin, groups, address, program);
  }

  /** Bounds a text that a client has sent before its login. */
  static String shortened(String text) {
    return Texts.start(text, TEXT_CHARACTERS_MAX);
  }
}
