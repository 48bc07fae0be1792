package io.mangonel.wire;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a process to its peers: one channel each, made when first asked for.
 *
 * <p>A channel whose call failed is replaced. gRPC reports a channel's state only after its calls
 * have failed, so a quick retry would get the old failure although the peer is back. {@code
 * enterIdle} has the same gap, and {@code waitForReady} hides an absent peer until the deadline.
 */
public final class Channels implements AutoCloseable {
  private final Map<HostPort, Connection> byPeer = new LinkedHashMap<>(16, 0.75f, true);

  /** Replaced channels whose calls may still be running. */
  private final List<ManagedChannel> leaving = new ArrayList<>();

  private final ExecutorService executor =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("channel-", 0).factory());
  private final Supplier<@Nullable SslContext> tls;
  private boolean closed;

  /** Makes channels without TLS. */
  public Channels() {
    this(() -> null);
  }

  /**
   * @param tls gives the current context. When it changes, new calls go over new connections
   */
  public Channels(Supplier<@Nullable SslContext> tls) {
    this.tls = tls;
  }

  private record Connection(ManagedChannel channel, Unreached unreached, @Nullable SslContext tls) {
    /**
     * Whether the channel is disconnected, so that a call could fail with an earlier attempt's
     * error.
     */
    boolean broken() {
      ConnectivityState state = channel.getState(false);
      return state == ConnectivityState.TRANSIENT_FAILURE
          || (unreached.seen() && state != ConnectivityState.READY);
    }
  }

  /**
   * Returns the channel to {@code peer}. A broken channel is replaced and connects at once, so the
   * caller sets the pace of retries.
   *
   * @throws IllegalStateException after {@link #close}
   */
  public synchronized ManagedChannel to(HostPort peer) {
    if (closed) {
      throw new IllegalStateException("channels are closed");
    }
    Connection known = byPeer.get(peer);
    SslContext current = tls.get();
    if (known != null && !known.broken() && Objects.equals(known.tls, current)) {
      return known.channel();
    }
    leave(known);
    Connection made = open(peer, current);
    byPeer.put(peer, made);
    if (byPeer.size() > WireLimits.CHANNELS_MAX) {
      leave(byPeer.remove(byPeer.keySet().iterator().next()));
    }
    return made.channel();
  }

  private void leave(@Nullable Connection connection) {
    leaving.removeIf(ManagedChannel::isTerminated);
    if (connection != null) {
      connection.channel().shutdown();
      leaving.add(connection.channel());
    }
  }

  /**
   * Begins a channel.
   *
   * @throws UnusableHostException if the name is not valid in a URI
   */
  public static NettyChannelBuilder builder(String host, int port) {
    try {
      return NettyChannelBuilder.forAddress(host, port);
    } catch (IllegalArgumentException invalid) {
      throw new UnusableHostException(host, invalid);
    }
  }

  private Connection open(HostPort peer, @Nullable SslContext context) {
    Unreached unreached = new Unreached();
    var builder = builder(peer.host(), peer.port());
    ManagedChannel channel =
        (context == null ? builder.usePlaintext() : builder.sslContext(context))
            // Peers are never behind the proxy that the environment names for the internet.
            .proxyDetector(_ -> null)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) WireLimits.CONNECT_TIMEOUT_MS)
            .keepAliveTime(WireLimits.KEEPALIVE_TIME_MS, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(WireLimits.KEEPALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .keepAliveWithoutCalls(true)
            .maxInboundMessageSize(WireLimits.MESSAGE_BYTES_MAX)
            .maxInboundMetadataSize(WireLimits.METADATA_BYTES_MAX)
            .flowControlWindow(WireLimits.WINDOW_BYTES)
            .disableRetry()
            .executor(executor)
            .intercept(new ProtocolVersion(WireLimits.PROTOCOL_VERSION), unreached)
            .build();
    return new Connection(channel, unreached, context);
  }

  /** Ends every connection; calls under way end as unreachable. */
  @Override
  public void close() {
    List<ManagedChannel> open = new ArrayList<>();
    synchronized (this) {
      closed = true;
      open.addAll(leaving);
      byPeer.values().forEach(connection -> open.add(connection.channel()));
      leaving.clear();
      byPeer.clear();
    }
    open.forEach(ManagedChannel::shutdownNow);
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WireLimits.CLOSE_GRACE_MS);
    try {
      for (ManagedChannel channel : open) {
        channel.awaitTermination(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    executor.shutdownNow();
  }
}
