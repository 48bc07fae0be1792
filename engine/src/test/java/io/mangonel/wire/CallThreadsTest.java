package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.mangonel.wire.proto.ExecutorServiceGrpc;
import io.mangonel.wire.proto.HeartbeatRequest;
import io.mangonel.wire.proto.HeartbeatResponse;
import io.mangonel.wire.proto.SchedulerServiceGrpc;
import io.mangonel.wire.server.Calls;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CallThreadsTest {
  /** Of a service that answers nothing else. */
  private static final ServerServiceDefinition SERVICE =
      SchedulerServiceGrpc.bindService(
          new SchedulerServiceGrpc.AsyncService() {
            @Override
            public void heartbeat(
                HeartbeatRequest request, StreamObserver<HeartbeatResponse> observer) {
              observer.onNext(
                  HeartbeatResponse.newBuilder()
                      .setScheduler(Thread.currentThread().isVirtual() ? "virtual" : "not")
                      .build());
              observer.onCompleted();
            }
          });

  @Test
  void aCallMayBlock() {
    assertThat(ask(SERVICE))
        .isInstanceOfSatisfying(
            Reply.Answered.class,
            answer -> assertThat(answer.value()).asString().contains("virtual"));
  }

  @Test
  void theMethodWithoutAThreadIsTheLaunch() {
    assertThat(CallThreads.LAUNCH)
        .isEqualTo(ExecutorServiceGrpc.getLaunchTasksMethod().getFullMethodName());
  }

  /** Nobody waits for its deadline. */
  @Test
  void aCallThatFailsByABugEnds() {
    ServerInterceptor bug =
        new ServerInterceptor() {
          @Override
          public <Q, A> ServerCall.Listener<Q> interceptCall(
              ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            throw new IllegalStateException("a bug");
          }
        };
    assertThat(ask(ServerInterceptors.intercept(SERVICE, bug)))
        .isInstanceOf(Reply.Broken.class)
        .asString()
        .contains("INTERNAL", "a bug");
  }

  private static Reply<HeartbeatResponse> ask(ServerServiceDefinition service) {
    var start = GrpcServer.start(new HostPort("127.0.0.1", 0), List.of(service));
    assertThat(start).isInstanceOf(GrpcServer.Start.Running.class);
    try (GrpcServer server = ((GrpcServer.Start.Running) start).server();
        Channels channels = new Channels()) {
      var peer = new HostPort("127.0.0.1", server.port());
      var stub = SchedulerServiceGrpc.newBlockingStub(channels.to(peer));
      return Calls.ask(peer, () -> stub.heartbeat(HeartbeatRequest.getDefaultInstance()));
    }
  }
}
