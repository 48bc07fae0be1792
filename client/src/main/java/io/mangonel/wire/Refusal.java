package io.mangonel.wire;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;

/** Ends a client's call without reading its request. */
public final class Refusal {
  /**
   * How long the refusal of an upload is held back. Go's Flight SQL client, which Python's ADBC
   * driver wraps, reports "EOF" in place of a status that arrives ahead of its first message.
   * Waiting for that message itself would mean parsing the bytes of a caller without a login.
   */
  static final long UPLOAD_DELAY_MS = 250;

  private Refusal() {}

  /** Closes the call, and returns the listener that an interceptor answers with. */
  public static <Q> ServerCall.Listener<Q> of(
      ServerCall<Q, ?> call, Status status, Metadata trailers) {
    if ("DoPut".equals(call.getMethodDescriptor().getBareMethodName())) {
      CompletableFuture.delayedExecutor(UPLOAD_DELAY_MS, MILLISECONDS, Runnable::run)
          .execute(() -> call.close(status, trailers));
    } else {
      call.close(status, trailers);
    }
    return new ServerCall.Listener<>() {};
  }
}
