package io.mangonel.wire.peer;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.mangonel.core.task.JobId;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.peer.PeerEndpoint.Awaited;
import io.mangonel.wire.peer.PeerEndpoint.Reattached;
import io.mangonel.wire.peer.PeerEndpoint.Resent;
import io.mangonel.wire.proto.AwaitJobRequest;
import io.mangonel.wire.proto.AwaitJobResponse;
import io.mangonel.wire.proto.CancelByKeyRequest;
import io.mangonel.wire.proto.MoveOnRequest;
import io.mangonel.wire.proto.PeerServiceGrpc;
import io.mangonel.wire.proto.ReadResultRequest;
import io.mangonel.wire.proto.ReattachRequest;
import io.mangonel.wire.proto.ReattachResponse;
import io.mangonel.wire.proto.Received;
import io.mangonel.wire.server.Calls;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Puts a {@link PeerEndpoint} behind gRPC. */
public final class PeerService implements PeerServiceGrpc.AsyncService {
  private final Supplier<PeerEndpoint> endpoint;

  private final LongConsumer cancel;

  private PeerService(Supplier<PeerEndpoint> endpoint, LongConsumer cancel) {
    this.cancel = cancel;
    this.endpoint = endpoint;
  }

  /**
   * @param present supplies the current endpoint for each call
   * @param cancel takes the key of a PostgreSQL connection
   */
  public static ServerServiceDefinition of(Supplier<PeerEndpoint> present, LongConsumer cancel) {
    return ServerInterceptors.intercept(
        PeerServiceGrpc.bindService(new PeerService(present, cancel)), new ClientsHeader());
  }

  @Override
  public void awaitJob(AwaitJobRequest request, StreamObserver<AwaitJobResponse> observer) {
    var awaited =
        new Awaited(
            new JobId(request.getJob()),
            Math.clamp(request.getTimeoutMs(), 0, WireLimits.AWAIT_JOB_MAX_MS),
            ClientsHeader.said());
    Calls.answer(
        "AwaitJob",
        observer,
        () ->
            AwaitJobResponse.newBuilder()
                .setState(
                    switch (endpoint.get().awaitJob().apply(awaited)) {
                      case NOT_OWNED -> AwaitJobResponse.State.NOT_OWNED;
                      case RUNNING -> AwaitJobResponse.State.RUNNING;
                      case ENDED -> AwaitJobResponse.State.ENDED;
                    })
                .build());
  }

  @Override
  public void readResult(ReadResultRequest request, StreamObserver<Received> observer) {
    Calls.receive(
        "ReadResult",
        observer,
        () -> endpoint.get().readResult().accept(new JobId(request.getJob())));
  }

  @Override
  public void reattach(ReattachRequest request, StreamObserver<ReattachResponse> observer) {
    Calls.answer(
        "Reattach",
        observer,
        () -> {
          var resent = new Resent(request.getPrincipal(), request.getSession(), request.getHash());
          Reattached answer = endpoint.get().reattach().apply(resent, request.getQuestion());
          return ReattachResponse.newBuilder()
              .setJob(answer.job().map(JobId::value).orElse(""))
              .setMore(answer.more())
              .build();
        });
  }

  @Override
  public void moveOn(MoveOnRequest request, StreamObserver<Received> observer) {
    Calls.receive(
        "MoveOn",
        observer,
        () -> endpoint.get().moveOn().accept(request.getPrincipal(), request.getSession()));
  }

  @Override
  public void cancelByKey(CancelByKeyRequest request, StreamObserver<Received> observer) {
    Calls.receive("CancelByKey", observer, () -> cancel.accept(request.getKey()));
  }
}
