package io.mangonel.client;

import com.google.common.base.Throwables;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.attribute.FileTime;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;

/**
 * The gRPC channel of a {@link SchedulerLink}. It connects within a bound, and explains why a call
 * reached no scheduler.
 */
final class LinkChannel {
  private final String host;
  private final int port;
  private final boolean tls;
  private final ClientLogin login;
  private final Optional<FileTime> certified;
  private final ManagedChannel channel;
  private volatile long connectTimeoutMs = ClientLimits.CONNECT_TIMEOUT_MS;
  private volatile boolean everConnected;
  private volatile boolean silent;

  LinkChannel(String host, int port, ClientLogin login) {
    this.tls = login.usesTls();
    this.login = login;
    this.certified = login.certificateTime();
    this.host = host;
    this.port = port;
    channel =
        login
            .channelTo(host, port)
            // Flight's listeners only parse a message and queue it, so they need no thread.
            .directExecutor()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) ClientLimits.CONNECT_TIMEOUT_MS)
            .keepAliveTime(ClientLimits.KEEPALIVE_TIME_MS, TimeUnit.MILLISECONDS)
            .keepAliveTimeout(ClientLimits.KEEPALIVE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
            .build();
  }

  ManagedChannel grpc() {
    return channel;
  }

  /** Whether the client's certificate was replaced after this channel had read it. */
  boolean hasOldCertificate() {
    Optional<FileTime> present = login.certificateTime();
    return present.isPresent() && !present.equals(certified);
  }

  boolean usesTls() {
    return tls;
  }

  /**
   * Returns whether the server answers in time. It asks for a method that does not exist, because a
   * login waits for the state store, and a scheduler whose store is down is still there.
   */
  boolean answersWithoutLogin() {
    return probe() != Status.Code.DEADLINE_EXCEEDED;
  }

  /** Returns whether a server answers in time, and not only a proxy in front of it. */
  boolean answersProbe() {
    return probe() == Status.Code.UNIMPLEMENTED;
  }

  private Status.Code probe() {
    var empty = ProtoUtils.marshaller(Empty.getDefaultInstance());
    var method =
        MethodDescriptor.newBuilder(empty, empty)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("mangonel.Presence/Probe")
            .build();
    try {
      ClientCalls.blockingUnaryCall(
          channel,
          method,
          CallOptions.DEFAULT.withDeadlineAfter(
              ClientLimits.PRESENCE_TIMEOUT_MS, TimeUnit.MILLISECONDS),
          Empty.getDefaultInstance());
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  void connectWithin(long timeoutMs) {
    connectTimeoutMs = timeoutMs;
  }

  /**
   * Returns when the connection is made or has failed; the next call then reports the failure. The
   * kernel accepts connections for a stopped process, and gRPC alone would wait for its handshake
   * for ever.
   */
  void awaitConnection() {
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(connectTimeoutMs);
    ConnectivityState state = channel.getState(true);
    while (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
      var changed = new CountDownLatch(1);
      channel.notifyWhenStateChanged(state, changed::countDown);
      try {
        long leftNs = endNs - System.nanoTime();
        if (leftNs <= 0 || !changed.await(leftNs, TimeUnit.NANOSECONDS)) {
          breakOff();
          throw CallStatus.UNAVAILABLE
              .withCause(new ConnectException("no handshake within " + connectTimeoutMs + " ms"))
              .toRuntimeException();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw CallStatus.CANCELLED.withCause(e).toRuntimeException();
      }
      state = channel.getState(true);
    }
    if (state == ConnectivityState.READY) {
      everConnected = true;
    }
  }

  /**
   * Gives up a server that stays silent: all calls fail as on a broken connection. Any thread may
   * call it.
   */
  void breakOff() {
    silent = true;
    channel.shutdownNow();
  }

  /** Says why a call reached no scheduler; the result is empty when it did reach one. */
  Optional<Miss> explain(FlightRuntimeException e) {
    if (LinkFailures.isAnswered(e)) {
      return Optional.empty();
    }
    if (silent) {
      return Optional.of(Miss.SILENT);
    }
    if (LinkFailures.isRefused(e)) {
      return Optional.of(
          LinkFailures.isCausedBy(e, UnknownHostException.class) ? Miss.UNKNOWN_HOST : Miss.DOWN);
    }
    if (!everConnected && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      if (tls) {
        return Optional.of(failedHandshake(e));
      }
      return Optional.of(
          ForeignServer.at(host, port)
              .map(server ->
                  server.equals(ForeignServer.SILENT_TLS)
                      ? Miss.NEEDS_TLS
                      : Miss.answeredBy(server))
              .orElse(Miss.NO_HANDSHAKE));
    }
    if (LinkFailures.isOutOfReach(e)) {
      String description = String.valueOf(e.status().description());
      if (tls && description.endsWith("; try again later")) {
        return Optional.of(new Miss(description, false)); // It cannot check the login.
      }
      return Optional.of(Miss.DOWN);
    }
    // gRPC has no status code for an HTTP/2 answer that is not gRPC, only this description.
    if (String.valueOf(e.status().description()).startsWith("HTTP status code ")) {
      return Optional.of(Miss.answeredBy(ForeignServer.HTTP));
    }
    return e.status().code() == FlightStatusCode.UNIMPLEMENTED
        ? Optional.of(Miss.answeredBy(ForeignServer.behind(channel)))
        : Optional.empty();
  }

  private static Miss failedHandshake(FlightRuntimeException e) {
    String cause = String.valueOf(Throwables.getRootCause(e).getMessage());
    if (LinkFailures.isCausedBy(e, CertificateException.class)) {
      return new Miss(
          "TLS: its certificate is not trusted, or is for another host: " + cause, true);
    }
    if (LinkFailures.isCausedBy(e, NotSslRecordException.class)) {
      return new Miss("TLS: it speaks plain text, and so takes no login", true);
    }
    return cause.matches("(?is).*alert.*(certificate|unknown_ca).*")
        ? new Miss("TLS: it does not accept this client's certificate", true)
        : Miss.NO_HANDSHAKE;
  }
}
