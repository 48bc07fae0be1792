package io.mangonel.wire;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the calls that a server has begun and not ended. */
final class OpenCalls extends ServerStreamTracer.Factory {
  private final AtomicInteger open = new AtomicInteger();

  private final ServerStreamTracer ends =
      new ServerStreamTracer() {
        @Override
        public void streamClosed(Status status) {
          open.decrementAndGet();
        }
      };

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    open.incrementAndGet();
    return ends;
  }

  boolean any() {
    return open.get() > 0;
  }
}
