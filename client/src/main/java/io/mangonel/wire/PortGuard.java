package io.mangonel.wire;

import io.grpc.ServerCall;
import io.grpc.ServerInterceptor;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * The protection of a gRPC port.
 *
 * @param tls gives the context for each new connection
 * @param gate sees each call before its request is read. For a call of the cluster's own services
 *     it runs on a transport thread, and must not block
 */
public record PortGuard(Supplier<SslContext> tls, ServerInterceptor gate) {
  /** Returns whether a call is one of Arrow Flight, the only service for clients. */
  public static boolean isOfClient(ServerCall<?, ?> call) {
    return "arrow.flight.protocol.FlightService"
        .equals(call.getMethodDescriptor().getServiceName());
  }

  /**
   * Returns a context that always acts as the current one, because gRPC keeps its context for life.
   */
  SslContext changingContext() {
    return new SslContext() {
      @Override
      public boolean isClient() {
        return false;
      }

      @Override
      public List<String> cipherSuites() {
        return tls.get().cipherSuites();
      }

      @Override
      @SuppressWarnings("deprecation") // gRPC asks for it.
      public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return tls.get().applicationProtocolNegotiator();
      }

      @Override
      public SSLEngine newEngine(ByteBufAllocator allocator) {
        return tls.get().newEngine(allocator);
      }

      @Override
      public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return tls.get().newEngine(allocator, host, port);
      }

      @Override
      public SSLSessionContext sessionContext() {
        return tls.get().sessionContext();
      }
    };
  }
}
