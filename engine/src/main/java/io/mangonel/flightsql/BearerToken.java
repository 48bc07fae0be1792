package io.mangonel.flightsql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The token that a scheduler without a login hands out. Version 1 holds the id of a session and is
 * not signed, so it proves nothing. No scheduler stores it, and every scheduler accepts it.
 */
final class BearerToken {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String VERSION = "1";
  private static final Pattern OURS = Pattern.compile("(?i:Bearer) +mangonel-v([0-9]+)\\.(.*)");

  private BearerToken() {}

  static void write(String session, Metadata metadata) {
    String id = Base64.getUrlEncoder().withoutPadding().encodeToString(session.getBytes(UTF_8));
    metadata.put(AUTHORIZATION, "Bearer mangonel-v" + VERSION + "." + id);
  }

  /**
   * The session that a call's token names. Other credentials, such as those for a proxy, name none.
   *
   * @throws StatusException if the token is ours and unreadable: without its session the call could
   *     give a wrong answer
   */
  static Optional<String> session(Metadata headers) throws StatusException {
    Iterable<String> values = headers.getAll(AUTHORIZATION);
    if (values != null) {
      for (String value : values) {
        Matcher token = OURS.matcher(value);
        if (token.matches()) {
          return Optional.of(decode(token.group(1), token.group(2)));
        }
      }
    }
    return Optional.empty();
  }

  private static String decode(String version, String id) throws StatusException {
    Status unreadable =
        Status.UNAUTHENTICATED.withDescription(
            "the bearer token is damaged or comes from a newer version: connect again");
    if (!version.equals(VERSION) || id.isEmpty()) {
      throw unreadable.asException();
    }
    try {
      return new String(Base64.getUrlDecoder().decode(id), UTF_8);
    } catch (IllegalArgumentException e) {
      throw unreadable.withCause(e).asException();
    }
  }
}
