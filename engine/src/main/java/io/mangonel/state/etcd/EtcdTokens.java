package io.mangonel.state.etcd;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The token by which etcd knows this process's user; all connections show the same one. A token
 * ends with its time, when a member restarts, and when somebody changes a user or a role. The call
 * that etcd refuses for its token, of whatever kind, makes the next one ask for a new token.
 */
final class EtcdTokens implements ClientInterceptor {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Shown to an etcd that authenticates nobody. */
  private static final String NONE = "";

  private static final String NOT_ENABLED = "authentication is not enabled";

  /** How etcd says that it does not know a token, or no longer, or misses one. */
  private static final List<String> REFUSALS =
      List.of("invalid auth token", "revision of auth store is old", "user name is empty");

  private volatile EtcdAccess.Login login;
  private @Nullable CompletableFuture<String> token;

  EtcdTokens(EtcdAccess.Login login) {
    this.login = login;
  }

  /** Whether a call that failed with these words was refused for its token; it changed nothing. */
  static boolean isRefusal(@Nullable String description) {
    return description != null && REFUSALS.stream().anyMatch(description::contains);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    Shown shown = new Shown(next);
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(shown))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                if (isRefusal(status.getDescription())) {
                  forget(shown.token);
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  /** What one call shows. */
  private final class Shown extends CallCredentials {
    private final Channel channel;
    private volatile String token = NONE;

    Shown(Channel channel) {
      this.channel = channel;
    }

    @Override
    public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
      var _ =
          current(channel)
              .whenComplete((known, failure) -> {
                if (failure != null) {
                  applier.fail(refused(failure));
                  return;
                }
                token = known;
                Metadata headers = new Metadata();
                if (!known.equals(NONE)) {
                  headers.put(TOKEN, known);
                }
                applier.apply(headers);
              });
    }
  }

  /** An etcd that is away or slow is no refusal: the call may be sent again. */
  private static Status refused(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> status;
      default -> Status.UNAUTHENTICATED.withDescription(status.getDescription()).withCause(failure);
    };
  }

  private synchronized CompletableFuture<String> current(Channel channel) {
    CompletableFuture<String> known = token;
    if (known == null || known.isCompletedExceptionally()) {
      known = authenticate(channel);
      token = known;
    }
    return known;
  }

  /** Unless another call has asked for a new one since. */
  private synchronized void forget(String shown) {
    if (token != null && token.state() == Future.State.SUCCESS && shown.equals(token.resultNow())) {
      token = null;
    }
  }

  /** After a refusal that no call ended with: a watch tells it in a message. */
  synchronized void forget() {
    if (token != null && token.isDone()) {
      token = null;
    }
  }

  private CompletableFuture<String> authenticate(Channel channel) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    login = login.renewed();
    AuthGrpc.newStub(channel)
        .withDeadlineAfter(EtcdLimits.AUTHENTICATE_MS, TimeUnit.MILLISECONDS)
        .authenticate(
            AuthenticateRequest.newBuilder()
                .setName(login.user())
                .setPassword(login.password())
                .build(),
            new StreamObserver<>() {
              @Override
              public void onNext(AuthenticateResponse response) {
                answer.complete(response.getToken());
              }

              @Override
              public void onError(Throwable failure) {
                String description = Status.fromThrowable(failure).getDescription();
                if (description != null && description.contains(NOT_ENABLED)) {
                  answer.complete(NONE);
                } else {
                  answer.completeExceptionally(failure);
                }
              }

              @Override
              public void onCompleted() {}
            });
    return answer;
  }
}
