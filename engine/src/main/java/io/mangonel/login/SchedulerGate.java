package io.mangonel.login;

import static java.util.Objects.requireNonNull;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mangonel.identity.Identity;
import io.mangonel.tls.NodeGate;
import io.mangonel.wire.PortGuard;
import io.mangonel.wire.Refusal;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Guards a scheduler's gRPC port: Flight needs a login, and every other service a node's
 * certificate.
 */
public final class SchedulerGate implements ServerInterceptor {
  private static final Context.Key<Admitted> KEY = Context.key("mangonel-login");
  private static final Metadata.Key<String> AUTHORIZATION = header("authorization");
  private static final Metadata.Key<String> COOKIE = header("cookie");
  private static final Metadata.Key<String> SET_COOKIE = header("set-cookie");
  private static final Metadata.Key<String> USER_AGENT = header("user-agent");
  private static final String TOKEN_COOKIE = "mangonel_token";

  private final Logins logins;
  private final RequestLogins requests;
  private final NodeGate nodes;

  /**
   * The login of a Flight call.
   *
   * @param session the session that its token names, or null
   */
  public record Admitted(Identity identity, @Nullable String session, TicketSeal tickets) {}

  private SchedulerGate(Logins logins) {
    this.logins = logins;
    this.requests = new RequestLogins(logins);
    this.nodes =
        new NodeGate(
            logins.tls(),
            (call, reason) ->
                logins.refused(
                    "",
                    "certificate",
                    ClientOrigin.of(
                        "cluster", call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), null),
                    reason));
  }

  public static PortGuard guard(Logins logins) {
    return new PortGuard(() -> logins.tls().current().grpcServer(), new SchedulerGate(logins));
  }

  /** Returns the login of the current call. It is empty on a port without a guard. */
  public static Optional<Admitted> current() {
    return Optional.ofNullable(KEY.get());
  }

  public static ClientOrigin origin(ServerCall<?, ?> call, Metadata headers) {
    return ClientOrigin.of(
        "flight",
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
        headers.get(USER_AGENT));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!PortGuard.isOfClient(call)) {
      return nodes.interceptCall(call, headers, next);
    }
    boolean handshake = "Handshake".equals(call.getMethodDescriptor().getBareMethodName());
    RequestLogins.Checked checked =
        requests.check(
            headers.get(AUTHORIZATION),
            RequestLogins.cookie(headers.getAll(COOKIE), TOKEN_COOKIE),
            requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)),
            origin(call, headers),
            handshake ? UUID.randomUUID().toString() : null);
    return switch (checked.outcome()) {
      case LoginOutcome.Accepted(Identity user, _, _) -> {
        String token = handshake || checked.fresh() ? checked.token() : null;
        yield Contexts.interceptCall(
            Context.current()
                .withValue(KEY, new Admitted(user, checked.session(), logins.tickets())),
            token == null ? call : new HandingOut<>(call, token, !handshake),
            headers,
            next);
      }
      case LoginOutcome.Refused(String message) -> refuse(call, Status.UNAUTHENTICATED, message);
      // Our client takes this for a scheduler out of reach, and goes on at another.
      case LoginOutcome.Unavailable(String message) -> refuse(call, Status.UNAVAILABLE, message);
    };
  }

  private static <Q> ServerCall.Listener<Q> refuse(
      ServerCall<Q, ?> call, Status status, String message) {
    return Refusal.of(call, status.withDescription(message), new Metadata());
  }

  /** Sends a token with the answer's headers, or with its trailers if it has no message. */
  private static final class HandingOut<Q, A>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {
    private final AtomicBoolean sent = new AtomicBoolean();
    private final String token;
    private final boolean renewal;

    HandingOut(ServerCall<Q, A> call, String token, boolean renewal) {
      super(call);
      this.token = token;
      this.renewal = renewal;
    }

    @Override
    public void sendHeaders(Metadata headers) {
      super.sendHeaders(withToken(headers));
    }

    // Drivers copy the trailers of a failure into their error, which ends up in logs.
    @Override
    public void close(Status status, Metadata trailers) {
      super.close(status, status.isOk() ? withToken(trailers) : trailers);
    }

    private Metadata withToken(Metadata metadata) {
      if (!sent.getAndSet(true)) {
        metadata.put(AUTHORIZATION, "Bearer " + token);
        if (renewal) {
          metadata.put(SET_COOKIE, TOKEN_COOKIE + "=" + token);
        }
      }
      return metadata;
    }
  }

  private static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }
}
