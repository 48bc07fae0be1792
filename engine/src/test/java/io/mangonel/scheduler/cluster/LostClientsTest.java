package io.mangonel.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.grpc.Context;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.peer.PeerClient;
import io.mangonel.wire.peer.PeerEndpoint;
import io.mangonel.wire.peer.PeerEndpoint.Reattached;
import io.mangonel.wire.peer.PeerService;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** How the job of a statement that is sent again is handed to another scheduler. */
class LostClientsTest {
  private static final JobId JOB = new JobId("j");
  private static final JobRequest COPY =
      new JobRequest(
          "COPY (SELECT 1) TO 'x'", new TreeMap<>(), "/", "session", "ada", "", 0, "", 0);

  @Test
  void aWriteGetsItsJobOnceAlthoughAnAnswerIsLost() {
    try (var backend = MemoryStateBackend.open();
        var channels = new Channels()) {
      var jobs = new JobDirectory(new StoredState(backend));
      jobs.adopt(JOB, COPY);
      var lost = new LostClients(jobs, new Clock());
      lost.add(JOB, COPY);

      try (GrpcServer server = losingItsFirstAnswer(lost)) {
        var peer = new HostPort("127.0.0.1", server.port());
        var client = new PeerClient(channels);

        // The call of the client that has sent it may end meanwhile.
        try (Context.CancellableContext call = Context.current().withCancellation()) {
          call.cancel(null);
          call.run(() ->
              assertThat(client.reattach(peer, LostClients.resent(COPY), true))
                  .isEqualTo(new Reply.Answered<>(new Reattached(Optional.of(JOB), false))));
        }
        assertThat(client.reattach(peer, LostClients.resent(COPY), true))
            .isEqualTo(new Reply.Answered<>(new Reattached(Optional.empty(), false)));
      }
    }
  }

  @Test
  void aFinishedWriteIsFoundAfterManyOtherJobs() {
    try (var backend = MemoryStateBackend.open()) {
      var clock = new Clock();
      var finished = new TerminalRecord.Finished(List.of(), clock.nowMs());
      var jobs = new JobDirectory(new StoredState(backend));
      var lost = new LostClients(jobs, clock);
      jobs.adopt(JOB, COPY);
      lost.add(JOB, COPY);
      jobs.end(JOB, finished);
      for (int other = 0; jobs.inMemory(JOB).isPresent(); other++) {
        jobs.end(jobs.track(new JobId("other" + other), COPY, null).id(), finished);
      }

      assertThat(lost.reattach(LostClients.resent(COPY)))
          .isEqualTo(new Reattached(Optional.of(JOB), false));
    }
  }

  @Test
  void aChangeOutdatesTheReadsOfASessionThatHadNothingToFind() {
    try (var backend = MemoryStateBackend.open();
        var channels = new Channels()) {
      var stored = new StoredState(backend);
      var jobs = new JobDirectory(stored);
      var lost = new LostClients(jobs, new Clock());
      var members = new Members(backend, stored, new EventQueue(), _ -> {}, _ -> {});
      var reattachment =
          new Reattachment(
              new Incarnation("s"), members, stored, lost, new PeerClient(channels), new Clock());
      var read = new JobRequest("FROM v", new TreeMap<>(), "/", "session", "ada", "", 0, "", 0);
      assertThat(reattachment.find(read, () -> false)).isEqualTo(new Reattachment.Earlier.None());
      reattachment.moveOn(COPY);
      var next = new LostClients(jobs, new Clock());
      next.inherit(lost);
      jobs.adopt(JOB, read);
      next.add(JOB, read);

      assertThat(next.reattach(LostClients.resent(read)).job()).isEmpty();
    }
  }

  private static GrpcServer losingItsFirstAnswer(LostClients lost) {
    var hasLost = new AtomicBoolean();
    var endpoint =
        new PeerEndpoint(
            awaited -> fail("nobody waits for " + awaited),
            _ -> {},
            (resent, question) -> {
              Reattached answer = lost.reattach(resent, question);
              if (!hasLost.getAndSet(true)) {
                throw new IllegalStateException("the answer is lost");
              }
              return answer;
            },
            lost::moveOn);
    var services = List.of(PeerService.of(() -> endpoint, _ -> {}));
    return ((GrpcServer.Start.Running) GrpcServer.start(new HostPort("127.0.0.1", 0), services))
        .server();
  }
}
