package io.mangonel.flightsql;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mangonel.login.SchedulerGate;
import java.util.Objects;
import org.apache.arrow.flight.impl.FlightServiceGrpc;

/**
 * Answers Flight's handshake. Behind a login, {@link SchedulerGate} checks the password and adds a
 * signed token. Otherwise nothing is checked, and the caller gets a {@link BearerToken} for its
 * session. The answer has no message and so no headers: the token is a trailer.
 */
final class Handshake implements ServerInterceptor {
  private static final String METHOD = FlightServiceGrpc.getHandshakeMethod().getFullMethodName();

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
      return next.startCall(call, headers);
    }
    Caller caller = Caller.current();
    var trailers = new Metadata();
    String session = caller.sessionId();
    if (session == null || session.isEmpty()) {
      session = Objects.requireNonNullElseGet(caller.offeredSession(), Caller::newSession);
      // A scheduler of a version without tokens finds the same session by the cookie.
      Caller.setCookie(session, trailers);
    }
    if (SchedulerGate.current().isEmpty()) {
      BearerToken.write(session, trailers);
    }
    call.request(1);
    // Some clients send a message, and others only close their side.
    return new ServerCall.Listener<>() {
      private boolean answered;

      @Override
      public void onMessage(Q message) {
        onHalfClose();
      }

      @Override
      public void onHalfClose() {
        if (!answered) {
          answered = true;
          call.close(Status.OK, trailers);
        }
      }
    };
  }
}
