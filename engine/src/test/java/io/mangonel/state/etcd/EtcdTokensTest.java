package io.mangonel.state.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserListResponse;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An order of answers that a real etcd gives only by chance, around a restart. */
class EtcdTokensTest {
  private static final Duration BOUND = Duration.ofSeconds(30);

  /** Leaves the first call unanswered, and gives no more tokens from then on. */
  private static final class Restarting extends AuthGrpc.AuthImplBase {
    private final CompletableFuture<StreamObserver<?>> held = new CompletableFuture<>();

    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      if (held.isDone()) {
        answer.onError(Status.UNAVAILABLE.asException());
      } else {
        answer.onNext(AuthenticateResponse.newBuilder().setToken("first").build());
        answer.onCompleted();
      }
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> answer) {
      held.complete(answer);
    }
  }

  @Test
  void aCallThatIsRefusedAfterALoginHasFailedStillEnds() throws Exception {
    var etcd = new Restarting();
    var tokens = new EtcdTokens(new EtcdAccess.Login("ada", "secret"));
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(etcd)
            .build()
            .start();
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            .intercept(tokens)
            .build();
    try {
      var stub = AuthGrpc.newFutureStub(channel);
      var early = stub.userList(AuthUserListRequest.getDefaultInstance());
      assertThat(etcd.held).succeedsWithin(BOUND);
      tokens.forget();
      assertThat(stub.userList(AuthUserListRequest.getDefaultInstance()))
          .failsWithin(BOUND)
          .withThrowableThat()
          .withMessageContaining("UNAVAILABLE");
      etcd.held
          .get()
          .onError(Status.UNAUTHENTICATED.withDescription("invalid auth token").asException());
      assertThat(early)
          .failsWithin(BOUND)
          .withThrowableThat()
          .withMessageContaining("invalid auth token");
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
