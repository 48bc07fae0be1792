package io.mangonel.wire;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The one gRPC port of a process, for clients and peers. */
public final class GrpcServer implements AutoCloseable {
  private final Server server;
  private final ExecutorService executor;
  private final OpenCalls calls;
  private final boolean loopback;

  private GrpcServer(Server server, ExecutorService executor, OpenCalls calls, boolean loopback) {
    this.server = server;
    this.executor = executor;
    this.calls = calls;
    this.loopback = loopback;
  }

  public sealed interface Start {
    record Running(GrpcServer server) implements Start {}

    /**
     * The server did not start. The message says why in one line, for example that the port is in
     * use.
     */
    record Failed(String message) implements Start {}
  }

  /**
   * Binds and serves. Handlers run on virtual threads.
   *
   * @param bind the address to listen on; port 0 takes a free port
   * @param services the services, which may include Flight's from {@code
   *     FlightGrpcUtils.createFlightService}
   */
  public static Start start(HostPort bind, List<ServerServiceDefinition> services) {
    return start(bind, services, null);
  }

  /** Binds and serves, with TLS unless {@code guard} is null. */
  public static Start start(
      HostPort bind, List<ServerServiceDefinition> services, @Nullable PortGuard guard) {
    InetSocketAddress address = new InetSocketAddress(bind.host(), bind.port());
    if (address.isUnresolved()) {
      return new Start.Failed("cannot listen on " + bind + ": the host name is unknown");
    }
    ExecutorService executor =
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("rpc-", 0).factory());
    CallThreads threads = new CallThreads(executor, guard != null);
    var calls = new OpenCalls();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(address)
            .directExecutor()
            .callExecutor(threads)
            // Requests are small, so the window needs no tuning by pings.
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .maxInboundMessageSize(WireLimits.MESSAGE_BYTES_MAX)
            .maxInboundMetadataSize(WireLimits.METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(WireLimits.CALLS_PER_CONNECTION_MAX)
            .keepAliveTime(WireLimits.KEEPALIVE_TIME_MS, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(WireLimits.KEEPALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .permitKeepAliveTime(WireLimits.KEEPALIVE_PERMITTED_MS, TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addStreamTracerFactory(calls)
            .addTransportFilter(new Connection.Filter())
            .intercept(new ProtocolVersion(WireLimits.PROTOCOL_VERSION))
            .intercept(threads); // The last one added sees a call first.
    if (guard != null) {
      builder.sslContext(guard.changingContext()).intercept(guard.gate());
    }
    services.forEach(builder::addService);
    try {
      boolean loopback = address.getAddress().isLoopbackAddress();
      return new Start.Running(new GrpcServer(builder.build().start(), executor, calls, loopback));
    } catch (IOException refused) {
      executor.shutdownNow();
      return new Start.Failed("cannot listen on " + bind + ": " + reason(refused));
    }
  }

  private static String reason(IOException refused) {
    Throwable root = refused;
    for (Throwable cause = root.getCause(); cause != null; cause = root.getCause()) {
      root = cause;
    }
    String message = String.valueOf(root.getMessage());
    if (root instanceof BindException && message.contains("in use")) {
      return "the port is in use";
    }
    return message;
  }

  /** The port bound, also when 0 was asked for. */
  public int port() {
    return server.getPort();
  }

  /** Closes the port; calls under way go on. */
  public void refuse() {
    server.shutdown();
  }

  /** Lets calls under way end for {@link WireLimits#CLOSE_GRACE_MS}, then cuts them off. */
  @Override
  public void close() {
    server.shutdown();
    try {
      boolean quiet = awaitQuiet();
      server.shutdownNow();
      if (!quiet) {
        server.awaitTermination(WireLimits.CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException interrupted) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
    executor.shutdownNow();
  }

  /**
   * gRPC keeps an idle connection for another second, so that the last bytes of an answer get
   * across a network. On loopback they have arrived, and each command would wait for nothing.
   */
  private boolean awaitQuiet() throws InterruptedException {
    if (!loopback) {
      return server.awaitTermination(WireLimits.CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
    }
    for (long ms = 0; ms < WireLimits.CLOSE_GRACE_MS; ms += WireLimits.CLOSE_QUIET_MS) {
      boolean wasQuiet = !calls.any();
      if (server.awaitTermination(WireLimits.CLOSE_QUIET_MS, TimeUnit.MILLISECONDS)
          || (wasQuiet && !calls.any())) {
        return true;
      }
    }
    return false;
  }
}
