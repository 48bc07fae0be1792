package io.mangonel.flightsql;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;

/**
 * Cuts the middle out of long errors. An error travels in a call's trailers, of which clients take
 * 8 KiB; more looks like a broken connection to them.
 */
final class ShortErrors implements ServerInterceptor {
  private static final int HEAD_BYTES_MAX = 4 << 10;
  private static final int TAIL_BYTES_MAX = 5 << 9;

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    return next.startCall(
        new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            String text = status.getDescription();
            super.close(text == null ? status : status.withDescription(shortened(text)), trailers);
          }
        },
        headers);
  }

  private static String shortened(String text) {
    int head = 0;
    for (int bytes = 0;
        head < text.length() && bytes < HEAD_BYTES_MAX;
        head = text.offsetByCodePoints(head, 1)) {
      bytes += encodedBytes(text.codePointAt(head));
    }
    int tail = text.length();
    for (int bytes = 0;
        tail > head && bytes < TAIL_BYTES_MAX;
        tail = text.offsetByCodePoints(tail, -1)) {
      bytes += encodedBytes(text.codePointBefore(tail));
    }
    return tail == head
        ? text
        : text.substring(0, head)
            + "... ("
            + (tail - head)
            + " characters are left out) ..."
            + text.substring(tail);
  }

  /** gRPC writes all but printable ASCII with a percent sign and two digits for each byte. */
  private static int encodedBytes(int character) {
    return character >= ' ' && character < '~' && character != '%'
        ? 1
        : 3 * Character.toString(character).getBytes(StandardCharsets.UTF_8).length;
  }
}
