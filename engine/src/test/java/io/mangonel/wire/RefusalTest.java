package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.flight.impl.FlightServiceGrpc;
import org.junit.jupiter.api.Test;

final class RefusalTest {
  @Test
  void anUploadHasTimeForItsFirstMessageAndIsRefusedWithoutOne() {
    var upload = FlightServiceGrpc.getDoPutMethod();
    var service =
        ServerServiceDefinition.builder(FlightServiceGrpc.SERVICE_NAME)
            .addMethod(
                upload,
                (call, _) ->
                    Refusal.of(
                        call, Status.UNAUTHENTICATED.withDescription("log in"), new Metadata()))
            .build();
    var start = GrpcServer.start(new HostPort("127.0.0.1", 0), List.of(service));
    try (GrpcServer server = ((GrpcServer.Start.Running) start).server()) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
      try {
        // The first round also connects, which could pass for the delay.
        for (int round = 0; round < 2; round++) {
          var ended = new CompletableFuture<Status>();
          long startNs = System.nanoTime();
          channel
              .newCall(upload, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)))
              .start(
                  new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                      ended.complete(status);
                    }
                  },
                  new Metadata());
          assertThat(ended.join().getDescription()).isEqualTo("log in");
          assertThat(Duration.ofNanos(System.nanoTime() - startNs))
              .isGreaterThanOrEqualTo(Duration.ofMillis(Refusal.UPLOAD_DELAY_MS));
        }
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
