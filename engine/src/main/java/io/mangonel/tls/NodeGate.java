package io.mangonel.tls;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.mangonel.wire.Channels;
import io.mangonel.wire.PortGuard;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Lets only nodes of the cluster call. It never blocks. */
public final class NodeGate implements ServerInterceptor {
  private static final String REFUSAL =
      "only a node of the cluster may call this: show a node's certificate with --tls-cert";

  private final NodeTls tls;
  private final BiConsumer<ServerCall<?, ?>, String> onRefusal;

  /**
   * @param onRefusal receives each refused call and the reason, on a thread of its own
   */
  public NodeGate(NodeTls tls, BiConsumer<ServerCall<?, ?>, String> onRefusal) {
    this.tls = tls;
    this.onRefusal = onRefusal;
  }

  /** Returns channels to other nodes, in plain text if {@code tls} is null. */
  public static Channels channels(@Nullable NodeTls tls) {
    return tls == null ? new Channels() : new Channels(() -> tls.current().grpcClient());
  }

  /** Returns the guard of a port that serves only nodes, or null if {@code tls} is null. */
  public static @Nullable PortGuard guard(@Nullable NodeTls tls) {
    return tls == null
        ? null
        : new PortGuard(() -> tls.current().grpcServer(), new NodeGate(tls, NodeGate::log));
  }

  private static void log(ServerCall<?, ?> call, String reason) {
    LoggerFactory.getLogger(NodeGate.class)
        .warn(
            "refused a call from {}: {}",
            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
            reason);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Optional<String> name =
        Optional.ofNullable(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
            .flatMap(tls.current()::peerName);
    if (name.filter(tls::isNode).isPresent()) {
      return next.startCall(call, headers);
    }
    Status status = name.isEmpty() ? Status.UNAUTHENTICATED : Status.PERMISSION_DENIED;
    call.close(status.withDescription(REFUSAL), new Metadata());
    Thread.startVirtualThread(() ->
        onRefusal.accept(
            call, call.getMethodDescriptor().getFullMethodName() + " needs a node's certificate"));
    return new ServerCall.Listener<>() {};
  }
}
