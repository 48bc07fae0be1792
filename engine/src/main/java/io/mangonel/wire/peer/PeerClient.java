package io.mangonel.wire.peer;

import io.grpc.Context;
import io.mangonel.core.task.JobId;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.peer.PeerEndpoint.Awaited;
import io.mangonel.wire.peer.PeerEndpoint.JobProgress;
import io.mangonel.wire.peer.PeerEndpoint.Reattached;
import io.mangonel.wire.peer.PeerEndpoint.Resent;
import io.mangonel.wire.proto.AwaitJobRequest;
import io.mangonel.wire.proto.CancelByKeyRequest;
import io.mangonel.wire.proto.MoveOnRequest;
import io.mangonel.wire.proto.PeerServiceGrpc;
import io.mangonel.wire.proto.PeerServiceGrpc.PeerServiceBlockingStub;
import io.mangonel.wire.proto.ReadResultRequest;
import io.mangonel.wire.proto.ReattachRequest;
import io.mangonel.wire.proto.ReattachResponse;
import io.mangonel.wire.proto.Received;
import io.mangonel.wire.server.Calls;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Asks other schedulers. Each method blocks up to its deadline: call it on a virtual thread. */
public final class PeerClient {
  private final Channels channels;

  public PeerClient(Channels channels) {
    this.channels = channels;
  }

  public Reply<JobProgress> awaitJob(HostPort peer, Awaited awaited) {
    var request =
        AwaitJobRequest.newBuilder()
            .setJob(awaited.job().value())
            .setTimeoutMs(awaited.timeoutMs())
            .build();
    PeerServiceBlockingStub plain =
        stub(peer, awaited.timeoutMs() + WireLimits.CONTROL_DEADLINE_MS);
    PeerServiceBlockingStub stub =
        awaited
            .clients()
            .map(clients -> plain.withInterceptors(ClientsHeader.saying(clients)))
            .orElse(plain);
    return Calls.ask(
        peer,
        () ->
            switch (stub.awaitJob(request).getState()) {
              case NOT_OWNED -> JobProgress.NOT_OWNED;
              case RUNNING -> JobProgress.RUNNING;
              case ENDED -> JobProgress.ENDED;
              case UNRECOGNIZED -> throw new IllegalArgumentException("state is unknown");
            });
  }

  public Reply<Received> readResult(HostPort peer, JobId job) {
    var request = ReadResultRequest.newBuilder().setJob(job.value()).build();
    return detached(peer, () -> stub(peer, WireLimits.CONTROL_DEADLINE_MS).readResult(request));
  }

  /**
   * Asks for the job of a statement that was sent again.
   *
   * @param insists whether to ask once more without an answer, which may have held the job
   */
  public Reply<Reattached> reattach(HostPort peer, Resent resent, boolean insists) {
    String question = UUID.randomUUID().toString();
    Reply<Reattached> reply = reattach(peer, resent, question);
    return insists && !(reply instanceof Reply.Answered) ? reattach(peer, resent, question) : reply;
  }

  private Reply<Reattached> reattach(HostPort peer, Resent resent, String question) {
    var request =
        ReattachRequest.newBuilder()
            .setPrincipal(resent.principal())
            .setSession(resent.session())
            .setHash(resent.hash())
            .setQuestion(question)
            .build();
    return detached(
        peer,
        () -> {
          ReattachResponse answer = stub(peer, WireLimits.CONTROL_DEADLINE_MS).reattach(request);
          return new Reattached(
              Optional.of(answer.getJob()).filter(job -> !job.isEmpty()).map(JobId::new),
              answer.getMore());
        });
  }

  public Reply<Received> moveOn(HostPort peer, String principal, String session) {
    var request = MoveOnRequest.newBuilder().setPrincipal(principal).setSession(session).build();
    return detached(peer, () -> stub(peer, WireLimits.CONTROL_DEADLINE_MS).moveOn(request));
  }

  public Reply<Received> cancelByKey(HostPort peer, long key) {
    var request = CancelByKeyRequest.newBuilder().setKey(key).build();
    return detached(peer, () -> stub(peer, WireLimits.CONTROL_DEADLINE_MS).cancelByKey(request));
  }

  /**
   * Makes a call that does not end with the client's call that this thread serves. A peer would
   * otherwise seem silent, and a write whose job it has would run again.
   */
  private static <T> Reply<T> detached(HostPort peer, Supplier<T> call) {
    Context before = Context.ROOT.attach();
    try {
      return Calls.ask(peer, call);
    } finally {
      Context.ROOT.detach(before);
    }
  }

  private PeerServiceBlockingStub stub(HostPort peer, long deadlineMs) {
    return PeerServiceGrpc.newBlockingStub(channels.to(peer))
        .withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS);
  }
}
